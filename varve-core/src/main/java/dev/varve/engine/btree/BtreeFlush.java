package dev.varve.engine.btree;

import static java.util.Objects.requireNonNull;

import dev.varve.engine.EngineContext;
import dev.varve.engine.WriteThrottle;
import dev.varve.engine.btree.FlushEpochs.Sealed;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.engine.btree.heap.HeapBatch;
import dev.varve.engine.btree.heap.HeapStats;
import dev.varve.events.FlushEvent;
import dev.varve.events.FlushPhasesEvent;
import dev.varve.events.Recording;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decides when epochs end, and has them written.
///
/// @threads safe
final class BtreeFlush {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /** For so long nothing is written behind a flush before the heap counts as idle. */
  private static final Duration REST_AFTER = Duration.ofMillis(500);

  /** So many batches in a row may gain nothing: what one frees is cut off by a later one. */
  private static final int REST_ATTEMPTS = 3;

  private static final long FREE_BYTES_KEPT = 16 << 20;

  /** A store that closes spends so long on it at most, and a batch. */
  private static final long LAST_REST_NANOS = 1_000_000_000;

  private final EngineContext context;
  private final BtreeSettings settings;
  private final Heap heap;
  private final LeafCache cache;
  private final LeafLoader loader;
  private final LargeValueTable table;
  private final FlushEpochs epochs;
  private final TreeWriter writer;
  private final WriteThrottle throttle;

  /** One flush at a time. */
  private final ReentrantLock flushing = new ReentrantLock();

  private final AtomicBoolean requested = new AtomicBoolean();
  private final AtomicBoolean waiting = new AtomicBoolean();
  private final AtomicBoolean restAsked = new AtomicBoolean();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final FlushTally tally = new FlushTally();
  private volatile long begunNanos;

  /// The value of [#writtenBytes] at the last check.
  private volatile long writtenSeen;

  /** What was written of keys and values in the epoch that is sealed. The flush's. */
  private long sealedBytes;

  /** Whether the open epoch was left open because the disk cannot take it. Guarded by flushing. */
  private boolean tooLarge;

  /** Whether empty leaves are left for the next flush. */
  private volatile boolean sweeping;

  private volatile long flushedThrough;
  private volatile boolean closing;
  private volatile boolean closed;
  private volatile @Nullable Exception failure;

  /** What is to be done once the engine is closed and no flush is under way. */
  private final Queue<Runnable> releases = new ConcurrentLinkedQueue<>();

  BtreeFlush(
      EngineContext context,
      BtreeSettings settings,
      Heap heap,
      LeafCache cache,
      LeafLoader loader,
      LargeValueTable table,
      FlushEpochs epochs,
      TreeWriter writer) {
    this.context = context;
    this.settings = settings;
    this.heap = heap;
    this.cache = cache;
    this.loader = loader;
    this.table = table;
    this.epochs = epochs;
    this.writer = writer;
    this.throttle =
        new WriteThrottle(context, new BtreeBacklog(context.budget(), settings, cache, this));
    this.flushedThrough = heap.cut();
    this.begunNanos = context.clock().nanos();
  }

  /// What writers wait at.
  WriteThrottle throttle() {
    return throttle;
  }

  /// The heap holds every commit up to this number.
  long flushedThrough() {
    return flushedThrough;
  }

  /// Is told that a commit of so many bytes was applied. The writer's.
  void wrote(long bytes) {
    // A range without ends has no bytes, and is to be flushed all the same.
    writtenBytes.lazySet(writtenBytes.getPlain() + Math.max(1, bytes));
    if (epochs.openBytes() >= settings.dirtyBytesMax() / 2) {
      request();
    } else if (!waiting.get() && context.services().isStarted()) {
      await();
    }
  }

  private void await() {
    if (waiting.compareAndSet(false, true)) {
      context.services().submitAfter(Duration.ofNanos(FlushPace.NANOS_MIN), this::look);
    }
  }

  /** Flushes when it is time to, or looks again later. */
  private void look() {
    long elapsed = context.clock().nanos() - begunNanos;
    long due =
        FlushPace.nanos(
            writtenBytes.get(),
            epochs.openBytes(),
            elapsed,
            settings.dirtyBytesMax(),
            settings.logBytesMax());
    long written = writtenBytes.get();
    if (due == FlushPace.NANOS_MAX
        && FlushPace.isTrickle(written, writtenSeen, epochs.openBytes(), elapsed)) {
      due = Math.max(due, elapsed + FlushPace.NANOS_MAX);
    }
    writtenSeen = written;
    waiting.set(false);
    if (elapsed >= due || sweeping) {
      request();
    } else if (writtenBytes.get() > 0 && !closed && waiting.compareAndSet(false, true)) {
      context
          .services()
          .submitAfter(Duration.ofNanos(Math.max(FlushPace.NANOS_MIN, due - elapsed)), this::look);
    }
  }

