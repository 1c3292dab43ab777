package dev.varve.sql.routine;

import dev.varve.sql.storage.Routines;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A routine's body, compiled for the types of one kind of call.
interface Body {
  /// One call.
  ///
  /// @param arguments a value for each passed parameter
  /// @param set receives the results of a function that returns a set
  /// @param firing null unless a trigger makes the call
  record Call(
      Activation on,
      List<@Nullable Object> arguments,
      @Nullable ReturnedSet set,
      Routines.@Nullable Firing firing) {}

  /// Runs the body, and returns the result, or the row of a procedure's outputs.
  @Nullable Object run(Call call);

  /// Returns the estimated size of the trees and plans.
  long bytes();
}
