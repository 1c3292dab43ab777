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
/// @param op `EQ` (any of the values), `IS_NULL`, `NOT` (not null) or an inequality
/// @param source the condition that this restriction replaces, or null if it only narrows one
record Restriction(Var column, Op op, List<Scalar> values, @Nullable Scalar source) {
  /// Returns the restrictions that a condition places on the columns of a scan.
  static List<Restriction> of(Scalar condition, List<Var> columns) {
    if (condition instanceof Var flag && columns.contains(flag)) {
      return List.of(new Restriction(flag, Op.EQ, List.of(Scalars.TRUE), condition));
    }
    if (condition instanceof Scalar.Call call) {
      return prefix(call, columns);
    }
    if (!(Conditions.withoutWidening(condition) instanceof Scalar.Apply apply)) {
      return List.of();
    }
    if (apply.is(Op.NOT)
        && apply.arg(0).is(Op.IS_NULL)
        && apply.arg(0).arg(0) instanceof Var present
        && columns.contains(present)) {
      return List.of(new Restriction(present, Op.NOT, List.of(), condition));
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
      case LIKE -> hasLeadingWildcard(values.getFirst()) ? List.of() : prefix(column, values);
      case NOT -> List.of(new Restriction(column, Op.EQ, List.of(Scalars.FALSE), condition));
      case SAME ->
          values.getFirst() instanceof Scalar.Constant(Boolean _, SqlType _)
              ? List.of(new Restriction(column, Op.EQ, values, condition))
              : List.of();
      default -> List.of();
    };
  }

  /// Returns the array of `= ANY`, or null.
  @Nullable Scalar array() {
    return !values.isEmpty() && values.getFirst().is(Op.ELEMENTS) ? values.getFirst().arg(0) : null;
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

  private static boolean hasLeadingWildcard(Scalar pattern) {
    return pattern instanceof Scalar.Constant(String text, SqlType _)
        && (text.startsWith("%") || text.startsWith("_"));
  }

  private static List<Restriction> prefix(Scalar.Call call, List<Var> columns) {
    if (!List.of("starts_with", "^@", "~").contains(call.name())
        || !call.function().isBuiltIn(call.name())
        || !(call.arg(0) instanceof Var column)
        || !columns.contains(column)
        || !column.type().isSame(SqlType.TEXT)
        || !isKnown(call.arg(1), columns)) {
      return List.of();
    }
    if (!call.name().equals("~")) {
      return prefix(column, List.of(Scalars.cast(call.arg(1), SqlType.TEXT)));
    }
    // Most patterns have no prefix, so an unknown one must not lead to an index scan.
    String start =
        call.arg(1) instanceof Scalar.Constant(String pattern, SqlType _)
            ? RegexPrefix.of(pattern)
            : "";
    return start.isEmpty()
        ? List.of()
        : prefix(column, List.of(new Scalar.Constant(start, SqlType.TEXT)));
  }

  /// @param operands those of [Op#PREFIX]
  private static List<Restriction> prefix(Var column, List<Scalar> operands) {
    if (!Scalars.columns(operands).isEmpty()) {
      return List.of();
    }
    Scalar prefix = new Scalar.Apply(Op.PREFIX, operands, SqlType.TEXT);
    return List.of(
        new Restriction(column, Op.GE, List.of(prefix), null),
        new Restriction(
            column,
            Op.LT,
            List.of(new Scalar.Apply(Op.PREFIX_END, List.of(prefix), SqlType.TEXT)),
            null));
  }
}
