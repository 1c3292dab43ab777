package dev.varve.server.auth;

import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// The TLS 1.3 contexts of the server's listeners, as of one reading of their files.
///
/// @param clients for the Redis and PostgreSQL ports
/// @param http asks for no certificate, which would make browsers prompt for one
public record Tls(JdkSslContext clients, SslContext http, ClientAuth clientAuth) {
  private static final String PROTOCOL = "TLSv1.3";
  private static final int HANDSHAKE_STEPS_MAX = 50;

  /// Reads the files, or returns null if TLS is not configured.
  public static @Nullable Tls load(ServerConfig config) {
    Path certificate = config.path(Setting.TLS_CERT);
    Path key = config.path(Setting.TLS_KEY);
    Path authorities = config.path(Setting.TLS_CLIENT_CA);
    boolean required = config.number(Setting.TLS_AUTH_CLIENTS) == 1;
    if (required && authorities == null) {
      throw new UsageException("tls-auth-clients needs tls-client-ca");
    }
    if (certificate == null && key == null && authorities == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw new UsageException("TLS needs both tls-cert and tls-key");
    }
    String expected =
        "tls-cert must be a PEM certificate chain and tls-key an unencrypted PKCS#8 PEM key: ";
    try {
      SslContextBuilder builder =
          SslContextBuilder.forServer(certificate.toFile(), key.toFile())
              .sslProvider(SslProvider.JDK)
              .protocols(PROTOCOL);
      JdkSslContext plain = (JdkSslContext) builder.build();
      if (authorities == null) {
        return new Tls(plain, plain, ClientAuth.NONE);
      }
      expected = "tls-client-ca must hold PEM certificates: ";
      ClientAuth auth = required ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
      return new Tls(
          (JdkSslContext) builder.trustManager(authorities.toFile()).clientAuth(auth).build(),
          plain,
          auth);
    } catch (SSLException | IllegalArgumentException e) {
      throw new UsageException(expected + e.getMessage());
    }
  }

  /// Runs a handshake in memory. It throws if the key is not the certificate's, as in the middle of
  /// a renewal, or if the certificate is not valid now.
  public void test() {
    try {
      SSLEngine client =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .trustManager(InsecureTrustManagerFactory.INSTANCE)
              .build()
              .newEngine(ByteBufAllocator.DEFAULT);
      SSLEngine server = http.newEngine(ByteBufAllocator.DEFAULT);
      ByteBuffer up = ByteBuffer.allocate(1 << 17);
      ByteBuffer down = ByteBuffer.allocate(1 << 17);
      ByteBuffer unused = ByteBuffer.allocate(1 << 16);
      for (int i = 0; i < HANDSHAKE_STEPS_MAX; i++) {
        step(client, down, up, unused);
        step(server, up, down, unused);
      }
      ((X509Certificate) client.getSession().getPeerCertificates()[0]).checkValidity();
    } catch (SSLException e) {
      throw new UsageException("tls-key does not match tls-cert: " + e.getMessage());
    } catch (CertificateException e) {
      throw new UsageException("tls-cert is not valid now: " + e.getMessage());
    }
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer unused)
      throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    engine.unwrap(in.flip(), unused);
    in.compact();
    for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
      task.run();
    }
  }

  /// Completes the server's side of a handshake on a connected socket.
  public SSLSocket accept(Socket socket) throws IOException {
    SSLSocket layer =
        (SSLSocket) clients.context().getSocketFactory().createSocket(socket, null, false);
    layer.setEnabledProtocols(new String[] {PROTOCOL});
    if (clientAuth == ClientAuth.REQUIRE) {
      layer.setNeedClientAuth(true);
    } else {
      layer.setWantClientAuth(clientAuth == ClientAuth.OPTIONAL);
    }
    layer.startHandshake();
    return layer;
  }

  /// Returns the certificate that a client has proved to own, or null. A resumed session can
  /// outlast it, so its dates are checked again.
  public static @Nullable X509Certificate client(SSLSession session) {
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      certificate.checkValidity();
      return certificate;
    } catch (SSLPeerUnverifiedException | CertificateException _) {
      return null;
    }
  }

  /// Returns the only common name of a certificate, or null.
  public static @Nullable String user(@Nullable X509Certificate certificate) {
    try {
      List<Object> names =
          certificate == null
              ? List.of()
              : new LdapName(certificate.getSubjectX500Principal().getName())
                  .getRdns().stream()
                      .filter(part -> part.getType().equals("CN"))
                      .map(Rdn::getValue)
                      .toList();
      return names.size() == 1 && names.getFirst() instanceof String name ? name : null;
    } catch (InvalidNameException _) {
      return null;
    }
  }
}
