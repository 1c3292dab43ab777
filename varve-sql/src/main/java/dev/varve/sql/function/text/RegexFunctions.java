package dev.varve.sql.function.text;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.regex.SimilarPattern;
import org.jspecify.annotations.Nullable;

/// The operators and functions that match regular expressions.
final class RegexFunctions {
  private RegexFunctions() {}

  static void addTo(Builtins f) {
    for (String type : new String[] {"text", "bpchar"}) {
      f.add("~(" + type + ", text) bool", a -> new Matches(a, "").exists());
      f.add("~*(" + type + ", text) bool", a -> new Matches(a, "i").exists());
    }
    f.add("regexp_like(text, text, text?) bool", RegexFunctions::like);
    f.add("substring(text, text) text", a -> substring(new Matches(a, "")));
    f.add(
        "substring(text, text, text) text",
        a -> substring(new Matches(a, SimilarPattern.toRegex(a.text(1), a.text(2)), "")));
    f.add(
        "similar_to_escape(text, text?) text",
        a -> SimilarPattern.toRegex(a.text(0), a.text(1, "\\")));
    f.add(
        "regexp_replace(text, text, text, text?) text",
        a -> replace(a, 1, isGlobal(a, 3) ? 0 : 1, local(a, 3)));
    f.add(
        "regexp_replace(text, text, text, int, int?, text?) text",
        a ->
            replace(
                a,
                atLeast(a, 3, "start", 1),
                a.count() > 4 ? atLeast(a, 4, "n", 0) : 1,
                local(a, 5)));
    f.add("regexp_count(text, text, int?, text?) int", RegexFunctions::count);
    f.add("regexp_instr(text, text, int?, int?, int?, text?, int?) int", RegexFunctions::position);
    f.add("regexp_substr(text, text, int?, int?, text?, int?) text", RegexFunctions::part);
  }

  static boolean isGlobal(Arguments a, int flags) {
    return a.text(flags, "").contains("g");
  }

  /// Returns the flags without `g`.
  static String local(Arguments a, int flags) {
    return a.text(flags, "").replace("g", "");
  }

  /// Returns an optional argument, whose default is its least value.
  private static long atLeast(Arguments a, int index, String name, long least) {
    long value = index < a.count() ? a.integer(index) : least;
    if (value < least) {
      throw Builtins.invalid("invalid value for parameter \"" + name + "\": " + value);
    }
    return value;
  }

  private static @Nullable String substring(Matches matches) {
    return matches.next(true) ? matches.group(Math.min(1, matches.regex.groups())) : null;
  }

  private static long count(Arguments a) {
    Matches matches = new Matches(a, a.text(3, "")).startingAt(atLeast(a, 2, "start", 1));
    long count = 0;
    while (matches.next(false)) {
      count++;
    }
    return count;
  }

  /// Moves to the match that the arguments select, and returns the number of their group, or -1.
  private static int select(Arguments a, Matches matches, int groupArgument) {
    long wanted = atLeast(a, groupArgument, "subexpr", 0);
    int group = wanted == 1 && matches.regex.groups() == 0 ? 0 : (int) wanted;
    matches.startingAt(atLeast(a, 2, "start", 1));
    return matches.skipTo(atLeast(a, 3, "n", 1), group > 0) && matches.start(group) >= 0
        ? group
        : -1;
  }

  private static long position(Arguments a) {
    long end = atLeast(a, 4, "endoption", 0);
    if (end > 1) {
      throw Builtins.invalid("invalid value for parameter \"endoption\": " + end);
    }
    Matches matches = new Matches(a, a.text(5, ""));
    int group = select(a, matches, 6);
    return group < 0
        ? 0
        : 1 + matches.text.codePointCount(0, end == 1 ? matches.end(group) : matches.start(group));
  }

  private static @Nullable String part(Arguments a) {
    Matches matches = new Matches(a, a.text(4, ""));
    int group = select(a, matches, 5);
    return group < 0 ? null : matches.group(group);
  }

  /// @param number the match to replace, or 0 for all
  private static String replace(Arguments a, long start, long number, String flags) {
    Matches matches = new Matches(a, flags).startingAt(start);
    boolean groups = a.text(2).contains("\\");
    StringBuilder out = new StringBuilder();
    int copied = 0;
    for (boolean found = matches.skipTo(number, groups);
        found;
        found = number == 0 && matches.next(groups)) {
      out.append(matches.text, copied, matches.start(0));
      expand(a, matches, out);
      copied = matches.end(0);
    }
    Builtins.checkSize(a, (long) out.length() + matches.text.length() - copied);
    return out.append(matches.text, copied, matches.text.length()).toString();
  }

  private static void expand(Arguments a, Matches match, StringBuilder out) {
    String template = a.text(2);
    for (int i = 0; i < template.length(); i++) {
      boolean escape = template.charAt(i) == '\\' && i + 1 < template.length();
      int group = escape ? "&123456789".indexOf(template.charAt(i + 1)) : -1;
      if (group < 0) {
        out.append(template.charAt(i));
      } else if (match.start(group) >= 0) {
        out.append(match.text, match.start(group), match.end(group));
      }
      if (group >= 0 || (escape && template.charAt(i + 1) == '\\')) {
        i++;
      }
      Builtins.checkSize(a, out.length());
      a.context().chargeScratch(3L * out.length());
    }
  }

  private static boolean like(Arguments a) {
    if (a.text(2, "").contains("g")) {
      Strict.reject(
          SqlState.INVALID_PARAMETER_VALUE, "regexp_like() does not support the \"global\" option");
    }
    return new Matches(a, local(a, 2)).exists();
  }
}
