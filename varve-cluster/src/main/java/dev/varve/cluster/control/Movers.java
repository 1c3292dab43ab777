package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.cluster.LayoutStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// On the leader of shard 0, runs a [Mover] for each migration that can proceed. A shard takes part
/// in one migration at a time, and all of them share the layout's limit on the rate.
///
/// @threads safe
public final class Movers implements AutoCloseable {
  /// Every page passes through this node.
  private static final int RUNNING_MAX = 8;

  final Controller controller;
  final Host host;
  final Tasks tasks;
  private final Map<Integer, Mover> running = new ConcurrentHashMap<>();

  /// What each migration has waited for since it last completed a step.
  final Map<Integer, String> obstacles = new ConcurrentHashMap<>();

  /// An unexpected error of a mover, which stops the others and which [#tick] then throws.
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private volatile boolean stopped;

  // Guarded by this: the bytes that the limit has yet to allow, and when they were counted.
  private double owed;
  private long owedAt;

  public Movers(Controller controller, Host host, Tasks tasks) {
    this.controller = controller;
    this.host = host;
    this.tasks = tasks;
    owedAt = tasks.nanoTime();
  }

  /// Returns the bytes that the current attempt of a migration has copied.
  public long copied(int migration) {
    Mover mover = running.get(migration);
    return mover == null ? 0 : mover.copied();
  }

  /// On the leader, returns the migrations that are held up by more than their place in the queue.
  public List<LayoutStatus.Wait> waits() {
    List<LayoutStatus.Wait> waits = new ArrayList<>();
    for (Layout.Migration move :
        mayRun() ? host.layout().migrations() : List.<Layout.Migration>of()) {
      Stream.of(move.from(), move.to())
          .filter(shard -> !isReady(shard))
          .map(shard -> "shard " + shard + " to have a leader and a majority of its replicas")
          .findFirst()
          .or(() -> Optional.ofNullable(obstacles.get(move.id())))
          .ifPresent(
              cause ->
                  waits.add(
                      LayoutStatus.Wait.ofMove(
                          "keys", move.next(), move.last(), move.from(), move.to(), cause)));
    }
    return waits;
  }

  /// Starts no further step.
  public synchronized void stop() {
    stopped = true;
  }

  /// Stops, and waits for the movers.
  @Override
  public void close() {
    stop();
    tasks.close();
  }

  boolean mayRun() {
    return !stopped && failure.get() == null && host.leads() && host.isWritable();
  }

  /// Starts the migrations that can proceed. Does not block.
  public void tick() {
    Throwable thrown = failure.getAndSet(null);
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
    obstacles
        .keySet()
        .removeIf(id -> host.layout().migrations().stream().noneMatch(move -> move.id() == id));
    start();
  }

  private synchronized void start() {
    if (!host.layout().migrations().isEmpty() && mayRun()) {
      for (Layout.Migration move : startable()) {
        Mover mover = new Mover(this, move);
        running.put(move.id(), mover);
        tasks.execute(() -> work(mover));
      }
    }
  }

  /// A migration that is interrupted starts again at the next tick, and its successor at once.
  private void work(Mover mover) {
    boolean ended = false;
    try {
      ended = mover.run();
    } catch (RuntimeException | Error e) {
      failure.set(e);
    } finally {
      running.remove(mover.migration().id());
    }
    if (ended) {
      start();
    }
  }

  private List<Layout.Migration> startable() {
    // A leader of an earlier release knows only one migration at a time, the first.
    List<Layout.Migration> queue = controller.layout().migrations();
    return choose(
        host.isUpgraded() ? queue : queue.stream().limit(1).toList(),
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
    return host.group(shard)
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
    long now = tasks.nanoTime();
    long limit = controller.layout().bytesPerSecond();
    // A tenth of a second of credit covers the time that a page itself takes.
    owed = Math.max(-limit / 10.0, owed - (now - owedAt) / 1e9 * limit) + bytes;
    owedAt = now;
    return owed > 0;
  }
}
