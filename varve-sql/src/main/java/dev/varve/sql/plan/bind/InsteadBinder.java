package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.View;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.Write;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds a change of a view that has `INSTEAD OF` triggers for it.
///
/// @param copied the rows of a `COPY`, which replace those of an `INSERT`
record InsteadBinder(
    Binder binder, Statement.Dml statement, Entry entry, Scope outer, @Nullable Relation copied) {
  /// Returns null if the statement's target has no such trigger.
  static @Nullable Command bind(
      Binder binder, Statement.Dml statement, Entry entry, Scope enclosing) {
    if (statement instanceof Statement.Merge || !handles(binder, entry.id(), event(statement))) {
      return null;
    }
    return new InsteadBinder(
            binder, statement, entry, binder.queries().with(statement.with(), enclosing), null)
        .command();
  }

  static boolean handles(Binder binder, int view, Event event) {
    return binder.schema().catalog().triggers(view).stream()
        .anyMatch(
            each ->
                each.timing() == RoutineCommand.Timing.INSTEAD_OF && each.events().contains(event));
  }

  private static Event event(Statement.Dml statement) {
    return statement instanceof Statement.Insert
        ? Event.INSERT
        : statement instanceof Statement.Update ? Event.UPDATE : Event.DELETE;
  }

  private List<Column> columns() {
    return entry.definition().columns();
  }

  Command command() {
    Event event = event(statement);
    require(Privilege.valueOf(event.name()));
    List<Scalar> row = new ArrayList<>();
    List<Integer> assigned = new ArrayList<>();
    List<Scalar> old = new ArrayList<>();
    List<Scope.Field> others = new ArrayList<>();
    Rel source =
        statement instanceof Statement.Insert insert
            ? inserted(insert, row)
            : existing(old, row, assigned, others);
    List<Var> result =
        columns().stream().map(column -> new Var(column.name(), column.type())).toList();
    List<Scope.Field> stored =
        Scope.fields(
            statement.target().alias().text(),
            new Relation(source, result, columns().stream().map(Column::name).toList()));
    ReturningBinder returned =
        new ReturningBinder(
            binder, statement, stored, null, new Scope(outer, Rels.concat(stored, others)));
    requireSelect(stored, returned.versions.stored());
    assigned.forEach(position -> requireOn(Privilege.UPDATE, position));
    return new Command(
        source,
        new Command.Instead((View) entry.definition(), event, assigned, old, row, result),
        returned.list.values(),
        returned.list.describe(),
        returned.versions,
        List.of(),
        List.of(),
        List.of());
  }

  private void require(Privilege privilege) {
    binder.writes.add(new Write(entry.id(), privilege, 0));
    if (privilege != Privilege.DELETE) {
      binder.columnUses.addAny(new Write(entry.id(), privilege, 0));
    }
  }

  private void requireOn(Privilege privilege, int position) {
    binder.columnUses.add(new Write(entry.id(), privilege, 0), columns().get(position).name());
  }

  private void requireSelect(List<Scope.Field> fields, List<Scalar> versioned) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).column().used() || versioned.contains(fields.get(i).column())) {
        require(Privilege.SELECT);
        requireOn(Privilege.SELECT, i);
      }
    }
  }

  private Rel inserted(Statement.Insert insert, List<Scalar> row) {
    if (insert.onConflict() != null || !insert.paths().isEmpty()) {
      throw unsupported();
    }
    Rel source;
    List<Var> values;
    if (copied == null
        && insert.source().body() instanceof Query.ValueRows listed
        && insert.source().equals(new Query(listed))) {
      values = listed.rows().getFirst().stream().map(_ -> new Var("value", SqlType.NULL)).toList();
      List<List<Scalar>> rows = new ArrayList<>();
      for (List<Expr> each : listed.rows()) {
        List<Integer> positions = positions(insert, each.size());
        requireWidth(each.size() == values.size());
        rows.add(
            IntStream.range(0, each.size())
                .mapToObj(i -> value(each.get(i), positions.get(i), outer))
                .toList());
      }
      source = new Rel.Rows(values, rows);
    } else {
      Relation rows = copied != null ? copied : binder.queries().bind(insert.source(), outer);
      source = rows.plan();
      values = rows.columns();
    }
    List<Integer> positions = positions(insert, values.size());
    positions.forEach(position -> requireOn(Privilege.INSERT, position));
    for (int i = 0; i < columns().size(); i++) {
      row.add(positions.contains(i) ? values.get(positions.indexOf(i)) : defaultOf(i));
    }
    return source;
  }

  private List<Integer> positions(Statement.Insert insert, int width) {
    List<Integer> positions =
        insert.columns().isEmpty()
            ? IntStream.range(0, Math.min(width, columns().size())).boxed().toList()
            : insert.columns().stream().map(this::position).distinct().toList();
    requireWidth(positions.size() == width);
    return positions;
  }

  private static void requireWidth(boolean matches) {
    if (!matches) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "INSERT needs one value for each column");
    }
  }

  private int position(Name column) {
    int position = columns().stream().map(Column::name).toList().indexOf(column.text());
    if (position < 0) {
      throw new SqlException(
              SqlState.UNDEFINED_COLUMN, "column " + Names.quote(column.text()) + " does not exist")
          .at(column.position());
    }
    return position;
  }

  private Scalar defaultOf(int position) {
    return Objects.requireNonNullElse(binder.viewDefault(columns().get(position)), Scalars.NULL);
  }

  private Scalar value(Expr expr, int position, Scope scope) {
    Scalar value =
        expr instanceof Expr.Default
            ? defaultOf(position)
            : new ExprBinder(binder, scope).bind(expr);
    binder.types.expect(value, columns().get(position).type());
    return value;
  }

  private Rel existing(
      List<Scalar> old, List<Scalar> row, List<Integer> assigned, List<Scope.Field> others) {
    Statement.Update update = statement instanceof Statement.Update u ? u : null;
    Query.From extra = update != null ? update.from() : ((Statement.Delete) statement).using();
    Expr where = update != null ? update.where() : ((Statement.Delete) statement).where();
    if (where instanceof Expr.CurrentOf) {
      throw unsupported();
    }
    FromBinder from = new FromBinder(binder);
    FromBinder.Source view = from.target(statement.target());
    view.fields().forEach(field -> old.add(field.column()));
    view.fields().forEach(field -> field.column().clearUsed());
    Rel plan = view.plan();
    if (extra != null) {
      FromBinder.Source joined = from.bind(extra, outer, List.of());
      plan = new Rel.Join(JoinType.INNER, plan, joined.plan(), List.of());
      others.addAll(joined.fields());
    }
    Scope scope = new Scope(outer, Rels.concat(view.fields(), others));
    plan = Rels.filter(plan, new ExprBinder(binder, scope).conditions(where));
    if (update != null) {
      row.addAll(old);
      for (Statement.Assignment each : update.assignments()) {
        int position = position(each.column());
        if (Composites.is(each.value(), "column of")) {
          throw unsupported();
        }
        Scalar value = value(each.value(), position, scope);
        row.set(
            position,
            each.path().isEmpty()
                ? value
                : new Paths(binder, scope).assign(row.get(position), each.path(), value));
        assigned.add(position);
      }
    }
    requireSelect(view.fields(), List.of());
    return plan;
  }

  private SqlException unsupported() {
    return new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "this form of the statement cannot change a view with INSTEAD OF triggers")
        .at(statement.target().name().position());
  }
}
