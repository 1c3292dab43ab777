package dev.varve.cluster.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.UsageException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// A cluster's certificate authority, with which each node issues its own certificate, and the
/// other authorities that the node trusts during a rotation. Authorities are ordered by serial
/// number.
public final class ClusterKey {
  private static final int FILE_BYTES_MAX = 1 << 20;

  private final PrivateKey key;
  private final X509Certificate authority;

  /// Begins with `authority`.
  private final List<X509Certificate> trusted;

  private ClusterKey(PrivateKey key, X509Certificate authority, List<X509Certificate> others) {
    this.key = key;
    this.authority = authority;
    trusted = Stream.concat(Stream.of(authority), others.stream()).distinct().toList();
  }

  /// Returns the key of a new cluster.
  public static ClusterKey generate() {
    return generateAfter(BigInteger.ZERO);
  }

  /// Returns a new key that is newer than the one with this serial number.
  public static ClusterKey generateAfter(BigInteger serial) {
    try {
      KeyPair keys = Certificates.newKeys();
      return new ClusterKey(
          keys.getPrivate(),
          Certificates.issue(Certificates.AUTHORITY, keys.getPublic(), keys.getPrivate(), serial),
          List.of());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot generate a certificate", e);
    }
  }

  /// Reads a file that holds the result of [#toPem].
  public static ClusterKey read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return parse(new String(in.readNBytes(FILE_BYTES_MAX), ISO_8859_1));
    } catch (IOException | IllegalArgumentException e) {
      throw new UsageException(
          "cannot read a cluster key from "
              + file
              + "; copy cluster/cluster.key from a member's directory");
    }
  }

  /// Parses the result of [#toPem], or throws [IllegalArgumentException].
  public static ClusterKey parse(String pem) {
    try {
      List<byte[]> keys = decode(pem, "PRIVATE KEY");
      List<X509Certificate> authorities = new ArrayList<>();
      for (byte[] encoded : decode(pem, "CERTIFICATE")) {
        authorities.add(Certificates.parse(encoded));
      }
      if (keys.isEmpty() || authorities.isEmpty()) {
        throw new IllegalArgumentException("a private key or a certificate is missing");
      }
      return new ClusterKey(
          KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(keys.getFirst())),
          authorities.getFirst(),
          authorities);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a cluster key", e);
    }
  }

  /// Returns the private key, its certificate, and those of the other trusted authorities.
  public String toPem() {
    try {
      StringBuilder pem = new StringBuilder(encode("PRIVATE KEY", key.getEncoded()));
      for (X509Certificate each : trusted) {
        pem.append(encode("CERTIFICATE", each.getEncoded()));
      }
      return pem.toString();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
  }

  /// Returns the last eight hexadecimal digits of the serial number, which are no secret.
  public String id() {
    return HexFormat.of().toHexDigits(authority.getSerialNumber().intValue());
  }

  /// Returns the ids of all trusted authorities, beginning with [#id].
  public List<String> trustedIds() {
    return trusted.stream()
        .map(each -> HexFormat.of().toHexDigits(each.getSerialNumber().intValue()))
        .toList();
  }

  /// Returns the highest serial number of a trusted authority.
  public BigInteger newestSerial() {
    return trusted.stream()
        .map(X509Certificate::getSerialNumber)
        .reduce(BigInteger.ZERO, BigInteger::max);
  }

  /// Returns a copy that also trusts `next`. This is the first step of a rotation.
  public ClusterKey trusting(ClusterKey next) {
    requireNotNewerThan(next);
    return new ClusterKey(
        key, authority, Stream.concat(trusted.stream(), Stream.of(next.authority)).toList());
  }

  /// Returns a copy that issues certificates with `next`, which every peer must trust by now.
  public ClusterKey signingWith(ClusterKey next) {
    requireNotNewerThan(next);
    return new ClusterKey(next.key, next.authority, trusted);
  }

  /// Returns a copy that trusts nothing older than `next`, which every peer must use by now. Newer
  /// authorities stay, since a concurrent rotation may be about to use one.
  public ClusterKey retiringBefore(ClusterKey next) {
    BigInteger oldest = next.authority.getSerialNumber();
    return new ClusterKey(
        key,
        authority,
        trusted.stream().filter(each -> each.getSerialNumber().compareTo(oldest) >= 0).toList());
  }

  private void requireNotNewerThan(ClusterKey next) {
    if (authority.getSerialNumber().compareTo(next.authority.getSerialNumber()) > 0) {
      throw new UsageException("another rotation has overtaken this one");
    }
  }

  private static String encode(String label, byte[] bytes) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes));
  }

  private static List<byte[]> decode(String pem, String label) {
    return Pattern.compile("BEGIN " + label + "-+([^-]+)")
        .matcher(pem)
        .results()
        .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
        .toList();
  }

  /// Returns a context with a new certificate that trusts only this cluster's members.
  SslContext context(boolean server) {
    try {
      KeyPair keys = Certificates.newKeys();
      X509Certificate own =
          Certificates.issue("CN=Varve node", keys.getPublic(), key, BigInteger.ZERO);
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
          .trustManager(trusted)
          .build();
    } catch (GeneralSecurityException | SSLException e) {
      throw new IllegalStateException("cannot set up TLS", e);
    }
  }
}
