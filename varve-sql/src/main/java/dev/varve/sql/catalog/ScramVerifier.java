package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The stored values that check a password with SCRAM-SHA-256 (RFC 5802 and RFC 7677).
public record ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
  /// Matches the form in which the server's accounts store a verifier.
  public static final String PATTERN =
      "scram-sha256:[1-9]\\d{0,6}:[0-9a-f]{32}:[0-9a-f]{64}:[0-9a-f]{64}";

  /// The length of new salts.
  public static final int SALT_BYTES = 16;

  private static final Pattern STANDARD =
      Pattern.compile("SCRAM-SHA-256\\$([1-9]\\d{0,6}):([^$]+)\\$([^:]{44}):([^:]{44})");
  private static final SecureRandom RANDOM = new SecureRandom();

  private static final HexFormat HEX = HexFormat.of();

  /// Derives a verifier with a new salt.
  public static ScramVerifier create(byte[] password, int iterations) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return create(password, salt, iterations);
  }

  /// Derives a verifier.
  public static ScramVerifier create(byte[] password, byte[] salt, int iterations) {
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
  public static ScramVerifier parse(String text) {
    String[] parts = text.split(":", -1);
    return new ScramVerifier(
        Integer.parseInt(parts[1]),
        HEX.parseHex(parts[2]),
        HEX.parseHex(parts[3]),
        HEX.parseHex(parts[4]));
  }

  /// Parses the form of RFC 5803, which PostgreSQL uses. Returns null for any other text.
  public static @Nullable ScramVerifier parseStandard(String text) {
    Matcher parts = STANDARD.matcher(text);
    Base64.Decoder base64 = Base64.getDecoder();
    try {
      return parts.matches()
          ? new ScramVerifier(
              Integer.parseInt(parts.group(1)),
              base64.decode(parts.group(2)),
              base64.decode(parts.group(3)),
              base64.decode(parts.group(4)))
          : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns the text that [#parseStandard] reads.
  public String standard() {
    Base64.Encoder base64 = Base64.getEncoder();
    return "SCRAM-SHA-256$"
        + iterations
        + ":"
        + base64.encodeToString(salt)
        + "$"
        + base64.encodeToString(storedKey)
        + ":"
        + base64.encodeToString(serverKey);
  }

  /// Returns the text that [#parse] reads.
  public String encoded() {
    return String.join(
        ":",
        "scram-sha256",
        Integer.toString(iterations),
        HEX.formatHex(salt),
        HEX.formatHex(storedKey),
        HEX.formatHex(serverKey));
  }

  /// Returns whether a client's proof of an exchange is right.
  public boolean accepts(String exchange, byte[] proof) {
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

  /// Returns the HMAC-SHA-256 of text with one byte per character.
  public static byte[] hmac(byte[] key, String message) {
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
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
