package dev.varve.sql.type;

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
        int distance = distance(name.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
        if (distance < limit) {
          best = candidate;
          limit = distance;
        }
      }
    }
    return best == null ? "" : "; did you mean " + quote(best) + "?";
  }

  /// Edit distance in which swapping two adjacent characters is one edit.
  private static int distance(String a, String b) {
    int[][] d = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          d[i][j] = i + j;
          continue;
        }
        int replace = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        d[i][j] = Math.min(replace, 1 + Math.min(d[i - 1][j], d[i][j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
        }
      }
    }
    return d[a.length()][b.length()];
  }
}
