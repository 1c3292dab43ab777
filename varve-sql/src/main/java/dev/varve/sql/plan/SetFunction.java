package dev.varve.sql.plan;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The aggregate and window functions.
public enum SetFunction {
  COUNT(1, 1),
  SUM(1, 1),
  AVG(1, 1),
  MIN(1, 1),
  MAX(1, 1),
  BOOL_AND(1, 1),
  BOOL_OR(1, 1),
  ANY_VALUE(1, 1),
  VAR_SAMP(1, 1),
  VAR_POP(1, 1),
  STDDEV_SAMP(1, 1),
  STDDEV_POP(1, 1),
  STRING_AGG(1, 2),
  PERCENTILE_CONT(2, 2),
  PERCENTILE_DISC(2, 2),
  MEDIAN(1, 1),
  ROW_NUMBER(0, 0),
  RANK(0, 0),
  DENSE_RANK(0, 0),
  PERCENT_RANK(0, 0),
  CUME_DIST(0, 0),
  NTILE(1, 1),
  LAG(1, 3),
  LEAD(1, 3),
  FIRST_VALUE(1, 1),
  LAST_VALUE(1, 1),
  NTH_VALUE(2, 2);

  private static final Map<String, SetFunction> NAMES =
      new TreeMap<>(
          Map.of(
              "every",
              BOOL_AND,
              "variance",
              VAR_SAMP,
              "stddev",
              STDDEV_SAMP,
              "group_concat",
              STRING_AGG));

  static {
    for (SetFunction function : values()) {
      NAMES.put(function.toString(), function);
    }
  }

  private final int minArguments;
  private final int maxArguments;

  SetFunction(int minArguments, int maxArguments) {
    this.minArguments = minArguments;
    this.maxArguments = maxArguments;
  }

  /// Returns the function with this name or synonym, if any.
  public static @Nullable SetFunction named(String name) {
    return NAMES.get(name);
  }

  /// Returns all names and synonyms.
  public static Set<String> names() {
    return Collections.unmodifiableSet(NAMES.keySet());
  }

  /// Returns whether the function takes this many arguments.
  public boolean accepts(int arguments) {
    return arguments >= minArguments && arguments <= maxArguments;
  }

  /// Returns whether the function exists only with `OVER`.
  public boolean needsWindow() {
    return compareTo(ROW_NUMBER) >= 0;
  }

  /// Returns whether the function picks from its sorted input.
  public boolean isPercentile() {
    return this == PERCENTILE_CONT || this == PERCENTILE_DISC || this == MEDIAN;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
