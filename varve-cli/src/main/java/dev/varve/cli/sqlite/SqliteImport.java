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
        for (Map.Entry<SqliteObject, String> table : choose(file, input.name()).entrySet()) {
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
  private Map<SqliteObject, String> choose(SqliteFile file, String name) throws SQLException {
    List<SqliteObject> objects = SqliteObject.all(file);
    List<SqliteObject> tables = objects.stream().filter(SqliteObject::hasRows).toList();
    if (tables.isEmpty()) {
      objects.forEach(this::leaveOut);
      throw new UsageException(name + " has no tables");
    }
    if (settings.table() != null) {
      SqliteObject table = find(objects, tables, settings.table(), name);
      objects.stream().filter(object -> object.isTriggerOn(table)).forEach(this::leaveOut);
      return Map.of(table, settings.table());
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
    objects.stream().filter(object -> !object.hasRows()).forEach(this::leaveOut);
    return targets;
  }

  private void leaveOut(SqliteObject object) {
    listener.note("left out " + object.describe());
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

  private Loaded load(SqliteFile file, SqliteObject object, String target, SqliteSchema schema)
      throws IOException, SQLException {
    String source = object.name();
    List<SqliteColumn> columns = columns(file, source);
    if (!object.isTable()) {
      listener.note(
          "left out the %s index of %s, but not its rows"
              .formatted(object.module(), object.describe()));
    }
    Name name = session.schema().typedName(target);
    boolean isNew = session.schema().findTable(name) == null;
    TableLoader loader =
        new TableLoader(session, target).keepReservedWords().limit(settings.limit());
    try (SqliteRows rows = new SqliteRows(file, source, columns, listener, rejections)) {
      rows.profile(columns);
      loader.expect(columns.stream().map(column -> column.source).toList());
      rows.targets = columns.stream().map(column -> target(source, column, loader)).toList();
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
        schema.add(new SqliteTable(source, name, columns, names, object.rules()));
      }
      return new Loaded(
          loader.table(),
          loaded + resumable.resumed(),
          rows.rejected + resumable.rejectedEarlier(),
          rows.complete);
    }
  }

  private Column target(String source, SqliteColumn column, TableLoader loader) {
    String name = loader.addColumn(column.source, false);
    SqlType type = loader.existingType(name);
    if (column.losesOffsets(type == null ? column.type() : type)) {
      listener.note(
          "warning: left out the UTC offsets of %s.%s, but not the instants"
              .formatted(source, column.source));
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
