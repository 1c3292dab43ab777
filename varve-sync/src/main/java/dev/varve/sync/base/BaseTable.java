package dev.varve.sync.base;

import static dev.varve.sync.protocol.SqlNames.name;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The base's table for a [Shape]. It is created and extended, but never loses anything.
record BaseTable(Statements statements, Shape shape) {
  String sqlName() {
    return name(shape.schema()) + "." + name(shape.table());
  }

  @Nullable Table find(Schema schema) {
    Table table = SqlNames.find(schema, shape.schema(), shape.table());
    if (table != null && schema.entry(table.id()).kind() != EntryKind.TABLE) {
      throw mismatch("is a materialized view");
    }
    if (table != null && table.isPartitioned()) {
      throw mismatch("is a partitioned table");
    }
    return table;
  }

  /// Returns the owner, or null for the administrators.
  @Nullable String owner() {
    Schema schema = statements.schema();
    Table table = find(schema);
    return table == null ? null : schema.entry(table.id()).grants().owner();
  }

  /// Returns whether the caller has the rights of the table's owner.
  boolean isOwnedByCaller() {
    Caller caller = statements.caller().caller();
    String owner = owner();
    return caller.isAdministrator()
        || (owner != null && statements.caller().rights().actsFor(caller.user(), owner));
  }

  /// Returns the names of the columns that identify a row.
  List<String> key() {
    List<String> names = new ArrayList<>(List.of(Shape.DEVICE));
    shape.key().forEach(position -> names.add(shape.fields().get(position).name()));
    if (shape.hasSyncId()) {
      names.add(Shape.SYNC_ID);
    }
    return names;
  }

  /// Creates the table with its indexes, or adds and widens columns.
  ///
  /// @param owns whether the caller may also index an existing table. That blocks other devices
  ///   while it is built, and slows all their later writes.
  /// @param known whether the device has synced with this table before. Otherwise a type of another
  ///   family is more likely a mistake than a migration.
  Table follow(List<Shape.Lookup> lookups, boolean owns, boolean known) {
    boolean isNew = find(statements.schema()) == null;
    if (isNew) {
      create();
    }
    checkKey(current());
    for (Shape.Field field : shape.fields()) {
      if (field.name().startsWith(Shape.UNPLACED)) {
        continue;
      }
      if (current().columnIndex(field.name()) < 0) {
        statements.execute("ALTER TABLE " + sqlName() + " ADD COLUMN " + declaration(field));
      } else {
        widen(field, known);
      }
    }
    var _ = positions(statements.schema(), current());
    for (Shape.Lookup lookup : lookups) {
      if ((isNew || owns) && !lookup.existsOn(current(), shape.fields())) {
        index(lookup);
      }
    }
    return current();
  }

  private void widen(Shape.Field field, boolean known) {
    Column column = current().columns().get(current().columnIndex(field.name()));
    SqlType sent = Shape.type(statements.schema(), field);
    if (widens(column, sent, known)) {
      statements.execute(
          "ALTER TABLE %s ALTER COLUMN %s TYPE %s".formatted(sqlName(), name(field.name()), sent));
    }
  }

  static boolean widens(Column column, SqlType sent, boolean known) {
    return column.generatedSql() == null
        && column.type().domain() == null
        && !Widening.holds(column.type(), sent)
        && Widening.holds(sent, column.type())
        && (known || Widening.isSameFamily(sent, column.type()));
  }

