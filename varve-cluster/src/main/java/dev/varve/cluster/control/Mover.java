package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.RowSteps;
import dev.varve.server.writepath.NotCommittedException;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries out one migration, a chunk of slots at a time. It first moves the chunk's rows, in
/// transactions. The keys follow: copy, catch up, fence, compare, switch, purge.
///
/// The switch in the layout is the commit point, and only the current attempt can make it. After a
/// failure before it, a new attempt starts the keys again; after it, the remaining steps are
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

  /// The size of a page while clients use the shards, and otherwise. The source may send less.
  private static final int SMALL_PAGE_BYTES = 128 << 10;

  private static final int LARGE_PAGE_BYTES = 1 << 20;

  /// The limits of the rest after a failed step of rows.
  private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);

  private record Page(byte[] data, int checksum, boolean scanned, boolean current, boolean last) {}

  private final Movers movers;
  private final Controller controller;
  private final Host host;
  private final Tasks tasks;
  private final Layout.Migration migration;
  private final Pace pace;
  private final AtomicLong copied = new AtomicLong();

  /// Covers all chunks, since a step for a table without a slot index can be larger than one.
  private volatile @Nullable RowSteps rows;

  /// The chunk whose rows are moving.
  private volatile Layout.@Nullable Migration rowChunk;

  Mover(Movers movers, Layout.Migration migration) {
    this.movers = movers;
    this.migration = migration;
    controller = movers.controller;
    host = movers.host;
    tasks = movers.tasks;
    pace = new Pace(tasks.nanoTime());
  }

  /// Returns the migration as it was at the start.
  Layout.Migration migration() {
    return migration;
  }

  /// Returns the bytes of the current chunk that it has copied.
  long copied() {
    return copied.get();
  }

  boolean isMovingRows() {
    return rowChunk != null;
  }

  /// Returns what holds up the rows.
  Optional<LayoutStatus.Wait> waitForRows() {
    Layout.Migration move = rowChunk;
    return move == null
        ? Optional.empty()
        : Optional.ofNullable(rows)
            .map(RowSteps::waitsFor)
            .map(cause ->
                !move.hasSlots()
                    ? new LayoutStatus.Wait("deleting shard " + move.to(), cause)
                    : LayoutStatus.Wait.ofMove(
                        "rows", move.next(), move.end(), move.from(), move.to(), cause));
  }

  /// Works until a step fails, and returns whether the migration has ended instead.
  boolean run() {
    try {
      if (migration.id() == 0) {
        return moveRows(migration, this::isStillStray);
      }
      while (movers.mayRun()) {
        Optional<Layout.Migration> found =
            controller.layout().migrations().stream()
                .filter(each -> each.id() == migration.id())
                .findFirst();
        if (found.isEmpty() || !step(found.get())) {
          return found.isEmpty();
        }
        movers.obstacles.remove(migration.id());
      }
    } catch (NotCommittedException | IllegalStateException e) {
      LOG.log(System.Logger.Level.DEBUG, "A migration is interrupted", e);
      waitsFor("another attempt, after: " + e.getMessage());
    } catch (CommandException e) {
      LOG.log(System.Logger.Level.WARNING, "Repeating a step of a migration: " + e.getMessage());
      waitsFor("another attempt, after: " + e.getMessage());
      movers.rest(TimeUnit.SECONDS.toNanos(1), () -> true);
    }
    return false;
  }

  private boolean isStillStray() {
    Layout layout = controller.layout();
    return !movers.isInTheWay(migration)
        && !Strays.isPaused(layout, migration)
        && (!migration.hasSlots()
            || Layout.slotsOf(layout.slots(), migration.to()).nextClearBit(migration.first())
                > migration.last());
  }

  private void waitsFor(String cause) {
    movers.obstacles.put(migration.id(), cause);
  }

  private boolean step(Layout.Migration found) {
    if (found.stage() == Layout.Stage.SWITCHING) {
      finish(found);
      return true;
    }
    if (found.stage() == Layout.Stage.QUEUED && !movers.areReady(found)) {
      return false;
    }
    boolean cancelled = found.stage() == Layout.Stage.CANCELLING;
    int end = found.stage() == Layout.Stage.QUEUED ? chunkEnd(found) : found.end();
    Layout.Stage stage = cancelled ? found.stage() : Layout.Stage.COPYING;
    Layout after =
        replace(
            found,
            draft -> {
              // Another leader may have begun one since this mover started.
              if (draft.migrations.stream().anyMatch(other -> holdsShardOf(found, other))) {
                throw new NotCommittedException("a shard is in another migration");
              }
              return found.at(stage, end, draft.nextId++);
            });
    Layout.Migration move = found.at(stage, end, after.nextId() - 1);
    if (!cancelled && awaitsRows(move)) {
      // The source must neither keep an earlier fence nor track changes for that long.
      var _ = call(request(Request.ABANDON, move.from(), move));
      var _ = moveRows(move, () -> isCurrent(move));
      return true;
    }
    // The source comes first, since this also lifts the fence of an earlier attempt.
    var _ = call(request(cancelled ? Request.ABANDON : Request.SEND, move.from(), move));
    var _ = call(request(cancelled ? Request.ABANDON : Request.RECEIVE, move.to(), move));
    purge(move.to(), move);
    if (cancelled) {
      replace(move, _ -> null);
    } else {
      copy(move);
    }
    return true;
  }

  private static boolean holdsShardOf(Layout.Migration move, Layout.Migration other) {
    return other.id() != move.id()
        && other.stage() != Layout.Stage.QUEUED
        && move.sharesShardWith(other);
  }

  private boolean awaitsRows(Layout.Migration move) {
    return host.rows().filter(places -> Strays.awaitsRows(move, places)).isPresent();
  }

  /// Moves the rows of a chunk while that is wanted, and returns whether they have arrived.
  private boolean moveRows(Layout.Migration move, BooleanSupplier wanted) {
    if (rows == null) {
      BitSet slots = new BitSet();
      slots.set(move.next(), move.last() + 1);
      rows = host.moveRows(slots, move.to());
    }
    movers.obstacles.remove(move.id());
    rowChunk = move;
    try {
      while (movers.mayRun() && wanted.getAsBoolean()) {
        if (!awaitsRows(move)) {
          return true;
        }
        if (!move.hasSlots() || movers.areReady(move)) {
          stepRows(rows, wanted);
        } else {
          // A step would keep its slots locked while it waits for the shard.
          movers.rest(RETRY_NANOS_MIN, wanted);
        }
      }
      return false;
    } finally {
      rowChunk = null;
    }
  }

  private void stepRows(RowSteps steps, BooleanSupplier wanted) {
    AtomicLong began = new AtomicLong(tasks.nanoTime());
    CompletableFuture<Long> step =
        tasks.done(
            steps.next((bytes, mayRest) -> {
              copied.addAndGet(bytes);
              throttle(
                  bytes,
                  movers.hasClients() ? Pace.restAfterCopy(tasks.nanoTime() - began.get()) : 0,
                  () -> wanted.getAsBoolean() && mayRest.getAsBoolean());
              began.set(tasks.nanoTime());
              return movers.mayRun() && wanted.getAsBoolean();
            }));
    long now = tasks.nanoTime();
    long rest =
        Pace.restAfterRows(now - began.get(), movers.withRows(), host.layout().shards().size());
    boolean hasClients = movers.hasClients();
    if (!hasClients) {
      pace.ignoreOwnCommits(now);
    }
    if (step.isCompletedExceptionally()) {
      // The step has kept writers from its slots in vain.
      movers.rest(Math.clamp(3 * rest, RETRY_NANOS_MIN, RETRY_NANOS_MAX), wanted);
    } else if (step.resultNow() > 0) {
      copied.addAndGet(step.resultNow());
      throttle(step.resultNow(), hasClients ? rest : 0, wanted);
    }
  }

  /// Rests after some bytes have moved, and then for as long as the limit on the rate demands.
  private void throttle(long bytes, long restNanos, BooleanSupplier wanted) {
    double total = movers.charge(bytes);
    movers.rest(restNanos, wanted);
    movers.rest(Long.MAX_VALUE, () -> wanted.getAsBoolean() && !movers.allows(total));
  }

  private int chunkEnd(Layout.Migration move) {
    LayoutStatus.ShardLoad load = host.load(move.from());
    return chunkEnd(move, load.slots(), load.bytes());
  }

  /// Returns the last slot of the next chunk. The source's size still includes the chunks that have
  /// left it, so their own size is the better estimate, as far as they are a fair sample.
  static int chunkEnd(Layout.Migration move, int sourceSlots, long sourceBytes) {
    long moved = (long) move.next() - move.first();
    long bySample = Math.min(4 * moved, CHUNK_BYTES * moved / Math.max(1, move.bytes()));
    long bySize = CHUNK_BYTES * sourceSlots / Math.max(1, sourceBytes);
    int slots = Math.clamp(Math.max(bySample, bySize), 1, CHUNK_SLOTS_MAX);
    return Math.min(move.last(), move.next() - 1 + slots);
  }

  /// Replaces or removes a migration that is still as `expected`, and returns the new layout.
  private Layout replace(
      Layout.Migration expected, Function<Layout.Draft, Layout.@Nullable Migration> change) {
    return controller.edit(draft -> {
      int position = draft.migrations.indexOf(expected);
      if (position < 0) {
        throw new NotCommittedException("the migration has changed");
      }
      Layout.Migration changed = change.apply(draft);
      if (changed == null) {
        draft.migrations.remove(position);
      } else {
        draft.migrations.set(position, changed);
      }
    });
  }

  /// Sends every key once. The source reads a page while the target writes the one before it.
  private void scan(Layout.Migration move) {
    for (Page page = read(move); ; ) {
      long began = tasks.nanoTime();
      CompletableFuture<Packet.Reader> written = write(move, page);
      Page next = page.scanned ? null : read(move);
      finishWrite(move, page, written);
      if (page.data.length > 0) {
        throttle(page.data.length, restAfter(began), () -> isCurrent(move));
      }
      if (next == null) {
        return;
      }
      page = next;
    }
  }

  private void copy(Layout.Migration move) {
    long rowBytes = copied.get();
    scan(move);
    host.reached("copied");
    while (!fence(move)) {
      waitsFor("transactions that hold keys of slots " + move.next() + "-" + move.end());
      var _ = call(request(Request.FENCE, move.from(), move).flag(false));
      movers.rest(2 * FENCE_NANOS, () -> true);
    }
    host.reached("fenced");
    CompletableFuture<Packet.Reader> source = host.send(request(Request.DIGEST, move.from(), move));
    if (call(request(Request.DIGEST, move.to(), move)).integer() != await(source).integer()) {
      LOG.log(
          System.Logger.Level.ERROR,
          "The copy of slots " + move.next() + "-" + move.end() + " differs; copying them again");
      copied.set(rowBytes);
      return;
    }
    replace(
        move,
        draft -> {
          draft.assign(move.next(), move.end(), move.to());
          return move.at(Layout.Stage.SWITCHING, move.end(), move.attempt());
        });
    host.reached("switched");
    finish(move.at(Layout.Stage.SWITCHING, move.end(), move.attempt()));
  }

  /// Catches up, fences the slots, and returns whether the target has their final data.
  private boolean fence(Layout.Migration move) {
    for (int pages = 0; pages < CATCH_UP_PAGES; pages++) {
      if (copyPage(move).current) {
        break;
      }
    }
    long began = tasks.nanoTime();
    var _ = call(request(Request.FENCE, move.from(), move).flag(true));
    for (Page page = copyPage(move); !page.last; page = copyPage(move)) {
      if (page.current && tasks.nanoTime() - began > FENCE_NANOS) {
        return false;
      }
    }
    return true;
  }

  private Page copyPage(Layout.Migration move) {
    Page page = read(move);
    finishWrite(move, page, write(move, page));
    return page;
  }

  private Page read(Layout.Migration move) {
    if (!isCurrent(move)) {
      throw new NotCommittedException("the migration has changed");
    }
    int bytes = pace.hasClients() ? SMALL_PAGE_BYTES : LARGE_PAGE_BYTES;
    // A low limit would otherwise be met in bursts that are seconds apart.
    bytes = Math.clamp(controller.layout().bytesPerSecond() / 8, SMALL_PAGE_BYTES, bytes);
    Packet.Reader in = call(request(Request.READ_PAGE, move.from(), move).integer(bytes));
    Page page = new Page(in.bytes(), in.integer(), in.flag(), in.flag(), in.flag());
    noteLatency(move.from(), in);
    return page;
  }

  /// Returns null if the page is empty.
  private @Nullable CompletableFuture<Packet.Reader> write(Layout.Migration move, Page page) {
    return page.data.length == 0
        ? null
        : host.send(
            request(Request.WRITE_PAGE, move.to(), move).bytes(page.data).integer(page.checksum));
  }

  private void finishWrite(
      Layout.Migration move, Page page, @Nullable CompletableFuture<Packet.Reader> written) {
    if (written != null) {
      noteLatency(move.to(), await(written));
      copied.addAndGet(page.data.length);
      movers.obstacles.remove(migration.id());
    }
  }

  /// Reads the end of a result.
  private void noteLatency(int shard, Packet.Reader in) {
    pace.report(shard, in.integer(), tasks.nanoTime());
  }

  private boolean isCurrent(Layout.Migration move) {
    return movers.mayRun() && controller.layout().migrations().contains(move);
  }

  private void finish(Layout.Migration move) {
    CompletableFuture<?> released = host.send(request(Request.SWITCH, move.from(), move));
    var _ = call(request(Request.SWITCH, move.to(), move));
    var _ = await(released);
    host.reached("released");
    purge(move.from(), move);
    replace(
        move,
        _ ->
            move.end() == move.last()
                ? null
                : new Layout.Migration(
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
    copied.set(0);
  }

  private void purge(int shard, Layout.Migration move) {
    for (int slot = move.next(); slot <= move.end(); ) {
      if (!movers.mayRun()) {
        throw new NotCommittedException("this node is not the leader");
      }
      long began = tasks.nanoTime();
      Packet request = Request.PURGE.to(shard).number(move.attempt());
      Packet.Reader in = call(request.integer(slot).integer(move.end()).flag(!pace.hasClients()));
      slot = in.integer();
      noteLatency(shard, in);
      movers.rest(slot > move.end() ? 0 : restAfter(began), () -> true);
    }
  }

  /// Returns how long to rest after a step that began at this time.
  private long restAfter(long began) {
    long now = tasks.nanoTime();
    return pace.rest(now - began, movers.commandRates().sum() >= Movers.BUSY_COMMANDS, now);
  }

  private static Packet request(Request kind, int shard, Layout.Migration move) {
    return kind.to(shard).number(move.attempt()).integer(move.next()).integer(move.end());
  }

  private Packet.Reader call(Packet request) {
    return await(host.send(request));
  }

  private <T> T await(CompletableFuture<T> result) {
    return Request.await(tasks.done(result));
  }
}
