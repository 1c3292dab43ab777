package dev.varve.sql.ingest;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Appends readings to time series. It creates missing tables, adds a column for each new field,
/// and widens integer columns.
///
/// @threads one at a time
public final class SeriesWriter {
  /// The number of tables in a database beyond which no table is created.
  public static final int TABLES_MAX = 2000;

  /// The number of columns in a table beyond which no column is added.
  public static final int COLUMNS_MAX = 1024;

  private static final int ATTEMPTS = 20;
  private static final int PENDING_VALUES_MAX = 1 << 16;

  /// The result of a write.
  ///
  /// @param reason why the first of the rejected readings was rejected
  /// @param partial the readings with fields, or a channel, for which their table has no space
  public record Outcome(
      long written, long rejected, @Nullable String reason, List<Reading> partial) {
    /// Creates an outcome in which every field has a column.
    public Outcome(long written, long rejected, @Nullable String reason) {
      this(written, rejected, reason, List.of());
    }
  }

  private final Session session;
  private final Origin origin;
  private final String options;
  private final Supplier<Cancellation> cancellations;
  private Consumer<String> changes = _ -> {};
  private boolean allOrNothing;
  private BitSet rejectedAt = new BitSet();

  /// Creates a writer of the line protocol on a session in auto-commit mode.
  ///
  /// @param maxSize the `max_size` of new tables in bytes, or 0 for none
  /// @param cancellations provides the cancellation of each `INSERT`
  public SeriesWriter(Session session, long maxSize, Supplier<Cancellation> cancellations) {
    this(session, Origin.LINES, maxSize == 0 ? "" : "max_size = '" + maxSize + "'", cancellations);
  }

  /// Creates a writer whose new tables get `options`, which are SQL text.
  public SeriesWriter(
      Session session, Origin origin, String options, Supplier<Cancellation> cancellations) {
    this.session = session;
    this.origin = origin;
    this.options = options;
    this.cancellations = cancellations;
  }

  /// Reports each committed schema change, such as `CREATE TABLE "imu"`, and returns this writer.
  public SeriesWriter onSchemaChange(Consumer<String> listener) {
    changes = listener;
    return this;
  }

  /// Makes a write fail as a whole if a reading is rejected, and returns this writer.
  public SeriesWriter allOrNothing(boolean value) {
    allOrNothing = value;
    return this;
  }

  /// Returns whether the last write has rejected the reading at a position, counted from 0.
  public boolean wasRejected(int position) {
    return rejectedAt.get(position);
  }

  /// Creates a time series unless it exists, and throws if the name cannot be used.
  public void create(String table) {
    create(new Reading(table, Instant.EPOCH, Map.of()));
  }

