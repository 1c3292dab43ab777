package dev.varve.server.auth;

import dev.varve.server.datatype.Bytes;
import dev.varve.sql.catalog.ScramVerifier;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// A salted PBKDF2 hash. Its input is the password's SHA-256 digest in hexadecimal, so that users
/// can be imported from the `#digest` rules of Redis.
///
/// @threads safe
final class PasswordHash {
  private static final Pattern ENCODED =
      Pattern.compile(
          "pbkdf2-sha256:([1-9]\\d{0,6}):([0-9a-f]{32}):([0-9a-f]{64})(?::("
              + ScramVerifier.PATTERN
              + "))?");
  private static final int ITERATIONS_MAX = 9_999_999;
  private static final HexFormat HEX = HexFormat.of();
  private static final SecureRandom RANDOM = new SecureRandom();

  private final int iterations;
  private final byte[] salt;
  private final byte[] hash;

  /// Null if the password was given only as a digest.
  final @Nullable ScramVerifier scram;

  /// A fast hash of the password once it has been verified, so that reconnecting is cheap. It is
  /// kept in memory only.
  private volatile byte @Nullable [] verified;

  private PasswordHash(int iterations, byte[] salt, byte[] hash, @Nullable ScramVerifier scram) {
    this.scram = scram;
    this.iterations = iterations;
    this.salt = salt;
    this.hash = hash;
  }

  static PasswordHash create(String digest, int wantedIterations) {
    int iterations = Math.min(wantedIterations, ITERATIONS_MAX);
    byte[] salt = new byte[16];
    RANDOM.nextBytes(salt);
    return new PasswordHash(iterations, salt, derive(digest, salt, iterations), null);
  }

  PasswordHash with(ScramVerifier verifier) {
    return new PasswordHash(iterations, salt, hash, verifier);
  }

  /// Parses the result of [#encoded]; returns null for any other text.
  static @Nullable PasswordHash parse(String text) {
    Matcher parts = ENCODED.matcher(text);
    return parts.matches()
        ? new PasswordHash(
            Integer.parseInt(parts.group(1)),
            HEX.parseHex(parts.group(2)),
            HEX.parseHex(parts.group(3)),
            parts.group(4) == null ? null : ScramVerifier.parse(parts.group(4)))
        : null;
  }

  static String digest(byte[] password) {
    return HEX.formatHex(Bytes.sha256(password));
  }

  boolean wasVerified(String digest) {
    return MessageDigest.isEqual(verified, derive(digest, salt, 1));
  }

  boolean verify(String digest) {
    boolean matches = MessageDigest.isEqual(hash, derive(digest, salt, iterations));
    if (matches) {
      verified = derive(digest, salt, 1);
    }
    return matches;
  }

  String encoded() {
    return scram == null ? id() : id() + ":" + scram.encoded();
  }

  /// Identifies the password, whether or not it has a SCRAM verifier.
  String id() {
    return "pbkdf2-sha256:" + iterations + ":" + HEX.formatHex(salt) + ":" + HEX.formatHex(hash);
  }

  private static byte[] derive(String digest, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(new PBEKeySpec(digest.toCharArray(), salt, iterations, 256))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
