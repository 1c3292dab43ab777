package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// What a server stores to check a password with SCRAM-SHA-256 (RFC 5802 and RFC 7677).
record ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
  static final String PATTERN = "scram-sha256:[1-9]\\d{0,6}:[0-9a-f]{32}:[0-9a-f]{64}:[0-9a-f]{64}";
  static final int SALT_BYTES = 16;

  private static final HexFormat HEX = HexFormat.of();

  static ScramVerifier create(byte[] password, byte[] salt, int iterations) {
    Mac mac = mac(normalize(password));
    mac.update(salt);
    byte[] block = mac.doFinal(new byte[] {0, 0, 0, 1});
    byte[] salted = block.clone();
    for (int i = 1; i < iterations; i++) {
      block = mac.doFinal(block);
      xor(salted, block);
    }
    return new ScramVerifier(
        iterations, salt, sha256(hmac(salted, "Client Key")), hmac(salted, "Server Key"));
  }

  /// Applies SASLprep. As in PostgreSQL, a password that it rejects is used as it is.
  private static byte[] normalize(byte[] password) {
    String text =
        Normalizer.normalize(
            new String(password, UTF_8)
                .replaceAll("[\\p{Zs}\\u200B]", " ")
                .replaceAll(
                    "\\u00AD|\\u034F|[\\u1806\\u2060\\uFEFF]|[\\x{180B}-\\x{180D}\\x{200C}\\x{200D}\\x{FE00}-\\x{FE0F}]",
                    ""),
            Normalizer.Form.NFKC);
    // SASLprep knows only Unicode 3.2, which has no emoji.
    boolean prohibited =
        Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}\\uFFFD\\x{1F000}-\\x{1FFFF}]").matcher(text).find();
    return prohibited || text.isEmpty() ? password : text.getBytes(UTF_8);
  }

  /// Parses text that matches [#PATTERN].
  static ScramVerifier parse(String text) {
    String[] parts = text.split(":", -1);
    return new ScramVerifier(
        Integer.parseInt(parts[1]),
        HEX.parseHex(parts[2]),
        HEX.parseHex(parts[3]),
        HEX.parseHex(parts[4]));
  }

  String encoded() {
    return String.join(
        ":",
        "scram-sha256",
        Integer.toString(iterations),
        HEX.formatHex(salt),
        HEX.formatHex(storedKey),
        HEX.formatHex(serverKey));
  }

  boolean accepts(String exchange, byte[] proof) {
    byte[] clientKey = hmac(storedKey, exchange);
    if (proof.length != clientKey.length) {
      return false;
    }
    xor(clientKey, proof);
    return MessageDigest.isEqual(sha256(clientKey), storedKey);
  }

  private static void xor(byte[] target, byte[] other) {
    for (int i = 0; i < target.length; i++) {
      target[i] ^= other[i];
    }
  }

  static byte[] hmac(byte[] key, String message) {
    return mac(key).doFinal(message.getBytes(ISO_8859_1));
  }

  private static Mac mac(byte[] key) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      // The JDK rejects an empty key, which HMAC pads with zeros.
      mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, "HmacSHA256"));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] sha256(byte[] bytes) {
    return HEX.parseHex(PasswordHash.digest(bytes));
  }
}
