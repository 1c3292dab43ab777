package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies the changes of a published table to one version of the local table of its name.
final class TargetTable {
  final Table table;
  final Event.Relation relation;
  private final SubscriberSession local;
  private final String name;

  /// The name in statements that find rows. The changes of inheriting tables arrive under their own
  /// names.
  final String scanned;

  /// The local column of each published one.
  private final List<Column> columns;

  /// The published columns that take values, and those that find a row.
  private final List<Integer> assigned;

  private final List<Integer> key;
  private final boolean unique;
  private final String insert;
  private final List<@Nullable Object> parameters = new ArrayList<>();
  private final List<SqlType> types = new ArrayList<>();

  TargetTable(SubscriberSession local, Table table, Event.Relation relation) {
    this.local = local;
    this.table = table;
    this.relation = relation;
    name = Quoting.table(relation.name());
    scanned = table.isPartitioned() ? name : "ONLY " + name;
    List<String> written = assignable(table, relation.columns());
    columns =
        relation.columns().stream()
            .map(each -> table.columns().get(table.columnIndex(each)))
            .toList();
    assigned = written.stream().map(relation.columns()::indexOf).toList();
    Index primary = table.immediatePrimaryKey();
    List<String> own = primary == null ? List.of() : table.columnNames(primary.columns());
    boolean covered = primary != null && relation.key().containsAll(own);
    key = (covered ? own : relation.key()).stream().map(relation.columns()::indexOf).toList();
    unique = covered || !relation.full();
    insert =
        "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE VALUES (%s)"
            .formatted(
                name,
                Quoting.names(written),
                String.join(", ", Collections.nCopies(written.size(), "?")));
  }

  /// Returns the published columns that a table does not generate itself, or throws if it lacks
  /// one.
  static List<String> assignable(Table table, List<String> published) {
    for (String column : published) {
      if (table.columnIndex(column) < 0) {
        throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "table "
                + Names.quote(table.name())
                + " lacks the replicated column "
                + Names.quote(column));
      }
    }
    return published.stream()
        .filter(each -> table.columns().get(table.columnIndex(each)).generatedSql() == null)
        .toList();
  }

  /// Returns whether a row was changed.
  boolean apply(Event.Change change) {
    if (change.old().size() != columns.size() || change.row().size() != columns.size()) {
      throw Event.malformed();
    }
    return local.change(
        table,
        () ->
            switch (change.action()) {
              case 'I' -> insert(change.row());
              case 'U' -> update(change.old(), change.row());
              default -> run("DELETE FROM " + scanned + where(change.old()));
            });
  }

  private boolean insert(List<@Nullable Object> row) {
    assigned.forEach(column -> bind(row, column));
    return run(insert);
  }

  private boolean update(List<@Nullable Object> old, List<@Nullable Object> row) {
    assigned.stream().filter(this::isIdentity).forEach(column -> requireSame(old, row, column));
    List<String> assignments = new ArrayList<>();
    for (int column : assigned) {
      if (!isIdentity(column) && row.get(column) != Event.UNCHANGED) {
        assignments.add(equality(row, column));
      }
    }
    return assignments.isEmpty()
        || run("UPDATE " + scanned + " SET " + String.join(", ", assignments) + where(old));
  }

  private boolean isIdentity(int column) {
    return columns.get(column).generation() == Column.Generation.ALWAYS;
  }

  /// No statement can assign to a column that is always an identity.
  private void requireSame(List<@Nullable Object> old, List<@Nullable Object> row, int column) {
    if (key.contains(column)
        ? !Objects.equals(old.get(column), row.get(column))
        : run("SELECT 1 FROM " + scanned + where(old) + " AND NOT " + equality(row, column))) {
      throw new SqlException(
          SqlState.GENERATED_ALWAYS,
          "the publisher has changed the identity column "
              + Names.quote(columns.get(column).name())
              + " of "
              + name
              + "; make it GENERATED BY DEFAULT here");
    }
  }

  private String where(List<@Nullable Object> old) {
    if (key.isEmpty()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the published table " + name + " has no replica identity");
    }
    List<String> terms = new ArrayList<>();
    for (int column : key) {
      terms.add(
          old.get(column) == null
              ? Quoting.name(columns.get(column).name()) + " IS NULL"
              : equality(old, column));
    }
    String where = " WHERE " + String.join(" AND ", terms);
    String address = table.isPartitioned() ? "tableoid, ctid" : "ctid";
    return unique
        ? where
        : " WHERE (%s) = (SELECT %s FROM %s%s LIMIT 1)".formatted(address, address, scanned, where);
  }

  private String equality(List<@Nullable Object> row, int column) {
    bind(row, column);
    return Quoting.name(columns.get(column).name()) + " = $" + parameters.size();
  }

  private void bind(List<@Nullable Object> row, int column) {
    if (row.get(column) == Event.UNCHANGED) {
      throw Event.malformed();
    }
    SqlType type = columns.get(column).type().base().unconstrained();
    parameters.add(
        row.get(column) instanceof String text
            ? Casts.parse(text, type, local.session.settings())
            : null);
    types.add(type);
  }

  /// Runs a statement with the parameters so far, and returns whether it changed or found a row.
  private boolean run(String sql) {
    Command command = local.session.prepare(sql);
    try (SqlResult result =
        command.withTypes(
            List.copyOf(types),
            () ->
                local.session.execute(command, parameters.toArray(), new Cancellation(0), null))) {
      return result.updateCount() > 0 || result.next() != null;
    } finally {
      parameters.clear();
      types.clear();
    }
  }
}
