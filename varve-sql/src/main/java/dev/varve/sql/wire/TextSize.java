package dev.varve.sql.wire;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// Measures the text of a value before it is built.
public final class TextSize {
  private TextSize() {}

  /// Returns the UTF-8 length for text, JSON and binary values, a bound for vectors, an estimate
  /// for arrays and the like, and 0 for the other types, which are short.
  public static long of(@Nullable Object value) {
    return switch (value) {
      case String text -> utf8(text);
      case Json json -> utf8(json.text());
      case byte[] bytes -> 2 + 2L * bytes.length;
      case StreamedBytes bytes -> 2 + 2L * StreamedBytes.length(bytes);
      case float[] vector -> 18L * vector.length;
      case Datum _ -> Values.size(value);
      case null, default -> 0;
    };
  }

  private static long utf8(String text) {
    long bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      bytes += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
    }
    return bytes;
  }

  /// Returns the error for a row that no client can be sent.
  public static SqlException rowTooLarge(long limit) {
    return new SqlException(
        SqlState.PROGRAM_LIMIT_EXCEEDED,
        "a result row exceeds " + limit + " bytes; select less, or raise max-client-buffer");
  }
}
