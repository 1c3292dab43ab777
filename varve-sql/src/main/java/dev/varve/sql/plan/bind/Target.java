package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.View;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.Write;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The table that a statement changes, named directly or through views that each read one table or
/// view without grouping or a limit.
final class Target {
  /// The rows that the statement may change, and their columns under the statement's alias.
  final FromBinder.Source source;

  final Rel.Scan scan;
  private final Binder binder;
  private final Name name;

  /// The ids of the views from the outermost on, followed by the table.
  private final List<Integer> relations = new ArrayList<>();

  /// The definitions of the views' computed columns.
  private final Map<Scalar, Scalar> computed = new HashMap<>();

  private final List<Command.RowCheck> checks = new ArrayList<>();
  private boolean hidesRows;
  private boolean passesSubquery;
  private boolean selects;

  /// Whether a view above has `CASCADED CHECK OPTION`.
  private boolean cascaded;

  Target(Binder binder, FromBinder from, Query.Named target) {
    this.binder = binder;
    name = target.name();
    source = from.target(target);
    scan = descend(source.plan(), null);
    if (!relations.isEmpty()
        && (scan.table().isVirtual()
            || binder.schema().entry(scan.table().id()).kind() != EntryKind.TABLE)) {
      throw notUpdatable();
    }
    if (!scan.table().isVirtual()) {
      relations.add(scan.table().id());
    }
    // A view's owner needs SELECT only if the statement does; see require.
    for (int i = 1; i < relations.size(); i++) {
      binder.uses.remove(new Use(relations.get(i), relations.get(i - 1)));
    }
    // What the views read is their owners' concern.
    scan.columns().forEach(Var::clearUsed);
  }

  /// @param enclosing the name of the view that the operator belongs to, if its conditions are
  ///   checked
  private Rel.Scan descend(Rel rel, @Nullable String enclosing) {
    String checked = enclosing;
    for (Map.Entry<Integer, Rel> expansion : binder.expanded.reversed()) {
      if (expansion.getValue() == rel) {
        relations.add(expansion.getKey());
        View view = (View) binder.schema().entry(expansion.getKey()).definition();
        cascaded |= view.checkOption() == View.CheckOption.CASCADED;
        checked = cascaded || view.checkOption() == View.CheckOption.LOCAL ? view.name() : null;
      }
    }
    passesSubquery |= binder.viewSubqueries.stream().anyMatch(subquery -> subquery == rel);
    Rel.Scan table = binder.policies.scanOf(rel);
    if (table != null) {
      return table;
    }
    if (!(rel instanceof Rel.Filter
        || rel instanceof Rel.Compute
        || rel instanceof Rel.Sort
        || rel instanceof Rel.Barrier)) {
      throw notUpdatable();
    }
    hidesRows |= rel instanceof Rel.Barrier;
    Rel.Scan found = descend(((Rel.Unary) rel).input(), checked);
    if (checked != null && rel instanceof Rel.Filter filter) {
      checks.add(
          new Command.RowCheck(
              Command.Stage.STORED,
              "new row violates check option for view " + Names.quote(checked),
              Scalars.join(Op.AND, filter.conditions())));
    }
    for (int i = 0; rel instanceof Rel.Compute compute && i < compute.columns().size(); i++) {
      computed.put(compute.columns().get(i), overStoredRow(compute.values().get(i)));
    }
    return found;
  }

