package dev.varve.cluster;

import dev.varve.cluster.storage.Layout;
import dev.varve.server.cluster.Sharding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// On the leader of shard 0, runs a [Mover] for each migration that can proceed. A shard takes part
/// in one migration at a time, and all of them share the layout's limit on the rate.
///
/// @threads one calls [#run]; the rest is safe
final class Movers {
  /// Every page passes through this node.
  private static final int RUNNING_MAX = 8;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  final Controller controller;
  final Status status;
  final Sharding sharding;
  private final Map<Integer, Mover> running = new ConcurrentHashMap<>();

  /// An unexpected error of a mover, which stops the others and which [#run] then throws.
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private volatile boolean stopped;

  // Guarded by this: the bytes that the limit has yet to allow, and when they were counted.
  private double owed;
  private long owedAt = System.nanoTime();

  Movers(Controller controller, Status status, Sharding sharding) {
    this.controller = controller;
    this.status = status;
    this.sharding = sharding;
  }

  /// Returns the bytes that the current attempt of a migration has copied.
  long copied(int migration) {
    Mover mover = running.get(migration);
    return mover == null ? 0 : mover.copied();
  }

  void stop() {
    stopped = true;
  }

  boolean mayRun() {
    return !stopped
        && failure.get() == null
        && status.replicas().first().leads()
        && sharding.writeRefusal() == null;
  }

  /// Works until no migration can proceed.
  void run() {
    if (!mayRun() || controller.layout().migrations().isEmpty()) {
      return;
    }
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("varve-mover-", 0).factory())) {
      Thread scheduler = Thread.currentThread();
      for (List<Layout.Migration> moves = startable();
          mayRun() && !(moves.isEmpty() && running.isEmpty());
          moves = startable()) {
        for (Layout.Migration move : moves) {
          Mover mover = new Mover(this, move);
          running.put(move.id(), mover);
          threads.execute(() -> work(mover, scheduler));
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    Throwable thrown = failure.getAndSet(null);
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /// A migration that is interrupted starts again at the next poll, and its successor at once.
  private void work(Mover mover, Thread scheduler) {
    boolean ended = false;
    try {
      ended = mover.run();
    } catch (RuntimeException | Error e) {
      failure.set(e);
    } finally {
      running.remove(mover.migration().id());
    }
    if (ended) {
      LockSupport.unpark(scheduler);
    }
  }

  private List<Layout.Migration> startable() {
    // A leader of an earlier release knows only one migration at a time, the first.
    List<Layout.Migration> queue = controller.layout().migrations();
    return choose(
        sharding.isUpgraded() ? queue : queue.stream().limit(1).toList(),
        running.values().stream().map(Mover::migration).toList(),
        this::isReady);
  }

  /// Returns the migrations to start. One whose chunk has begun keeps its shards, even without a
  /// mover, because another attempt there would keep it from completing its switch.
  static List<Layout.Migration> choose(
      List<Layout.Migration> queue, List<Layout.Migration> running, Predicate<Integer> isReady) {
    Set<Integer> busy = new HashSet<>();
    running.forEach(move -> busy.addAll(List.of(move.from(), move.to())));
    List<Layout.Migration> chosen = new ArrayList<>();
    for (boolean begun : new boolean[] {true, false}) {
      for (Layout.Migration move : queue) {
        if (begun == (move.stage() == Layout.Stage.QUEUED)) {
          continue;
        }
        boolean starts =
            running.size() + chosen.size() < RUNNING_MAX
                && !busy.contains(move.from())
                && !busy.contains(move.to())
                && (begun || (isReady.test(move.from()) && isReady.test(move.to())));
        if (starts) {
          chosen.add(move);
        }
        if (starts || begun) {
          busy.addAll(List.of(move.from(), move.to()));
        }
      }
    }
    return chosen;
  }

  /// Slots move only between shards that have a leader and a majority of their planned voters.
  boolean isReady(int shard) {
    return status
        .lead(shard)
        .filter(
            lead ->
                controller
                    .layout()
                    .shard(shard)
                    .filter(
                        each ->
                            each.founder() != 0 || 2 * lead.voters().size() <= each.nodes().size())
                    .isEmpty())
        .isPresent();
  }

  /// Counts copied bytes, and returns whether the migrations are ahead of their limit. The limit is
  /// read each time, so that raising it takes effect at once.
  synchronized boolean exceedLimit(long bytes) {
    long now = System.nanoTime();
    long limit = controller.layout().bytesPerSecond();
    // A tenth of a second of credit covers the time that a page itself takes.
    owed = Math.max(-limit / 10.0, owed - (now - owedAt) / 1e9 * limit) + bytes;
    owedAt = now;
    return owed > 0;
  }
}
