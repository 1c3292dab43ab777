package dev.varve.sql.storage.shard;

import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.type.HashSlots;
import java.util.BitSet;

/// The rows and bytes in each slot of a shard, by which a [RowMover] sizes its steps.
///
/// @threads one at a time
final class SlotSizes {
  private static final double STEP_ROWS = 2000;
  private static final double STEP_BYTES = 1 << 20;

  /// A step may exceed those until it moves one in this many of the rows that it reads.
  private static final double READS_PER_ROW = 8;

  private final long[] rows = new long[HashSlots.COUNT];
  private final long[] bytes = new long[HashSlots.COUNT];

  /// The rows of the tables without a slot index, which each step reads.
  private long scanned;

  /// Returns the size of a step, as a multiple of the intended one.
  ///
  /// @param skipped the rows of other slots that it is known to read
  double fill(long moved, long movedBytes, long skipped) {
    return Math.min(
        Math.max(moved / STEP_ROWS, movedBytes / STEP_BYTES),
        READS_PER_ROW * moved / (1 + Math.max(scanned, skipped)));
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
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      if (keptRows > 0
          && rows[slot] > 0
          && fill(keptRows + rows[slot], keptBytes + bytes[slot], 0) > 1) {
        slots.clear(slot, HashSlots.COUNT);
      } else {
        keptRows += rows[slot];
        keptBytes += bytes[slot];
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

  /// Adds what [#write] has written.
  void add(MessageReader in) {
    scanned += in.number();
    while (in.hasMore()) {
      int slot = in.integer();
      if (slot < 0 || slot >= HashSlots.COUNT) {
        throw MessageReader.malformed();
      }
      rows[slot] += in.number();
      bytes[slot] += in.number();
    }
  }
}
