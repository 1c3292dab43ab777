package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binds `RETURNING`, in which `old` and `new` name the row before and after the change.
final class ReturningBinder {
  final SelectList list;

  /// The target's columns that are read as `old` or `new`.
  final List<Scalar> read = new ArrayList<>();

  final Command.Versions versions =
      new Command.Versions(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

  ReturningBinder(Binder binder, Statement.Dml statement, Target target, Scope scope) {
    this(
        binder,
        statement,
        statement.returning().isEmpty() ? List.of() : target.fields(),
        target.scan.columns().getLast(),
        scope);
    read.addAll(versions.stored());
    Map<Scalar, Scalar> computed = new HashMap<>();
    for (int i = read.size() - 1; i >= 0; i--) {
      Scalar definition = target.overStoredRow(read.get(i));
      if (!(definition instanceof Var) && !Scalars.any(definition, Subquery.class::isInstance)) {
        computeWhenRead(i, definition, computed);
      }
    }
    list.values().replaceAll(value -> target.overStoredRow(Target.expand(value, computed)));
  }

  /// Keeps the versions of a computed column's operands in place of its own, so that it is
  /// evaluated only where it is read.
  private void computeWhenRead(int position, Scalar definition, Map<Scalar, Scalar> computed) {
    List<Scalar> operands = new ArrayList<>(Scalars.columns(List.of(definition)));
    versions.stored().set(position, Scalars.TRUE);
    versions.stored().addAll(operands);
    for (List<Var> version : List.of(versions.before(), versions.after())) {
      Map<Scalar, Scalar> copies = new HashMap<>();
      for (Scalar operand : operands) {
        version.add(nullable(operand.toString(), operand.type()));
        copies.put(operand, version.getLast());
      }
      Var exists = nullable("exists", SqlType.BOOLEAN);
      computed.put(
          version.set(position, exists),
          Scalars.when(
              exists,
              Scalars.replace(definition, copies),
              new Scalar.Constant(null, definition.type())));
    }
  }

  private static Var nullable(String name, SqlType type) {
    Var column = new Var(name, type);
    column.markInOptionalRow();
    return column;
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
    extended.writtenKey = statement instanceof Statement.Delete ? null : rowKey;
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
      columns.add(nullable(name + "." + field.name(), field.column().type()));
      if (!taken) {
        visible.add(new Scope.Field(name, field.name(), columns.getLast(), true));
      }
    }
    return columns;
  }
}
