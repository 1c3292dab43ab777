package dev.varve.sql.ingest;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds, creates and extends the tables of one write.
final class SeriesTables {
  private final Session session;
  private final long maxSize;
  private final Consumer<String> listener;
  private final Map<String, Layout> layouts = new HashMap<>();

  /// The columns that could not be widened, for example because a view uses them.
  private final Map<String, Set<String>> fixed = new HashMap<>();

  /// Why a table could not be created or extended. It is not tried again.
  private final Map<String, String> problems = new HashMap<>();

  /// The tables that had too few columns left for a reading.
  private final Set<String> full = new HashSet<>();

  SeriesTables(Session session, long maxSize, Consumer<String> listener) {
    this.listener = listener;
    this.session = session;
    this.maxSize = maxSize;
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
          return table == null || table.timeColumn() < 0
              ? null
              : new Layout(table, fixed.computeIfAbsent(name, _ -> new HashSet<>()));
        });
  }

  @Nullable String problem(String table) {
    return full.contains(table) && !problems.containsKey(table)
        ? "it would have more than " + SeriesWriter.COLUMNS_MAX + " columns"
        : problems.get(table);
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
        Map<String, String> changes = changes(layout, reading);
        if (changes.isEmpty()) {
          return;
        }
        if (layout.width() + changes.keySet().stream().filter(not(layout::has)).count()
            > SeriesWriter.COLUMNS_MAX) {
          full.add(table);
          return;
        }
        extend(table, layout, changes);
        layouts.remove(table);
      }
    } catch (SqlException e) {
      if (!Errors.isAboutData(e)) {
        throw e;
      }
      problems.put(table, e.reason());
    }
  }

  private static Map<String, String> changes(Layout layout, Reading reading) {
    try {
      return layout.place(reading).changes();
    } catch (SqlException _) {
      return Map.of(); // The insert rejects this reading alone.
    }
  }

  private void create(String table) {
    if (session.schema().findTable(table) == null) {
      if (session.schema().tables().size() >= SeriesWriter.TABLES_MAX) {
        problems.put(table, "no table is created once there are " + SeriesWriter.TABLES_MAX);
        return;
      }
      run(
          "CREATE TABLE IF NOT EXISTS %s (ts TIMESTAMPTZ) TIMESERIES(ts)%s"
              .formatted(
                  Names.quote(table), maxSize == 0 ? "" : " WITH (max_size = '" + maxSize + "')"));
      listener.accept("CREATE TABLE " + Names.quote(table));
    }
    if (find(table) == null) {
      problems.put(table, "it exists, and is not a time series");
    }
  }

  private void extend(String table, Layout layout, Map<String, String> changes) {
    List<String> widened = changes.keySet().stream().filter(layout::has).toList();
    if (!widened.isEmpty()) {
      try {
        alter(table, requireNonNull(changes.get(widened.getFirst())));
      } catch (SqlException e) {
        if (!Errors.isAboutData(e)) {
          throw e;
        }
        fixed.computeIfAbsent(table, _ -> new HashSet<>()).add(widened.getFirst());
      }
    } else {
      alter(table, String.join(", ", changes.values()));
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
