package dev.varve.sql.type.regex;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// A pattern in Java's syntax, which starts with a prefix.
final class JavaRegex extends Regex {
  private static final Pattern POSIX_CLASS =
      Pattern.compile("(?<=\\[[^\\]]{0,99}|:\\])\\[:([a-z])([a-z]{4,5}):\\]");

  static final String PREFIX = "***java:";

  private final Pattern pattern;

  JavaRegex(String source, Flags flags) {
    pattern =
        Pattern.compile(
            POSIX_CLASS.matcher(source).replaceAll(JavaRegex::property),
            (flags.ignoreCase() ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0)
                | (flags.stopsAtNewline() ? 0 : Pattern.DOTALL)
                | (flags.anchorsAtNewline() ? Pattern.MULTILINE : 0)
                | (flags.expanded() ? Pattern.COMMENTS : 0));
  }

  static boolean accepts(String source) {
    try {
      var _ = new JavaRegex(source, Flags.DEFAULT);
      return true;
    } catch (PatternSyntaxException _) {
      return false;
    }
  }

  private static String property(MatchResult name) {
    return "\\\\p{"
        + (name.group(1).toUpperCase(Locale.ROOT) + name.group(2)).replace("Xd", "XD")
        + "}";
  }

  @Override
  boolean isSmall() {
    return true;
  }

  @Override
  public int groups() {
    return pattern.matcher("").groupCount();
  }

  @Override
  public boolean test(String text, Guard guard) {
    return find(text, 0, false, guard) != null;
  }

  @Override
  public int @Nullable [] find(String text, int from, boolean groups, Guard guard) {
    Matcher matcher = pattern.matcher(new Cancellable(text, guard));
    if (!matcher.find(from)) {
      return null;
    }
    int[] match = new int[groups ? 2 * matcher.groupCount() + 2 : 2];
    for (int i = 0; i < match.length; i += 2) {
      match[i] = matcher.start(i / 2);
      match[i + 1] = matcher.end(i / 2);
    }
    return match;
  }

  private static final class Cancellable implements CharSequence {
    private final String text;
    private final Guard guard;
    private int reads;

    Cancellable(String text, Guard guard) {
      this.text = text;
      this.guard = guard;
    }

    @Override
    public char charAt(int index) {
      if ((++reads & 0xffff) == 0) {
        guard.checkCancelled();
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.substring(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
