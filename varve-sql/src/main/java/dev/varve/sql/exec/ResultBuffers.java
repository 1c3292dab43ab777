package dev.varve.sql.exec;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Accounts for the batches and segments that a query's scans hold while its client reads.
///
/// The first few queries stay outside the budget, because they would leave a small one too little
/// for writes. Further ones take memory from the caches, and then up to half of the remaining heap.
///
/// @threads one at a time
@NullMarked
final class ResultBuffers {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
  private static final long STEP_BYTES = 64 << 10;

  /// Each query's bytes outside the budget. An abandoned query counts until it is collected.
  private static final Map<ResultBuffers, Long> UNRESERVED = new WeakHashMap<>();

  private final Environment environment;
  private @Nullable MemoryReservation reservation;
  private long held;

  ResultBuffers(Environment environment) {
    this.environment = environment;
    environment.onFinish(this::release);
  }

  /// Counts what the scans hold after producing a batch, and returns that batch.
  ///
  /// @throws SqlException with SQLSTATE 53200 if other queries leave too little memory
  @Nullable Batch hold(@Nullable Batch batch) {
    long more = batch == null ? 0 : environment.statement().scanBytes() - held;
    environment.workspace.forgetScans();
    if (more >= STEP_BYTES) {
      grow(more);
      held += more;
    }
    return batch;
  }

  private void grow(long bytes) {
    if (takeUnreserved(bytes, HEAP_BYTES / 16)) {
      return;
    }
    Store store = environment.statement().store();
    if (reservation == null) {
      reservation = store.memoryReservation();
    }
    if (!reservation.tryReserve(bytes)
        && !takeUnreserved(bytes, (HEAP_BYTES - store.options().memory().bytes()) / 2)) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "other open cursors and results leave too little memory for the "
              + ((held + bytes) >> 10)
              + " KiB that this query has read ahead; close some, or raise the heap size");
    }
  }

  /// Succeeds while the other queries hold less than a limit, so one alone never fails.
  private boolean takeUnreserved(long bytes, long limit) {
    synchronized (UNRESERVED) {
      long own = UNRESERVED.getOrDefault(this, 0L);
      boolean fits = UNRESERVED.values().stream().mapToLong(Long::longValue).sum() - own < limit;
      if (fits) {
        UNRESERVED.put(this, own + bytes);
      }
      return fits;
    }
  }

  private void release() {
    if (held > 0) {
      held = 0;
      synchronized (UNRESERVED) {
        UNRESERVED.remove(this);
      }
    }
    if (reservation != null) {
      reservation.close();
      reservation = null;
    }
  }
}