  /// Has the background flush soon, unless the store is being brought back.
  void request() {
    if (context.services().isStarted() && !closed && requested.compareAndSet(false, true)) {
      context.services().submit(this::runInBackground);
    }
  }

  /// Returns whether a background flush is queued or running.
  boolean isRequested() {
    return requested.get();
  }

  private void runInBackground() {
    boolean ran;
    try {
      ran = run(0, ProgressListener.NONE);
    } catch (CancellationException e) {
      // The engine is closed.
      return;
    } catch (IOException | VarveException e) {
      // What was not written is in memory and in the log. It is tried again, unless the store
      // failed.
      if (!closed && !(e instanceof StoreFailedException)) {
        context.services().submitAfter(RETRY_AFTER, this::request);
      }
      return;
    } finally {
      requested.set(false);
    }
    // Whoever asked meanwhile was not heard.
    if (!closed && (!ran || sweeping || writtenBytes.get() > 0)) {
      await();
    }
  }

  /// Flushes what there is, until the heap holds every commit up to `sequence`. Answers false, and
  /// does nothing, where this thread is applying a commit.
  ///
  /// @throws NoSpaceException when the device is full; nothing is lost
  /// @throws CancellationException when the listener, or the engine's end, stopped it
  /// @throws IOException when the device refuses; the store has failed then
  boolean run(long sequence, ProgressListener listener) throws IOException {
    flushing.lock();
    try {
      do {
        if (!step(listener)) {
          return false;
        }
      } while (flushedThrough < sequence);
      failure = null;
      return true;
    } catch (IOException | VarveException e) {
      failure = e;
      throw e;
    } finally {
      flushing.unlock();
      release();
    }
  }

  private boolean step(ProgressListener listener) throws IOException {
    if (closed) {
      throw new CancellationException("the keyspace is closed");
    }
    Sealed sealed = epochs.sealed();
    if (sealed == null) {
      if (!context.services().betweenCommits(this::seal)) {
        return false;
      }
      sealed = epochs.sealed();
      if (tooLarge) {
        throw new NoSpaceException(context.directory());
      }
    }
    if (sealed != null) {
      flush(sealed, listener);
      flushedThrough = sealed.cut();
      context.services().flushed();
    }
    if (sweeping) {
      await();
    }
    restAfter(REST_AFTER, REST_ATTEMPTS);
    return true;
  }

  private void seal() {
    // A sealed epoch must be written before any later one, so no delete could shrink it.
    tooLarge = !EpochSize.fits(context, settings, heap, epochs);
    if (tooLarge) {
      return;
    }
    sweeping = writer.sweep();
    begunNanos = context.clock().nanos();
    sealedBytes = writtenBytes.getAndSet(0);
    writtenSeen = 0;
    long cut = context.visibility().visibleThrough();
    if (epochs.isClean()) {
      flushedThrough = cut;
    } else {
      Sealed _ = epochs.seal(cut, writer.totals());
    }
  }

  private void flush(Sealed sealed, ProgressListener listener) throws IOException {
    FlushPhases phases = new FlushPhases(context.clock());
    FlushPhasesEvent event = Recording.isOn() ? new FlushPhasesEvent() : null;
    if (event != null) {
      event.begin();
    }
    write(
        sealed.leaves().size(),
        () -> {
          new EpochFlush(context, settings, heap, cache, loader, table, sealed)
              .run(listener, phases);
          epochs.flushed();
        });
    tally.flushed(sealed, phases);
    throttle.flushed(sealedBytes, phases.nanos());
    if (event != null && event.shouldCommit()) {
      event.keyspace = context.name();
      event.leaves = sealed.leaves().size();
      event.serialize = phases.serializeNanos();
      event.defragment = phases.defragmentNanos();
      event.commit = phases.commitNanos();
      event.publish = phases.publishNanos();
      event.commit();
    }
  }

  /** What writes to the heap. */
  interface HeapWork {
    void run() throws IOException;
  }

