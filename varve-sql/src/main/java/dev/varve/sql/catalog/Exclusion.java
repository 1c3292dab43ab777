package dev.varve.sql.catalog;

import java.util.List;
import java.util.stream.IntStream;

/// The operators of an exclusion constraint. Its index has the parts with `=` first and those with
/// `&&` next, whatever their declared order.
///
/// @param operators by part of the index
/// @param declared the part of the index for each declared element
public record Exclusion(List<String> operators, List<Integer> declared) {
  /// Copies the lists.
  public Exclusion {
    operators = List.copyOf(operators);
    declared = List.copyOf(declared);
  }

  /// Returns the number of parts in which conflicting rows are equal.
  public int equalParts() {
    return operators.lastIndexOf("=") + 1;
  }

  /// Returns the operators in their declared order.
  Exclusion asDeclared() {
    return new Exclusion(
        declared.stream().map(operators::get).toList(),
        IntStream.range(0, declared.size()).boxed().toList());
  }
}
