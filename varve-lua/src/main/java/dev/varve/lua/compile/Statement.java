package dev.varve.lua.compile;

import java.util.List;

/// A statement with its names resolved.
sealed interface Statement {
  record Declare(List<Variable> variables, List<Expr> values) implements Statement {}

  record DeclareFunction(Variable variable, Expr body) implements Statement {}

  record Assign(List<Expr> targets, List<Expr> values, int line) implements Statement {}

  record Invoke(Expr.Call call) implements Statement {}

  record Do(List<Statement> block) implements Statement {}

  /// Has one more block than conditions if there is an `else`.
  record If(List<Expr> conditions, List<List<Statement>> blocks) implements Statement {}

  record While(Expr condition, List<Statement> block) implements Statement {}

  record Repeat(List<Statement> block, Expr condition) implements Statement {}

  /// @param range the start, limit and step
  record Count(Variable variable, List<Expr> range, List<Statement> block, int line)
      implements Statement {}

  record Iterate(List<Variable> variables, List<Expr> values, List<Statement> block, int line)
      implements Statement {}

  record Return(List<Expr> values) implements Statement {}

  record Break() implements Statement {}
}
