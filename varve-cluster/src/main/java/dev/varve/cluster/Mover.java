package dev.varve.cluster;

import dev.varve.cluster.storage.Layout;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.partition.Request;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.shard.NotCommittedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// On the leader of shard 0, carries out the first migration in the layout, a chunk of slots at a
/// time: copy, catch up, fence, compare, switch, purge.
///
/// The switch in the layout is the commit point, and only the current attempt can make it. After a
/// failure before it, a new attempt starts the chunk again; after it, the remaining steps are
/// repeated.
///
/// @threads one calls [#run]
final class Mover {
  private static final System.Logger LOG = System.getLogger(Mover.class.getName());
  private static final long CHUNK_BYTES = 16 << 20;
  private static final int CHUNK_SLOTS_MAX = 4096;
  private static final int CATCH_UP_PAGES = 1000;

  /// A fence is lifted if transactions still hold keys after this time.
  private static final long FENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The pause after a page is at least this multiple of its time, which leaves most of the shards'
  /// capacity to clients.
  private static final int REST_FACTOR = 6;

  /// A cluster with fewer commands per second than this rests only as long as the page took.
  private static final int BUSY_COMMANDS = 100;

  private record Page(boolean scanned, boolean current, boolean last) {}

  private final Controller controller;
  private final Status status;
  private final Sharding sharding;
  private final AtomicLong copied = new AtomicLong();
  private volatile boolean stopped;

  Mover(Controller controller, Status status, Sharding sharding) {
    this.controller = controller;
    this.status = status;
    this.sharding = sharding;
  }

  /// Returns the bytes that the current attempt has copied.
  long copied() {
    return copied.get();
  }

  void stop() {
    stopped = true;
  }

  /// Works until there is nothing to do or a step fails.
  void run() {
    try {
      while (mayRun()
          && !controller.layout().migrations().isEmpty()
          && step(controller.layout().migrations().getFirst())) {
        copied.set(0);
      }
    } catch (NotCommittedException | IllegalStateException e) {
      LOG.log(System.Logger.Level.DEBUG, "A migration is interrupted", e);
    } catch (CommandException e) {
      LOG.log(System.Logger.Level.WARNING, "Repeating a step of a migration: " + e.getMessage());
      rest(TimeUnit.SECONDS.toNanos(1), () -> true);
    }
  }

  private boolean mayRun() {
    return !stopped && status.replicas().first().leads() && sharding.writeRefusal() == null;
  }

  private boolean step(Layout.Migration found) {
    if (found.stage() == Layout.Stage.SWITCHING) {
      finish(found);
      return true;
    }
    if (found.stage() == Layout.Stage.QUEUED && !(isReady(found.from()) && isReady(found.to()))) {
      return false;
    }
    boolean cancelled = found.stage() == Layout.Stage.CANCELLING;
    int end = found.stage() == Layout.Stage.QUEUED ? chunkEnd(found) : found.end();
    Layout.Migration move =
        replace(
                found,
                draft ->
                    draft.migrations.set(
                        0,
                        found.at(
                            cancelled ? found.stage() : Layout.Stage.COPYING, end, draft.nextId++)))
            .migrations()
            .getFirst();
    // The source comes first, since this also lifts the fence of an earlier attempt.
    var _ = call(request(cancelled ? Request.ABANDON : Request.SEND, move.from(), move));
    var _ = call(request(cancelled ? Request.ABANDON : Request.RECEIVE, move.to(), move));
    purge(move.to(), move);
    if (cancelled) {
      replace(move, draft -> draft.migrations.removeFirst());
    } else {
      copy(move);
    }
    return true;
  }

  /// Slots move only between shards that have a leader and a majority of their planned voters.
  private boolean isReady(int shard) {
    Optional<Report.Lead> lead = status.lead(shard);
    return lead.isPresent()
        && controller
            .layout()
            .shard(shard)
            .filter(
                each ->
                    each.founder() != 0 || 2 * lead.get().voters().size() <= each.nodes().size())
            .isEmpty();
  }

  private int chunkEnd(Layout.Migration move) {
    LayoutStatus.ShardLoad load = status.load(move.from());
    return Math.min(
        move.last(),
        move.next()
            - 1
            + Math.clamp(
                CHUNK_BYTES * load.slots() / Math.max(1, load.bytes()), 1, CHUNK_SLOTS_MAX));
  }

  /// Changes the layout if its first migration is still `expected`.
  private Layout replace(Layout.Migration expected, Consumer<Layout.Draft> change) {
    return controller.edit(
        draft -> {
          if (draft.migrations.indexOf(expected) != 0) {
            throw new NotCommittedException("the migration has changed");
          }
          change.accept(draft);
        });
  }

