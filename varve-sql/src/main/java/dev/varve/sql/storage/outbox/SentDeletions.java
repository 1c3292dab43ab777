package dev.varve.sql.storage.outbox;

import dev.varve.kv.KeyRange;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.OutboxState.Mark;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.txn.WriteSet;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The latest deletions that a table has sent, which it repeats for a base that was restored.
/// Comparing the rows instead would also remove those that only the base is meant to keep.
///
/// The log has one record for each batch, under its position in bytes. The caller holds the lock on
/// the outbox's state.
final class SentDeletions {
  private static final byte VERSION = 1;
  private static final long BYTES_MAX = 64 << 20;
  private static final int DISK_SHARE = 128;
  private static final long NONE = -1;

  private final StatementContext context;
  private final SyncedTable synced;

  /// The position after the last record, and that of the next one to repeat or [#NONE].
  private long end;

  private long repeatFrom = NONE;

  /// The base has the deletions that have left the log if it has this many batches.
  private long forgottenThrough;

  /// Whether a base has lacked some of those.
  private boolean incomplete;

  SentDeletions(StatementContext context, SyncedTable synced) {
    this.context = context;
    this.synced = synced;
    byte[] stored = synced.read(context, SyncedTable.DELETIONS);
    if (stored != null) {
      ByteBuffer in = Records.open(stored, VERSION);
      incomplete = in.get() != 0;
      end = in.getLong();
      repeatFrom = in.getLong();
      forgottenThrough = in.getLong();
    }
  }

  /// Returns whether the base may still have rows that were deleted here, and needs a repair.
  static boolean isIncomplete(SyncedTable synced) {
    byte[] stored = synced.read(SyncedTable.DELETIONS);
    return stored != null && Records.open(stored, VERSION).get() != 0;
  }

  private void save() {
    ByteBuffer out = ByteBuffer.allocate(26).put(VERSION).put((byte) (incomplete ? 1 : 0));
    out.putLong(end).putLong(repeatFrom).putLong(forgottenThrough);
    synced.write(context, SyncedTable.DELETIONS, out.array());
  }

  private byte[] key(long position) {
    return Keys.concat(synced.key(SyncedTable.DELETIONS), SyncedTable.bytes(position));
  }

  private void write(byte[] key, byte @Nullable [] value) {
    WriteSet writes = context.transaction().writes(synced.space);
    context.transaction().write(synced.space.lock(writes, key, WriteSet.WRITE), value, 0);
  }

  /// Adds the deletions of a batch, and drops the oldest ones beyond the limit.
  ///
  /// @param batches the number of batches that the base has with this one
  void add(Map<ByteBuffer, Mark> deletions, long batches) {
    int prefix = synced.key(SyncedTable.MARK).length;
    int size = 1 + Long.BYTES;
    for (Map.Entry<ByteBuffer, Mark> each : deletions.entrySet()) {
      size +=
          1
              + 2 * Integer.BYTES
              + each.getKey().remaining()
              - prefix
              + each.getValue().keyRow().length;
    }
    ByteBuffer out = ByteBuffer.allocate(size).put(VERSION).putLong(batches);
    deletions.forEach((key, mark) ->
        out.put(mark.kind())
            .putInt(key.remaining() - prefix)
            .put(key.slice(prefix, key.remaining() - prefix))
            .putInt(mark.keyRow().length)
            .put(mark.keyRow()));
    long capacity = context.transaction().store().storage.store().diskSpace().capacityBytes();
    long first = end + size - Math.min(BYTES_MAX, capacity / DISK_SHARE);
    if (first > 0) {
      try (Entries old =
          context.entries(synced.space.space, KeyRange.of(key(0), key(first)), false)) {
        while (old.next()) {
          long batch = Records.open(old.value().toArray(), VERSION).getLong();
          forgottenThrough = Math.max(forgottenThrough, batch);
          write(old.key(), null);
        }
      }
    }
    write(key(end), out.array());
    end += size;
    save();
  }

  /// Arranges that all deletions are sent again, to a base that has so many batches.
  void restart(long batches) {
    if (end > 0) {
      repeatFrom = 0;
      incomplete |= batches > 0 && batches < forgottenThrough;
      save();
    }
  }

  /// Marks the deletions of the next record that is due. Returns false if there is none.
  boolean repeat(OutboxRead read) {
    if (repeatFrom == NONE) {
      return false;
    }
    try (Entries due =
        context.entries(synced.space.space, KeyRange.closed(key(repeatFrom), key(end)), false)) {
      repeatFrom = NONE;
      if (due.next()) {
        repeatFrom = SyncedTable.lastLong(due.key()) + 1;
        ByteBuffer in = Records.open(due.value().toArray(), VERSION);
        // The marks come back to the log when they are sent.
        write(due.key(), null);
        for (long _ = in.getLong(); in.hasRemaining(); ) {
          byte kind = in.get();
          byte[] key = Keys.concat(synced.key(SyncedTable.MARK), next(in));
          read.repeat(key, new Mark(kind, 0, Long.MIN_VALUE, next(in)));
        }
      }
    }
    save();
    return true;
  }

  private static byte[] next(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  /// Notes that a repair has removed the base's extra rows.
  void repaired() {
    if (incomplete) {
      incomplete = false;
      save();
    }
  }
}