  /** Where the device refuses what it is told, the store has failed. */
  private void write(int leaves, HeapWork work) throws IOException {
    FlushEvent event = Recording.isOn() ? new FlushEvent() : null;
    if (event != null) {
      event.begin();
    }
    long before = heap.stats().bytesWritten();
    boolean done = false;
    try {
      work.run();
      done = true;
    } catch (NoSpaceException | VarveException | CancellationException e) {
      tally.failed();
      throw e;
    } catch (IOException | RuntimeException e) {
      tally.failed();
      if (closed) {
        throw new CancellationException("the keyspace is closed");
      }
      context.services().fail(e);
      throw e;
    } finally {
      if (event != null && event.shouldCommit()) {
        event.succeeded = done;
        event.keyspace = context.name();
        event.engine = EngineKind.BTREE.name();
        event.entries = leaves;
        event.bytes = heap.stats().bytesWritten() - before;
        event.commit();
      }
    }
  }

  /// Writes for a sorted run. It shares the file with flushes, so an I/O error fails the store.
  void writeLoad(HeapWork work) throws IOException {
    try {
      work.run();
    } catch (IOException e) {
      if (!closed && !(e instanceof NoSpaceException)) {
        context.services().fail(e);
      }
      throw e;
    }
  }

  /// Flushes, and moves objects together until the heap is as short as its fill asks for.
  ///
  /// @throws NoSpaceException when the device is full; nothing is lost
  /// @throws CancellationException when the listener, or the engine's end, stopped it; what was
  ///   done remains
  /// @throws IOException when the device refuses; the store has failed then
  void compact(ProgressListener listener) throws IOException {
    long begun = context.clock().nanos();
    boolean _ = run(context.visibility().visibleThrough(), listener);
    long first = heap.stats().bytesMoved();
    for (long before = -1, now = first; now != before; now = heap.stats().bytesMoved()) {
      before = now;
      Progress progress =
          new Progress(
              "compact " + context.name(),
              "bytes",
              now - first,
              -1,
              Duration.ofNanos(context.clock().nanos() - begun));
      if (closing || closed || !listener.onProgress(progress)) {
        throw new CancellationException("the compaction was stopped");
      }
      flushing.lock();
      try {
        write(0, () -> defragment(settings.heap().targetFill()));
      } finally {
        flushing.unlock();
        release();
      }
    }
  }

  /// Removes empty leaves and releases the free space of the heap file.
  ///
  /// @param scrub whether to read every leaf first, and rewrite those that keep deleted entries
  /// @throws IOException as [#compact]
  void reclaim(boolean scrub, ProgressListener listener) throws IOException {
    AtomicReference<byte @Nullable []> next = new AtomicReference<>(scrub ? new byte[0] : null);
    do {
      while (next.get() != null && epochs.openBytes() < settings.dirtyBytesMax() / 4) {
        requireWanted(listener);
        boolean _ =
            context
                .services()
                .betweenCommits(
                    () -> next.set(closed ? null : writer.scrub(requireNonNull(next.get()))));
      }
      requireWanted(listener);
      boolean _ = run(context.visibility().visibleThrough(), listener);
    } while (next.get() != null || sweeping);
    shortenTo(settings.heap().targetFill(), listener);
  }

  /// Moves objects together until they take this share of the heap file, or none can move.
  void shortenTo(double fill, ProgressListener listener) {
    // The slots that one batch frees are cut off by a later one.
    int attempts = REST_ATTEMPTS;
    while (attempts > 0 && heap.stats().fileBytes() > 0 && heap.stats().fill() < fill) {
      requireWanted(listener);
      flushing.lock();
      try {
        attempts = heap.isPinned() ? 0 : shorten(attempts, fill);
      } finally {
        flushing.unlock();
        release();
      }
    }
  }

  private void requireWanted(ProgressListener listener) {
    Progress progress = new Progress("reclaim " + context.name(), "bytes", 0, -1, Duration.ZERO);
    if (closing || closed || !listener.onProgress(progress)) {
      throw new CancellationException("reclaiming was stopped");
    }
  }

  /** A flush leaves room for the next, up to as much as is alive; where none comes, that goes. */
  private void restAfter(Duration delay, int attempts) {
    if (isSparse() && attempts > 0 && restAsked.compareAndSet(false, true)) {
      context.services().submitAfter(delay, () -> rest(attempts));
    }
  }

  /// Has the background release the heap file's free space, if there is much.
  void shortenLater() {
    restAfter(REST_AFTER, REST_ATTEMPTS);
  }

