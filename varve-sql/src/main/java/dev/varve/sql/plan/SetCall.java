package dev.varve.sql.plan;

import java.util.List;

/// A call of an aggregate or window function on columns of the input. An aggregate skips rows whose
/// first argument is null; `count(*)` has no arguments.
public record SetCall(
    Var result, SetFunction function, List<Var> args, boolean distinct, List<SortKey> order) {
  /// Returns the arguments followed by the sort columns.
  public List<Var> inputs() {
    return Rels.concat(args, SortKey.columns(order));
  }
}
