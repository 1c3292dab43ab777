package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Numbers;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/// The arithmetic of `INCRBY`, `INCRBYFLOAT` and their hash variants.
///
/// Redis on x86-64 adds with a 64-bit significand and prints 17 decimal places, so that 0.1 + 0.2
/// is 0.3. The same rounding is applied here, within the range of a double.
final class Increments {
  private static final int SIGNIFICAND_BITS = 64;
  private static final int PLACES = 17;

  private Increments() {}

  static long add(long value, long increment) {
    try {
      return Math.addExact(value, increment);
    } catch (ArithmeticException e) {
      throw error("increment or decrement would overflow");
    }
  }

  /// Adds two floats, failing with `message` if `value` is malformed.
  static byte[] addFloats(byte[] value, byte[] increment, String message) {
    double first = Numbers.parseDouble(value, message);
    double second = Numbers.parseDouble(increment, Numbers.NOT_FLOAT);
    if (!Double.isFinite(first + second)) {
      throw error("increment would produce NaN or Infinity");
    }
    return format(round(extended(value, first).add(extended(increment, second))))
        .getBytes(ISO_8859_1);
  }

  /// Formats a number with up to 17 decimal places and no exponent.
  static String format(BigDecimal value) {
    return value.setScale(PLACES, RoundingMode.HALF_EVEN).stripTrailingZeros().toPlainString();
  }

  private static BigDecimal extended(byte[] bytes, double parsed) {
    String text = new String(bytes, ISO_8859_1).toLowerCase(Locale.ROOT);
    return parsed == 0 || text.contains("x") ? new BigDecimal(parsed) : round(new BigDecimal(text));
  }

  private static BigDecimal round(BigDecimal value) {
    if (value.signum() == 0) {
      return BigDecimal.ZERO;
    }
    int shift = SIGNIFICAND_BITS - Math.getExponent(value.doubleValue());
    shift -= timesPowerOfTwo(value.abs(), shift).toBigInteger().bitLength() - SIGNIFICAND_BITS;
    return timesPowerOfTwo(
        timesPowerOfTwo(value, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
  }

  private static BigDecimal timesPowerOfTwo(BigDecimal value, int power) {
    return value.multiply(
        (power < 0 ? new BigDecimal("0.5") : BigDecimal.TWO).pow(Math.abs(power)));
  }
}
