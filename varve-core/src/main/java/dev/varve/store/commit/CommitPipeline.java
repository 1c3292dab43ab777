package dev.varve.store.commit;

import dev.varve.base.Clock;
import dev.varve.base.FailureLatch;
import dev.varve.base.Nap;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.engine.WritePlan;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.log.Log;
import dev.varve.log.RecordKind;
import dev.varve.store.state.Moments;
import dev.varve.store.state.MutationApplier;
import dev.varve.store.state.SnapshotLimits;
import dev.varve.store.state.WriteBuffers;
import dev.varve.txn.ReadGuards;
import dev.varve.txn.RecentCommits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes commits through the log to the engines and makes them visible, on the caller's thread.
///
/// @threads safe
public final class CommitPipeline {
  /* A commit takes a lane's lock, appends its record, which gives it its number, waits for its turn,
   * which comes when the commit before it has become visible, applies its mutations, makes itself
   * visible, and gives the lane back. So records are appended in several lanes at a time, and applied
   * one after the other in the order of their numbers. With one lane the lock is the turn.
   *
   * What takes long in an engine comes before all that, with no lock (Engine.plan): so writers search,
   * read from the device and build beside each other, and the turn is for putting in what is ready.
   *
   * Whoever must read before it writes takes all lanes. Every commit keeps its lane until it is
   * visible, so there is none under way then, and none begins.
   *
   * Once a record has a number, nothing but its becoming visible can be next: what goes wrong between
   * fails the store, and those who wait for their turn find that out by themselves.
   *
   * Order of locks: lanes, by number. No lock is held while a commit waits to be durable. */

  /** Write buffers are measured each time this part of the budget was written. */
  private static final int TRIM_SHIFT = 6;

  /** Reclaiming visits every keyspace, so it runs at an average of this many per commit. */
  private static final int KEYSPACES_PER_COMMIT = 8;

  /** How often a commit looks for its turn before it lets others run. */
  private static final int SPINS = 200;

  private static final long NAP_NANOS = 20_000;

  /** A buffer that grew past this for one commit is not kept. */
  private static final int SCRATCH_BYTES_KEPT = 1 << 20;

  private static final byte[] NO_BYTES = {};
  private static final int SCRATCH_BYTES = 512;
  private static final int SCRATCH_BYTES_SMALL = 8 << 10;

  /** With less than a 16th of the memory left, engines are asked what they can spare. */
  private static final int RECLAIM_SHIFT = 4;

  /** So often it is looked whether transactions have run for too long. */
  private static final int LATE_MASK = 255;

  private final Path directory;
  private final Log log;
  private final boolean readOnly;
  private final Moments moments;
  private final FailureLatch failure;
  private final MemoryBudget budget;
  private final WriteBuffers buffers;
  private final DiskBudget disk;
  private final EngineMoves moves;
  private final MutationWriter[] scratch;
  private final MutationReader[] laneReaders;
  private final Flusher flusher;
  private final CatalogFile catalog;

  // Whoever has the turn.
  private final MutationReader reader = new MutationReader();
  private final MutationApplier applier;
  private final RecentCommits recent;
  private final PreparedHolds holds;
  private final SnapshotLimits snapshotLimits;
  private final Clock clock;
  private long commits;
  private long acceptedBytes;

  /** Who applies a commit that is not visible yet. Of others it means nothing to a thread. */
  private @Nullable Thread applying;

  private volatile boolean closed;
  private volatile long nextTrim;
  private volatile long nextReclaim;

  /// Set when a write does not fit, which for a large one happens before memory is scarce.
  private volatile boolean reclaimDue;

  /** Created under all lanes by the first read-modify-write; until then commits skip it. */
  private volatile @Nullable ReadGuards guards;

