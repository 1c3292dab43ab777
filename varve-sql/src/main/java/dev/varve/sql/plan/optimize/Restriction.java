package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A condition in the form `column op values`, where the values are known before the scan starts.
///
/// @param op `EQ` (any of the values), `IS_NULL` or an inequality
/// @param source the condition that this restriction replaces, or null if it only narrows one
record Restriction(Var column, Op op, List<Scalar> values, @Nullable Scalar source) {
  /// Returns the restrictions that a condition places on the columns of a scan.
  static List<Restriction> of(Scalar condition, List<Var> columns) {
    if (condition instanceof Var flag && columns.contains(flag)) {
      return List.of(new Restriction(flag, Op.EQ, List.of(Scalars.TRUE), condition));
    }
    if (!(condition instanceof Scalar.Apply apply)) {
      return List.of();
    }
    boolean swap = apply.op().isComparison() && !columns.contains(apply.arg(0));
    List<Scalar> args = swap ? apply.args().reversed() : apply.args();
    List<Scalar> values = args.subList(1, args.size());
    if (!(args.getFirst() instanceof Var column)
        || !columns.contains(column)
        || !values.stream().allMatch(value -> isKnown(value, columns))) {
      return List.of();
    }
    if (Keys.isFinerThanFloat(column.type()) && values.stream().anyMatch(Restriction::hasFloats)) {
      if (apply.is(Op.EQ)) {
        return List.of(
            new Restriction(column, Op.GE, values, null),
            new Restriction(column, Op.LE, values, null));
      }
      if (!apply.op().isComparison()) {
        return List.of();
      }
    }
    return switch (apply.op()) {
      case EQ, LT, LE, GT, GE, IS_NULL ->
          List.of(
              new Restriction(
                  column, swap ? apply.op().mirrored() : apply.op(), values, condition));
      case ANY ->
          Scalars.isMembership(apply)
              ? List.of(new Restriction(column, Op.EQ, elementsOf(values.getFirst()), condition))
              : List.of();
      case IN -> List.of(new Restriction(column, Op.EQ, values, condition));
      case LIKE -> prefix(column, values);
      default -> List.of();
    };
  }

  private static boolean hasFloats(Scalar value) {
    return (value.type().isArray() ? value.type().element() : value.type()).isFloat();
  }

  /// The null matches nothing. It keeps the planner from taking the list for a single value.
  private static List<Scalar> elementsOf(Scalar array) {
    return List.of(new Scalar.Apply(Op.ELEMENTS, List.of(array), array.type()), Scalars.NULL);
  }

  /// Returns the restrictions that a condition places on an expression, for which `column` stands.
  static List<Restriction> on(Scalar expression, Var column, Scalar condition, List<Var> columns) {
    if (!Scalars.any(condition, expression::equals)) {
      return List.of();
    }
    return of(
            Scalars.replace(condition, Map.of(expression, column)),
            Rels.concat(columns, List.of(column)))
        .stream()
        .filter(found -> found.column == column)
        .map(
            found ->
                new Restriction(
                    column, found.op, found.values, found.source == null ? null : condition))
        .toList();
  }

  static boolean isKnown(Scalar value, List<Var> columns) {
    return !Scalars.reads(value, columns) && !Scalars.isVolatile(value);
  }

  private static List<Restriction> prefix(Var column, List<Scalar> patternAndEscape) {
    Scalar start = patternAndEscape.getFirst();
    if (!Scalars.columns(patternAndEscape).isEmpty()
        || (start instanceof Scalar.Constant(String text, SqlType _)
            && (text.startsWith("%") || text.startsWith("_")))) {
      return List.of();
    }
    Scalar prefix = new Scalar.Apply(Op.PREFIX, patternAndEscape, SqlType.TEXT);
    return List.of(
        new Restriction(column, Op.GE, List.of(prefix), null),
        new Restriction(
            column,
            Op.LT,
            List.of(new Scalar.Apply(Op.PREFIX_END, List.of(prefix), SqlType.TEXT)),
            null));
  }
}
