package dev.varve.lua.compile;

/// A local variable or parameter.
final class Variable {
  final String name;

  /// Whether an inner function uses it. Its register then holds a cell with the value.
  boolean captured;

  int register;

  Variable(String name) {
    this.name = name;
  }
}