  CommitPipeline(
      Path directory,
      Log log,
      Moments moments,
      FailureLatch failure,
      MemoryBudget budget,
      WriteBuffers buffers,
      DiskBudget disk,
      EngineMoves moves,
      Flusher flusher,
      CatalogFile catalog,
      MutationApplier applier,
      RecentCommits recent,
      PreparedHolds holds,
      SnapshotLimits snapshotLimits,
      Clock clock,
      boolean readOnly) {
    this.readOnly = readOnly;
    this.directory = directory;
    this.log = log;
    this.moments = moments;
    this.failure = failure;
    this.budget = budget;
    this.buffers = buffers;
    this.disk = disk;
    this.moves = moves;
    this.flusher = flusher;
    this.catalog = catalog;
    this.applier = applier;
    this.recent = recent;
    this.holds = holds;
    this.snapshotLimits = snapshotLimits;
    this.clock = clock;
    this.scratch = new MutationWriter[log.laneCount()];
    this.laneReaders = new MutationReader[scratch.length];
    for (int i = 0; i < scratch.length; i++) {
      laneReaders[i] = new MutationReader();
      scratch[i] = new MutationWriter(SCRATCH_BYTES);
    }
  }

  /// As [Engine#awaitRoom]; where the store's memory is used up it waits for what the other engines
  /// are giving back, too. A store that takes no writes has nobody wait.
  ///
  /// @throws StoreFailedException when the store fails meanwhile
  public void awaitRoom(Engine engine, long bytes, boolean mayRefuse) {
    awaitRoom(engine, bytes, mayRefuse, false);
  }

  /// Like [#awaitRoom(Engine, long, boolean)].
  ///
  /// @param deferred whether the caller will call [#throttle] after its commit
  public void awaitRoom(Engine engine, long bytes, boolean mayRefuse, boolean deferred) {
    requireWritable();
    if (closed || failure.isFailed()) {
      return;
    }
    try {
      disk.await(bytes, !mayRefuse);
      // Deletes do not wait for memory, so only the engine's delay bounds what they take.
      if (!deferred || (!mayRefuse && !budget.fits(bytes))) {
        engine.awaitRoom(bytes, mayRefuse);
      } else if (mayRefuse) {
        engine.requireFlushable();
      }
      if (mayRefuse) {
        awaitMemory(buffers.required(bytes));
      }
    } catch (VarveException e) {
      requireSound();
      throw e;
    }
  }

  /// Delays the writer of a commit that was not delayed before it was written.
  public void throttle(Engine engine, long bytes) {
    if (!closed && !failure.isFailed()) {
      engine.awaitRoom(bytes, false);
    }
  }

  /// Flushes write buffers and waits until `bytes` fit in the budget, if that can make them fit.
  /// The caller holds no lane.
  public void awaitMemory(long bytes) {
    if (!budget.fits(bytes) && !buffers.awaitFree(bytes, () -> !closed && !failure.isFailed())) {
      reclaimDue = true;
    }
  }

  /// Takes a lane for a commit of this thread; answers which.
  public int lock() {
    return lock(false);
  }

  /// As [#lock()].
  ///
  /// @param brief whether commits like this one have their lane for less time than it takes to put
  ///   a thread to sleep and wake it
  public int lock(boolean brief) {
    beginLog();
    reclaimIfScarce();
    int lane = (int) (Thread.currentThread().threadId() % scratch.length);
    for (int spins = 0; brief && spins < SPINS && log.isTaken(lane); spins++) {
      Thread.onSpinWait();
    }
    log.lock(lane);
    return lane;
  }

  /// Gives the lane back.
  public void unlock(int lane) {
    MutationReader _ = laneReaders[lane].reset(NO_BYTES, 0, 0);
    log.unlock(lane);
  }

  /// Returns the reader of a lane that this thread holds, positioned before a commit's mutations.
  public MutationReader reader(int lane, MutationWriter writer) {
    return laneReaders[lane].reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
  }

  /// Takes every lane: nobody else commits until [#unlockAll]. To be used for [#commit] is lane 0.
  public void lockAll() {
    beginLog();
    reclaimIfScarce();
    lockLanes();
  }