  /// Likewise creates the table and the columns that a reading would need.
  public void create(Reading reading) {
    String table = reading.table();
    SeriesTables tables = new SeriesTables(session, origin, options, changes);
    tables.createMissing(List.of(reading));
    tables.adapt(reading);
    String problem = tables.problem(table);
    if (problem != null) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, describe(table, problem));
    }
  }

  /// Commits the readings in one transaction, except those that their tables reject. Schema changes
  /// commit before it. If this throws, the transaction has failed as a whole.
  ///
  /// @param readings is iterated again after a schema change or a conflict
  public Outcome write(Iterable<Reading> readings) {
    SeriesTables tables = new SeriesTables(session, origin, options, changes);
    for (int attempt = 1; ; attempt++) {
      try {
        if (attempt > 1) {
          tables.refresh();
          tables.createMissing(readings);
          tables.extendTogether(readings);
          for (Reading reading : readings) {
            tables.adapt(reading);
          }
        }
        Outcome outcome = new Attempt(tables).run(readings);
        if (outcome != null) {
          return outcome;
        } else if (attempt == ATTEMPTS) {
          throw new SqlException(
              SqlState.SERIALIZATION_FAILURE, "other sessions keep changing the tables");
        }
      } catch (SqlException e) {
        if (!Errors.isRace(e) || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static String describe(String table, String problem) {
    return "table " + Names.quote(table) + ": " + problem;
  }

  /// The rows that share a statement. They keep their order, on which deduplication depends.
  private record Group(
      String table,
      Layout layout,
      BitSet columns,
      List<@Nullable Object[]> rows,
      List<Integer> positions) {
    boolean takes(Layout.Row row) {
      return layout.defaulted.stream().allMatch(i -> columns.get(i) == row.used.get(i));
    }
  }

  /// One transaction.
  private final class Attempt {
    private final SeriesTables tables;
    private final Map<String, Group> pending = new LinkedHashMap<>();
    private final List<Reading> partial = new ArrayList<>();
    private int pendingValues;
    private long written;
    private long rejected;
    private @Nullable String reason;

    Attempt(SeriesTables tables) {
      this.tables = tables;
    }

    /// Returns null, after a rollback, if a table must be changed first.
    @Nullable Outcome run(Iterable<Reading> readings) {
      session.begin();
      try {
        // A deferred constraint would fail the commit, and so the valid rows too.
        session.execute("SET CONSTRAINTS ALL IMMEDIATE").close();
        rejectedAt = new BitSet();
        int position = 0;
        for (Reading reading : readings) {
          if (!add(reading, position++)) {
            return null;
          }
        }
        flush();
        if (allOrNothing && rejected > 0) {
          return new Outcome(0, written + rejected, reason);
        }
        session.commit();
        return new Outcome(written, rejected, reason, partial);
      } finally {
        session.rollback();
      }
    }

    private boolean add(Reading reading, int position) {
      Layout layout = tables.find(reading.table());
      Layout.Row row;
      try {
        row = layout == null ? null : layout.place(reading);
      } catch (SqlException e) {
        reject(reading.table(), position, e.reason());
        return true;
      }
      if (layout == null || row == null || row.needsChange()) {
        String problem = tables.problem(reading.table());
        if (problem != null) {
          reject(reading.table(), position, problem);
        }
        return problem != null;
      }
      Group group = pending.get(reading.table());
      if (group == null || !group.takes(row)) {
        if (group != null) {
          insert(group);
        }
        group =
            new Group(reading.table(), layout, new BitSet(), new ArrayList<>(), new ArrayList<>());
        pending.put(reading.table(), group);
      }
      group.columns().or(row.used);
      group.rows().add(row.cells);
      group.positions().add(position);
      if (row.partial) {
        partial.add(reading);
      }
      pendingValues += row.cells.length;
      if (pendingValues >= PENDING_VALUES_MAX) {
        flush();
      }
      return true;
    }

    private void flush() {
      pending.values().forEach(this::insert);
      pending.clear();
      pendingValues = 0;
    }

    /// A failed batch keeps the rows before the one that failed. The rest run one by one, because
    /// each further failure would repeat the work of a batch.
    private void insert(Group group) {
      int[] columns = group.columns().stream().toArray();
      List<Object[]> rows = new ArrayList<>();
      for (@Nullable Object[] cells : group.rows()) {
        Object[] values = new Object[columns.length];
        for (int i = 0; i < values.length; i++) {
          Object cell = cells[columns[i]];
          if (cell != null) {
            values[i] = cell;
          }
        }
        rows.add(values);
      }
      Command command = session.prepare(group.layout().insert(group.columns()));
      Cancellation cancellation = cancellations.get();
      long before = written;
      for (int next = 0, step = rows.size(); next < rows.size(); step = 1) {
        try {
          session.executeBatch(
              command, rows.subList(next, next + step), cancellation, null, _ -> written++);
          next += step;
        } catch (SqlException e) {
          if (!Errors.isAboutData(e)) {
            throw e;
          }
          next += (int) (written - before);
          reject(group.table(), group.positions().get(next++), e.reason());
        }
        before = written;
      }
    }

    private void reject(String table, int position, String problem) {
      rejectedAt.set(position);
      rejected++;
      reason = requireNonNullElse(reason, describe(table, problem));
    }
  }
}
