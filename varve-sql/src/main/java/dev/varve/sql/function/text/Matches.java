package dev.varve.sql.function.text;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.regex.Flags;
import dev.varve.sql.type.regex.Regex;
import org.jspecify.annotations.Nullable;

/// The successive matches of a function's second argument in its first.
public final class Matches implements Regex.Guard {
  final String text;
  final Regex regex;
  private final FunctionContext context;
  private int from;
  private int[] match = {0, 0};

  /// @param flags option letters, which must not include `g`
  public Matches(Arguments a, String flags) {
    this(a, a.text(1), flags);
  }

  public Matches(Arguments a, String pattern, String flags) {
    if (flags.contains("g")) {
      throw Builtins.invalid("this function does not support the \"global\" option");
    }
    text = a.get(0).toString();
    context = a.context();
    regex = Regex.compile(pattern, Flags.of(flags), this);
  }

  /// Starts the search at a position that counts code points from 1.
  Matches startingAt(long position) {
    from =
        position - 1 > text.codePointCount(0, text.length())
            ? text.length() + 1
            : text.offsetByCodePoints(0, (int) position - 1);
    return this;
  }

  public boolean exists() {
    return regex.test(text, this);
  }

  /// Moves to the next match.
  ///
  /// @param groups whether the groups of this match will be read
  boolean next(boolean groups) {
    context.checkCancelled();
    int[] found = from > text.length() ? null : regex.find(text, from, groups, this);
    if (found == null) {
      from = text.length() + 1;
      return false;
    }
    match = found;
    from = end(0);
    if (start(0) == from) {
      from += from < text.length() ? Character.charCount(text.codePointAt(from)) : 1;
    }
    return true;
  }

  /// Moves to the match with this number, counted from 1.
  boolean skipTo(long number, boolean groups) {
    for (long i = 1; i < number; i++) {
      if (!next(false)) {
        return false;
      }
    }
    return next(groups);
  }

  /// Returns the start of a group, or -1. Group 0 is the whole match.
  int start(int group) {
    return group < match.length / 2 ? match[2 * group] : -1;
  }

  int end(int group) {
    return match[2 * group + 1];
  }

  @Nullable String group(int group) {
    return start(group) < 0 ? null : text.substring(start(group), end(group));
  }

  @Override
  public void checkCancelled() {
    context.checkCancelled();
  }

  @Override
  public void chargeScratch(long bytes) {
    context.chargeScratch(bytes);
  }
}
