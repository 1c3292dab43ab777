package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.column.SeriesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Divides a `max_size` among the tables of a `size_group`. The largest tables shrink to a common
/// level, so a camera does not evict a map that was published once. No clock is involved.
final class SizeGroups {
  /// One user's table must not make those of another shrink.
  private record Group(int schema, @Nullable String owner, String name) {}

  private record Member(Space space, long pinned, long unpinned) {}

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

  private static void divide(
      SqlStore store, ReadView view, List<Table> tables, Map<Space, Long> limits) {
    // The greatest setting counts, so nothing is deleted while the cap is being raised table by
    // table.
    long cap =
        tables.stream()
            .mapToLong(table -> requireNonNull(table.series()).maxBytes())
            .max()
            .orElseThrow();
    if (tables.stream().mapToLong(table -> view.series(table.space()).size()).sum() <= cap) {
      return;
    }
    List<Member> members = new ArrayList<>();
    for (Table table : tables) {
      SeriesView rows = view.series(table.space());
      long pinned = Pins.bytes(rows, Pins.committed(store, table.id()));
      members.add(new Member(table.space(), pinned, Math.max(0, rows.size() - pinned)));
    }
    members.sort(Comparator.comparingLong(Member::unpinned));
    long free = cap - Math.min(Pins.share(cap), members.stream().mapToLong(Member::pinned).sum());
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      long level = Math.max(1, free / (members.size() - i));
      if (member.unpinned > level) {
        limits.put(member.space, member.pinned + level);
      }
      free -= Math.min(level, member.unpinned);
    }
  }
}
