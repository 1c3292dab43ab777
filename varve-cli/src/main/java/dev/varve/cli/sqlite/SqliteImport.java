package dev.varve.cli.sqlite;

import dev.varve.cli.input.RecordReader;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.sql.Rejections;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.load.ResumableRows;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Loads all tables of a SQLite database or dump, or one of them.
///
/// @threads one at a time
public final class SqliteImport {
  private final Destination destination;
  private final Session session;
  private final TableLoad.Settings settings;
  private final Listener listener;
  private final Rejections rejections;
  private final SqliteLosses losses;

  /// The statements that drop what the load has created.
  private final Deque<String> undo = new ArrayDeque<>();

  /// A table whose values have been seen, and none stored.
  private record Planned(SqliteTable table, TableLoader loader, long rows, boolean isNew) {}

  /// Prepares one load. If the settings name a table, only that is loaded.
  public SqliteImport(Destination destination, TableLoad.Settings settings, Listener listener) {
    this.destination = destination;
    this.session = destination.session();
    this.settings = settings;
    this.listener = listener;
    rejections = new Rejections(listener, settings.strict());
    losses = new SqliteLosses(settings.skipsUnsupported(), listener::note);
  }

  /// Runs the load. If it fails, it drops what it created.
  ///
  /// @throws UsageException if a rule cannot be kept, unless the settings accept that
  public List<Loaded> run(InputFile input) throws IOException {
    try (SqliteFile file = SqliteFile.open(input, listener)) {
      try {
        List<Loaded> outcome = run(file, input.name());
        undo.clear();
        return outcome;
      } catch (SQLException e) {
        throw file.failure(e);
      } finally {
        dropCreated();
      }
    }
  }

  private List<Loaded> run(SqliteFile file, String name) throws IOException, SQLException {
    List<SqliteObject> objects = SqliteObject.all(file);
    SchemaChanges changes = new SchemaChanges(session, losses, listener::note);
    SqliteSchema schema = new SqliteSchema(file, changes);
    List<Planned> plans = new ArrayList<>();
    for (Map.Entry<SqliteObject, String> table : choose(objects, name).entrySet()) {
      plans.add(plan(file, table.getKey(), table.getValue()));
    }
    List<SqliteTable> tables = plans.stream().filter(Planned::isNew).map(Planned::table).toList();
    tables.forEach(schema::add);
    schema.planTables();
    if (!tables.isEmpty()) {
      file.leftOut.forEach(losses::add);
    }
    List<String> views =
        schema.planViews(
            objects.stream().filter(each -> each.isView() && settings.table() == null).toList());
    losses.requireNone(name);

    createCollations(tables, changes);
    List<Loaded> outcome = new ArrayList<>();
    for (Planned plan : plans) {
      if (outcome.isEmpty() || outcome.getLast().complete()) {
        outcome.add(load(file, plan, schema));
      }
    }
    views.forEach(view -> undo.push("DROP VIEW IF EXISTS " + view + " CASCADE"));
    // A preview has only some of the rows that a foreign key needs.
    changes.apply(settings.limit() == Long.MAX_VALUE ? losses::add : _ -> {});
    losses.requireNone(name);
    return outcome;
  }

  private void createCollations(List<SqliteTable> tables, SchemaChanges changes) {
    SqliteCollations.LOCALES.forEach((collation, locale) -> {
      String name = SqliteCollations.name(collation);
      boolean isUsed =
          changes.mentions("COLLATE " + name)
              || tables.stream()
                  .flatMap(table -> table.definitions().stream())
                  .anyMatch(sql -> sql.contains("COLLATE " + name));
      if (isUsed && UserCollation.find(session.schema(), new Name(name, -1)) == null) {
        session
            .execute(
                "CREATE COLLATION %s (provider = icu, locale = '%s', deterministic = false)"
                    .formatted(name, locale))
            .close();
        undo.push("DROP COLLATION " + name);
      }
    });
  }

  private void dropCreated() {
    try {
      for (; !undo.isEmpty(); undo.pop()) {
        session.execute(undo.element()).close();
      }
    } catch (SqlException e) {
      listener.error("run " + String.join("; ", undo) + " before you try again: " + e.reason());
    }
  }

  /// Returns the target of each table to load.
  private Map<SqliteObject, String> choose(List<SqliteObject> objects, String name) {
    List<SqliteObject> tables = objects.stream().filter(SqliteObject::hasRows).toList();
    if (tables.isEmpty()) {
      throw new UsageException(name + " has no tables");
    }
    if (settings.table() != null) {
      SqliteObject table = find(objects, tables, settings.table(), name);
      // An existing table has its own rules.
      if (session.schema().findTable(session.schema().typedName(settings.table())) == null) {
        objects.stream().filter(object -> object.isTriggerOn(table)).forEach(this::leaveOut);
      }
      return new LinkedHashMap<>(Map.of(table, settings.table()));
    }
    Map<SqliteObject, String> targets = new LinkedHashMap<>();
    Set<String> used = new HashSet<>();
    for (SqliteObject table : tables) {
      String target = TableLoader.sqlName(table.name());
      for (int n = 2; !used.add(target); n++) {
        target = TableLoader.sqlName(table.name()) + "_" + n;
      }
      if (session.schema().findRelation(new Name(target, -1)) != null) {
        throw new UsageException(
            "the table %s exists already, so nothing was loaded; drop it, or add rows to one table with load --table"
                .formatted(target));
      }
      targets.put(table, target);
    }
    for (SqliteObject object : objects) {
      String view = TableLoader.sqlName(object.name());
      if (object.isView() && session.schema().findRelation(new Name(view, -1)) != null) {
        throw new UsageException(
            "%s exists already, so nothing was loaded; drop it to make way for %s"
                .formatted(view, object.describe()));
      } else if (!object.hasRows() && !object.isView()) {
        leaveOut(object);
      }
    }
    return targets;
  }

