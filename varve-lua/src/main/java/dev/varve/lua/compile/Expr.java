package dev.varve.lua.compile;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression with its names resolved. A `line` is the one that its errors report.
sealed interface Expr {
  record Constant(@Nullable Object value) implements Expr {}

  record Varargs() implements Expr {}

  record Local(Variable variable) implements Expr {}

  record Upvalue(String name, int index) implements Expr {}

  record Global(String name, int line) implements Expr {}

  record Index(Expr table, Expr key, int line) implements Expr {}

  /// @param method the name after a colon, if there is one
  record Call(Expr target, @Nullable String method, List<Expr> arguments, int line)
      implements Expr {}

  /// Parentheses, which keep only the first value.
  record Group(Expr inner) implements Expr {}

  record Unary(int op, Expr operand, int line) implements Expr {}

  record Binary(String operator, Expr left, Expr right, int line) implements Expr {}

  record Table(List<Field> fields) implements Expr {}

  /// An entry of a table constructor. A list element has no key.
  record Field(@Nullable Expr key, Expr value, int line) {}

  /// @param varargs whether the parameters end in `...`
  /// @param arg the implicit table of extra arguments, if the body uses it instead of `...`
  /// @param captures a [Local] or [Upvalue] of the enclosing function for each upvalue
  record Body(
      List<Variable> parameters,
      boolean varargs,
      @Nullable Variable arg,
      List<Expr> captures,
      List<Statement> block)
      implements Expr {}
}
