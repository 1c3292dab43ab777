package dev.varve.sql.exec.step;

/// A part of a short plan. It reads the current row from the environment's slots, adds its own
/// columns there, and runs the next step for each row that it yields.
@FunctionalInterface
interface Step {

  /// Returns false if no further rows are wanted.
  boolean run();
}