  /** One short batch, so that no flush waits long. The flush of what is written asks anew. */
  private void rest(int attempts) {
    restAsked.set(false);
    if (closing || closed || (writtenBytes.get() > 0 && !isMostlyFree())) {
      return;
    }
    if (heap.isPinned() || flushing.isHeldByCurrentThread() || !flushing.tryLock()) {
      restAfter(REST_AFTER, REST_ATTEMPTS);
      return;
    }
    int left;
    try {
      left = shorten(attempts, settings.heap().targetFill());
    } finally {
      flushing.unlock();
      release();
    }
    restAfter(Duration.ZERO, left);
  }

  /// Returns whether far more space is free than flushes can need. A slow writer's rare flushes
  /// would take hours to release it.
  private boolean isMostlyFree() {
    HeapStats stats = heap.stats();
    return stats.fileBytes() > 3 * stats.liveBytes() + FREE_BYTES_KEPT;
  }

  private boolean isSparse() {
    HeapStats stats = heap.stats();
    return stats.fill() < settings.heap().targetFill()
        && stats.fileBytes() - stats.liveBytes() > settings.heap().moveBytesMin();
  }

  /** One batch, with the lock; answers how many attempts are left. */
  private int shorten(int attempts, double fill) {
    if (closed || epochs.sealed() != null) {
      return 0;
    }
    HeapStats before = heap.stats();
    try {
      // The log is durable so far: this refuses where the store has failed.
      context.services().syncLog(heap.cut());
      write(0, () -> defragment(fill));
    } catch (IOException | VarveException | CancellationException e) {
      // Nothing depends on it; what fails the store has failed it by now.
      return 0;
    }
    HeapStats now = heap.stats();
    boolean gained = now.bytesMoved() > before.bytesMoved() || now.fileBytes() < before.fileBytes();
    return gained ? REST_ATTEMPTS : attempts - 1;
  }

  private void defragment(double fill) throws IOException {
    try (HeapBatch batch = heap.begin()) {
      batch.defragment(fill);
      batch.commit(heap.cut(), heap.note());
    }
  }

  /// Ensures that the heap has a map, without which recovery would discard its file.
  void createMap() throws IOException {
    if (heap.stats().mapBytes() > 0) {
      return;
    }
    flushing.lock();
    try {
      if (closed) {
        throw new CancellationException("the keyspace is closed");
      }
      write(0, () -> defragment(settings.heap().targetFill()));
    } finally {
      flushing.unlock();
      release();
    }
  }

  /// Runs `work` while no flush is under way; not when one is. Does not wait: whoever calls may
  /// keep others from committing, for which a flush waits.
  void ifStill(Runnable work) {
    if (!flushing.tryLock()) {
      return;
    }
    try {
      work.run();
    } finally {
      flushing.unlock();
    }
  }

  /// Why the last flush failed, or null.
  @Nullable Exception failure() {
    return failure;
  }

  /// What flushes did so far.
  BtreeStats.Flushes stats() {
    Exception why = failure;
    return tally.stats(why == null ? null : String.valueOf(why.getMessage()));
  }

  /// Whether the engine is stopped or closed.
  boolean isClosed() {
    return closed;
  }

  /// Ends compactions, waits for the flush that is under way, and gives back the room that flushes
  /// needed.
  void trim() {
    closing = true;
    boolean withinFlush = flushing.isHeldByCurrentThread();
    flushing.lock();
    try {
      // Whoever only reads a store writes nothing when it closes.
      if (withinFlush || heap.isPinned() || heap.stats().mapBytesWritten() == 0) {
        return;
      }
      int attempts = REST_ATTEMPTS;
      long begun = context.clock().nanos();
      while (attempts > 0 && isSparse() && context.clock().nanos() - begun < LAST_REST_NANOS) {
        attempts = shorten(attempts, settings.heap().targetFill());
      }
      if (heap.retireLongMap()) {
        int _ = shorten(1, settings.heap().targetFill());
      }
    } finally {
      flushing.unlock();
    }
  }

  /// Has none begin any more, and waits for the one that is under way.
  void stop() {
    closed = true;
    flushing.lock();
    try {
      assert closed;
    } finally {
      flushing.unlock();
    }
  }

  /// Has none begin any more, and runs `release` once none is under way: now, or on the thread of
  /// the one that is. Does not wait: whoever drops a keyspace keeps others from committing.
  void close(Runnable release) {
    closed = true;
    releases.add(release);
    release();
  }

  private void release() {
    while (!releases.isEmpty() && flushing.tryLock()) {
      try {
        for (Runnable next = releases.poll(); next != null; next = releases.poll()) {
          next.run();
        }
      } finally {
        flushing.unlock();
      }
    }
  }
}
