package dev.varve.sql.function;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Regular expressions in Java's syntax. Matching honours timeouts and cancellation.
final class RegexFunctions {
  /// Recently compiled patterns by hash. Patterns are immutable, so races are harmless.
  private static final @Nullable Pattern[] RECENT = new Pattern[64];

  private RegexFunctions() {}

  static void addTo(Builtins f) {
    f.add("~ regexp_like(text, text, text?) bool", a -> matcher(a, a.text(2, "")).find());
    f.add("~*(text, text) bool", a -> matcher(a, "i").find());
    f.add("!~(text, text) bool", a -> !matcher(a, "").find());
    f.add("!~*(text, text) bool", a -> !matcher(a, "i").find());
    f.add("regexp_replace(text, text, text, text?) text", RegexFunctions::replace);
    f.add("regexp_substr(text, text) text", a -> first(a, false));
    f.add("substring(text, text) text", a -> first(a, true));
  }

  private static @Nullable String first(Arguments a, boolean prefersGroup) {
    Matcher matcher = matcher(a, "");
    return matcher.find() ? matcher.group(prefersGroup && matcher.groupCount() > 0 ? 1 : 0) : null;
  }

  private static Matcher matcher(Arguments a, String flags) {
    if (!flags.replace("g", "").replace("i", "").isEmpty()) {
      throw Builtins.invalid("the supported flags are 'g' and 'i'");
    }
    String source = (flags.contains("i") ? "(?siu)" : "(?s)") + a.text(1);
    int slot = source.hashCode() & (RECENT.length - 1);
    Pattern pattern = RECENT[slot];
    if (pattern == null || !pattern.pattern().equals(source)) {
      a.context().chargeScratch(32L * source.length());
      try {
        pattern = Pattern.compile(source);
      } catch (PatternSyntaxException e) {
        throw new SqlException(
            SqlState.INVALID_REGULAR_EXPRESSION,
            "invalid regular expression: " + e.getDescription(),
            e);
      }
      RECENT[slot] = source.length() < 1000 ? pattern : null;
    }
    return pattern.matcher(new Cancellable(a.text(0), a.context()));
  }

  private static String replace(Arguments a) {
    Matcher matcher = matcher(a, a.text(3, ""));
    StringBuilder result = new StringBuilder();
    for (boolean more = true; more && matcher.find(); more = a.text(3, "").contains("g")) {
      matcher.appendReplacement(result, "");
      expand(a, a.text(2), matcher, result);
    }
    return matcher.appendTail(result).toString();
  }

  private static void expand(Arguments a, String template, Matcher match, StringBuilder out) {
    for (int i = 0; i < template.length(); i++) {
      boolean escaped = template.charAt(i) == '\\' && i + 1 < template.length();
      char c = template.charAt(escaped ? ++i : i);
      int group = escaped ? "&123456789".indexOf(c) : -1;
      if (group < 0) {
        out.append(c);
      } else if (group <= match.groupCount() && match.start(group) >= 0) {
        out.append(match.group(group));
      }
      Builtins.checkSize(a, out.length());
      a.context().chargeScratch(3L * out.length());
    }
  }

  private static final class Cancellable implements CharSequence {
    private final String text;
    private final FunctionContext context;
    private int reads;

    Cancellable(String text, FunctionContext context) {
      this.text = text;
      this.context = context;
    }

    @Override
    public char charAt(int index) {
      if ((++reads & 0xffff) == 0) {
        context.checkCancelled();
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
