package dev.varve.sql.storage;

import dev.varve.kv.MemoryReservation;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteSet;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Follows the commits to a row table from one snapshot to the next.
///
/// @threads one at a time; [#committing] under the commit lock
@NullMarked
public final class ChangedRows implements AutoCloseable {
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final SqlStore store;
  private final Space space;
  private final MemoryReservation memory;
  private ReadView before;
  private ReadView after;

  /// The keys written between the two snapshots, or null if they were too many.
  private @Nullable SortedSet<byte[]> listed;

  // Likewise since the later one. Guarded by the commit lock.
  private @Nullable SortedSet<byte[]> next = new TreeSet<>(Arrays::compareUnsigned);
  private long nextBytes;

  public ChangedRows(SqlStore store, Space space) {
    this.store = store;
    this.space = space;
    memory = store.storage.store().memoryReservation();
    memory.reserve(store.storage.store().options().memory().bytes() / 16);
    synchronized (store) {
      store.pipeline.drain();
      after = store.view();
      before = after.retain();
      store.followedTables.add(this);
    }
  }

  void committing(SqlTransaction transaction) {
    WriteSet writes = transaction.findWrites(space);
    SortedSet<byte[]> keys = next;
    if (writes != null && keys != null) {
      long most = memory.bytes() / 2;
      writes.forEachWritten(
          key ->
              nextBytes +=
                  nextBytes <= most && keys.add(key) ? key.length + KEY_OVERHEAD_BYTES : 0);
      if (nextBytes > most || writes.hasStagedWrites() || transaction.adoptsRuns()) {
        next = null;
      }
    }
  }

  /// Moves on to the latest state, and returns an upper bound of the rows that have changed.
  public long advance() {
    synchronized (store) {
      store.pipeline.drain();
      ReadView latest = store.view();
      before.release();
      before = after;
      after = latest;
      listed = next;
      next = new TreeSet<>(Arrays::compareUnsigned);
      nextBytes = 0;
    }
    return listed == null ? Long.MAX_VALUE : listed.size();
  }

  /// Returns the snapshot before the last [#advance].
  public ReadView before() {
    return before;
  }

  /// Returns the latest snapshot.
  public ReadView after() {
    return after;
  }

  /// Passes the key and the stored form of each row of one snapshot that the other lacks or has
  /// with other values.
  public void forEach(boolean later, Runnable check, BiConsumer<byte[], byte[]> action) {
    ReadView own = later ? after : before;
    ReadView other = later ? before : after;
    if (listed != null) {
      for (byte[] key : listed) {
        check.run();
        byte[] row = own.get(space, key);
        if (row != null && !Arrays.equals(row, other.get(space, key))) {
          action.accept(key, row);
        }
      }
      return;
    }
    try (Entries rows = own.entries(space, Keys.all(space), false);
        Entries others = other.entries(space, Keys.all(space), false)) {
      for (boolean more = others.next(); rows.next(); ) {
        check.run();
        byte[] key = rows.key();
        byte[] row = rows.value().toArray();
        while (more && others.borrowKey().compareTo(key) < 0) {
          more = others.next();
        }
        if (!more || others.borrowKey().compareTo(key) != 0 || others.value().compareTo(row) != 0) {
          action.accept(key, row);
        }
      }
    }
  }

  @Override
  public void close() {
    synchronized (store) {
      store.followedTables.remove(this);
    }
    before.release();
    after.release();
    memory.close();
  }
}
