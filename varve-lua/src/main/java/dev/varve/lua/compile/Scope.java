package dev.varve.lua.compile;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The visible variables of a function that is being parsed.
final class Scope {
  final @Nullable Scope outer;
  final boolean varargs;
  final List<Variable> locals = new ArrayList<>();
  final List<Expr> captures = new ArrayList<>();
  @Nullable Variable arg;
  boolean usesArg;
  boolean usesVarargs;
  int loops;

  Scope(@Nullable Scope outer, boolean varargs) {
    this.outer = outer;
    this.varargs = varargs;
  }

  /// Returns the local variable or upvalue of this name, or null if the name is global.
  @Nullable Expr resolve(String name) {
    for (Variable variable : locals.reversed()) {
      if (variable.name.equals(name)) {
        usesArg |= variable == arg;
        return new Expr.Local(variable);
      }
    }
    Expr source = outer == null ? null : outer.resolve(name);
    if (source == null) {
      return null;
    }
    if (source instanceof Expr.Local(Variable variable)) {
      variable.captured = true;
    }
    if (!captures.contains(source)) {
      captures.add(source);
    }
    return new Expr.Upvalue(name, captures.indexOf(source));
  }
}
