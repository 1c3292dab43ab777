package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Finds the rows that are away from their keys although no migration is moving their slots. That
/// follows a cancellation, a restore, the first distribution of a table, and an upgrade.
///
/// Their migrations have the id 0 and are not stored. They move no keys.
public final class Strays {
  private Strays() {}

  /// Returns the migrations that bring such rows to their keys.
  public static List<Layout.Migration> of(Layout layout, SlotMap rows) {
    BitSet migrating = new BitSet();
    layout.migrations().forEach(move -> migrating.set(move.next(), move.last() + 1));
    List<Layout.Migration> found = new ArrayList<>();
    for (LayoutStatus.Range range : layout.slots()) {
      for (int first = migrating.nextClearBit(range.first()); first <= range.last(); ) {
        int end = Math.min(range.last() + 1, rows.endOfRange(first));
        int taken = migrating.nextSetBit(first);
        end = taken < 0 ? end : Math.min(end, taken);
        if (rows.shardOf(first) != range.shard()) {
          found.add(
              migration(first, end - 1, rows.shardOf(first), range.shard(), Layout.Stage.QUEUED));
        }
        first = migrating.nextClearBit(end);
      }
    }
    return found;
  }

  /// Returns whether one of these migrations has been cancelled. Rows always leave a shard that is
  /// being deleted.
  public static boolean isPaused(Layout layout, Layout.Migration stray) {
    return layout.straysPaused() != null && !layout.isLeaving(stray.from());
  }

  /// Returns a migration without slots for each leaving shard that still has the empty tables. It
  /// counts as begun, because it does not need the shard to be ready.
  static List<Layout.Migration> dismissals(Layout layout, SlotMap rows) {
    return rows.shards().stream()
        .filter(shard -> layout.isLeaving(shard) && rows.isVacant(shard))
        .map(shard -> migration(0, -1, shard, shard, Layout.Stage.COPYING))
        .toList();
  }

  private static Layout.Migration migration(
      int first, int last, int from, int to, Layout.Stage stage) {
    return new Layout.Migration(0, first, last, from, to, first, last, 0, stage, 0);
  }

  /// Returns whether the current chunk of a migration has work left for rows.
  public static boolean awaitsRows(Layout.Migration move, SlotMap rows) {
    return !move.hasSlots()
        ? rows.isVacant(move.to())
        : rows.shardOf(move.next()) != move.to() || rows.endOfRange(move.next()) <= move.end();
  }
}
