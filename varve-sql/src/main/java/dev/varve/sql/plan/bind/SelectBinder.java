package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.ScanOrigin;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.GroupingSets;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Binds one `SELECT` block together with its `ORDER BY`.
final class SelectBinder {
  private final Binder binder;
  private final Query.Select select;
  private final Scope scope;
  private final ExprBinder exprs;
  private final Rel rows;
  private final Grouping grouping;

  /// The entry of the select list that each key of `GROUP BY` has come from.
  private final Map<Scalar, Integer> keyEntries = new HashMap<>(0);

  private final Windows windows;
  private final GapFilling gaps;
  private final SetReturning sets = new SetReturning();

  /// The select list. Sort keys that it lacks are appended as values without names.
  private final SelectList list;

  SelectBinder(Binder binder, Query.Select select, Scope outer) {
    this.binder = binder;
    this.select = select;
    FromBinder.Source from =
        select.from() == null
            ? new FromBinder.Source(new Rel.Rows(List.of(), List.of(List.of())), List.of())
            : new FromBinder(binder).bind(select.from(), outer, List.of());
    scope = new Scope(outer, from.fields());
    scope.hasFrom = select.from() != null;
    exprs = new ExprBinder(binder, scope);
    List<Scalar> where = exprs.conditions(select.where());
    rows = latest(Rels.filter(from.plan(), where));
    gaps = new GapFilling(binder, rows, where);
    scope.gaps = gaps;
    grouping = new Grouping(binder, rows, scope);
    windows = new Windows(rows, select.windows());
    scope.grouping = grouping;
    scope.windows = windows;
    scope.sets = sets;
    list = SelectList.bind(select.items(), binder, scope);
    if (binder.meanings != null) {
      binder.meanings.note(select, scope);
    }
  }

  Relation bind(List<Query.Order> order) {
    List<Integer> sortEntries = order.stream().map(key -> entry(key.expr())).toList();
    List<Integer> distinctEntries = select.distinctOn().stream().map(this::entry).toList();
    if (binder.strict.isOn()) {
      checkKeys(sortEntries, distinctEntries);
    }
    scope.windows = null;
    list.values().forEach(sets::check);
    Rel grouped = gaps.over(group(), grouping, list.values(), windows);
    Rel plan = sets.over(windows.over(sets.over(grouped, windows.reads())));
    Projection projection = new Projection(plan);
    // As in PostgreSQL, volatile values that are no keys are computed in the order of the result.
    Projection late = new Projection(plan);
    boolean postpones =
        !select.distinct()
            && !(sortEntries.isEmpty() && distinctEntries.isEmpty())
            && list.values().stream().anyMatch(Scalars::isVolatile);
    List<Var> columns = new ArrayList<>();
    for (Scalar value : list.values()) {
      boolean key =
          sortEntries.contains(columns.size()) || distinctEntries.contains(columns.size());
      columns.add(
          (postpones && !key && Effect.of(value) != Effect.NONE ? late : projection).add(value));
    }
    plan = projection.over(plan);
    List<SortKey> keys = new ArrayList<>();
    for (Query.Order key : order) {
      keys.add(
          new SortKey(
              columns.get(sortEntries.get(keys.size())), key.descending(), key.nullsFirst()));
    }
    if (select.distinct()) {
      plan = new Rel.Aggregate(plan, columns.stream().distinct().toList(), List.of());
    } else if (!distinctEntries.isEmpty()) {
      plan = Windows.firstOfEach(plan, distinctEntries.stream().map(columns::get).toList(), keys);
    }
    if (select.distinct() || !grouping.isEmpty()) {
      ScanOrigin.keepOnly(columns);
    }
    return new Relation(
        late.over(keys.isEmpty() ? plan : new Rel.Sort(plan, keys)),
        columns.subList(0, list.names().size()),
        list.names());
  }

