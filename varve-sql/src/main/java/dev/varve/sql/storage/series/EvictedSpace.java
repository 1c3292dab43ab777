package dev.varve.sql.storage.series;

import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.row.Keys;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Releases the log and files that still hold evicted rows. The store's own thresholds follow the
/// volume, and would let the directory of a small capped table grow to many times its cap.
///
/// @threads one at a time; the work runs on a thread of its own
final class EvictedSpace {
  private static final long BYTES_MIN = 4 << 20;
  private static final long WAIT_SECONDS = 10;

  private final SqlStore tables;
  private final Semaphore idle = new Semaphore(1);
  private final Set<Space> compactable = new HashSet<>();
  private long evicted;
  private boolean overdue;
  private volatile boolean closed;

  EvictedSpace(SqlStore tables) {
    this.tables = tables;
  }

  /// Counts evicted bytes, and releases them once they are half of the table and an eighth of the
  /// store. Waits if the release before has not finished.
  void add(Space space, long bytes, long tableBytes) {
    evicted += bytes;
    if (tables.keyspace(space.engine()).options().engine() == EngineKind.LSM) {
      compactable.add(space);
    }
    if (evicted < Math.max(BYTES_MIN, tableBytes / 2)) {
      return;
    }
    Store store = tables.storage.store();
    if (evicted < store.diskSpace().usedBytes() / 8 || !awaitIdle()) {
      return;
    }
    Set<Space> spaces = Set.copyOf(compactable);
    compactable.clear();
    evicted = 0;
    Thread.ofPlatform().daemon().name("varve-sql-reclaim").start(() -> release(store, spaces));
  }

  /// A backup can delay a flush for long, so writers wait only once for each release.
  private boolean awaitIdle() {
    try {
      overdue = !idle.tryAcquire(overdue ? 0 : WAIT_SECONDS, TimeUnit.SECONDS);
      return !overdue;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void release(Store store, Set<Space> spaces) {
    ProgressListener untilClosed = _ -> !closed;
    try {
      store.flush(untilClosed);
      for (Space space : spaces) {
        Keyspace keyspace = tables.keyspace(space.engine());
        store.compact(keyspace, Keys.all(space), untilClosed);
      }
    } catch (VarveException | CancellationException _) {
      // Nothing is lost, and the store reclaims the space itself when it needs it.
    } finally {
      idle.release();
    }
  }

  /// Stops a release, and waits for it.
  void close() {
    closed = true;
    idle.acquireUninterruptibly();
    idle.release();
  }
}