  private void leaveOut(SqliteObject object) {
    losses.add(object.describe());
  }

  /// Returns the table of that name. A file's only table can be loaded under any other name.
  private static SqliteObject find(
      List<SqliteObject> objects, List<SqliteObject> tables, String wanted, String file) {
    String bare = wanted.substring(wanted.indexOf('.') + 1);
    SqliteObject table = named(tables, bare);
    if (table != null) {
      return table;
    }
    SqliteObject other =
        named(objects.stream().filter(each -> !each.kind().equals("trigger")).toList(), bare);
    if (other != null) {
      throw new UsageException(
          other.describe() + " cannot be loaded; in SQLite, copy its rows to a table first");
    }
    List<SqliteObject> ordinary = tables.stream().filter(SqliteObject::isTable).toList();
    if (ordinary.size() == 1 || tables.size() == 1) {
      return (ordinary.isEmpty() ? tables : ordinary).getFirst();
    }
    throw new UsageException(
        "%s has no table '%s' (varve import loads all its tables); %s"
            .formatted(
                file, bare, Nearest.hint(bare, tables.stream().map(SqliteObject::name).toList())));
  }

  private static @Nullable SqliteObject named(List<SqliteObject> objects, String wanted) {
    List<String> names = objects.stream().map(SqliteObject::name).toList();
    int index = RecordReader.indexOf(names, wanted);
    if (index < 0) {
      index = names.stream().map(TableLoader::sqlName).toList().indexOf(wanted);
    }
    return index < 0 ? null : objects.get(index);
  }

  private static List<SqliteColumn> columns(SqliteFile file, String table) throws SQLException {
    String query =
        "SELECT name, type, \"notnull\", dflt_value, pk FROM pragma_table_xinfo(?) WHERE hidden <>"
            + " 1 ORDER BY cid";
    List<SqliteColumn> columns = new ArrayList<>();
    for (List<String> c : file.rows(query, table)) {
      SqliteColumn column =
          new SqliteColumn(
              c.get(0), c.get(1), c.get(2).equals("1"), c.get(3), Integer.parseInt(c.get(4)));
      column.observeDefault(SqliteDefault.of(file, column.defaultSql));
      columns.add(column);
    }
    return columns;
  }

  private Planned plan(SqliteFile file, SqliteObject object, String target)
      throws IOException, SQLException {
    String source = object.name();
    List<SqliteColumn> columns = columns(file, source);
    Name name = session.schema().typedName(target);
    boolean isNew = session.schema().findTable(name) == null;
    if (!object.isTable() && isNew) {
      losses.add(
          "the %s index of %s, but not its rows".formatted(object.module(), object.describe()));
    }
    TableLoader loader =
        new TableLoader(session, target).keepReservedWords().limit(settings.limit());
    loader.expect(columns.stream().map(column -> column.source).toList());
    List<String> names =
        columns.stream().map(column -> loader.addColumn(column.source, false)).toList();
    SqliteTable table = new SqliteTable(source, name, columns, names, object.rules());
    for (SqliteRule rule : table.rules(SqliteRule.Kind.COLLATION)) {
      rule.columns.stream()
          .map(table::indexOf)
          .filter(index -> index >= 0)
          .forEach(index -> columns.get(index).collate(rule.detail));
    }
    try (SqliteRows rows = new SqliteRows(file, source, -1, columns, listener, rejections)) {
      return new Planned(table, loader, rows.profile(columns), isNew);
    }
  }

  private Loaded load(SqliteFile file, Planned plan, SqliteSchema schema)
      throws IOException, SQLException {
    SqliteTable table = plan.table();
    TableLoader loader = plan.loader();
    loader.define(table.definitions());
    List<SqliteColumn> stored =
        table.columns().stream().filter(column -> column.formula == null).toList();
    try (SqliteRows rows =
        new SqliteRows(file, table.source(), plan.rows(), stored, listener, rejections)) {
      rows.targets = stored.stream().map(column -> target(table, column, loader)).toList();
      ResumableRows resumable =
          new ResumableRows(
              TableLoad.records(destination), rows, settings.resume(), listener::note);
      long loaded =
          loader.load(
              rows.targets,
              plan.isNew() ? schema.key(table) : List.of(),
              settings.engine(),
              resumable,
              listener::note);
      if (plan.isNew()) {
        undo.push("DROP TABLE IF EXISTS " + table.sql() + " CASCADE");
      }
      return new Loaded(
          loader.table(),
          loaded + resumable.resumed(),
          rows.rejected + resumable.rejectedEarlier(),
          rows.complete);
    }
  }

  private Column target(SqliteTable table, SqliteColumn column, TableLoader loader) {
    String name = table.names().get(table.columns().indexOf(column));
    SqlType type = loader.existingType(name);
    if (column.losesOffsets(type == null ? column.type() : type)) {
      listener.note(
          "warning: left out the UTC offsets of %s.%s, but not the instants"
              .formatted(table.source(), column.source));
    }
    if (type == null && column.hasRawText) {
      listener.note(
          "warning: column %s of %s becomes bytea because some of its text is not valid UTF-8"
              .formatted(name, loader.table()));
    } else if (type == null && column.isMixed()) {
      listener.note(
          "column %s of %s becomes %s because its values have several types"
              .formatted(name, loader.table(), column.type()));
    }
    return new Column(name, type == null ? column.type() : type, 0);
  }
}
