package dev.varve.search.index;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads and validates an index's `WITH` options.
public record IndexOptions(Index index) {
  public void allowOnly(String... names) {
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
  public String choice(String name, String... choices) {
    String value = index.options().getOrDefault(name, choices[0]).toLowerCase(Locale.ROOT);
    if (!List.of(choices).contains(value)) {
      throw invalid(
          name + " must be one of " + String.join(", ", choices) + ", not " + Names.quote(value));
    }
    return value;
  }

  /// Returns a number for each of some columns, which are all `min` by default.
  public List<Integer> numbers(String name, int count, int min, int max) {
    String text = index.options().get(name);
    if (text == null) {
      return Collections.nCopies(count, min);
    }
    List<String> parts = List.of(text.split(",", -1));
    if (parts.size() != count) {
      throw invalid(name + " must list one number for each of the " + count + " columns");
    }
    return parts.stream().map(part -> parse(name, part.strip(), min, min, max)).toList();
  }

  public int number(String name, int absent, int min, int max) {
    return parse(name, index.options().get(name), absent, min, max);
  }

  private static int parse(String name, @Nullable String text, int absent, int min, int max) {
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
