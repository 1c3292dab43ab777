package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// Reads the files of `--tls-ca`, `--tls-cert` and `--tls-key`.
final class Trust {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----([^-]++)-----END");

  private Trust() {}

  /// Returns the client's certificate and key, or null if it has none.
  static @Nullable KeyManagerFactory identity(Subscription subscription) {
    Path file = subscription.certificate();
    if (file == null) {
      return null;
    }
    try (InputStream in = Files.newInputStream(file)) {
      Certificate[] chain =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(in)
              .toArray(Certificate[]::new);
      if (chain.length == 0) {
        throw new CertificateException("it has none");
      }
      PrivateKey key =
          KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm())
              .generatePrivate(readKey(requireNonNull(subscription.key())));
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setKeyEntry("client", key, new char[0], chain);
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(store, new char[0]);
      return managers;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UsageException(
          "cannot use the certificate "
              + file
              + " with the key "
              + subscription.key()
              + ": "
              + e.getMessage());
    }
  }

  private static PKCS8EncodedKeySpec readKey(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Matcher pem = KEY.matcher(new String(in.readNBytes(1 << 16), ISO_8859_1));
      if (!pem.find()) {
        throw new IOException(
            "expected an unencrypted key in PEM; convert it with openssl pkcs8 -topk8 -nocrypt");
      }
      byte[] key = Base64.getMimeDecoder().decode(pem.group(2));
      // A key in PKCS #1 lacks only the envelope that names RSA.
      return new PKCS8EncodedKeySpec(
          pem.group(1) == null
              ? key
              : HexFormat.of()
                  .parseHex(
                      "3082%04x020100300d06092a864886f70d01010105000482%04x%s"
                          .formatted(key.length + 22, key.length, HexFormat.of().formatHex(key))));
    }
  }

  static TrustManagerFactory managers(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), each);
      }
      if (store.size() == 0) {
        throw new CertificateException("it has none");
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(store);
      return managers;
    } catch (IOException | GeneralSecurityException e) {
      throw new UsageException("cannot read certificates from " + file + ": " + e.getMessage());
    }
  }

  static SSLContext context(Subscription subscription) {
    Path file = subscription.trusted();
    KeyManagerFactory keys = identity(subscription);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys == null ? null : keys.getKeyManagers(),
          file == null ? null : managers(file).getTrustManagers(),
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