  /// Takes every lane to look at something that commits change; the log need not have begun.
  public void lockLanes() {
    for (int lane = 0; lane < scratch.length; lane++) {
      log.lock(lane);
    }
  }

  /// Returns the guards of read-modify-writes.
  public ReadGuards guards() {
    if (guards == null) {
      lockLanes();
      try {
        if (guards == null) {
          guards = new ReadGuards();
        }
      } finally {
        unlockAll();
      }
    }
    return Objects.requireNonNull(guards);
  }

  /// Gives every lane back.
  public void unlockAll() {
    for (int lane = scratch.length - 1; lane >= 0; lane--) {
      unlock(lane);
    }
  }

  /// Runs `work` while no commit is under way; not, and answers false, where this thread is
  /// applying one.
  public boolean betweenCommits(Runnable work) {
    if (Thread.currentThread().equals(applying)) {
      return false;
    }
    lockLanes();
    try {
      work.run();
      return true;
    } finally {
      unlockAll();
    }
  }

  /// Runs `work` with the number of a commit that changes nothing, while nobody else commits: it
  /// may apply to an engine that is no keyspace's yet what is in no log.
  void applyAside(LongConsumer work) {
    lockAll();
    try {
      long sequence = commit(0, scratch(0), Durability.NONE, true);
      applying = Thread.currentThread();
      try {
        work.accept(sequence);
      } finally {
        applying = null;
      }
    } finally {
      unlockAll();
    }
  }

  /** Has engines give back what is free, and what only snapshots needed that are closed. */
  private void reclaimIfScarce() {
    if (acceptedBytes > nextTrim) {
      nextTrim = acceptedBytes + (budget.bytesMax() >> TRIM_SHIFT);
      buffers.trim();
    }
    if (!reclaimDue
        && (commits < nextReclaim || budget.fitsSoon(budget.bytesMax() >> RECLAIM_SHIFT))) {
      return;
    }
    reclaimDue = false;
    nextReclaim = commits + buffers.keyspaces() / KEYSPACES_PER_COMMIT;
    buffers.relieve(budget.bytesMax() >> RECLAIM_SHIFT);
    reclaim();
  }

  /// See [dev.varve.kv.Store#isShortOfMemory].
  public boolean isShortOfMemory() {
    requireOpen();
    if (buffers.isShort()) {
      // Otherwise only the next write would free deleted entries.
      reclaim();
    }
    return buffers.isShort();
  }

  private void reclaim() {
    lockLanes();
    try {
      if (!closed && !failure.isFailed()) {
        applier.reclaim();
      }
    } finally {
      unlockAll();
    }
  }

  private void beginLog() {
    requireWritable();
    requireOpen();
    try {
      log.begin();
      catalog.noteBegin();
    } catch (NoSpaceException e) {
      throw disk.full(e);
    } catch (IOException e) {
      requireSound();
      throw new StoreIoException("the log in " + directory + " cannot be started", e);
    }
  }

  /// An empty buffer for a commit in a lane that this thread has.
  public MutationWriter scratch(int lane) {
    MutationWriter writer = scratch[lane];
    if (writer.array().length > SCRATCH_BYTES_KEPT) {
      writer = new MutationWriter(SCRATCH_BYTES);
      scratch[lane] = writer;
    }
    writer.clear();
    return writer;
  }

  /// Makes one commit of what `writer` holds, in a lane that this thread has; answers its number.
  /// It is visible, and durable once [#awaitDurable] returns.
  ///
  /// @param freesSpace whether it only takes away; then it may go on when memory or disk are full
  /// @throws KeysHeld when a prepared transaction is in the way: see [#again]
  public long commit(int lane, MutationWriter writer, Durability durability, boolean freesSpace) {
    return commit(lane, writer, durability, freesSpace, null);
  }

