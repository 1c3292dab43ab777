package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The two questions that a rewrite asks before it moves an expression: whether the expression can
/// fail on rows that it would not have seen, and whether it tells equal keys apart.
///
/// A part that reads no column fails on all rows or on none, so it does not count here. Where even
/// that matters, [Scalars#cannotFail] is the test.
final class Preconditions {
  /// Common functions whose errors depend on their options, but not on the values in a row. A
  /// function that is missing here only keeps a condition from moving.
  private static final Set<String> TOTAL =
      Set.of(
          Scalar.Call.MATCHES,
          "->",
          "->>",
          "@>",
          "<@",
          "&&",
          "||",
          "lower",
          "upper",
          "length",
          "btrim",
          "starts_with",
          "nullif",
          "greatest",
          "least",
          "extract",
          "date_part",
          "date_trunc",
          "time_bucket");

  private Preconditions() {}

  /// Returns whether an expression may fail for some rows and not for others.
  static boolean mayFail(Scalar scalar) {
    return mayFail(scalar, part -> !Scalars.columns(List.of(part)).isEmpty());
  }

  /// Returns whether some values of these columns may make an expression fail.
  static boolean mayFail(Scalar scalar, Collection<Var> columns) {
    return mayFail(scalar, part -> Scalars.reads(part, columns));
  }

  /// Returns whether a plan may fail on some of its rows.
  static boolean mayFail(Rel plan) {
    return mayFail(plan, _ -> true);
  }

  /// Columns that nothing reads are not computed, and views have many.
  private static boolean mayFailForItsResult(Subquery subquery) {
    ReadColumns read = new ReadColumns();
    read.add(List.of(subquery));
    return mayFail(subquery.logical(), read::has);
  }

  /// Likewise, if only some of its computed columns are read.
  static boolean mayFail(Rel plan, Predicate<Var> read) {
    if (plan instanceof Rel.CommonScan scan && scan.table().canInline()) {
      return mayFail(scan.table().query().logical(), read);
    }
    List<Scalar> values = Rels.expressions(plan);
    return IntStream.range(0, values.size())
            .anyMatch(
                i ->
                    (!(plan instanceof Rel.Compute compute)
                            || read.test(compute.columns().get(i))
                            || Scalars.isVolatile(values.get(i)))
                        && mayFail(values.get(i)))
        || Rels.inputs(plan).stream().anyMatch(input -> mayFail(input, read));
  }

  private static boolean mayFail(Scalar scalar, Predicate<Scalar> readsRow) {
    return Scalars.any(scalar, part -> !isTotal(part) && readsRow.test(part));
  }

  /// Returns whether an operation succeeds for all operands.
  private static boolean isTotal(Scalar part) {
    return switch (part) {
      case Scalar.Call call -> call.function().routine() == 0 && TOTAL.contains(call.name());
      case Subquery subquery ->
          subquery.correlation().isEmpty()
              || (subquery.kind() != Subquery.Kind.VALUE
                  && subquery.kind() != Subquery.Kind.ROW
                  && !mayFailForItsResult(subquery));
      case Scalar.Apply apply ->
          switch (apply.op()) {
            case ADD, SUBTRACT, MULTIPLY, NEGATE -> false;
            case DIVIDE, REMAINDER ->
                apply.type().isInteger()
                    && apply.arg(1) instanceof Scalar.Constant(Long divisor, SqlType _)
                    && divisor > 0;
            case LIKE, ILIKE -> Scalars.columns(apply.args().subList(1, 3)).isEmpty();
            case CAST -> widens(apply.arg(0).type(), apply.type());
            default -> true;
          };
      default -> true;
    };
  }

  private static boolean widens(SqlType from, SqlType to) {
    boolean ordered = from.kind().compareTo(to.kind()) <= 0;
    return to.domain() == null
        && to.precision() == 0
        && (to.isString()
            || from.isSame(to)
            || (ordered && (from.isInteger() || from.isFloat()) && to.isNumeric())
            || (ordered && from.isDateTime() && to.isDateTime()));
  }

  /// Returns whether a condition cannot be true when all the columns are null. One that may fail
  /// must not reach the rows that an outer join drops, so it counts only if it tests a column
  /// itself.
  static boolean rejectsNulls(Scalar condition, Set<Var> columns) {
    return Scalars.rejectsNulls(condition, columns)
        && (!mayFail(condition)
            || condition.args().stream()
                .anyMatch(arg -> arg instanceof Var && columns.contains(arg)));
  }

  /// Removes and returns the conditions that may apply before rows are grouped by `keys`.
  ///
  /// A condition that may fail stays if an earlier one does, which may have dropped its group.
  ///
  /// @param columns all columns of the rows and of the groups
  static List<Scalar> takeOnGroups(
      List<Scalar> conditions, Collection<Var> columns, List<Var> keys, Predicate<Scalar> allowed) {
    List<Scalar> taken = new ArrayList<>();
    for (Scalar condition : List.copyOf(conditions)) {
      if (allowed.test(condition)
          && isOnGroups(condition, columns, keys)
          && (conditions.getFirst() == condition || !mayFail(condition, keys))) {
        conditions.remove(condition);
        taken.add(condition);
      }
    }
    return taken;
  }

  /// Returns whether a condition holds for all rows with equal keys or for none.
  static boolean isOnGroups(Scalar condition, Collection<Var> columns, List<Var> keys) {
    Set<Var> read = Scalars.columns(List.of(condition));
    read.retainAll(columns);
    return keys.containsAll(read)
        && read.stream().allMatch(key -> isExact(key.type()) || onlyCompares(condition, key));
  }

  /// Returns whether equal values of a type are identical, unlike 1.0 and 1.00, 0 and -0, a day and
  /// 24 hours, or texts in a collation that ignores case.
  private static boolean isExact(SqlType type) {
    return type.layout() == SqlType.Layout.LONG
        || switch (type.kind()) {
          case TEXT, BYTES, UUID -> true;
          case DECIMAL -> type.precision() > 0;
          default ->
              type.definition() instanceof EnumType
                  || type.definition() instanceof NameType
                  || (type.definition() instanceof CollatedType collated
                      && collated.collation().deterministic());
        };
  }

  /// Returns whether an expression uses a key only in comparisons of the key's own kind.
  private static boolean onlyCompares(Scalar scalar, Var key) {
    if (scalar == key
        || (scalar instanceof Subquery subquery && subquery.correlation().contains(key))) {
      return false;
    }
    boolean compares =
        Scalars.isMembership(scalar)
            || (scalar instanceof Scalar.Apply apply
                && apply.op().compareTo(Op.EQ) >= 0
                && apply.op().compareTo(Op.IN) <= 0
                && (!key.type().isString()
                    || apply.args().stream().allMatch(arg -> arg.type().isSame(key.type()))));
    return scalar.args().stream().allMatch(arg -> arg == key ? compares : onlyCompares(arg, key));
  }
}
