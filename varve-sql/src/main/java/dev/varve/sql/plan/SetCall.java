package dev.varve.sql.plan;

import dev.varve.sql.function.AggregateFunction;
import java.util.List;

/// A call of an aggregate or window function on columns of the input. An aggregate skips rows whose
/// first argument is null; `count(*)` has no arguments.
///
/// @param marked whether the first argument only says which rows count, and is not passed on
public record SetCall(
    Var result,
    AggregateFunction function,
    List<Var> args,
    boolean marked,
    boolean distinct,
    List<SortKey> order) {
  /// Creates a call of a function that the executor implements.
  public SetCall(
      Var result,
      AggregateFunction.Form form,
      AggregateFunction.Intrinsic function,
      List<Var> args) {
    this(result, new AggregateFunction(form, function), args, false, false, List.of());
  }

  /// Returns the arguments followed by the sort columns.
  public List<Var> inputs() {
    return Rels.concat(args, SortKey.columns(order));
  }

  /// Returns the position of the first argument that the function receives.
  public int firstPassed() {
    return marked ? 1 : 0;
  }

  /// Returns whether this calls the given function.
  public boolean is(AggregateFunction.Intrinsic intrinsic) {
    return function.method() == intrinsic;
  }
}
