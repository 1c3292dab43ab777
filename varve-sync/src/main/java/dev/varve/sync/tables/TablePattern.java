package dev.varve.sync.tables;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A table name with `*` for any characters, such as `sensors_*` or `plant.*`. A quoted name is no
/// pattern.
public record TablePattern(String schema, String glob) {
  private static final Pattern SYNTAX = Pattern.compile("(?U)(?:(\\w++)\\.)?(\\w*+\\*[\\w*]*+)");

  /// Returns null for a text that is not a pattern.
  public static @Nullable TablePattern parse(String text) {
    Matcher parts = SYNTAX.matcher(text.toLowerCase(Locale.ROOT));
    return parts.matches()
        ? new TablePattern(Objects.requireNonNullElse(parts.group(1), "public"), parts.group(2))
        : null;
  }

  public boolean matches(String namespace, String table) {
    String[] parts = glob.split("\\*", -1);
    if (!namespace.equals(schema) || !table.startsWith(parts[0])) {
      return false;
    }
    int at = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int found = table.indexOf(parts[i], at);
      if (found < 0) {
        return false;
      }
      at = found + parts[i].length();
    }
    return table.substring(at).endsWith(parts[parts.length - 1]);
  }

  @Override
  public String toString() {
    return schema.equals("public") ? glob : schema + "." + glob;
  }
}