  /// Returns the table, which a greeting has created.
  Table require(Schema schema) {
    Table table = find(schema);
    if (table == null) {
      throw DevicePosition.stale("the base's table " + shape.name() + " was dropped");
    }
    Entry entry = schema.entry(table.id());
    if (new RowSecurity(statements.caller().rights()).restricts(entry.grants().owner(), entry)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "sync writes as the owner of "
              + shape.name()
              + " and cannot apply policies; use NO FORCE ROW LEVEL SECURITY, or give the owner"
              + " BYPASSRLS");
    }
    return table;
  }

  /// Returns the built-in type in which the table stores each field.
  List<SqlType> types(Schema schema) {
    Table table = require(schema);
    int[] positions = positions(schema, table);
    return IntStream.range(0, positions.length)
        .mapToObj(i ->
            positions[i] < 0
                ? Shape.type(schema, shape.fields().get(i))
                : Shape.sent(table.columns().get(positions[i]).type()))
        .toList();
  }

  private Table current() {
    return requireNonNull(find(statements.schema()));
  }

  private String declaration(Shape.Field field) {
    return name(field.name()) + " " + Shape.type(statements.schema(), field);
  }

  private void create() {
    List<String> parts = new ArrayList<>(List.of(Shape.DEVICE + " text NOT NULL"));
    shape.fields().forEach(field -> parts.add(declaration(field)));
    if (shape.hasSyncId()) {
      parts.add(Shape.SYNC_ID + " bigint NOT NULL");
    }
    String series = "";
    if (shape.identity() == RowIdentity.SERIES) {
      series = " TIMESERIES(" + name(key().get(1)) + ")";
    } else {
      parts.add(key().stream().map(SqlNames::name).collect(joining(", ", "PRIMARY KEY (", ")")));
    }
    if (statements.schema().findNamespace(shape.schema()) == null) {
      statements.execute("CREATE SCHEMA " + name(shape.schema()));
    }
    statements.execute(
        "CREATE TABLE " + sqlName() + " (" + String.join(", ", parts) + ")" + series);
  }

  /// Checks that the table can hold the shape's rows, and returns the position of each field, or
  /// -1.
  int[] positions(Schema schema, Table table) {
    checkKey(table);
    int[] positions = new int[shape.fields().size()];
    for (int i = 0; i < positions.length; i++) {
      Shape.Field field = shape.fields().get(i);
      positions[i] =
          shape.isPlaced(i) ? position(table, field.name(), Shape.type(schema, field)) : -1;
    }
    return positions;
  }

  private void checkKey(Table table) {
    List<String> key = key();
    Index primary = table.primaryKey();
    if (shape.identity() == RowIdentity.SERIES) {
      if (table.series() == null || table.timeColumn() != table.columnIndex(key.get(1))) {
        throw mismatch("is not TIMESERIES(" + key.get(1) + ")");
      }
    } else if (primary == null || !table.columnNames(primary.columns()).equals(key)) {
      throw mismatch("does not have the primary key (" + String.join(", ", key) + ")");
    }
    var _ = position(table, Shape.DEVICE, SqlType.TEXT);
    if (shape.hasSyncId()) {
      var _ = position(table, Shape.SYNC_ID, SqlType.BIGINT);
    }
  }

  private int position(Table table, String name, SqlType sent) {
    int position = table.columnIndex(name);
    if (position < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_COLUMN,
          "the base's table " + shape.name() + " has no column " + Names.quote(name));
    }
    Column column = table.columns().get(position);
    if (column.generatedSql() != null
        || !(Widening.holds(column.type().base(), sent)
            || NumberColumns.takes(table, column, sent))) {
      throw mismatch(
          "cannot store %s in its column %s, which is %s"
              .formatted(
                  sent,
                  Names.quote(name),
                  column.generatedSql() != null ? "generated" : column.type()));
    }
    return position;
  }

  private SqlException mismatch(String problem) {
    return new SqlException(
        SqlState.DATATYPE_MISMATCH,
        "the base's table " + shape.name() + " " + problem + "; alter or rename it there");
  }

  private void index(Shape.Lookup lookup) {
    if (current().indexes().size() > Shape.INDEXES_MAX || !ownerMayIndex()) {
      return;
    }
    statements.execute(
        lookup.definition(statements.schema(), shape.schema(), shape.table(), shape.fields()));
  }

  private boolean ownerMayIndex() {
    Entry table = statements.schema().entry(current().id());
    Entry home = statements.schema().entry(table.namespace());
    return statements.caller().rights().allows(table.grants().owner(), home, Privilege.CREATE);
  }
}
