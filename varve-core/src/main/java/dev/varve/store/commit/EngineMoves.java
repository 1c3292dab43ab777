package dev.varve.store.commit;

import static java.util.Objects.requireNonNull;

import dev.varve.base.Background;
import dev.varve.base.BackgroundThreads;
import dev.varve.engine.EngineStats;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskSpace;
import dev.varve.kv.EngineKind;
import dev.varve.kv.EngineMove;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Progress;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.ThrottledListener;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Switches B+Trees to the LSM tree once they exceed the [TreeLimits]. A switch waits for flushes
/// and compactions, so it cannot run on their threads.
///
/// @threads safe
@NullMarked
public final class EngineMoves {
  /// The trees are measured each time this share of the budget has been written.
  private static final int MEASURE_SHARE = 16;

  /// A command that only opens the store and reads a little should not start a copy.
  private static final Duration FIRST_DELAY = Duration.ofSeconds(2);

  private static final Duration DISK_DELAY = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY_MAX = Duration.ofHours(1);

  private final StoreCore store;
  private final Map<Integer, Move> moves = new ConcurrentHashMap<>();
  private final AtomicLong unmeasured = new AtomicLong();
  private volatile boolean closed;

  // Guarded by this.
  private @Nullable Background worker;

  EngineMoves(StoreCore store) {
    this.store = store;
  }

  /// See [dev.varve.kv.Keyspace#moveWhenOutgrown].
  public void request(
      KeyspaceState keyspace,
      KeyspaceOptions lsm,
      Supplier<List<KeyRange>> randomAccess,
      KeyRange longValues) {
    if (lsm.engine() != EngineKind.LSM) {
      throw new UsageException("a keyspace can move only to LSM by itself, not to " + lsm.engine());
    }
    if (isTree(keyspace)
        && store.options().engineMoves()
        && !store.isReadOnly()
        && !store.isEphemeral()) {
      Move move = new Move(keyspace, lsm, new TreeLimits(randomAccess, longValues));
      if (moves.putIfAbsent(keyspace.id(), move) == null
          && !TreeLimits.isSmall(keyspace, budget())) {
        submit(FIRST_DELAY, move::wake);
      }
    }
  }

  private static boolean isTree(KeyspaceState keyspace) {
    return !keyspace.isDropped() && keyspace.options().engine() == EngineKind.BTREE;
  }

  private long budget() {
    return store.budget().bytesMax();
  }

  /// See [dev.varve.kv.Keyspace#engineMove].
  public Optional<EngineMove> of(KeyspaceState keyspace) {
    return Optional.ofNullable(moves.get(keyspace.id())).map(move -> move.state);
  }

  /// Counts bytes that went to the log or to a sorted run.
  public void wrote(long bytes) {
    if (!moves.isEmpty() && unmeasured.addAndGet(bytes) >= budget() / MEASURE_SHARE) {
      unmeasured.set(0);
      moves.values().forEach(Move::wake);
    }
  }

  private synchronized void submit(Duration delay, Runnable work) {
    if (!closed) {
      if (worker == null) {
        worker =
            new BackgroundThreads(
                "varve-move",
                1,
                cause -> {
                  var _ = store.failure().fail(cause);
                });
      }
      worker.submitAfter(delay, work);
    }
  }

  /// Cancels a running move, and waits until its files are deleted.
  void close() {
    Background running;
    synchronized (this) {
      closed = true;
      running = worker;
    }
    if (running != null) {
      running.close();
    }
  }

  private final class Move {
    private final KeyspaceState keyspace;
    private final KeyspaceOptions lsm;
    private final TreeLimits limits;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private Duration retryDelay = DISK_DELAY;
    private volatile @Nullable EngineMove state;

    Move(KeyspaceState keyspace, KeyspaceOptions lsm, TreeLimits limits) {
      this.keyspace = keyspace;
      this.lsm = lsm;
      this.limits = limits;
    }

    void wake() {
      if (scheduled.compareAndSet(false, true)) {
        submit(Duration.ZERO, this::run);
      }
    }

    private void run() {
      try {
        attempt(keyspace.latest());
      } catch (RuntimeException | OutOfMemoryError e) {
        state = null;
        if (!closed && !store.failure().isFailed()) {
          postpone(
              retryDelay,
              e instanceof VarveException ? String.valueOf(e.getMessage()) : e.toString());
          retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), RETRY_DELAY_MAX));
        }
      }
    }

    private void attempt(KeyspaceState tree) {
      if (closed || !isTree(tree)) {
        moves.remove(tree.id());
        return;
      }
      long _ = store.budget().demand(0);
      String reason =
          TreeLimits.isSmall(tree, budget()) ? null : limits.exceeded(tree, store.budget());
      if (reason == null) {
        state = null;
        scheduled.set(false);
        return;
      }
      EngineStats stats = tree.engine().stats();
      long needed = requireNonNull(stats.btree()).heap().liveBytes() / 4 * 5;
      if (spareDiskBytes() < needed) {
        postpone(
            DISK_DELAY,
            "a second copy needs "
                + ByteSize.ofBytes(needed).rounded()
                + " of disk space; free some, or raise the option 'disk'");
        return;
      }
      state = new EngineMove(lsm.engine(), 0, stats.entries(), null);
      log(System.Logger.Level.INFO, "is moving to the LSM tree, because " + reason);
      long began = store.clock().nanos();
      new EngineSwitch(store, tree, lsm, new ThrottledListener(this::proceed, store.clock())).run();
      log(
          System.Logger.Level.INFO,
          "has moved to the LSM tree in "
              + Duration.ofNanos(store.clock().nanos() - began).toMillis()
              + " ms");
      moves.remove(tree.id());
    }

    /// A move gives up before writers would have to wait for disk space.
    private long spareDiskBytes() {
      DiskSpace space = store.disk().space();
      return space.availableBytes() - space.reserveBytes() / 2;
    }

    private boolean proceed(Progress progress) {
      if (progress.task().startsWith(EngineSwitch.TASK)) {
        state = new EngineMove(lsm.engine(), progress.done(), progress.total(), null);
        if (spareDiskBytes() < 0) {
          throw new LimitException(
              "the disk is nearly full; free some space, or raise the option 'disk'");
        }
      }
      return !closed;
    }

    private void postpone(Duration delay, String obstacle) {
      if (state == null) {
        log(System.Logger.Level.WARNING, "cannot move to the LSM tree yet: " + obstacle);
      }
      state = new EngineMove(lsm.engine(), 0, keyspace.latest().engine().count(), obstacle);
      submit(delay, this::run);
    }

    private void log(System.Logger.Level level, String text) {
      System.getLogger("dev.varve")
          .log(
              level, "The keyspace '" + keyspace.name() + "' in " + store.directory() + " " + text);
    }
  }
}
