package dev.varve.sql.type;

import dev.varve.kv.Spelling;
import java.util.Locale;

/// Quotes identifiers and suggests corrections for misspelled ones.
public final class Names {
  private Names() {}

  /// Returns the name in double quotes, safe to use in SQL text.
  public static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Returns `; did you mean "x"?` for the nearest candidate, or an empty string if none is near.
  public static String suggest(String name, Iterable<String> candidates) {
    String best = null;
    int limit = Math.min(4, 2 + name.length() / 4);
    for (String candidate : candidates) {
      if (Math.abs(candidate.length() - name.length()) < limit && !candidate.equals(name)) {
        int distance =
            Spelling.distance(name.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
        if (distance < limit) {
          best = candidate;
          limit = distance;
        }
      }
    }
    return best == null ? "" : "; did you mean " + quote(best) + "?";
  }
}
