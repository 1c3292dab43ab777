package dev.varve.rigs;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// What a process that was killed had acknowledged.
///
/// @threads one at a time
final class KillAnswers {
  private static final Pattern LINE = Pattern.compile("-?\\d{1,9} \\d{1,18}");

  private final Map<Integer, Long> commits = new HashMap<>();
  private final Set<Long> numbers = new HashSet<>();
  private long numberMax;
  private boolean anyTwice;
  private long errors;

  /// Takes a whole line that it printed; answers false for one that is none of its lines.
  boolean add(String line) {
    if (!LINE.matcher(line).matches()) {
      return false;
    }
    int space = line.indexOf(' ');
    int thread = Integer.parseInt(line.substring(0, space));
    long number = Long.parseLong(line.substring(space + 1));
    if (thread == KillWriter.MET) {
      errors++;
    } else if (thread == KillWriter.SHARED) {
      anyTwice |= !numbers.add(number);
      numberMax = Math.max(numberMax, number);
    } else {
      commits.merge(thread, number, Math::max);
    }
    return true;
  }

  /// Whether nothing was acknowledged.
  boolean isEmpty() {
    return commits.isEmpty();
  }

  /// The last commit of each thread, by its number.
  Map<Integer, Long> commits() {
    return commits;
  }

  /// How many calls failed because something was exhausted.
  long errors() {
    return errors;
  }

  /// How often the counter of all was incremented.
  int increments() {
    return numbers.size();
  }

  /// The greatest number of the counter of all, or 0.
  long numberMax() {
    return numberMax;
  }

  /// Whether two increments had the same number.
  boolean isAnyTwice() {
    return anyTwice;
  }
}
