package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// What a server stores to check a password with SCRAM-SHA-256 (RFC 5802 and RFC 7677).
record ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
  static final String PATTERN = "scram-sha256:[1-9]\\d{0,6}:[0-9a-f]{32}:[0-9a-f]{64}:[0-9a-f]{64}";
  static final int SALT_BYTES = 16;

  private static final HexFormat HEX = HexFormat.of();

  static ScramVerifier create(byte[] password, byte[] salt, int iterations) {
    Mac mac = mac(SaslPrep.apply(password));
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
