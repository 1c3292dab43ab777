package dev.varve.sql.storage.statistics;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.memory.Admission;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The distributions of a table's columns. They are kept in memory only: gathering them costs a
/// bounded number of reads, while storing them would cost writes on every device and replica.
///
/// @threads safe
public final class TableStatistics {
  private static final int AUTOMATIC_ROWS = 2000;
  private static final int AUTOMATIC_DETAIL = 32;
  private static final int ANALYZED_ROWS = 30_000;
  private static final int ANALYZED_DETAIL = 100;
  private static final int ROWS_MIN = 200;

  /// The assumed heap size of a sampled value.
  private static final int VALUE_BYTES = 128;

  /// Statistics are outdated when the number of rows has changed by this factor.
  private static final double DRIFT = 1.25;

  /// They are also outdated after this time, if the table was changed.
  private static final long AGE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Map<Integer, ColumnStatistics> bySlot = new HashMap<>();
  private final long rows;
  private final long commit;
  private long rowBytes;
  private final int slots;
  private final long gathered = System.nanoTime();

  /// One column's part of a sample.
  private static final class Sample {
    final List<ColumnStatistics.Sampled> values = new ArrayList<>();
    int wide;
    long bytes;

    void add(@Nullable Object value, int run) {
      if (value != null) {
        long size = value instanceof String text ? text.length() : Math.max(8, Values.size(value));
        bytes += size;
        if (size > ColumnStatistics.WIDTH_MAX) {
          wide++;
        } else {
          values.add(new ColumnStatistics.Sampled(value, run, values.size()));
        }
      }
    }
  }

  private TableStatistics(
      StatementContext context, Table table, SpaceState state, int target, int detail) {
    commit = state.lastCommit;
    slots = table.slots();
    rows = visibleRows(context, table, state);
    int[] columns =
        Arrays.stream(table.allColumns()).filter(i -> isSampled(table.columns().get(i))).toArray();
    if (rows <= 0 || columns.length == 0) {
      return;
    }
    long memory =
        Math.min(context.store().options().memory().bytes(), Runtime.getRuntime().maxMemory()) / 16;
    int wanted = Math.clamp(memory / VALUE_BYTES / columns.length, ROWS_MIN, target);
    long bytes = Math.min(rows, wanted) * columns.length * VALUE_BYTES;
    Admission.sample(
        context.store(),
        context.transaction().memory(),
        bytes,
        () -> sample(context, table, columns, wanted, detail));
  }

  private void sample(
      StatementContext context, Table table, int[] columns, int wanted, int detail) {
    List<Sample> samples = Stream.generate(Sample::new).limit(columns.length).toList();
    int[] sampled = {0};
    RowSampler sampler =
        new RowSampler(
            context,
            table,
            columns,
            (row, run) -> {
              sampled[0]++;
              for (int i = 0; i < row.length; i++) {
                samples.get(i).add(row[i], run);
              }
            });
    sampler.sample(rows, wanted);
    rowBytes = sampler.bytes / Math.max(1, sampled[0]);
    for (int i = 0; i < columns.length && sampled[0] > 0; i++) {
      Column column = table.columns().get(columns[i]);
      Sample sample = samples.get(i);
      bySlot.put(
          column.slot(),
          ColumnStatistics.of(
              column.type(), sample.values, sample.wide, sample.bytes, sampled[0], rows, detail));
    }
  }

  private static long visibleRows(StatementContext context, Table table, SpaceState state) {
    return context.transaction().created(table.space()) ? context.rowCount(table) : state.rows;
  }

  /// Documents, vectors and other large values are not compared by order, and are not read.
  private static boolean isSampled(Column column) {
    SqlType type = column.type();
    return !column.isVirtual()
        && (type.layout() != SqlType.Layout.OBJECT
            || type.isNumeric()
            || type.isString()
            || type.isSame(SqlType.UUID)
            || type.isSame(SqlType.INTERVAL)
            || type.definition() instanceof EnumType);
  }

  /// Returns the statistics that have been gathered and are not outdated, or null.
  public static @Nullable TableStatistics known(StatementContext context, Table table) {
    SpaceState state =
        table.isVirtual() || table.head() != null
            ? null
            : context.transaction().store().find(table.space());
    TableStatistics found = state == null ? null : state.cached(TableStatistics.class);
    if (state == null || found == null) {
      return null;
    }
    long now = visibleRows(context, table, state);
    boolean outdated =
        (double) Math.max(now, found.rows) > DRIFT * (double) Math.min(now, found.rows)
            || found.slots != table.slots()
            || (state.lastCommit != found.commit && System.nanoTime() - found.gathered > AGE_NANOS);
    return outdated ? null : found;
  }

  /// Returns the known statistics, or gathers them from a small sample. Returns null if the table
  /// is not stored.
  public static @Nullable TableStatistics current(StatementContext context, Table table) {
    TableStatistics known = known(context, table);
    return known != null || table.spansTables()
        ? known
        : gather(context, table, AUTOMATIC_ROWS, AUTOMATIC_DETAIL);
  }

  /// Gathers statistics from a large sample, and makes cached plans outdated.
  public static void analyze(StatementContext context, Table table) {
    for (Table leaf : context.schema().catalog().partitions().leaves(table)) {
      var _ = gather(context, leaf, ANALYZED_ROWS, ANALYZED_DETAIL);
    }
    context.transaction().store().analyses.incrementAndGet();
  }

  /// Replaces a table's statistics, which may show deleted values. Returns whether it had any.
  public static boolean renew(StatementContext context, Table table) {
    SpaceState state = context.transaction().store().find(table.space());
    boolean had = state != null && state.cached(TableStatistics.class) != null;
    if (had) {
      analyze(context, table);
    }
    return had;
  }

  /// Returns a number that changes with each [#analyze].
  public static int version(StatementContext context) {
    return context.transaction().store().analyses.get();
  }

  private static @Nullable TableStatistics gather(
      StatementContext context, Table table, int target, int detail) {
    SpaceState state = table.isVirtual() ? null : context.transaction().store().find(table.space());
    if (state == null) {
      return null;
    }
    TableStatistics fresh = new TableStatistics(context, table, state, target, detail);
    state.cache(fresh);
    return fresh;
  }

  /// Returns the average size of a stored row, or 0 in the column store.
  public long rowBytes() {
    return rowBytes;
  }

  /// Returns a column's statistics, or null if there are none.
  public @Nullable ColumnStatistics of(Column column) {
    ColumnStatistics found = bySlot.get(column.slot());
    return found != null && found.type().equals(column.type()) ? found : null;
  }
}