  private SqlException notUpdatable() {
    return new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot change view "
                + Names.quote(name.text())
                + ": it must read one table or view, without WITH, DISTINCT, grouping, windows,"
                + " set operations or a limit")
        .at(name.position());
  }

  /// Rejects a view of a subquery in strict mode, because PostgreSQL cannot change one.
  void checkStrictly() {
    if (passesSubquery && binder.strict.isOn()) {
      throw notUpdatable();
    }
  }

  List<Scope.Field> fields() {
    return source.fields();
  }

  /// Returns the conditions that `CHECK OPTION` puts on stored rows, innermost first.
  List<Command.RowCheck> checks() {
    return checks.isEmpty()
        ? List.of()
        : checks.stream().map(check -> check.with(overStoredRow(check.condition()))).toList();
  }

  /// Applies the table's policies once the whole statement is bound, and returns their checks.
  List<Command.RowCheck> applyPolicies(Command.Change change, boolean returns) {
    return binder.policies.complete(scan, change, selects, returns);
  }

  /// Returns whether a view on the way is a security barrier.
  boolean hidesRows() {
    return hidesRows;
  }

  /// Records that the caller needs a privilege on the target, and each view's owner on the next
  /// relation.
  void require(Privilege privilege) {
    selects |= privilege == Privilege.SELECT;
    for (int i = 0; i < relations.size(); i++) {
      if (privilege != Privilege.SELECT
          && InsteadBinder.handles(
              binder, relations.get(i), RoutineCommand.Event.valueOf(privilege.name()))) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "MERGE and other views cannot change a view with INSTEAD OF triggers")
            .at(name.position());
      }
      binder.writes.add(need(i, privilege));
      if (privilege != Privilege.DELETE) {
        binder.columnUses.addAny(need(i, privilege));
      }
    }
  }

  private Write need(int level, Privilege privilege) {
    return new Write(relations.get(level), privilege, level == 0 ? 0 : relations.get(level - 1));
  }

  /// Records that a column, by its position in the table, is assigned under a privilege.
  void requireOn(Privilege privilege, int ordinal) {
    Var column = scan.columns().get(ordinal);
    for (int i = 0; i < relations.size(); i++) {
      Write need = need(i, privilege);
      if (i > 0) {
        binder.columnUses.add(need, column);
      } else {
        fields().stream()
            .filter(field -> field.column().equals(column))
            .forEach(field -> binder.columnUses.add(need, field.name()));
      }
    }
  }

  /// Records that the statement reads those of the target's columns that pass a test, if any.
  void requireSelect(Predicate<Scope.Field> read) {
    for (Scope.Field field : fields()) {
      if (!relations.isEmpty() && read.test(field)) {
        require(Privilege.SELECT);
        binder.columnUses.add(need(0, Privilege.SELECT), field.name());
      }
    }
    // The address of a row whose key a view does not show.
    if (scan.columns().getLast().used()) {
      require(Privilege.SELECT);
    }
  }

  /// Returns whether the target is a view without a default of its own for a column of the table.
  /// An update to `DEFAULT` then gives null.
  boolean lacksViewDefault(int ordinal) {
    Column stored = scan.table().columns().get(ordinal);
    if (relations.size() < 2
        || stored.generatedSql() != null
        || (stored.type().domain() != null && stored.defaultSql() == null)) {
      return false;
    }
    List<Column> shown = binder.schema().entry(relations.getFirst()).definition().columns();
    return IntStream.range(0, shown.size())
        .noneMatch(i ->
            fields().get(i).column().equals(scan.columns().get(ordinal))
                && shown.get(i).defaultSql() != null);
  }

  /// Returns whether a field is a column of the table itself.
  boolean isStored(Scope.Field field) {
    return !computed.containsKey(field.column());
  }

  /// Returns the position in the table of a column that is assigned to.
  int ordinal(Name column) {
    Scope.Field field =
        new Scope(null, fields()).find(new Expr.ColumnName(null, column.text(), column.position()));
    if (field == null) {
      throw new SqlException(
              SqlState.UNDEFINED_COLUMN,
              "column "
                  + Names.quote(column.text())
                  + " of relation "
                  + Names.quote(name.text())
                  + " does not exist"
                  + Names.suggest(column.text(), fields().stream().map(Scope.Field::name).toList()))
          .at(column.position());
    }
    if (!isStored(field)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot change column " + Names.quote(column.text()) + ", which the view computes")
          .at(column.position());
    }
    // Assigning to a column is no mention of it, which would need the SELECT privilege.
    return field.column().ordinal();
  }

  /// Rewrites an expression so that it follows a row that was not read through the views.
  Scalar overStoredRow(Scalar value) {
    return expand(value, computed);
  }

  /// Replaces computed columns by their definitions. Each is computed where it is read, so that
  /// `CASE` guards it.
  static Scalar expand(Scalar value, Map<Scalar, Scalar> definitions) {
    if (definitions.isEmpty()) {
      return value;
    }
    Map<Scalar, Scalar> parts = new HashMap<>(definitions);
    Scalars.visit(
        value,
        part -> {
          if (part instanceof Subquery query
              && !Collections.disjoint(query.correlation(), definitions.keySet())) {
            parts.put(
                query,
                computingFirst(
                    new Subquery(
                        query.kind(),
                        expand(query.logical(), definitions),
                        query.columns(),
                        query.op(),
                        expand(query.args(), definitions)),
                    definitions));
          }
        });
    return Scalars.replace(value, parts);
  }

  private static List<Scalar> expand(List<Scalar> values, Map<Scalar, Scalar> definitions) {
    return values.stream().map(value -> expand(value, definitions)).toList();
  }

  private static Rel expand(Rel plan, Map<Scalar, Scalar> definitions) {
    return switch (plan) {
      case Rel.Compute r ->
          new Rel.Compute(
              expand(r.input(), definitions), r.columns(), expand(r.values(), definitions));
      case Rel.Filter r ->
          new Rel.Filter(expand(r.input(), definitions), expand(r.conditions(), definitions));
      case Rel.Sort r -> new Rel.Sort(expand(r.input(), definitions), r.keys());
      case Rel.Limit r -> new Rel.Limit(expand(r.input(), definitions), r.count(), r.offset());
      case Rel.Aggregate r ->
          new Rel.Aggregate(expand(r.input(), definitions), r.keys(), r.calls(), r.presorted());
      default -> plan;
    };
  }

  /// Wraps a subquery whose other operators read computed columns in one that computes those first.
  private static Scalar computingFirst(Scalar result, Map<Scalar, Scalar> definitions) {
    List<Var> left =
        Scalars.columns(List.of(result)).stream().filter(definitions::containsKey).toList();
    if (left.isEmpty()) {
      return result;
    }
    Rel row =
        new Rel.Rows(
            left,
            List.of(left.stream().map(column -> requireNonNull(definitions.get(column))).toList()));
    if (result instanceof Subquery query && query.kind() == Subquery.Kind.ROW) {
      Rel lateral = new Rel.LoopJoin(JoinType.INNER, row, query.logical());
      return new Subquery(query.kind(), lateral, query.columns(), query.op(), List.of());
    }
    List<Var> output = List.of(new Var("value", result.type()));
    return new Subquery(
        Subquery.Kind.VALUE,
        new Rel.Compute(row, output, List.of(result)),
        output,
        Op.EQ,
        List.of());
  }

  /// Replaces columns in an expression, which a subquery must not read.
  Scalar replace(Scalar value, Map<Scalar, Scalar> columns) {

    Scalar result = Scalars.replace(value, columns);
    if (Scalars.columns(List.of(result)).stream().anyMatch(columns::containsKey)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "a column that the view computes cannot be combined with a subquery here")
          .at(name.position());
    }
    return result;
  }
}
