package dev.varve.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.reply.CommandException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The arguments of one call. Position 0 is the command's name. The arrays are never modified.
public final class Args {
  private static final int WORD_BYTES_MAX = 128;

  private final byte[][] values;

  public Args(byte[][] values) {
    this.values = values;
  }

  public static Args of(String... words) {
    return new Args(Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
  }

  public int size() {
    return values.length;
  }

  /// Returns an argument.
  ///
  /// @throws CommandException with a syntax error if it is missing
  public byte[] get(int index) {
    if (index >= values.length) {
      throw CommandException.syntax();
    }
    return values[index];
  }

  /// Returns an argument with one character per byte.
  public String text(int index) {
    return new String(get(index), ISO_8859_1);
  }

  /// Returns the first 128 bytes of an argument in lower case, for matching keywords.
  public String word(int index) {
    byte[] value = get(index);
    return new String(value, 0, Math.min(value.length, WORD_BYTES_MAX), ISO_8859_1)
        .toLowerCase(Locale.ROOT);
  }

  /// Returns whether the argument exists and equals the lower-case `keyword`, ignoring case.
  public boolean is(int index, String keyword) {
    return index < values.length
        && values[index].length == keyword.length()
        && word(index).equals(keyword);
  }

  public long integer(int index) {
    return Numbers.parseLong(get(index), Numbers.NOT_INTEGER);
  }

  /// Parses an integer, failing with `message` if it is malformed or less than `min`.
  public long atLeast(int index, long min, String message) {
    long value = Numbers.parseLong(get(index), message);
    if (value < min) {
      throw CommandException.error(message);
    }
    return value;
  }

  /// Parses an integer between `min` and `max`, inclusive.
  public long between(int index, long min, long max) {
    long value = integer(index);
    if (value < min || value > max) {
      throw CommandException.error(
          "value is out of range, value must between " + min + " and " + max);
    }
    return value;
  }

  public double decimal(int index) {
    return Numbers.parseDouble(get(index), Numbers.NOT_FLOAT);
  }

  /// Returns the arguments from `start` to the end.
  public List<byte[]> from(int start) {
    return slice(start, values.length);
  }

  /// Returns the arguments from `start` up to, but excluding, `end`.
  public List<byte[]> slice(int start, int end) {
    return Arrays.asList(values).subList(start, end);
  }
}
