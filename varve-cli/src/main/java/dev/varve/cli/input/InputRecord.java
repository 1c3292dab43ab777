package dev.varve.cli.input;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed record, or the reason why one could not be parsed.
public sealed interface InputRecord {
  /// Returns the line on which the record starts, counted from 1.
  long line();

  /// A parsed record.
  ///
  /// @param names the field names, which can differ between records
  /// @param values one value per name: the text of a scalar, the JSON of a nested value, or null
  ///   for JSON null
  /// @param kinds one kind per name
  /// @param json the whole object if the input is JSON
  record Values(
      long line,
      List<String> names,
      List<@Nullable String> values,
      List<Kind> kinds,
      @Nullable String json)
      implements InputRecord {}

  /// A rejected record.
  ///
  /// @param reason the cause and, where one exists, the option that helps
  /// @param isFatal whether the rest of the input is unreadable; the reader then returns no more
  ///   records
  /// @param doubtsEncoding whether the text is invalid in an encoding that was only assumed
  record Malformed(long line, String reason, boolean isFatal, boolean doubtsEncoding)
      implements InputRecord {
    /// A record whose problem is not the assumed encoding.
    public Malformed(long line, String reason, boolean isFatal) {
      this(line, reason, isFatal, false);
    }
  }

  /// The type that the input gives a value.
  enum Kind {
    /// A JSON string, or a CSV field without quotes.
    TEXT,
    /// A CSV field in quotes.
    QUOTED,
    /// A CSV field from which the apostrophe of a [FormulaGuard] was removed.
    GUARDED,
    NUMBER,
    BOOLEAN,
    NULL,
    NESTED,
    /// A GeoJSON geometry.
    GEOMETRY
  }
}
