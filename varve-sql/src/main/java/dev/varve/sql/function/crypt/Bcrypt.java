package dev.varve.sql.function.crypt;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.sql.type.WorkMeter;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// bcrypt, as in Provos and Mazières, "A Future-Adaptable Password Scheme".
final class Bcrypt {
  private static final int SUBKEYS = 18;
  private static final int BOX = 256;
  private static final int[] PI = fractionOfPi(SUBKEYS + 4 * BOX);
  private static final int[] NO_SALT = new int[4];

  /// Blowfish's subkeys, then its four substitution boxes.
  private final int[] state = PI.clone();

  private int left;
  private int right;

  private Bcrypt() {}

  /// Returns the 23 bytes of a hash. Only the first 72 bytes of the password count.
  ///
  /// @param marks whether to alter the passwords for which `$2a$` once had colliding hashes
  static byte[] hash(byte[] password, byte[] salt, int cost, boolean marks) {
    byte[] terminated = Arrays.copyOf(password, Math.min(password.length + 1, 4 * SUBKEYS));
    int[] key = words(terminated);
    int[] saltWords = words(salt);
    Bcrypt cipher = new Bcrypt();
    if (marks && isAmbiguous(terminated, key)) {
      cipher.state[0] ^= 0x10000;
    }
    cipher.expand(key, saltWords);
    for (long round = 0; round < 1L << cost; round++) {
      WorkMeter.spend(WorkMeter.INTERVAL);
      cipher.expand(key, NO_SALT);
      cipher.expand(saltWords, NO_SALT);
    }
    ByteBuffer text = ByteBuffer.wrap("OrpheanBeholderScryDoubt".getBytes(US_ASCII));
    ByteBuffer out = ByteBuffer.allocate(text.remaining());
    while (text.hasRemaining()) {
      cipher.left = text.getInt();
      cipher.right = text.getInt();
      for (int i = 0; i < 64; i++) {
        cipher.encrypt();
      }
      out.putInt(cipher.left).putInt(cipher.right);
    }
    return Arrays.copyOf(out.array(), 23);
  }

  /// Returns whether the key has a negative byte inside a word, and yet is the same if its bytes
  /// are read with their sign.
  private static boolean isAmbiguous(byte[] bytes, int[] key) {
    boolean negative = false;
    int signed = 0;
    for (int i = 0; i < 4 * SUBKEYS; i++) {
      byte next = bytes[i % bytes.length];
      negative |= next < 0 && i % 4 != 0;
      signed = (i % 4 == 0 ? 0 : signed << 8) | next;
      if (i % 4 == 3 && signed != key[i / 4]) {
        return false;
      }
    }
    return negative;
  }

  /// Repeats the bytes to fill a word for each subkey.
  private static int[] words(byte[] bytes) {
    int[] words = new int[SUBKEYS];
    for (int i = 0; i < 4 * SUBKEYS; i++) {
      words[i / 4] = words[i / 4] << 8 | (bytes[i % bytes.length] & 0xff);
    }
    return words;
  }

  private void expand(int[] key, int[] salt) {
    for (int i = 0; i < SUBKEYS; i++) {
      state[i] ^= key[i];
    }
    left = 0;
    right = 0;
    for (int i = 0; i < state.length; i += 2) {
      left ^= salt[i & 2];
      right ^= salt[(i & 2) + 1];
      encrypt();
      state[i] = left;
      state[i + 1] = right;
    }
  }

  private void encrypt() {
    int a = left ^ state[0];
    int b = right;
    for (int i = 1; i < SUBKEYS - 1; i += 2) {
      b ^= mix(a) ^ state[i];
      a ^= mix(b) ^ state[i + 1];
    }
    left = b ^ state[SUBKEYS - 1];
    right = a;
  }

  private int mix(int x) {
    return ((box(0, x >>> 24) + box(1, x >>> 16)) ^ box(2, x >>> 8)) + box(3, x);
  }

  private int box(int number, int at) {
    return state[SUBKEYS + number * BOX + (at & 0xff)];
  }

  /// Returns the first words of pi after the binary point, by Machin's formula.
  private static int[] fractionOfPi(int count) {
    int guard = 64;
    BigInteger one = BigInteger.ONE.shiftLeft(32 * count + guard);
    BigInteger pi = arccot(5, one).shiftLeft(4).subtract(arccot(239, one).shiftLeft(2));
    int[] words = new int[count];
    Arrays.setAll(words, i -> pi.shiftRight(32 * (count - 1 - i) + guard).intValue());
    return words;
  }

  private static BigInteger arccot(long x, BigInteger one) {
    BigInteger sum = BigInteger.ZERO;
    BigInteger power = one.divide(BigInteger.valueOf(x));
    for (long n = 1; power.signum() != 0; n += 2) {
      sum = sum.add(power.divide(BigInteger.valueOf(n)));
      power = power.divide(BigInteger.valueOf(-x * x));
    }
    return sum;
  }
}
