package dev.varve.server.datatype.json;

import java.util.List;

/// One step of a path, which selects among a value's children.
sealed interface Step {
  /// @param quoted the names as canonical strings
  record Names(List<byte[]> quoted) implements Step {}

  /// Negative indexes count from the end.
  record Indexes(List<Long> indexes) implements Step {}

  record Slice(long from, long to, long stride) implements Step {}

  record All() implements Step {}

  /// Selects the value itself and every container below it, for the next step.
  record Descent() implements Step {}

  record Filter(Condition condition) implements Step {}

  /// The condition of a filter.
  sealed interface Condition {}

  record Any(List<Condition> conditions) implements Condition {}

  record Every(List<Condition> conditions) implements Condition {}

  record Not(Condition condition) implements Condition {}

  record Exists(Term term) implements Condition {}

  record Comparison(Term left, String operator, Term right) implements Condition {}

  /// An operand in a filter.
  sealed interface Term {}

  record Literal(Node value) implements Term {}

  record Query(boolean fromRoot, List<Step> steps) implements Term {}
}