  private void checkKeys(List<Integer> sorted, List<Integer> distinct) {
    sorted.forEach(i -> binder.strict.key(list.values().get(i), true));
    (select.distinct() ? list.values() : distinct.stream().map(list.values()::get).toList())
        .forEach(value -> binder.strict.key(value, false));
    List<Integer> leading = sorted.stream().takeWhile(distinct::contains).toList();
    if (leading.size() < sorted.size() && !leading.containsAll(distinct)) {
      binder.strict.reject(
          SqlState.INVALID_COLUMN_REFERENCE,
          "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
    }
  }

  private int entry(Expr expr) {
    int index = list.indexOf(expr);
    if (index >= 0) {
      return index;
    }
    if (expr instanceof Expr.Literal) {
      binder.strict.reject(SqlState.SYNTAX_ERROR, "non-integer constant in ORDER BY");
    }
    Scalar value = exprs.bind(expr);
    if (!list.values().contains(value)) {
      if (select.distinct()) {
        throw new SqlException(
                SqlState.INVALID_COLUMN_REFERENCE,
                "with SELECT DISTINCT, ORDER BY expressions must appear in the select list")
            .at(expr.position());
      }
      list.values().add(value);
      Binder.checkWidth(list.values().size(), expr.position());
    }
    return list.values().indexOf(value);
  }

  private Rel group() {
    scope.sets = null;
    List<Scalar> having = new ArrayList<>(exprs.conditions(select.having()));
    scope.grouping = null;
    scope.sets = sets;
    if (!select.groupBy().isEmpty()) {
      List<Set<Scalar>> groupingSets = GroupingSets.expand(select.groupBy(), this::groupKey);
      grouping.groupBy(groupingSets);
      binder.charge(
          8L * (groupingSets.size() - 1) * (grouping.keys().size() + list.values().size() + 64));
    }
    if (grouping.isEmpty() && having.isEmpty()) {
      return rows;
    }
    Rel input = sets.over(rows, grouping.keys());
    sets.rewrite(grouping::grouped);
    list.values().replaceAll(grouping::grouped);
    having.replaceAll(grouping::grouped);
    windows.group(grouping);
    if (binder.meanings != null && binder.view == 0) {
      binder.meanings.keyedTables().addAll(grouping.keyedTables);
    }
    return Rels.filter(grouping.plan(input), having);
  }

  /// In `GROUP BY`, unlike in `ORDER BY`, an input column hides an output column of the same name.
  private Scalar groupKey(Expr expr) {
    int index =
        expr instanceof Expr.ColumnName name && scope.find(name) != null ? -1 : list.indexOf(expr);
    Scalar key = index < 0 ? exprs.bind(expr) : keyAt(index);
    if (index < 0 && expr instanceof Expr.Literal) {
      binder.strict.reject(SqlState.SYNTAX_ERROR, "non-integer constant in GROUP BY");
    }
    binder.strict.key(key, false);
    if (grouping.containsAggregate(List.of(key)) || Scalars.reads(key, windows.results())) {
      throw new SqlException(
              SqlState.GROUPING_ERROR, "GROUP BY cannot contain an aggregate or window function")
          .at(expr.position());
    }
    return key;
  }

  /// Two entries of the select list are two keys, even if they are equal: a grouping set may have
  /// only one of them.
  private Scalar keyAt(int index) {
    Scalar value = list.values().get(index);
    boolean hasSets =
        select.groupBy().stream()
            .anyMatch(each ->
                each instanceof Expr.Operation set
                    && set.operator().matches("rollup|cube|grouping sets|distinct"));
    if (hasSets && keyEntries.computeIfAbsent(value, _ -> index) != index) {
      list.values()
          .set(
              index,
              new Scalar.Apply(
                  Op.COALESCE, Collections.nCopies(keyEntries.size() + 1, value), value.type()));
      keyEntries.put(list.values().get(index), index);
    }
    return list.values().get(index);
  }

  private Rel latest(Rel input) {
    if (select.latestBy().isEmpty()) {
      return input;
    }
    Var time =
        scope.fields.stream()
            .map(Scope.Field::column)
            .filter(c ->
                c.isNanoseconds()
                    || (c.type().isDateTime() && c.type().kind() != SqlType.Kind.DATE))
            .min(
                Comparator.comparing(
                    c -> c.table() == null || c.table().timeColumn() != c.ordinal()))
            .orElseThrow(() ->
                new SqlException(SqlState.UNDEFINED_COLUMN, "LATEST BY needs a timestamp column")
                    .at(select.latestBy().getFirst().position()));
    time.markUsed();
    Projection keys = new Projection(input);
    List<Var> partition = exprs.bindAll(select.latestBy()).stream().map(keys::add).toList();
    return Windows.firstOfEach(
        keys.over(input), partition, List.of(new SortKey(time, true, false)));
  }
}
