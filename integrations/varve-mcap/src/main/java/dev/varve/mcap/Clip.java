package dev.varve.mcap;

import dev.varve.kv.UsageException;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.time.DateTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The ranges of time that an export covers, for each device.
final class Clip {
  private static final int WINDOWS_MAX = 100_000;

  /// A range in nanoseconds, with both ends.
  ///
  /// @param device null for all
  record Window(@Nullable String device, long first, long last) {}

  private final long first;
  private final long last;
  private final List<Window> windows = new ArrayList<>();

  Clip(Sql sql, McapExport.Selection selection) {
    first = nanos(selection.start());
    last = nanos(selection.end().minusNanos(1));
    if (selection.pinned()) {
      addRows(sql, "SELECT first_time, last_time FROM pinned_ranges()", selection, true);
      Schema all = sql.session().schema().unchecked();
      if (all.findNamespace("varve_sync") != null
          && sql.mayRead(all.findRelation(all.typedName("varve_sync.pins")))) {
        addRows(
            sql,
            "SELECT DISTINCT device, first_time, last_time FROM varve_sync.pins",
            selection,
            true);
      }
    }
    String query = selection.query();
    if (query != null) {
      if (!(sql.session().prepare(query).statement() instanceof Query)) {
        throw new UsageException("the matches need exactly one query");
      }
      addRows(sql, query, selection, false);
    }
    if (query == null && !selection.pinned()) {
      windows.add(new Window(null, first, last));
    }
    windows.sort(Comparator.comparingLong(Window::first));
  }

  static long nanos(Instant time) {
    return TimeUnit.NANOSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  /// Returns the `ts` of a log time.
  static Instant timestamp(long nanos) {
    return Instant.EPOCH.plusNanos(nanos).truncatedTo(ChronoUnit.MICROS);
  }

  private void addRows(Sql sql, String query, McapExport.Selection selection, boolean ranges) {
    try (SqlResult rows = sql.session().execute(query)) {
      List<ResultColumn> columns = rows.columns();
      int device = columns.stream().map(ResultColumn::name).toList().indexOf("device");
      int time =
          IntStream.range(0, columns.size())
              .filter(i -> columns.get(i).type().isDateTime())
              .findFirst()
              .orElseThrow(
                  () -> new UsageException("the query needs a timestamp column, such as ts"));
      for (@Nullable Object[] row; (row = rows.next()) != null; ) {
        Object from = row[time];
        Object to = row[ranges ? time + 1 : time];
        if (from != null && to != null) {
          add(
              new Window(
                  device >= 0 && row[device] instanceof String name ? name : null,
                  Math.max(first, shifted(from, selection.before().negated())),
                  Math.min(last, shifted(to, selection.after().plusNanos(999)))));
        }
      }
    }
  }

  private static long shifted(Object time, Duration by) {
    return TimeUnit.NANOSECONDS.convert(
        Duration.of(DateTimes.micros(time), ChronoUnit.MICROS).plus(by));
  }

  private void add(Window next) {
    if (next.first > next.last) {
      return;
    }
    if (windows.size() == WINDOWS_MAX) {
      throw new UsageException("the query matches more than " + WINDOWS_MAX + " separate times");
    }
    append(windows, next);
  }

  private static void append(List<Window> list, Window next) {
    Window before = list.isEmpty() ? null : list.getLast();
    if (before != null
        && Objects.equals(before.device, next.device)
        && before.first <= next.last
        && next.first <= before.last) {
      list.set(
          list.size() - 1,
          new Window(
              next.device, Math.min(before.first, next.first), Math.max(before.last, next.last)));
    } else {
      list.add(next);
    }
  }

  /// Returns a device's windows in order and without overlaps. The store's own rows have no device,
  /// and get all.
  List<Window> of(@Nullable String device) {
    List<Window> own = new ArrayList<>();
    for (Window each : windows) {
      if (device == null || each.device == null || device.equals(each.device)) {
        append(own, new Window(device, each.first, each.last));
      }
    }
    return own;
  }
}