  /// As [#commit(int, MutationWriter, Durability, boolean)], of one mutation that may have a plan.
  public long commit(
      int lane,
      MutationWriter writer,
      Durability durability,
      boolean freesSpace,
      @Nullable WritePlan plan) {
    requireUsable();
    holds.requireFree(writer);
    if (!freesSpace && !fits(writer.byteSize()) && !hasRoom(writer) && !fitsUntilFlush(writer)) {
      buffers.rejected();
      throw outOfMemory(writer.byteSize());
    }
    if (!freesSpace) {
      disk.require(writer.byteSize());
    }
    prepare(lane, writer, plan);
    boolean through = isSynced(durability);
    long sequence;
    try {
      sequence =
          log.append(
              lane, RecordKind.COMMIT, writer.array(), writer.byteSize(), through, freesSpace);
    } catch (NoSpaceException e) {
      throw disk.full(e);
    } catch (IOException | InternalError e) {
      throw fail(e);
    }
    boolean published = false;
    boolean flushes;
    try {
      awaitTurn(sequence);
      applying = Thread.currentThread();
      applier.apply(
          sequence,
          reader.reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end()),
          plan);
      recent.record(sequence, writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
      dropIfLarge(lane, writer);
      commits++;
      acceptedBytes += writer.byteSize();
      disk.wrote(writer.byteSize());
      flushes = flusher.wrote(writer.byteSize());
      applying = null;
      // With several lanes the turn is another's from here on.
      moments.publish(sequence);
      ReadGuards readers = guards;
      if (readers != null) {
        readers.committed(writer);
      }
      published = true;
    } catch (StoreFailedException e) {
      throw e;
    } catch (Throwable e) {
      throw fail(e);
    } finally {
      // Where the stack is used up, the call that fails the store may fail as well.
      if (!published) {
        failure.abandoned = true;
      }
    }
    if ((sequence & LATE_MASK) == 0) {
      recent.endLate(clock.nanos());
    }
    snapshotLimits.wrote(writer.byteSize());
    moves.wrote(writer.byteSize());
    if (freesSpace) {
      disk.freed();
    }
    if (flushes) {
      flusher.flushSoon();
    }
    return sequence;
  }

  /// As [Engine#prepare], for all that `writer` holds. Whoever calls has a lane.
  void prepare(int lane, MutationWriter writer, @Nullable WritePlan plan) {
    if (applier.prepares()) {
      applier.prepare(reader(lane, writer), plan, budget.bytesMax());
    }
  }

  /// Whether a commit is synced at once, and so its record appended by a call of the system.
  public static boolean isSynced(Durability durability) {
    return durability == Durability.SYNC || durability == Durability.GROUP;
  }

  /// Tries to commit again, when what was in the way is resolved. With no lane taken.
  ///
  /// @throws dev.varve.kv.LockTimeoutException when that takes too long
  public <T> @Nullable T again(KeysHeld held, Supplier<@Nullable T> write) {
    return holds.again(held, this, write);
  }

  /// As [#again(KeysHeld, Supplier)], of what answers nothing.
  public void again(KeysHeld held, Runnable write) {
    Object _ =
        this.<Object>again(
            held,
            () -> {
              write.run();
              return null;
            });
  }

  /**
   * Others may have taken the room that a writer has waited for, and with a lane he cannot wait for
   * a flush: so he borrows a little of what that gives back.
   */
  private boolean fits(long bytes) {
    return budget.fits(bytes) || budget.fitsSoon(bytes - buffers.borrowable());
  }

