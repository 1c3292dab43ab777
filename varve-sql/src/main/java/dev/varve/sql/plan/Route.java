package dev.varve.sql.plan;

import dev.varve.sql.type.HashSlots;
import java.util.List;
import java.util.Set;

/// What is known about the distribution value of a fragment's rows, which decides the shards that
/// run it.
///
/// @param keys the columns that hold the value
/// @param nullableKeys the columns that hold it or null
/// @param pins expressions that equal it. The fragment runs only on the shard of the first.
/// @param bounds restrictions that all hold
public record Route(Set<Var> keys, Set<Var> nullableKeys, List<Scalar> pins, List<Bound> bounds) {
  /// The ways in which a condition restricts the slots.
  public enum Kind {
    /// The value is one of the operands.
    VALUES,
    /// The value is an element of the operand.
    ELEMENTS,
    /// The slot is at least the operand.
    FROM,
    /// The slot is above the operand.
    ABOVE,
    /// The slot is at most the operand.
    TO,
    /// The slot is below the operand.
    BELOW
  }

  /// One restriction.
  public record Bound(Kind kind, List<Scalar> operands) {}

  /// Returns whether the rows are on one shard.
  public boolean isPinned() {
    return !pins.isEmpty();
  }

  /// Returns whether an expression is the distribution value wherever it is not null.
  public boolean isKey(Scalar value) {
    return plain(value) instanceof Var column
        && (keys.contains(column) || nullableKeys.contains(column));
  }

  /// Returns the restrictions that choose the shards.
  public List<Bound> restrictions() {
    return isPinned() ? List.of(new Bound(Kind.VALUES, List.of(pins.getFirst()))) : bounds;
  }

  /// Returns the operands of [#restrictions].
  public List<Scalar> expressions() {
    return restrictions().stream().flatMap(bound -> bound.operands.stream()).toList();
  }

  /// Removes the casts that change neither a value nor its slot.
  public static Scalar plain(Scalar value) {
    return value.is(Op.CAST)
            && value.type().precision() == 0
            && (!value.type().isInteger() || value.arg(0).type().isInteger())
            && HashSlots.agree(value.arg(0).type(), value.type())
        ? plain(value.arg(0))
        : value;
  }
}
