package dev.varve.sql.type.regex;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// The options of a pattern.
///
/// @param stopsAtNewline `.` and negated brackets do not match a newline
/// @param anchorsAtNewline `^` and `$` also match at a newline
/// @param expanded white space and `#` comments in the pattern are ignored
public record Flags(
    Syntax syntax,
    boolean ignoreCase,
    boolean stopsAtNewline,
    boolean anchorsAtNewline,
    boolean expanded) {
  /// The dialects of a pattern.
  public enum Syntax {
    ADVANCED,
    EXTENDED,
    BASIC,
    LITERAL
  }

  /// The options of the operator `~`.
  public static final Flags DEFAULT = new Flags(Syntax.ADVANCED, false, false, false, false);

  /// Reads option letters, of which later ones override earlier ones.
  public static Flags of(String letters) {
    Flags flags = DEFAULT;
    for (int i = 0; i < letters.length(); i++) {
      flags = flags.with(letters.charAt(i));
      if (flags == null) {
        throw new SqlException(
            SqlState.INVALID_PARAMETER_VALUE,
            "invalid regular expression option: \"%c\"".formatted(letters.codePointAt(i)));
      }
    }
    return flags;
  }

  /// Applies one option letter, or returns null if it is unknown.
  @Nullable Flags with(int letter) {
    return switch (letter) {
      case 'b' -> with(Syntax.BASIC);
      case 'e' -> with(Syntax.EXTENDED);
      case 'q' -> with(Syntax.LITERAL);
      case 'c', 'i' -> new Flags(syntax, letter == 'i', stopsAtNewline, anchorsAtNewline, expanded);
      case 'm', 'n' -> new Flags(syntax, ignoreCase, true, true, expanded);
      case 'p', 's', 'w' -> new Flags(syntax, ignoreCase, letter == 'p', letter == 'w', expanded);
      case 't', 'x' ->
          new Flags(syntax, ignoreCase, stopsAtNewline, anchorsAtNewline, letter == 'x');
      default -> null;
    };
  }

  Flags with(Syntax other) {
    return new Flags(other, ignoreCase, stopsAtNewline, anchorsAtNewline, expanded);
  }
}
