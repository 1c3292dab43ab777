package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Scalar;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the optimizer may ask about expressions that have one value for a whole run of a statement,
/// such as its parameters.
@NullMarked
public interface RunValues {
  /// Knows nothing.
  RunValues UNKNOWN = _ -> null;

  /// Returns whether a test is true, or null if that is unknown or the test fails. The plan is then
  /// valid only for runs with that result.
  @Nullable Boolean holds(Scalar test);

  /// Returns the result of a measure, or NaN if it is unknown. The plan stays valid for all runs.
  default double measure(Measure measure) {
    return Double.NaN;
  }
}
