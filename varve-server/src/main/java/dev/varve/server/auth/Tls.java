package dev.varve.server.auth;

import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Builds the TLS 1.3 context of the server's listeners.
public final class Tls {
  private Tls() {}

  /// Returns the context, or null if TLS is not configured.
  public static @Nullable SslContext serverContext(ServerConfig config) {
    Path certificate = config.path(Setting.TLS_CERT);
    Path key = config.path(Setting.TLS_KEY);
    if (certificate == null && key == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw new UsageException("TLS needs both tls-cert and tls-key");
    }
    try {
      return SslContextBuilder.forServer(certificate.toFile(), key.toFile())
          .sslProvider(SslProvider.JDK)
          .protocols("TLSv1.3")
          .build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new UsageException(
          "tls-cert must be a PEM certificate chain and tls-key an unencrypted PKCS#8 PEM key: "
              + e.getMessage());
    }
  }
}
