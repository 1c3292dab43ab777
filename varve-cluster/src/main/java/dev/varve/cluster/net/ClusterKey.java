package dev.varve.cluster.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.UsageException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/// A cluster's certificate authority. Each node uses it to issue its own certificate at startup.
public final class ClusterKey {
  private static final int FILE_BYTES_MAX = 16 << 10;

  private final PrivateKey key;
  private final X509Certificate authority;

  private ClusterKey(PrivateKey key, X509Certificate authority) {
    this.key = key;
    this.authority = authority;
  }

  /// Returns the key of a new cluster.
  public static ClusterKey generate() {
    try {
      KeyPair keys = Certificates.newKeys();
      return new ClusterKey(
          keys.getPrivate(),
          Certificates.issue(Certificates.AUTHORITY, keys.getPublic(), keys.getPrivate()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot generate a certificate", e);
    }
  }

  /// Reads a file that holds the result of [#toPem].
  public static ClusterKey read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String pem = new String(in.readNBytes(FILE_BYTES_MAX), ISO_8859_1);
      return new ClusterKey(
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(decode(pem, "PRIVATE KEY"))),
          Certificates.parse(decode(pem, "CERTIFICATE")));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UsageException(
          "cannot read a cluster key from "
              + file
              + "; copy cluster/cluster.key from a member's directory");
    }
  }

  /// Returns the private key and the certificate.
  public String toPem() {
    try {
      return encode("PRIVATE KEY", key.getEncoded())
          + encode("CERTIFICATE", authority.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
  }

  private static String encode(String label, byte[] bytes) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes));
  }

  private static byte[] decode(String pem, String label) {
    Matcher block = Pattern.compile("BEGIN " + label + "-+([^-]+)").matcher(pem);
    return Base64.getMimeDecoder().decode(block.find() ? block.group(1) : "");
  }

  /// Returns a context with a new certificate that trusts only this cluster's members.
  SslContext context(boolean server) {
    try {
      KeyPair keys = Certificates.newKeys();
      X509Certificate own = Certificates.issue("CN=Varve node", keys.getPublic(), key);
      SslContextBuilder builder =
          server
              ? SslContextBuilder.forServer(keys.getPrivate(), own).clientAuth(ClientAuth.REQUIRE)
              // Every member can issue any name, so a check of the host name would add nothing.
              : SslContextBuilder.forClient()
                  .keyManager(keys.getPrivate(), own)
                  .endpointIdentificationAlgorithm(null);
      return builder
          .sslProvider(SslProvider.JDK)
          .protocols("TLSv1.3")
          .trustManager(authority)
          .build();
    } catch (GeneralSecurityException | SSLException e) {
      throw new IllegalStateException("cannot set up TLS", e);
    }
  }
}
