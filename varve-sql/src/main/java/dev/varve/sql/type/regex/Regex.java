package dev.varve.sql.type.regex;

import dev.varve.sql.type.Strict;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// A compiled regular expression. Positions are indexes of `char`s.
///
/// @threads safe
public abstract sealed class Regex permits PosixRegex, JavaRegex {
  /// The statement on whose behalf a pattern is compiled or matched.
  public interface Guard {
    /// Throws if the work must stop.
    void checkCancelled();

    /// Charges memory that is needed briefly, or throws.
    void chargeScratch(long bytes);
  }

  private record Recent(String pattern, Flags flags, Regex regex, boolean hasProperties) {}

  private static final AtomicReferenceArray<@Nullable Recent> RECENT =
      new AtomicReferenceArray<>(32);

  Regex() {}

  /// Compiles a pattern, or returns a recent result.
  public static Regex compile(String pattern, Flags flags, Guard guard) {
    int slot = Math.floorMod(pattern.hashCode() + (flags.ignoreCase() ? 1 : 0), RECENT.length());
    Recent recent = RECENT.get(slot);
    if (recent != null
        && recent.pattern.equals(pattern)
        && recent.flags.equals(flags)
        && !(recent.hasProperties && Strict.isOn())) {
      return recent.regex;
    }
    guard.chargeScratch(160L * pattern.length());
    Regex regex = parse(pattern, flags, guard);
    if (pattern.length() < 1000 && regex.isSmall()) {
      RECENT.set(
          slot,
          new Recent(pattern, flags, regex, pattern.contains("\\p") || pattern.contains("\\P")));
    }
    return regex;
  }

  /// Throws if a pattern is not in PostgreSQL's syntax.
  public static void check(String pattern, Flags flags) {
    try {
      new RegexParser(pattern, flags).standard().parse();
    } catch (PatternText.Malformed e) {
      throw PatternText.invalid(e.reason);
    }
  }

  /// Gives a pattern Java's syntax if only that accepts it.
  public static String orJava(String pattern) {
    try {
      new RegexParser(pattern, Flags.DEFAULT).standard().parse();
      return pattern;
    } catch (PatternText.Malformed _) {
      return pattern.startsWith(JavaRegex.PREFIX) || !JavaRegex.accepts(pattern)
          ? pattern
          : JavaRegex.PREFIX + pattern;
    }
  }

  private static Regex parse(String pattern, Flags flags, Guard guard) {
    try {
      return pattern.startsWith(JavaRegex.PREFIX) && flags.syntax() == Flags.Syntax.ADVANCED
          ? new JavaRegex(pattern.substring(JavaRegex.PREFIX.length()), flags)
          : new PosixRegex(new RegexParser(pattern, flags), guard);
    } catch (PatternText.Malformed e) {
      throw PatternText.invalid(e.reason);
    } catch (PatternSyntaxException e) {
      throw PatternText.invalid(e.getDescription());
    }
  }

  /// Returns whether this object may stay in memory without being charged.
  abstract boolean isSmall();

  /// Returns the number of capturing groups.
  public abstract int groups();

  /// Returns whether any part of the text matches.
  public abstract boolean test(String text, Guard guard);

  /// Finds the first match that starts at `from` or later.
  ///
  /// @param groups whether the positions of the groups are wanted
  /// @return the start and end of the match and then of each wanted group, with -1 for a group that
  ///   took no part; or null
  public abstract int @Nullable [] find(String text, int from, boolean groups, Guard guard);
}