  /// No flush frees what goes to an in-memory engine, so that part must fit.
  private boolean fitsUntilFlush(MutationWriter writer) {
    long required = buffers.required(writer.byteSize());
    return required < writer.byteSize()
        && fits(
            Math.max(
                required,
                applier.residentBytes(
                    new MutationReader()
                        .reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end()))));
  }

  /** A batch that passes is taken whole, so it must not be a large one. */
  private boolean hasRoom(MutationWriter writer) {
    return writer.byteSize() <= SCRATCH_BYTES_KEPT
        && applier.hasRoom(
            new MutationReader()
                .reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end()));
  }

  /** A lane's buffer is outside the budget, and the stores that share the budget may be many. */
  private void dropIfLarge(int lane, MutationWriter writer) {
    int bytes = writer.array().length;
    if (bytes > SCRATCH_BYTES_SMALL
        && bytes > Math.min(SCRATCH_BYTES_KEPT, buffers.scratchBytesPerStore())) {
      scratch[lane] = new MutationWriter(SCRATCH_BYTES);
      MutationReader _ = reader.reset(scratch[lane].array(), 0, 0);
    }
  }

  private void awaitTurn(long sequence) {
    for (int spins = 0; moments.visibleThrough() != sequence - 1; spins++) {
      if (spins < SPINS) {
        Thread.onSpinWait();
      } else {
        requireSound();
        Nap.of(this, NAP_NANOS);
      }
    }
  }

  /// Waits until a visible commit is as durable as asked for; 0 stands for no commit.
  public void awaitDurable(long sequence, Durability durability) {
    if (sequence == 0) {
      return;
    }
    switch (durability) {
      case SYNC -> {
        if (log.durableThrough() < sequence) {
          log.syncNow();
        }
      }
      case GROUP -> log.awaitGroup(sequence);
      case PERIODIC -> log.awaitPeriodic();
      case NONE -> {}
    }
  }

  /// Makes every commit so far durable.
  public void sync() {
    requireHealthy();
    if (!readOnly) {
      log.syncNow();
    }
  }

  /// The bytes of the commits that were made, as they were handed to the log. Exact for whoever has
  /// all lanes.
  long acceptedBytes() {
    return acceptedBytes;
  }

  /// How many commits were made. Exact for whoever has all lanes.
  long commits() {
    return commits;
  }

  /// Ends the taking of commits, once those that are under way are visible.
  void close() {
    lockLanes();
    closed = true;
    unlockAll();
  }

  /// Checks that the store may be written.
  ///
  /// @throws StoreClosedException when it is closed
  /// @throws StoreFailedException when it has failed
  public void requireUsable() {
    requireHealthy();
    requireWritable();
  }

  /// Throws [UsageException] if the store was opened read-only.
  public void requireWritable() {
    if (readOnly) {
      throw new UsageException(
          "the store in " + directory + " is open read-only; reopen it for writing");
    }
  }

  /// Checks that the store is neither closed nor failed.
  public void requireHealthy() {
    requireOpen();
    requireSound();
  }

  /// Whether it was not closed yet.
  boolean isOpen() {
    return !closed;
  }

  /// Checks that the store may be read.
  ///
  /// @throws StoreClosedException when it is closed
  public void requireOpen() {
    if (closed) {
      throw new StoreClosedException(
          "the store in " + directory + " is closed; open it again with Varve.open");
    }
  }

  private void requireSound() {
    if (failure.isFailed()) {
      throw failed();
    }
  }

  /// Fails the store.
  StoreFailedException fail(Throwable cause) {
    Throwable _ = failure.fail(cause);
    return failed();
  }

  /// What calls throw once the store has failed.
  public StoreFailedException failed() {
    Throwable cause = failure.cause();
    return new StoreFailedException(
        directory, cause == null ? new IllegalStateException("no failure") : cause);
  }

  private LimitException outOfMemory(long bytes) {
    return new LimitException(
        "the store in "
            + directory
            + " uses "
            + ByteSize.ofBytes(budget.used()).rounded()
            + " of its "
            + ByteSize.ofBytes(budget.bytesMax()).rounded()
            + " of memory and needs "
            + ByteSize.ofBytes(bytes).rounded()
            + " more. Delete entries, keep large data in the LSM engine, or raise -Xmx and the"
            + " option 'memory' (StoreOptions.withMemory)");
  }
}
