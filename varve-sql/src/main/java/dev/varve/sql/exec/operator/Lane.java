package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.eval.Environment;

/// The state of one thread of a [Team].
final class Lane {
  /// The statement's own thread has number 0.
  final int number;

  final Environment environment;

  /// The piece that is being read.
  int piece;

  Lane(int number, Environment environment) {
    this.number = number;
    this.environment = environment;
  }
}
