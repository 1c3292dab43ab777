package dev.varve.server.socket;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Builds the context of an outgoing TLS connection from PEM files.
public final class ClientTls {
  private ClientTls() {}

  /// @param authorities null for those of the JDK
  /// @param certificate the client's own, or null
  public static SSLContext context(
      @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key)
      throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    try {
      if (authorities != null) {
        builder.trustManager(authorities.toFile());
      }
      if (certificate != null && key != null) {
        builder.keyManager(certificate.toFile(), key.toFile());
      }
      return ((JdkSslContext) builder.build()).context();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "TLS needs PEM certificates and an unencrypted PKCS#8 PEM key: " + e.getMessage(), e);
    }
  }
}
