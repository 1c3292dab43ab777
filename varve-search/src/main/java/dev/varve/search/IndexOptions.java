package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Locale;

/// Reads and validates an index's `WITH` options.
record IndexOptions(Index index) {
  void allowOnly(String... names) {
    for (String given : index.options().keySet()) {
      if (!List.of(names).contains(given)) {
        throw invalid(
            "a "
                + index.method()
                + " index has no option "
                + Names.quote(given)
                + "; expected "
                + String.join(", ", names));
      }
    }
  }

  /// Returns one of the choices; the first is the default.
  String choice(String name, String... choices) {
    String value = index.options().getOrDefault(name, choices[0]).toLowerCase(Locale.ROOT);
    if (!List.of(choices).contains(value)) {
      throw invalid(
          name + " must be one of " + String.join(", ", choices) + ", not " + Names.quote(value));
    }
    return value;
  }

  int number(String name, int absent, int min, int max) {
    String text = index.options().get(name);
    int value = text == null ? absent : text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      throw invalid(name + " must be an integer from " + min + " to " + max + ", not " + text);
    }
    return value;
  }

  private static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
