package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An expression that rises or falls with one call, as `1 - distance` does with its distance.
///
/// @param reversed whether the expression falls as the call rises
record RankOrder(Scalar.Call call, boolean reversed) {
  /// Returns null unless the expression only shifts and scales a call of type float.
  static @Nullable RankOrder of(Scalar value) {
    if (!value.type().isFloat()) {
      return null;
    }
    if (value instanceof Scalar.Call call) {
      return new RankOrder(call, false);
    }
    if (value.is(Op.CAST) || value.is(Op.NEGATE)) {
      return flipped(of(value.arg(0)), value.is(Op.NEGATE));
    }
    if (!(value instanceof Scalar.Apply apply) || apply.args().size() != 2) {
      return null;
    }
    boolean first = !Double.isFinite(constant(apply.arg(0)));
    double other = constant(apply.arg(first ? 1 : 0));
    RankOrder inner = Double.isFinite(other) ? of(apply.arg(first ? 0 : 1)) : null;
    return switch (apply.op()) {
      // Adding zero is the documented way to ask for an exact search.
      case ADD -> other == 0 ? null : inner;
      case SUBTRACT -> other == 0 && first ? null : flipped(inner, !first);
      case MULTIPLY -> other == 0 ? null : flipped(inner, other < 0);
      case DIVIDE -> other == 0 || !first ? null : flipped(inner, other < 0);
      default -> null;
    };
  }

  private static @Nullable RankOrder flipped(@Nullable RankOrder order, boolean flips) {
    return order == null ? null : new RankOrder(order.call, order.reversed != flips);
  }

  /// Returns NaN for anything but a constant number.
  private static double constant(Scalar value) {
    if (value.is(Op.NEGATE)) {
      return -constant(value.arg(0));
    }
    if (value.is(Op.CAST) && value.type().isFloat()) {
      return constant(value.arg(0));
    }
    return value instanceof Scalar.Constant(Number number, SqlType _)
        ? number.doubleValue()
        : Double.NaN;
  }

  /// Returns the call that a condition compares with a value that reads none of some columns, or
  /// null. It is [#reversed] if the condition holds for the call's high values.
  static @Nullable RankOrder bounded(Scalar condition, List<Var> columns) {
    boolean less = condition.is(Op.LT) || condition.is(Op.LE);
    if (!less && !condition.is(Op.GT) && !condition.is(Op.GE)) {
      return null;
    }
    int side = Scalars.reads(condition.arg(0), columns) ? 0 : 1;
    return Restriction.isKnown(condition.arg(1 - side), columns)
        ? flipped(of(condition.arg(side)), less != (side == 0))
        : null;
  }

  /// Writes a threshold on a computed distance in terms of the indexed column, so that it can end a
  /// ranked scan. Any other filter stays as it is.
  static Scalar withDistance(Scalar filter, Rel.Compute compute) {
    Set<Var> read = Scalars.columns(List.of(filter));
    int at = read.size() == 1 ? compute.columns().indexOf(read.iterator().next()) : -1;
    if (at < 0 || !(filter instanceof Scalar.Apply apply && apply.op().isComparison())) {
      return filter;
    }
    Scalar value = compute.values().get(at);
    Scalar direct = Scalars.replace(filter, Map.of(compute.columns().get(at), value));
    RankOrder order = bounded(direct, List.copyOf(Scalars.columns(List.of(value))));
    return order == null || order.indexedSide() < 0 || Scalars.isVolatile(value) ? filter : direct;
  }

  /// Returns the position of the call's argument that is a column with a fixed number of dimensions
  /// and a vector index, or -1.
  int indexedSide() {
    for (int side = 0;
        call.args().size() == 2 && call.function().routine() == 0 && side < 2;
        side++) {
      if (call.arg(side) instanceof Var column
          && column.table() != null
          && column.table().indexes().stream()
              .anyMatch(index ->
                  index.kind().equals("vector")
                      && index.columns().getFirst() == column.ordinal())) {
        return side;
      }
    }
    return -1;
  }
}
