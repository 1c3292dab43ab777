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
import dev.varve.sql.load.ResumableRows;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Loads all tables of a SQLite database or dump, or one of them.
///
/// @threads one at a time
public final class SqliteImport {
  private final Destination destination;
  private final Session session;
  private final TableLoad.Settings settings;
  private final Listener listener;
  private final Rejections rejections;
  private final List<String> created = new ArrayList<>();

  /// Prepares one load. If the settings name a table, only that is loaded.
  public SqliteImport(Destination destination, TableLoad.Settings settings, Listener listener) {
    this.destination = destination;
    this.session = destination.session();
    this.settings = settings;
    this.listener = listener;
    rejections = new Rejections(listener, settings.strict());
  }

  /// Runs the load. If it fails, it drops the tables that it created.
  public List<Loaded> run(InputFile input) throws IOException {
    try (SqliteFile file = SqliteFile.open(input, listener)) {
      try {
        SqliteSchema schema = new SqliteSchema(file, session, listener::note);
        List<Loaded> outcome = new ArrayList<>();
        for (Map.Entry<String, String> table : choose(file, input.name()).entrySet()) {
          if (outcome.isEmpty() || outcome.getLast().complete()) {
            outcome.add(load(file, table.getKey(), table.getValue(), schema));
          }
        }
        schema.complete();
        created.clear();
        return outcome;
      } catch (SQLException e) {
        throw file.failure(e);
      } finally {
        dropCreated();
      }
    }
  }

  private void dropCreated() {
    try {
      if (!created.isEmpty()) {
        session.execute("DROP TABLE " + String.join(", ", created)).close();
      }
    } catch (SqlException e) {
      listener.error("drop " + String.join(", ", created) + " before you try again: " + e.reason());
    }
  }

  /// Returns the target of each table to load.
  private Map<String, String> choose(SqliteFile file, String name) throws SQLException {
    List<List<String>> objects =
        file.rows(
            "SELECT s.name, coalesce(l.type, s.type) FROM sqlite_schema s LEFT JOIN"
                + " pragma_table_list l ON l.schema = 'main' AND l.name = s.name AND s.type ="
                + " 'table' WHERE s.type <> 'index' AND s.name NOT LIKE 'sqlite!_%' ESCAPE '!'"
                + " ORDER BY s.rowid");
    List<String> tables =
        objects.stream().filter(o -> o.get(1).equals("table")).map(List::getFirst).toList();
    if (tables.isEmpty()) {
      throw new UsageException(name + " has no tables");
    }
    if (settings.table() != null) {
      return Map.of(find(tables, settings.table(), name), settings.table());
    }
    Map<String, String> targets = new LinkedHashMap<>();
    Set<String> used = new HashSet<>();
    for (String table : tables) {
      String target = TableLoader.sqlName(table);
      for (int n = 2; !used.add(target); n++) {
        target = TableLoader.sqlName(table) + "_" + n;
      }
      if (session.schema().findRelation(new Name(target, -1)) != null) {
        throw new UsageException(
            "the table %s exists already, so nothing was loaded; drop it, or add rows to one table with load --table"
                .formatted(target));
      }
      targets.put(table, target);
    }
    for (List<String> object : objects) {
      if (!object.get(1).matches("table|shadow")) {
        listener.note(
            "left out the "
                + object.get(1).replace("virtual", "virtual table")
                + " "
                + object.getFirst());
      }
    }
    return targets;
  }

  private static String find(List<String> tables, String wanted, String file) {
    String bare = wanted.substring(wanted.indexOf('.') + 1);
    int index = RecordReader.indexOf(tables, bare);
    if (index < 0) {
      index =
          tables.size() == 1 ? 0 : tables.stream().map(TableLoader::sqlName).toList().indexOf(bare);
    }
    if (index < 0) {
      throw new UsageException(
          "%s has no table '%s' (varve import loads all its tables); %s"
              .formatted(file, bare, Nearest.hint(bare, tables)));
    }
    return tables.get(index);
  }

  private Loaded load(SqliteFile file, String source, String target, SqliteSchema schema)
      throws IOException, SQLException {
    List<SqliteColumn> columns =
        file
            .rows(
                "SELECT name, type, \"notnull\", dflt_value, pk FROM pragma_table_xinfo(?) ORDER BY"
                    + " cid",
                source)
            .stream()
            .map(
                c ->
                    new SqliteColumn(
                        c.get(0),
                        c.get(1),
                        c.get(2).equals("1"),
                        c.get(3),
                        Integer.parseInt(c.get(4))))
            .toList();
    Name name = session.schema().typedName(target);
    boolean isNew = session.schema().findTable(name) == null;
    TableLoader loader = new TableLoader(session, target).limit(settings.limit());
    try (SqliteRows rows = new SqliteRows(file, source, columns, listener, rejections)) {
      rows.profile(columns);
      rows.targets = columns.stream().map(column -> target(column, loader)).toList();
      List<String> names = rows.targets.stream().map(Column::name).toList();
      ResumableRows resumable =
          new ResumableRows(
              TableLoad.records(destination), rows, settings.resume(), listener::note);
      long loaded =
          loader.load(
              rows.targets,
              isNew ? key(columns, names) : List.of(),
              settings.engine(),
              resumable,
              listener::note);
      if (isNew && session.schema().findTable(name) != null) {
        created.add(name.sql());
        schema.add(new SqliteSchema.Created(source, name.sql(), columns, names));
      }
      return new Loaded(
          loader.table(),
          loaded + resumable.resumed(),
          rows.rejected + resumable.rejectedEarlier(),
          rows.complete);
    }
  }

  private Column target(SqliteColumn column, TableLoader loader) {
    String name = loader.addColumn(column.source, false);
    SqlType type = loader.existingType(name);
    if (type == null && column.isMixed()) {
      listener.note(
          "column %s of %s becomes %s because its values have several types"
              .formatted(name, loader.table(), column.type()));
    }
    return new Column(name, type == null ? column.type() : type, 0)
        .withNotNull(column.notNull && !column.hasNull);
  }

  /// SQLite allows NULL in a primary key. Such a key becomes a unique constraint.
  private static List<String> key(List<SqliteColumn> columns, List<String> names) {
    return columns.stream().anyMatch(column -> column.keyPosition > 0 && column.hasNull)
        ? List.of()
        : IntStream.range(0, columns.size())
            .filter(i -> columns.get(i).keyPosition > 0)
            .boxed()
            .sorted(Comparator.comparingInt(i -> columns.get(i).keyPosition))
            .map(names::get)
            .toList();
  }
}
