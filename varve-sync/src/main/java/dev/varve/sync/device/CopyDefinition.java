package dev.varve.sync.device;

import static dev.varve.sync.protocol.SqlNames.name;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.protocol.Layout;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import dev.varve.sync.tables.OwnObjects;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates and alters the table in which a device receives a publication, and keeps its row in
/// `varve_received.tables_v1`.
record CopyDefinition(Session session, Address address) {
  private static final String SCHEMA = "varve_received";
  private static final List<String> DEFINITION =
      List.of(
          "CREATE SCHEMA varve_received",
          """
          CREATE TABLE varve_received.tables_v1 (table_name text PRIMARY KEY, table_id bigint NOT NULL,
            layout bigint NOT NULL, columns text[] NOT NULL, complete_at timestamptz)\
          """,
          "CREATE VIEW varve_received.status AS SELECT table_name, complete_at FROM"
              + " varve_received.tables_v1",
          "GRANT USAGE ON SCHEMA varve_received TO PUBLIC",
          "GRANT SELECT ON varve_received.status TO PUBLIC");

  /// Returns the table, or null. Throws if it cannot receive rows.
  @Nullable Table find() {
    Schema schema = session.schema();
    Table table = address.find(schema);
    if (table == null) {
      return null;
    }
    Entry entry = schema.entry(table.id());
    if (entry.flags().contains(Entry.Flag.SYNCED)) {
      throw unfit("is sent to a base, so it cannot be received; end that with sync --forget");
    }
    if (entry.kind() != EntryKind.TABLE || table.isPartitioned() || table.space().columnar()) {
      throw unfit("is not an ordinary table; drop or rename it");
    }
    return table;
  }

