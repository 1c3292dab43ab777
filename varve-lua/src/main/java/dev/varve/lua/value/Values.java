package dev.varve.lua.value;

import org.jspecify.annotations.Nullable;

/// The types and coercions of values.
public final class Values {
  private Values() {}

  public static boolean isTrue(@Nullable Object value) {
    return value instanceof Boolean flag ? flag : value != null;
  }

  public static String typeName(@Nullable Object value) {
    return switch (value) {
      case null -> "nil";
      case LuaString _ -> "string";
      case Double _ -> "number";
      case LuaTable _ -> "table";
      case Boolean _ -> "boolean";
      case LuaFunction _ -> "function";
      case Userdata _ -> "userdata";
      default -> "thread";
    };
  }

  /// Compares without metamethods.
  public static boolean rawEquals(@Nullable Object left, @Nullable Object right) {
    if (left instanceof Double a) {
      return right instanceof Double b && a.doubleValue() == b.doubleValue();
    }
    return left == right || (left instanceof LuaString string && string.equals(right));
  }

  /// Returns a number, or the number that a string spells, or null.
  public static @Nullable Double toNumber(Meter meter, @Nullable Object value) {
    if (value instanceof LuaString string) {
      meter.step(string.length());
      return Numerals.parse(string.bytes(), 0, string.length());
    }
    return value instanceof Double number ? number : null;
  }

  /// Returns a string, or the text of a number, or null.
  public static @Nullable LuaString toText(@Nullable Object value) {
    if (value instanceof LuaString string) {
      return string;
    }
    return value instanceof Double number ? LuaString.of(Numerals.format(number)) : null;
  }

  /// Truncates as x86-64 does, where every number out of range becomes the lowest.
  public static long toLong(double number) {
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  /// Raises to a power as C does, where one stays one for every exponent.
  public static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : Math.pow(base, exponent);
  }

  /// Truncates to an unsigned 64-bit integer. A negative number wraps around.
  public static long toUnsignedLong(double number) {
    return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
  }

  /// Returns the number nearest to an unsigned 64-bit integer.
  public static double unsigned(long bits) {
    return bits >= 0 ? (double) bits : 2.0 * (double) ((bits >>> 1) | (bits & 1));
  }
}
