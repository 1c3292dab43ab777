package dev.varve.sql.type.intarray;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A value of `query_int`: a condition on a set of integers, as in `1 & (2 | !3)`.
///
/// @param operator `|`, `&`, `!`, or 0 for a number
public record IntQuery(char operator, int number, List<IntQuery> operands) implements Datum {
  /// The type. Its stored form is the version 1 and the text.
  public static final SqlType TYPE =
      new DataType(new DataType.Identity("query_int", 16_122, 16_123, -1)) {
        @Override
        public Object parse(String text, TypeContext context) {
          context.chargeScratch(32L * text.length());
          return new Reader(text).whole();
        }

        @Override
        public byte[] toBytes(Object value) {
          return ("\1" + value).getBytes(UTF_8);
        }

        @Override
        public Object fromBytes(byte[] bytes, int offset, int length) {
          if (bytes[offset] != 1) {
            throw new SqlException(
                SqlState.DATA_CORRUPTED, "expected query format 1, found " + bytes[offset]);
          }
          return new Reader(new String(bytes, offset + 1, length - 1, UTF_8)).whole();
        }
      }.type();

  /// Returns whether a set meets the condition.
  public boolean matches(IntPredicate contains) {
    return switch (operator) {
      case '|' -> operands.stream().anyMatch(each -> each.matches(contains));
      case '&' -> operands.stream().allMatch(each -> each.matches(contains));
      case '!' -> !operands.getFirst().matches(contains);
      default -> contains.test(number);
    };
  }

  @Override
  public SqlType type() {
    return TYPE;
  }

  @Override
  public String toString() {
    return operator == 0
        ? Integer.toString(number)
        : operands.stream()
            .map(
                each ->
                    (operator == '!' ? each.operator != 0 : operator == '&' && each.operator == '|')
                        ? "( " + each + " )"
                        : each.toString())
            .collect(Collectors.joining(" " + operator + " ", operator == '!' ? "!" : "", ""));
  }

  private static final class Reader {
    private static final int DEPTH_MAX = 100;
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,10}");

    private final String text;
    private int at;

    Reader(String text) {
      this.text = text;
    }

    IntQuery whole() {
      IntQuery query = list('|', 0);
      require(at == text.length());
      return query;
    }

    private IntQuery list(char operator, int depth) {
      List<IntQuery> operands = new ArrayList<>();
      do {
        operands.add(operator == '|' ? list('&', depth) : operand(depth));
      } while (accept(operator));
      return operands.size() == 1 ? operands.getFirst() : new IntQuery(operator, 0, operands);
    }

    private IntQuery operand(int depth) {
      if (depth > DEPTH_MAX) {
        throw new SqlException(
            SqlState.STATEMENT_TOO_COMPLEX,
            "a query_int can be nested at most " + DEPTH_MAX + " levels deep");
      }
      // The text of a negation has parentheses, which must not count again.
      if (accept('!')) {
        return new IntQuery('!', 0, List.of(operand(text.startsWith("(", at) ? depth : depth + 1)));
      }
      if (accept('(')) {
        IntQuery inner = list('|', depth + 1);
        require(accept(')'));
        return inner;
      }
      Matcher digits = NUMBER.matcher(text).region(at, text.length());
      require(digits.lookingAt());
      long value = Long.parseLong(digits.group());
      require(value == (int) value);
      at = digits.end();
      return new IntQuery('\0', (int) value, List.of());
    }

    private boolean accept(char symbol) {
      while (text.startsWith(" ", at)) {
        at++;
      }
      boolean found = at < text.length() && text.charAt(at) == symbol;
      at += found ? 1 : 0;
      return found;
    }

    private void require(boolean valid) {
      if (!valid) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR, "syntax error in query_int: " + Values.describe(text));
      }
    }
  }
}
