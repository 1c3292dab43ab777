package dev.varve.store.state;

import dev.varve.base.Nap;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.events.Recording;
import dev.varve.events.StallEvent;
import dev.varve.kv.StoreOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// The unflushed writes of all stores that share a memory budget. Flushes the largest buffers when
/// memory runs low, and makes writers wait for them.
///
/// @threads safe
public final class WriteBuffers {
  /** Buffers may take this many eighths of the budget before the largest are flushed. */
  private static final int BUFFER_EIGHTHS = 3;

  /** Less than this part of the budget is flushed only for a write that would be rejected. */
  private static final int WORTH_SHIFT = 6;

  private static final int SCRATCH_SHIFT = 4;
  private static final int BORROW_SHIFT = 1;
  private static final int STALLED_BORROW_SHIFT = 4;

  private static final long NAP_NANOS = 4_000_000;

  /** A writer gives up after ten seconds in which no flush completed. */
  private static final int NAPS_MAX = 2_500;

  private static final int NAPS_PER_SCAN = 8;

  private record Buffer(Engine engine, long bytes) {}

  /// A commit holds more than its large value.
  private final long oversizeMax = 2 * StoreOptions.largeValue().bytes();

  private final MemoryBudget budget;
  private final Set<KeyspaceTable> stores = ConcurrentHashMap.newKeySet();
  private final AtomicLong flushes = new AtomicLong();

  /** The count of flushes when a writer last gave up waiting for another. */
  private volatile long stalledAt = -1;

  private volatile boolean rejecting;

  WriteBuffers(MemoryBudget budget) {
    this.budget = budget;
  }

  /// Adds the keyspaces of a store whose engines may flush.
  public void add(KeyspaceTable store) {
    stores.add(store);
    // It may have been full when it was closed.
    rejected();
  }

  /// Removes a store that closes.
  public void remove(KeyspaceTable store) {
    stores.remove(store);
  }

  /// Records that a flush completed.
  public void flushed() {
    flushes.incrementAndGet();
  }

  /// Requests flushes if the buffers exceed their part of the budget.
  public void trim() {
    List<Buffer> buffers = buffers();
    flushLargest(buffers, total(buffers) - budget.bytesMax() / 8 * BUFFER_EIGHTHS);
  }

  /// Requests flushes toward `bytes` of free memory, unless they would gain little.
  public void relieve(long bytes) {
    List<Buffer> buffers = buffers();
    if (total(buffers) >= budget.bytesMax() >> WORTH_SHIFT) {
      flushLargest(buffers, missing(bytes) - drainingBytes());
    }
  }

  /// Waits until `bytes` fit. Returns false if flushes cannot free enough, or make no progress.
  ///
  /// @param wanted returns false when the caller no longer needs the memory
  public boolean awaitFree(long bytes, BooleanSupplier wanted) {
    StallEvent event = Recording.isOn() ? new StallEvent() : null;
    if (event != null) {
      event.begin();
    }
    long seen = flushes.get();
    // After one writer has timed out, the next ones wait only briefly until a flush completes.
    int naps = seen == stalledAt ? NAPS_MAX - NAPS_MAX / 10 : 0;
    while (naps < NAPS_MAX && wanted.getAsBoolean() && !budget.fitsAsIs(bytes)) {
      if (naps % NAPS_PER_SCAN == 0 && !flushFor(bytes)) {
        break;
      }
      Nap.of(this, NAP_NANOS);
      long now = flushes.get();
      naps = now == seen ? naps + 1 : 0;
      seen = now;
    }
    if (naps == NAPS_MAX) {
      stalledAt = seen;
    }
    if (event != null) {
      event.stopped = true;
      event.commit();
    }
    return budget.fits(bytes);
  }

  /** Requests the flushes that make `bytes` fit; returns whether there are any to wait for. */
  private boolean flushFor(long bytes) {
    if (budget.fits(bytes)) {
      return false;
    }
    List<Buffer> buffers = buffers();
    long flushable = total(buffers) + drainingBytes();
    // Filters leave memory if writes would have less than an eighth of it.
    budget.shed(missing(budget.bytesMax() / 8) - flushable);
    if (!budget.fitsSoon(bytes - flushable)) {
      return false;
    }
    flushLargest(buffers, missing(bytes));
    return !budget.fits(bytes);
  }

  /// Records that a write did not fit.
  public void rejected() {
    rejecting = isNearlyFull();
  }

  /// See [dev.varve.kv.Store#isShortOfMemory].
  public boolean isShort() {
    if (rejecting && !isNearlyFull()) {
      rejecting = false;
    }
    return rejecting;
  }

  private boolean isNearlyFull() {
    return !budget.fitsSoon(budget.bytesMax() / 8 - total(buffers()) - drainingBytes());
  }

  /// Returns the free memory that a write needs. A [large value][StoreOptions#largeValue] needs
  /// only a part, and later writers wait for its flush.
  public long required(long bytes) {
    return bytes <= oversizeMax ? Math.min(bytes, budget.bytesMax() / 4) : bytes;
  }

  /// Returns by how much a commit may exceed the budget. Writers that waited for the same free
  /// memory cannot wait again once they hold a lane, so they borrow what flushes will free.
  public long borrowable() {
    int shift = stalledAt == flushes.get() ? STALLED_BORROW_SHIFT : BORROW_SHIFT;
    return Math.min(total(buffers()) + drainingBytes(), (budget.bytesMax() >> shift) + oversizeMax);
  }

  /// Returns how large an encoding buffer a store may keep between commits.
  public long scratchBytesPerStore() {
    return (budget.bytesMax() >> SCRATCH_SHIFT) / Math.max(1, stores.size());
  }

  /// Returns the number of keyspaces in all stores.
  public int keyspaces() {
    return stores.stream().mapToInt(store -> store.all().size()).sum();
  }

  /// Returns about how much memory the flushes and compactions under way will free.
  public long drainingBytes() {
    return engines().stream().mapToLong(Engine::drainingBytes).sum();
  }

  private long missing(long bytes) {
    return bytes - (budget.bytesMax() - budget.used());
  }

  private static void flushLargest(List<Buffer> buffers, long bytes) {
    if (bytes <= 0) {
      return;
    }
    buffers.sort(Comparator.comparingLong(Buffer::bytes).reversed());
    long left = bytes;
    for (int i = 0; i < buffers.size() && left > 0; i++) {
      buffers.get(i).engine.requestFlush();
      left -= buffers.get(i).bytes;
    }
  }

  private static long total(List<Buffer> buffers) {
    long bytes = 0;
    for (Buffer buffer : buffers) {
      bytes += buffer.bytes();
    }
    return bytes;
  }

  private List<Buffer> buffers() {
    List<Buffer> buffers = new ArrayList<>();
    for (Engine engine : engines()) {
      long bytes = engine.bufferedBytes();
      if (bytes > 0) {
        buffers.add(new Buffer(engine, bytes));
      }
    }
    return buffers;
  }

  private List<Engine> engines() {
    List<Engine> engines = new ArrayList<>();
    for (KeyspaceTable store : stores) {
      for (KeyspaceState keyspace : store.all()) {
        engines.add(keyspace.engine());
        NextEngine next = keyspace.next();
        if (next != null && next.failure() == null) {
          engines.add(next.engine());
        }
      }
    }
    return engines;
  }
}
