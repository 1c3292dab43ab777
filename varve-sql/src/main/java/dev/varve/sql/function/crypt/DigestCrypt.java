package dev.varve.sql.function.crypt;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The hashes that repeat a digest: Kamp's MD5-crypt and Drepper's SHA-crypt. Those of Commons
/// Codec cannot be cancelled, and reject or shorten salts that stored hashes may have.
final class DigestCrypt {
  private final MessageDigest digest;

  private DigestCrypt(String algorithm) {
    try {
      digest = MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "this JVM does not provide " + algorithm, e);
    }
  }

  static String md5(byte[] password, byte[] salt) {
    DigestCrypt md = new DigestCrypt("MD5");
    byte[] alternate = md.add(password, salt, password).digest();
    md.add(password, "$1$".getBytes(US_ASCII), salt, repeat(alternate, password.length));
    for (int bits = password.length; bits > 0; bits >>= 1) {
      md.digest.update((bits & 1) != 0 ? 0 : password[0]);
    }
    byte[] hash = md.stretch(md.digest.digest(), password, salt, 1000);
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < 5; i++) {
      encode(out, hash, i, i + 6, i == 4 ? 5 : i + 12);
    }
    return encode(out, hash, 11).toString();
  }

  /// @param bits 256 or 512
  static String sha(int bits, byte[] password, byte[] salt, int rounds) {
    DigestCrypt md = new DigestCrypt("SHA-" + bits);
    byte[] alternate = md.add(password, salt, password).digest();
    md.add(password, salt, repeat(alternate, password.length));
    for (int rest = password.length; rest > 0; rest >>= 1) {
      md.add((rest & 1) != 0 ? alternate : password);
    }
    byte[] first = md.digest.digest();
    byte[] hash =
        md.stretch(
            first,
            md.scramble(password, password.length),
            md.scramble(salt, 16 + (first[0] & 0xff)),
            rounds);
    StringBuilder out = new StringBuilder();
    int third = hash.length / 3;
    for (int i = 0; i < third; i++) {
      int turn = bits == 256 ? 2 * i : i;
      encode(
          out,
          hash,
          i + third * (turn % 3),
          i + third * ((turn + 1) % 3),
          i + third * ((turn + 2) % 3));
    }
    return (bits == 256 ? encode(out, hash, 31, 30) : encode(out, hash, 63)).toString();
  }

  private MessageDigest add(byte[]... parts) {
    for (byte[] part : parts) {
      WorkMeter.spend(64L + part.length);
      digest.update(part);
    }
    return digest;
  }

  private byte[] scramble(byte[] bytes, int times) {
    for (int i = 0; i < times; i++) {
      add(bytes);
    }
    return repeat(digest.digest(), bytes.length);
  }

  private byte[] stretch(byte[] first, byte[] password, byte[] salt, int rounds) {
    byte[] none = {};
    byte[] hash = first;
    for (int i = 0; i < rounds; i++) {
      boolean odd = i % 2 != 0;
      hash =
          add(
                  odd ? password : hash,
                  i % 3 != 0 ? salt : none,
                  i % 7 != 0 ? password : none,
                  odd ? hash : password)
              .digest();
    }
    return hash;
  }

  private static byte[] repeat(byte[] bytes, int length) {
    byte[] out = new byte[length];
    for (int i = 0; i < length; i++) {
      out[i] = bytes[i % bytes.length];
    }
    return out;
  }

  /// Appends the number that some bytes form, six bits at a time and the lowest first.
  private static StringBuilder encode(StringBuilder out, byte[] hash, int... positions) {
    int value = 0;
    for (int at : positions) {
      value = value << 8 | (hash[at] & 0xff);
    }
    for (int i = 0; i <= positions.length; i++) {
      out.append(Crypt.DIGITS.charAt((value >> (6 * i)) & 63));
    }
    return out;
  }
}
