package dev.varve.sql.ingest;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds, creates and extends the tables of one write.
final class SeriesTables {
  private static final int CREATED_TOGETHER = 64;

  private final Session session;
  private final Origin origin;
  private final String options;
  private final Consumer<String> listener;
  private final Map<String, Layout> layouts = new HashMap<>();

  /// The columns that could not be widened, for example because a view uses them.
  private final Map<String, Set<String>> fixed = new HashMap<>();

  /// Why a table could not be created or extended. It is not tried again.
  private final Map<String, String> problems = new HashMap<>();

  /// The tables that had too few columns left for a reading.
  private final Set<String> full = new HashSet<>();

  SeriesTables(Session session, Origin origin, String options, Consumer<String> listener) {
    this.listener = listener;
    this.session = session;
    this.origin = origin;
    this.options = options;
  }

  /// Forgets the columns, which another session may have changed.
  void refresh() {
    layouts.clear();
  }

  /// Returns null if there is no such time series.
  @Nullable Layout find(String name) {
    return layouts.computeIfAbsent(
        name,
        _ -> {
          Table table = session.schema().findTable(name);
          return table == null || table.timeColumn() < 0 ? null : layout(name, table);
        });
  }

  private Layout layout(String name, Table table) {
    return new Layout(table, origin, fixed.computeIfAbsent(name, _ -> new HashSet<>()));
  }

  @Nullable String problem(String table) {
    return full.contains(table) && !problems.containsKey(table)
        ? "it would have more than " + SeriesWriter.COLUMNS_MAX + " columns"
        : problems.get(table);
  }

  /// Changes each existing table once for all readings. [#adapt] deals with any that fail.
  void extendTogether(Iterable<Reading> readings) {
    Map<String, Extension> plans = new LinkedHashMap<>();
    for (Reading reading : readings) {
      String table = reading.table();
      Layout known = problems.containsKey(table) ? null : find(table);
      if (known == null) {
        continue;
      }
      Extension plan = plans.computeIfAbsent(table, _ -> new Extension(layout(table, known.table)));
      Layout.Row row = place(plan.layout, reading);
      if (row != null && row.needsChange() && !isTooWide(row)) {
        plan.add(row);
      }
    }
    plans.forEach((table, plan) -> {
      String actions = plan.actions();
      try {
        if (!actions.isEmpty()) {
          layouts.remove(table);
          alter(table, actions);
        }
      } catch (SqlException e) {
        if (!Errors.isAboutData(e)) {
          throw e;
        }
      }
    });
  }

  private static boolean isTooWide(Layout.Row row) {
    return row.width() > Math.max(row.cells.length, SeriesWriter.COLUMNS_MAX);
  }

  /// Changes a reading's table until it fits, or until there is a [#problem]. Each change commits.
  void adapt(Reading reading) {
    String table = reading.table();
    try {
      while (!problems.containsKey(table)) {
        Layout layout = find(table);
        if (layout == null) {
          create(table);
          continue;
        }
        Layout.Row row = place(layout, reading);
        if (row == null || !row.needsChange()) {
          return;
        }
        if (isTooWide(row)) {
          full.add(table);
          return;
        }
        extend(table, row);
        layouts.remove(table);
      }
    } catch (SqlException e) {
      if (!Errors.isAboutData(e)) {
        throw e;
      }
      problems.put(table, e.reason());
    }
  }

  private static Layout.@Nullable Row place(Layout layout, Reading reading) {
    try {
      return layout.place(reading);
    } catch (SqlException _) {
      return null; // The insert rejects this reading alone.
    }
  }

  /// Creates missing tables with the columns of their first readings, many in one commit. [#adapt]
  /// deals with any that fail.
  void createMissing(Iterable<Reading> readings) {
    Map<String, Reading> firsts = new LinkedHashMap<>();
    Schema schema = session.schema();
    for (Reading reading : readings) {
      if (!problems.containsKey(reading.table()) && schema.findTable(reading.table()) == null) {
        firsts.putIfAbsent(reading.table(), reading);
      }
      if (firsts.size() == CREATED_TOGETHER) {
        createTogether(firsts.values());
        firsts.clear();
        schema = session.schema();
      }
    }
    createTogether(firsts.values());
  }

  private void createTogether(Collection<Reading> firsts) {
    if (firsts.isEmpty() || !mayCreate(firsts.size())) {
      return;
    }
    boolean deduplicates = deduplicates();
    Layout empty = Layout.ofNew(origin, deduplicates);
    List<String> created = new ArrayList<>();
    try {
      session.atomically(() -> {
        for (Reading reading : firsts) {
          Layout.Row row = empty.place(reading);
          if (!row.changes.isEmpty() && row.width() <= SeriesWriter.COLUMNS_MAX) {
            String name = Names.quote(reading.table());
            define(name, Extension.definitions(row.added), deduplicates);
            run("ALTER TABLE " + name + " " + String.join(", ", row.changes));
            created.add(name);
          }
        }
      });
      created.forEach(name -> listener.accept("CREATE TABLE " + name));
    } catch (SqlException e) {
      if (!Errors.isAboutData(e) && !Errors.isRace(e)) {
        throw e;
      }
    }
  }

  private boolean mayCreate(int count) {
    return origin == Origin.IMPORT
        || session.schema().tables().size() + count <= SeriesWriter.TABLES_MAX;
  }

  private boolean deduplicates() {
    return origin == Origin.LINES;
  }

  private void define(String name, Collection<String> columns, boolean deduplicates) {
    run(
        "CREATE TABLE "
            + name
            + " (ts TIMESTAMPTZ"
            + (columns.isEmpty() ? "" : ", ")
            + String.join(", ", columns)
            + ") TIMESERIES(ts)"
            + (options.isEmpty() ? "" : " WITH (" + options + ")")
            + (deduplicates ? " WITH (deduplicate = 'ts')" : ""));
  }

  private void create(String table) {
    if (session.schema().findTable(table) == null) {
      if (!mayCreate(1)) {
        problems.put(table, "no table is created once there are " + SeriesWriter.TABLES_MAX);
        return;
      }
      define("IF NOT EXISTS " + Names.quote(table), List.of(), deduplicates());
      listener.accept("CREATE TABLE " + Names.quote(table));
    }
    if (find(table) == null) {
      problems.put(table, "it exists, and is not a time series");
    }
  }

  private void extend(String table, Layout.Row row) {
    if (row.widened.isEmpty()) {
      alter(
          table,
          Stream.concat(
                  Extension.definitions(row.added).stream().map("ADD COLUMN "::concat),
                  row.changes.stream())
              .collect(Collectors.joining(", ")));
      return;
    }
    String column = row.widened.keySet().iterator().next();
    try {
      alter(table, "ALTER COLUMN " + Names.quote(column) + " TYPE " + row.widened.get(column));
    } catch (SqlException e) {
      if (!Errors.isAboutData(e)) {
        throw e;
      }
      fixed.computeIfAbsent(table, _ -> new HashSet<>()).add(column);
    }
  }

  private void alter(String table, String actions) {
    String alter = "ALTER TABLE " + Names.quote(table);
    run(alter + " " + actions);
    listener.accept(alter);
  }

  private void run(String sql) {
    session.execute(sql).close();
  }
}
