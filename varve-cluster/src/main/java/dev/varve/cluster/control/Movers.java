package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.cluster.LayoutStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// On the leader of shard 0, runs a [Mover] for each migration that can proceed. A shard takes part
/// in one migration at a time, and all share the layout's limit on the rate.
///
/// @threads safe
public final class Movers implements AutoCloseable {
  /// Every page passes through this node.
  private static final int RUNNING_MAX = 8;

  /// This many commands per second mean that there are clients.
  static final int BUSY_COMMANDS = 100;

  final Controller controller;
  final Host host;
  final Tasks tasks;
  private final List<Mover> running = new CopyOnWriteArrayList<>();

  /// What each migration has waited for since it last completed a step.
  final Map<Integer, String> obstacles = new ConcurrentHashMap<>();

  /// An unexpected error of a mover, which stops the others and which [#tick] then throws.
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private volatile boolean stopped;

  // Guarded by this: the bytes copied, and those that the limit has allowed up to a time.
  private double charged;
  private double allowed;
  private long allowedAt;

  public Movers(Controller controller, Host host, Tasks tasks) {
    this.controller = controller;
    this.host = host;
    this.tasks = tasks;
    allowedAt = tasks.nanoTime();
  }

  /// Returns the bytes that the current attempt of a migration has copied.
  public long copied(Layout.Migration migration) {
    return running.stream()
        .filter(mover -> mover.migration().id() == migration.id())
        // Those of stray rows share an id, and lose their first slots as they proceed.
        .filter(mover -> migration.id() != 0 || mover.migration().last() == migration.last())
        .mapToLong(Mover::copied)
        .sum();
  }

  /// On the leader, returns the migrations that are held up by more than their place in the queue.
  public List<LayoutStatus.Wait> waits() {
    List<LayoutStatus.Wait> waits = new ArrayList<>();
    running.forEach(mover -> mover.waitForRows().ifPresent(waits::add));
    for (Layout.Migration move : mayRun() ? queue() : List.<Layout.Migration>of()) {
      Stream.of(move.from(), move.to())
          .filter(shard -> move.hasSlots() && !isReady(shard))
          .map(shard -> "shard " + shard + " to have a leader and a majority of its replicas")
          .findFirst()
          .or(() -> Optional.ofNullable(obstacles.get(move.id())))
          .ifPresent(cause ->
              waits.add(
                  LayoutStatus.Wait.ofMove(
                      move.id() == 0 ? "rows" : "keys",
                      move.next(),
                      move.last(),
                      move.from(),
                      move.to(),
                      cause)));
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
    if (mayRun()) {
      for (Layout.Migration move : startable()) {
        assert running.stream().noneMatch(other -> other.migration().sharesShardWith(move))
            : "a shard is in two migrations";
        Mover mover = new Mover(this, move);
        running.add(mover);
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
      running.remove(mover);
    }
    if (ended) {
      start();
    }
  }

  /// Returns the stored migrations, followed by those of [Strays].
  private List<Layout.Migration> queue() {
    Layout layout = host.layout();
    List<Layout.Migration> queue = new ArrayList<>(layout.migrations());
    host.rows()
        .ifPresent(rows -> {
          Strays.of(layout, rows).stream()
              .filter(stray -> !Strays.isPaused(layout, stray))
              .forEach(queue::add);
          queue.addAll(Strays.dismissals(layout, rows));
        });
    return queue;
  }

  /// Returns whether a stored migration that could otherwise run needs a shard of this one.
  boolean isInTheWay(Layout.Migration stray) {
    return host.layout().migrations().stream()
        .anyMatch(move -> move.sharesShardWith(stray) && areReady(move));
  }

  private List<Layout.Migration> startable() {
    return choose(queue(), running.stream().map(Mover::migration).toList(), this::isReady);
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

  boolean areReady(Layout.Migration move) {
    return isReady(move.from()) && isReady(move.to());
  }

  /// Slots move only between shards that have a leader and a majority of their planned voters.
  private boolean isReady(int shard) {
    return host.group(shard)
        .filter(lead ->
            controller
                .layout()
                .shard(shard)
                .filter(
                    each -> each.founder() != 0 || 2 * lead.voters().size() <= each.nodes().size())
                .isEmpty())
        .isPresent();
  }

  /// Counts copied bytes, and returns the total that the caller must wait for. Callers thus take
  /// turns in order, whatever their sizes.
  synchronized double charge(long bytes) {
    refill();
    charged += bytes;
    return charged;
  }

  /// Returns whether the limit has allowed a result of [#charge].
  synchronized boolean allows(double total) {
    refill();
    return allowed >= total;
  }

  /// The limit is read each time, so that raising it takes effect at once.
  private void refill() {
    long now = tasks.nanoTime();
    long limit = host.layout().bytesPerSecond();
    // A tenth of a second of credit covers the time that a page itself takes.
    allowed = Math.min(charged + limit / 10.0, allowed + (now - allowedAt) / 1e9 * limit);
    allowedAt = now;
  }

  /// Returns how many migrations are moving rows.
  int withRows() {
    return (int) running.stream().filter(Mover::isMovingRows).count();
  }

  /// Returns whether the cluster has clients. Steps count as commands too, so those of several
  /// migrations would soon make a total look busy.
  boolean hasClients() {
    return host.hasSqlClients() || commandRates().anyMatch(rate -> rate >= BUSY_COMMANDS);
  }

  /// Returns the commands per second of each shard.
  LongStream commandRates() {
    return IntStream.concat(
            IntStream.of(0), host.layout().shards().stream().mapToInt(Layout.Shard::id))
        .mapToLong(shard -> host.load(shard).commandsPerSecond());
  }

  /// Pauses the caller for a time, or until it is not needed or cannot go on.
  void rest(long nanos, BooleanSupplier needed) {
    var _ = tasks.until(Duration.ofNanos(nanos), () -> !mayRun() || !needed.getAsBoolean());
  }
}
