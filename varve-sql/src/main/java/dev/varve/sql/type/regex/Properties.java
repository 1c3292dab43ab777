package dev.varve.sql.type.regex;

import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// The classes `\p{NAME}` and `\P{NAME}`, which Varve adds to PostgreSQL's syntax. The names are
/// those of the JDK.
final class Properties {
  private static final Pattern ESCAPE = Pattern.compile("\\\\[pP](?:[A-Z]|\\{[\\w= -]{1,64}})");

  private Properties() {}

  /// Reads a class if one follows, and otherwise returns null.
  static @Nullable IntPredicate read(PatternText in) {
    String escape = in.properties && in.peek(0) == '\\' ? in.take(ESCAPE) : null;
    if (escape == null) {
      return null;
    }
    Strict.reject(
        SqlState.INVALID_REGULAR_EXPRESSION,
        "invalid regular expression: " + PatternText.BAD_ESCAPE);
    try {
      Pattern members = Pattern.compile(escape);
      return c -> members.matcher(Character.toString(c)).matches();
    } catch (PatternSyntaxException _) {
      throw new PatternText.Malformed("invalid character class");
    }
  }
}