  private SqlException unfit(String problem) {
    return new SqlException(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the device's table " + address.name() + " " + problem);
  }

  /// Returns whether a table has the key and the columns of the base's.
  static boolean fits(Table table, RowFormat format) {
    return hasKey(table, format.layout)
        && IntStream.range(0, format.types.size())
            .allMatch(field -> hasField(table, format, field));
  }

  private static boolean hasKey(Table table, Layout layout) {
    Index key = table.primaryKey();
    return key != null && table.columnNames(key.columns()).equals(layout.keyNames());
  }

  private static boolean hasField(Table table, RowFormat format, int field) {
    int position = table.columnIndex(format.layout.fields().get(field).name());
    return position >= 0
        && table.columns().get(position).type().base().equals(format.types.get(field));
  }

  /// Makes the table fit in one transaction, and returns it.
  ///
  /// @param adopts whether rows that did not come from the base may be replaced
  Table follow(RowFormat format, boolean adopts) {
    Table old = find();
    List<Object> known = stored("layout");
    if (old != null && known.contains(format.layout.id()) && fits(old, format)) {
      return old;
    }
    session.atomically(() -> {
      if (old == null) {
        create(format);
      } else {
        run("LOCK TABLE " + address.name() + " IN EXCLUSIVE MODE");
        if (known.isEmpty()
            && !adopts
            && !values("SELECT 1 FROM " + address.name() + " LIMIT 1").isEmpty()) {
          throw unfit("has rows of its own; rename it, or replace them with sync --check --repair");
        }
        alter(format);
      }
      format.layout.lookups().forEach(lookup -> index(format.layout, lookup));
      save(format.layout);
    });
    return current();
  }

  private Table current() {
    return requireNonNull(address.find(session.schema()));
  }

  private void create(RowFormat format) {
    run("CREATE SCHEMA IF NOT EXISTS " + name(address.schema()));
    String columns =
        IntStream.range(0, format.types.size())
            .mapToObj(i -> declaration(format, i))
            .collect(joining(", "));
    run("CREATE TABLE %s (%s, %s)".formatted(address.name(), columns, primaryKey(format.layout)));
  }

  private static String declaration(RowFormat format, int field) {
    return name(format.layout.fields().get(field).name()) + " " + format.types.get(field);
  }

  private static String primaryKey(Layout layout) {
    return layout.keyNames().stream()
        .map(SqlNames::name)
        .collect(joining(", ", "PRIMARY KEY (", ")"));
  }

  private void alter(RowFormat format) {
    String alter = "ALTER TABLE " + address.name();
    List<String> names = format.layout.names();
    Index key = current().declaredPrimaryKey();
    boolean rekeyed = !hasKey(current(), format.layout);
    if (rekeyed && key != null) {
      List<String> columns = current().columnNames(key.columns());
      run(alter + " DROP CONSTRAINT " + name(key.name()));
      columns.forEach(column -> run(alter + " ALTER COLUMN " + name(column) + " DROP NOT NULL"));
    }
    for (int field = 0; field < names.size(); field++) {
      if (current().columnIndex(names.get(field)) < 0) {
        run(alter + " ADD COLUMN " + declaration(format, field));
      } else if (!hasField(current(), format, field)) {
        retype(names.get(field), format.types.get(field));
      }
    }
    for (Object earlier : stored("unnest(columns)")) {
      if (!names.contains((String) earlier)) {
        run(alter + " DROP COLUMN IF EXISTS " + name((String) earlier));
      }
    }
    if (rekeyed) {
      runOrEmpty(alter + " ADD " + primaryKey(format.layout));
    }
  }

  /// Keeps the values that convert, so that they stay usable and need not be fetched again.
  private void retype(String column, SqlType type) {
    String change =
        "ALTER TABLE %s ALTER COLUMN %s TYPE %s USING "
            .formatted(address.name(), name(column), type);
    if (attempt(change + "CAST(%s AS %s)".formatted(name(column), type)) == null) {
      return;
    }
    // An index for search may not support the new type.
    for (Index index : current().readableIndexes()) {
      if (!index.isConstraint()
          && !index.isOrdered()
          && index.columns().contains(current().columnIndex(column))) {
        run("DROP INDEX " + name(address.schema()) + "." + name(index.name()));
      }
    }
    runOrEmpty(change + "NULL");
  }

  /// Runs a schema change, and first deletes the rows if they stand in its way.
  private void runOrEmpty(String sql) {
    if (attempt(sql) != null) {
      run("DELETE FROM " + address.name());
      run(sql);
    }
  }

  /// The device may lack the index's kind, which must not keep the rows from it.
  private void index(Layout layout, Shape.Lookup lookup) {
    if (!lookup.existsOn(current(), layout.fields())) {
      SqlException failure =
          attempt(
              lookup.definition(
                  session.schema(), address.schema(), address.table(), layout.fields()));
      if (failure != null) {
        Sender.LOG.log(
            System.Logger.Level.WARNING,
            "sync leaves out the index " + lookup.name() + ": " + failure.reason());
      }
    }
  }

  /// Runs a statement, and returns its error if the definition or the rows are the cause.
  private @Nullable SqlException attempt(String sql) {
    session.savepoint("attempt");
    try {
      run(sql);
      return null;
    } catch (SqlException e) {
      if (!Set.of("0A", "22", "23", "42").contains(e.code().substring(0, 2))) {
        throw e;
      }
      session.rollbackTo("attempt");
      return e;
    }
  }

  private void save(Layout layout) {
    if (session.schema().findNamespace(SCHEMA) == null) {
      DEFINITION.forEach(new OwnObjects(session::schema, this::run)::define);
    }
    run("DELETE FROM varve_received.tables_v1 WHERE table_name = ?", address.name());
    run(
        "INSERT INTO varve_received.tables_v1 VALUES (?, ?, ?, ARRAY[%s], NULL)"
            .formatted(layout.names().stream().map(SqlNames::literal).collect(joining(", "))),
        address.name(),
        current().id(),
        layout.id());
  }

  /// Returns the time through which the table is known to have the base's changes, or null.
  @Nullable Instant completeAt() {
    List<Object> times = stored("complete_at");
    return times.isEmpty() ? null : (Instant) Values.of(times.getFirst());
  }

  void completeAt(Instant time) {
    run(
        "UPDATE varve_received.tables_v1 SET complete_at = ? WHERE table_name = ?",
        time,
        address.name());
  }

  /// Evaluates an expression on the table's record. That of an earlier table of the name does not
  /// count.
  private List<Object> stored(String expression) {
    Schema schema = session.schema();
    Namespace home = schema.findNamespace(SCHEMA);
    String owner = home == null ? null : schema.entry(home.id()).grants().owner();
    // Another user's table could have a trigger, which would run as an administrator.
    if (owner != null && !session.runStatement(context -> context.rights().isSuperuser(owner))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "the schema varve_received must belong to an administrator");
    }
    Table table = address.find(schema);
    return table == null || home == null
        ? List.of()
        : values(
            "SELECT "
                + expression
                + " FROM varve_received.tables_v1 WHERE table_name = ? AND table_id = ?",
            address.name(),
            table.id());
  }

  /// Returns a query's first column without its nulls.
  private List<Object> values(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList().stream()
          .<Object>flatMap(row -> Stream.ofNullable(row.getFirst()))
          .toList();
    }
  }

  private void run(String sql, Object... parameters) {
    session.execute(sql, parameters).close();
  }
}
