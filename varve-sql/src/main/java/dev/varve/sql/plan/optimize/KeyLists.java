package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rewrites long disjunctions, as `(a, b) IN ((1, 2), ...)` produces them.
final class KeyLists {

  private KeyLists() {}

  /// Turns `a = 1 AND b = 2 OR ...` into `(a, b) IN (VALUES ...)`, which can become a join. Returns
  /// any other condition unchanged.
  static Scalar asSubquery(Scalar condition, Tuning tuning) {
    if (!isLong(condition, tuning)) {
      return condition;
    }
    Map<Var, List<Scalar>> lists = new LinkedHashMap<>();
    for (Scalar branch : condition.args()) {
      for (Scalar term : Scalars.split(Op.AND, branch)) {
        int side = term.is(Op.EQ) && term.arg(0) instanceof Var ? 0 : 1;
        if (!term.is(Op.EQ)
            || !(term.arg(side) instanceof Var column)
            || !Conditions.isFixed(term.arg(1 - side))) {
          return condition;
        }
        lists.computeIfAbsent(column, _ -> new ArrayList<>()).add(term.arg(1 - side));
      }
      if (Scalars.columns(List.of(branch)).size() != Scalars.split(Op.AND, branch).size()) {
        return condition;
      }
    }
    List<Scalar> operands = new ArrayList<>();
    List<Var> columns = new ArrayList<>();
    for (Map.Entry<Var, List<Scalar>> list : lists.entrySet()) {
      SqlType type = commonType(list.getKey(), list.getValue());
      if (type == null || list.getValue().size() != condition.args().size()) {
        return condition;
      }
      Scalar operand = Scalars.hashable(list.getKey(), type);
      Var column = new Var("column" + (columns.size() + 1), type);
      column = new Var(column.toString(), Scalars.hashable(column, list.getKey().type()).type());
      operands.add(operand);
      columns.add(column);
    }
    List<List<Scalar>> rows = new ArrayList<>();
    for (int i = 0; i < condition.args().size(); i++) {
      List<Scalar> row = new ArrayList<>();
      for (List<Scalar> values : lists.values()) {
        row.add(Scalars.cast(values.get(i), columns.get(row.size()).type()));
      }
      rows.add(row);
    }
    return new Subquery(Subquery.Kind.ANY, new Rel.Rows(columns, rows), columns, Op.EQ, operands);
  }

  /// Returns a type that holds all values exactly, or null if none is known to.
  private static @Nullable SqlType commonType(Var column, List<Scalar> values) {
    SqlType own = column.type();
    boolean integers = own.isInteger();
    for (Scalar value : values) {
      SqlType type = value.type();
      boolean exact = type.isInteger() || type.kind() == SqlType.Kind.DECIMAL;
      if (!(type.kind() == SqlType.Kind.NULL
          || type.isSame(own)
          || (integers && type.isInteger())
          || (exact
              && (own.kind() == SqlType.Kind.DECIMAL || own.kind() == SqlType.Kind.DOUBLE)))) {
        return null;
      }
    }
    return integers ? SqlType.BIGINT : own.base().unconstrained();
  }

  /// Returns `a IN (1, 2)` for `a = 1 AND ... OR a = 2 AND ...`, for each such column.
  static List<Restriction> implied(Scalar or, List<Var> columns) {
    Map<Var, List<Scalar>> common = null;
    for (Scalar branch : or.args()) {
      Map<Var, List<Scalar>> own = new LinkedHashMap<>();
      for (Scalar term : Scalars.split(Op.AND, branch)) {
        for (Restriction r : Restriction.of(term, columns)) {
          if (r.op() == Op.EQ && r.values().stream().noneMatch(value -> value.is(Op.ELEMENTS))) {
            own.putIfAbsent(r.column(), new ArrayList<>(r.values()));
          }
        }
      }
      if (common == null) {
        common = own;
      } else {
        common.keySet().retainAll(own.keySet());
        common.forEach((column, values) -> values.addAll(requireNonNull(own.get(column))));
      }
    }
    return requireNonNull(common).entrySet().stream()
        .map(each -> new Restriction(each.getKey(), Op.EQ, each.getValue(), null))
        .toList();
  }

  /// Returns whether [#implied] is worth trying.
  static boolean isLong(Scalar condition, Tuning tuning) {
    return condition.is(Op.OR)
        && tuning.reaches(Threshold.KEY_LIST_BRANCHES, condition.args().size());
  }
}
