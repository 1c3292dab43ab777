package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `RETURNING`, in which `old` and `new` name the row before and after the change.
final class ReturningBinder {
  final SelectList list;
  final Command.Versions versions =
      new Command.Versions(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

  ReturningBinder(Binder binder, Statement.Dml statement, Target target, Scope scope) {
    this(
        binder,
        statement,
        statement.returning().isEmpty() ? List.of() : target.fields(),
        target.scan.columns().getLast(),
        scope);
    list.values().replaceAll(target::overStoredRow);
  }

  /// @param stored the columns that have two versions
  /// @param rowKey null if the rows are those of `INSTEAD OF` triggers
  ReturningBinder(
      Binder binder,
      Statement.Dml statement,
      List<Scope.Field> stored,
      @Nullable Var rowKey,
      Scope scope) {
    Statement.Returning clause = statement.returning();
    List<Scope.Field> visible = new ArrayList<>(scope.fields);
    List<Var> before = version(stored, clause.oldAlias(), "old", clause.newAlias(), visible);
    List<Var> after = version(stored, clause.newAlias(), "new", null, visible);
    Scope extended = new Scope(scope.parent, visible);
    extended.mergeAction = scope.mergeAction;
    Var replaced = new Var("old.row_key", SqlType.BYTES);
    extended.replacedKey =
        statement instanceof Statement.Insert && rowKey != null ? replaced : null;
    list = SelectList.bind(clause.items(), binder, extended);
    if (rowKey != null && replaced.used()) {
      versions.stored().add(rowKey);
      versions.before().add(replaced);
      versions.after().add(new Var("new.row_key", SqlType.BYTES));
    }
    for (int i = 0; i < stored.size(); i++) {
      if (before.get(i).used() || after.get(i).used()) {
        versions.stored().add(stored.get(i).column());
        versions.before().add(before.get(i));
        versions.after().add(after.get(i));
      }
    }
  }

  /// Adds the fields of one version, unless its default name is taken.
  private static List<Var> version(
      List<Scope.Field> stored,
      @Nullable Name alias,
      String byDefault,
      @Nullable Name other,
      List<Scope.Field> visible) {
    String name = alias == null ? byDefault : alias.text();
    boolean taken =
        visible.stream().anyMatch(field -> field.table().equals(name))
            || (other != null && other.text().equals(name));
    if (taken && alias != null) {
      throw new SqlException(
              SqlState.DUPLICATE_ALIAS, "table name " + Names.quote(name) + " is used twice")
          .at(alias.position());
    }
    List<Var> columns = new ArrayList<>();
    for (Scope.Field field : stored) {
      columns.add(new Var(name + "." + field.name(), field.column().type()));
      columns.getLast().markNullable();
      if (!taken) {
        visible.add(new Scope.Field(name, field.name(), columns.getLast(), true));
      }
    }
    return columns;
  }
}
