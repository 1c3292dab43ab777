package dev.varve.sql.function.text;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.aggregate.Aggregates;
import dev.varve.sql.type.BitType.Bits;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Substrings;
import java.util.function.IntBinaryOperator;

/// The operators and functions of bit strings. `bit varying` converts implicitly to `bit`.
final class BitFunctions {
  private BitFunctions() {}

  static void addTo(Builtins table) {
    addBitwise(table, "&", "bit_and", (x, y) -> x & y);
    addBitwise(table, "|", "bit_or", (x, y) -> x | y);
    addBitwise(table, "#", "bit_xor", (x, y) -> x ^ y);
    table.add("~(bit) bit", a -> combine(a.get(0), a.get(0), (x, _) -> x ^ 1));
    table.add("<<(bit, integer) bit", a -> shiftLeft(digits(a, 0), a.integer(1)));
    table.add(">>(bit, integer) bit", a -> shiftLeft(digits(a, 0), -a.integer(1)));
    table.add("||(varbit, varbit) varbit", BitFunctions::concatenate);
    table.add("||(bit, bit) varbit", BitFunctions::concatenate);
    table.add("length bit_length(bit) integer", a -> (long) digits(a, 0).length());
    table.add("octet_length(bit) integer", a -> Math.ceilDiv((long) digits(a, 0).length(), 8));
    table.add("bit_count(bit) bigint", a -> digits(a, 0).chars().filter(c -> c == '1').count());
    table.add(
        "strpos(bit, bit) integer",
        a -> digits(a, 0).isEmpty() ? 0L : Substrings.indexOf(digits(a, 0), digits(a, 1), 0) + 1L);
    table.add("substring(bit, integer, integer?) bit", BitFunctions::substring);
    table.add("overlay(bit, bit, integer, integer?) bit", BitFunctions::overlay);
    table.add("get_bit(bit, integer) integer", a -> (long) digits(a, 0).charAt(index(a)) - '0');
    table.add("set_bit(bit, integer, integer) bit", BitFunctions::set);
  }

  private static void addBitwise(
      Builtins table, String symbol, String aggregate, IntBinaryOperator operator) {
    table.add(symbol + "(bit, bit) bit", a -> combine(a.get(0), a.get(1), operator));
    table.add(aggregate + "(bit) bit", Aggregates.combining((x, y) -> combine(x, y, operator)));
  }

  private static String digits(Arguments a, int index) {
    return ((Bits) a.get(index)).digits();
  }

  private static Bits bits(CharSequence digits) {
    return new Bits(digits.toString(), false);
  }

  private static Bits concatenate(Arguments a) {
    Builtins.checkSize(a, (long) digits(a, 0).length() + digits(a, 1).length());
    return new Bits(digits(a, 0) + digits(a, 1), true);
  }

  private static Bits combine(Object left, Object right, IntBinaryOperator operator) {
    String x = ((Bits) left).digits();
    String y = ((Bits) right).digits();
    if (x.length() != y.length()) {
      throw new SqlException(
          SqlState.STRING_DATA_LENGTH_MISMATCH, "cannot combine bit strings of different lengths");
    }
    StringBuilder result = new StringBuilder(x.length());
    for (int i = 0; i < x.length(); i++) {
      result.append(operator.applyAsInt(x.charAt(i) - '0', y.charAt(i) - '0'));
    }
    return bits(result);
  }

  private static Bits shiftLeft(String digits, long distance) {
    int count = (int) Math.min(digits.length(), Math.abs(distance));
    return bits(
        distance >= 0
            ? digits.substring(count) + "0".repeat(count)
            : "0".repeat(count) + digits.substring(0, digits.length() - count));
  }

  /// Returns the bits from one position up to another, both counted from 1.
  private static String part(String digits, long from, long to) {
    int start = Math.clamp(from - 1, 0, digits.length());
    return digits.substring(start, Math.clamp(to - 1, start, digits.length()));
  }

  private static Bits substring(Arguments a) {
    if (a.count() > 2 && a.integer(2) < 0) {
      throw new SqlException(SqlState.SUBSTRING_ERROR, "the length must not be negative");
    }
    long end = a.count() > 2 ? a.integer(1) + a.integer(2) : Long.MAX_VALUE;
    return bits(part(digits(a, 0), a.integer(1), end));
  }

  private static Bits overlay(Arguments a) {
    long start = a.integer(2);
    if (start < 1) {
      throw new SqlException(SqlState.SUBSTRING_ERROR, "the position must be positive");
    }
    long end = start + (a.count() > 3 ? a.integer(3) : digits(a, 1).length());
    return bits(
        part(digits(a, 0), 1, start) + digits(a, 1) + part(digits(a, 0), end, Long.MAX_VALUE));
  }

  private static int index(Arguments a) {
    if (a.integer(1) < 0 || a.integer(1) >= digits(a, 0).length()) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR, "bit index " + a.integer(1) + " is out of range");
    }
    return (int) a.integer(1);
  }

  private static Bits set(Arguments a) {
    int index = index(a);
    if (a.integer(2) != 0 && a.integer(2) != 1) {
      throw Builtins.invalid("the new bit must be 0 or 1");
    }
    return bits(
        new StringBuilder(digits(a, 0)).replace(index, index + 1, Long.toString(a.integer(2))));
  }
}
