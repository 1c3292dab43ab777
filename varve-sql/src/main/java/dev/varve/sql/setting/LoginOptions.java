package dev.varve.sql.setting;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads PostgreSQL's connection parameter `options`, a list of `-c name=value`.
public final class LoginOptions {
  private static final Pattern OPTION =
      Pattern.compile("(?:-c ?|--)([^= ]+)=((?:\\\\.|[^\\\\ ])*+) *");

  private LoginOptions() {}

  /// Passes each setting to [Settings#start].
  public static void apply(String text, Settings settings) {
    String options = text.strip();
    Matcher option = OPTION.matcher(options);
    for (int at = 0; at < options.length(); at = option.end()) {
      if (!option.region(at, options.length()).lookingAt()) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "options must have the form -c name=value");
      }
      settings.start(
          option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1"));
    }
  }
}
