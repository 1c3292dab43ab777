package dev.varve.sql.storage.shard;

import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.type.HashSlots;
import java.util.BitSet;

/// The rows and bytes in each slot of a shard, by which a [RowMigration] sizes its steps.
///
/// @threads one at a time
final class SlotSizes {
  private static final double STEP_ROWS = 2000;
  private static final double STEP_BYTES = 1 << 20;

  /// A step may exceed those until it moves one in this many of the rows that it reads.
  private static final double READS_PER_ROW = 8;

  /// Rows with a slot index fill at most this many steps, however long the scans of other tables
  /// take, because their writers wait.
  private static final double INDEXED_STEPS_MAX = 2;

  private final long[] rows = new long[HashSlots.COUNT];
  private final long[] bytes = new long[HashSlots.COUNT];

  /// The size of each slot's rows that have a slot index, in steps.
  private final double[] indexed = new double[HashSlots.COUNT];

  /// The rows of the tables without a slot index, which each step reads.
  private long scanned;

  /// Returns the size of a step, as a multiple of the intended one.
  ///
  /// @param skipped the rows of other slots that it is known to read
  double fill(long moved, long movedBytes, long skipped) {
    return Math.min(
        steps(moved, movedBytes), READS_PER_ROW * moved / (1 + Math.max(scanned, skipped)));
  }

  private static double steps(long count, long size) {
    return Math.max(count / STEP_ROWS, size / STEP_BYTES);
  }

  void addRow(int slot, long size, boolean isScanned) {
    rows[slot]++;
    bytes[slot] += size;
    scanned += isScanned ? 1 : 0;
  }

  /// Keeps the first slots that fill a step, but at least one with rows. Returns their [#fill].
  double trim(BitSet slots) {
    long keptRows = 0;
    long keptBytes = 0;
    double keptIndexed = 0;
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      if (keptRows > 0
          && rows[slot] > 0
          && (fill(keptRows + rows[slot], keptBytes + bytes[slot], 0) > 1
              || keptIndexed + indexed[slot] > INDEXED_STEPS_MAX)) {
        slots.clear(slot, HashSlots.COUNT);
      } else {
        keptRows += rows[slot];
        keptBytes += bytes[slot];
        keptIndexed += indexed[slot];
      }
    }
    return fill(keptRows, keptBytes, 0);
  }

  void write(MessageWriter out) {
    out.number(scanned);
    for (int slot = 0; slot < HashSlots.COUNT; slot++) {
      if (rows[slot] > 0) {
        out.number(slot).number(rows[slot]).number(bytes[slot]);
      }
    }
  }

  /// Adds what [#write] has written for one table.
  void add(MessageReader in) {
    long read = in.number();
    scanned += read;
    while (in.hasMore()) {
      int slot = in.integer();
      if (slot < 0 || slot >= HashSlots.COUNT) {
        throw MessageReader.malformed();
      }
      long count = in.number();
      long size = in.number();
      rows[slot] += count;
      bytes[slot] += size;
      indexed[slot] += read == 0 ? steps(count, size) : 0;
    }
  }
}
