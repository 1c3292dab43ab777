package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Divides a `max_size` among the tables of a `size_group`. The largest tables shrink to a common
/// level, so a camera does not evict a map that was published once. Backfilled rows go first if
/// they are older than all rows of the largest table.
final class SizeGroups {
  /// One user's table must not make those of another shrink.
  private record Group(int schema, @Nullable String owner, String name) {}

  private record Member(Table table, long pinned, long unpinned) {}

  private SizeGroups() {}

  /// Returns the size to which each table must shrink, for the groups that exceed their cap.
  static Map<Space, Long> limits(SqlStore store) {
    Catalog catalog = store.schema().catalog();
    Map<Group, List<Table>> groups = new HashMap<>();
    for (Table table : catalog.timeSeries()) {
      String name = requireNonNull(table.series()).sizeGroup();
      if (name != null) {
        Entry entry = requireNonNull(catalog.find(table.id()));
        groups
            .computeIfAbsent(
                new Group(entry.namespace(), entry.grants().owner(), name), _ -> new ArrayList<>())
            .add(table);
      }
    }
    Map<Space, Long> limits = new HashMap<>();
    if (!groups.isEmpty()) {
      ReadView view = store.view();
      try {
        groups.values().forEach(tables -> divide(store, view, tables, limits));
      } finally {
        view.release();
      }
    }
    return limits;
  }

  /// Estimates a member's rows from before those of another table, if they were backfilled.
  private static long backfilledBytes(ReadView view, Member member, Table other) {
    SeriesView rows = view.series(member.table.space());
    Backfills backfills = Backfills.read(rows.stored, member.table);
    SeriesKey start = backfills.runs().isEmpty() ? null : first(view, other, Long.MAX_VALUE, false);
    if (start == null) {
      return 0;
    }
    long micros = SeriesTimes.toMicros(start.time(), other.timeType());
    long end =
        Math.max(-Long.MAX_VALUE, SeriesTimes.fromMicros(micros, member.table.timeType())) - 1;
    boolean backfilled =
        Stream.of(first(view, member.table, end, false), first(view, member.table, end, true))
            .anyMatch(row -> row != null && backfills.contains(row.time(), row.id()));
    return backfilled
        ? Pins.bytes(rows, List.of(new PinAccess.Range(Long.MIN_VALUE, end))) - member.pinned
        : 0;
  }

  /// Returns the oldest or else the newest row up to a time, from the first band that has one.
  private static @Nullable SeriesKey first(ReadView view, Table table, long last, boolean reverse) {
    for (SeriesView band : view.series(table.space()).bands()) {
      KeyRange keys = KeyRange.closed(band.rowPrefix, SeriesKey.end(last).bytes(band.rowPrefix));
      try (Entries rows = view.entries(table.space(), keys, reverse)) {
        if (rows.next()) {
          return SeriesKey.of(rows.key());
        }
      }
    }
    return null;
  }

  private static void divide(
      SqlStore store, ReadView view, List<Table> tables, Map<Space, Long> limits) {
    // The greatest setting counts, so nothing is deleted while the cap is being raised table by
    // table.
    long cap =
        tables.stream()
            .mapToLong(table -> requireNonNull(table.series()).maxBytes())
            .max()
            .orElseThrow();
    long excess = tables.stream().mapToLong(table -> view.series(table.space()).size()).sum() - cap;
    if (excess <= 0) {
      return;
    }
    List<Member> members = new ArrayList<>();
    for (Table table : tables) {
      SeriesView rows = view.series(table.space());
      long pinned = Pins.bytes(rows, Pins.committed(store, table.id()));
      members.add(new Member(table, pinned, Math.max(0, rows.size() - pinned)));
    }
    members.sort(Comparator.comparingLong(Member::unpinned));
    for (Member member : members.subList(0, members.size() - 1)) {
      long bytes = backfilledBytes(view, member, members.getLast().table);
      if (bytes > 0) {
        limits.put(
            member.table.space(),
            Math.max(1, member.pinned + member.unpinned - Math.min(excess, bytes)));
        return;
      }
    }
    long free = cap - Math.min(Pins.share(cap), members.stream().mapToLong(Member::pinned).sum());
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      long level = Math.max(1, free / (members.size() - i));
      if (member.unpinned > level) {
        limits.put(member.table.space(), member.pinned + level);
      }
      free -= Math.min(level, member.unpinned);
    }
  }
}