  private void copy(Layout.Migration move) {
    copied.set(0);
    for (boolean scanned = false; !scanned; ) {
      long began = System.nanoTime();
      long before = copied.get();
      scanned = copyPage(move).scanned;
      long took = System.nanoTime() - began;
      long bytes = copied.get() - before;
      if (bytes > 0) {
        rest(took * restFactor(), () -> isCurrent(move));
        // The limit is read again while waiting, so that raising it takes effect at once.
        rest(
            Long.MAX_VALUE,
            () ->
                isCurrent(move)
                    && System.nanoTime() - began
                        < 1e9 * bytes / controller.layout().bytesPerSecond());
      }
    }
    sharding.reached("copied");
    while (!fence(move)) {
      var _ = call(request(Request.FENCE, move.from(), move).flag(false));
      rest(2 * FENCE_NANOS, () -> true);
    }
    sharding.reached("fenced");
    CompletableFuture<Packet.Reader> source =
        Request.send(sharding, request(Request.DIGEST, move.from(), move));
    if (call(request(Request.DIGEST, move.to(), move)).integer()
        != Request.await(source).integer()) {
      LOG.log(
          System.Logger.Level.ERROR,
          "The copy of slots " + move.next() + "-" + move.end() + " differs; copying them again");
      return;
    }
    replace(
        move,
        draft -> {
          draft.assign(move.next(), move.end(), move.to());
          draft.migrations.set(0, move.at(Layout.Stage.SWITCHING, move.end(), move.attempt()));
        });
    sharding.reached("switched");
    finish(move.at(Layout.Stage.SWITCHING, move.end(), move.attempt()));
  }

  /// Catches up, fences the slots, and returns whether the target has their final data.
  private boolean fence(Layout.Migration move) {
    for (int pages = 0; pages < CATCH_UP_PAGES; pages++) {
      if (copyPage(move).current) {
        break;
      }
    }
    long began = System.nanoTime();
    var _ = call(request(Request.FENCE, move.from(), move).flag(true));
    for (Page page = copyPage(move); !page.last; page = copyPage(move)) {
      if (page.current && System.nanoTime() - began > FENCE_NANOS) {
        return false;
      }
    }
    return true;
  }

  private Page copyPage(Layout.Migration move) {
    if (!isCurrent(move)) {
      throw new NotCommittedException("the migration has changed");
    }
    Packet.Reader in = call(request(Request.READ_PAGE, move.from(), move));
    byte[] page = in.bytes();
    int checksum = in.integer();
    if (page.length > 0) {
      var _ = call(request(Request.WRITE_PAGE, move.to(), move).bytes(page).integer(checksum));
      copied.addAndGet(page.length);
    }
    return new Page(in.flag(), in.flag(), in.flag());
  }

  private boolean isCurrent(Layout.Migration move) {
    return mayRun() && controller.layout().migrations().indexOf(move) == 0;
  }

  private void finish(Layout.Migration move) {
    CompletableFuture<?> released =
        Request.send(sharding, request(Request.SWITCH, move.from(), move));
    var _ = call(request(Request.SWITCH, move.to(), move));
    var _ = Request.await(released);
    sharding.reached("released");
    purge(move.from(), move);
    replace(
        move,
        draft -> {
          draft.migrations.removeFirst();
          if (move.end() < move.last()) {
            draft.migrations.addFirst(
                new Layout.Migration(
                    move.id(),
                    move.first(),
                    move.last(),
                    move.from(),
                    move.to(),
                    move.end() + 1,
                    move.end() + 1,
                    0,
                    Layout.Stage.QUEUED,
                    move.bytes() + copied.get()));
          }
        });
  }

  private void purge(int shard, Layout.Migration move) {
    for (int slot = move.next(); slot <= move.end(); ) {
      if (!mayRun()) {
        throw new NotCommittedException("this node is not the leader");
      }
      long began = System.nanoTime();
      slot =
          call(Request.PURGE.to(shard).number(move.attempt()).integer(slot).integer(move.end()))
              .integer();
      rest(slot > move.end() ? 0 : (System.nanoTime() - began) * restFactor(), () -> true);
    }
  }

  private int restFactor() {
    long commands =
        sharding.shards().stream().mapToLong(shard -> status.load(shard).commandsPerSecond()).sum();
    return commands < BUSY_COMMANDS ? 1 : REST_FACTOR;
  }

  private void rest(long nanos, BooleanSupplier needed) {
    long began = System.nanoTime();
    while (System.nanoTime() - began < nanos && !stopped && needed.getAsBoolean()) {
      LockSupport.parkNanos(2_000_000);
    }
  }

  private static Packet request(Request kind, int shard, Layout.Migration move) {
    return kind.to(shard).number(move.attempt()).integer(move.next()).integer(move.end());
  }

  private Packet.Reader call(Packet request) {
    try {
      return Request.await(Request.send(sharding, request));
    } catch (RejectedExecutionException e) {
      throw new NotCommittedException("the node is stopping");
    }
  }
}
