package dev.varve.server.redis.partition;

import static java.util.Objects.requireNonNullElseGet;

import dev.varve.kv.Store;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.command.Args;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The data of one shard on this node, with its slots and its locks.
///
/// @threads the shard's thread only, except [#handle], [#dryRun] and [#summary]
public final class Partition {
  private static final long PIN_IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /// A larger request gets its own batch, so that its rejection fails no other command.
  private static final int SHARED_BATCH_BYTES = 64 << 10;

  /// What the leader reports about the shard.
  ///
  /// @param unfinished the transactions that it still takes part in
  public record Summary(
      long keys, long commandsPerSecond, List<LayoutStatus.HotKey> hotKeys, int unfinished) {}

  /// The results of a [#dryRun], and the keyspace events that it would have caused.
  public record Rehearsal(List<Operation.Result> results, List<KeyEvent> events) {}

  final Host host;
  final Ownership ownership;
  final Participant participant;

  /// Less than the limit of a batch, since a committed intent must fit into one.
  final long intentBytesMax;

  final ClientLatency latency;

  private final int id;
  private final Store store;
  private final Shard shard;
  private final Committer committer;
  private final Databases databases;
  private final Transfer transfer;
  private final Responses responses;
  private final Stamps stamps = new Stamps();
  private final Load load = new Load();
  private final Map<UUID, Image> pins = new HashMap<>();
  private volatile @Nullable Summary summary;
  private long loadedAt = -1;
  private long generation;
  private boolean closed;

  /// Opens the tables.
  ///
  /// @param readBytesMax the most data that one command may hold in memory
  public Partition(
      int id, Store store, Shard shard, Committer committer, Host host, long readBytesMax) {
    this.id = id;
    this.store = store;
    this.shard = shard;
    this.committer = committer;
    this.host = host;
    latency = requireNonNullElseGet(committer.latency(), ClientLatency::new);
    intentBytesMax = Math.min(24 << 20, store.options().memory().bytes() / 20);
    databases =
        new Databases(
            shard.view(), new DataUpgrade(), new Changes(host.listener(shard)), readBytesMax);
    ownership = new Ownership(shard.view(), id);
    TransactionHost surroundings = new TransactionHost(this);
    responses = new Responses(surroundings);
    participant = new Participant(id, shard.view(), databases, ownership, surroundings);
    transfer =
        new Transfer(
            databases,
            ownership,
            new Migrations(),
            Transfer.Sizes.of(Math.min(store.options().memory().bytes() / 128, readBytesMax / 8)));
    databases.reserve(key -> !isAvailable(key));
    // Transactions across shards roll back their trial runs, which makes a log be replayed.
    databases.limitLiveValues(256 << 10, 8 << 20);
  }

  private final class Migrations implements Transfer.Surroundings {
    @Override
    public boolean isLocked(IntPredicate slots) {
      return participant.holdsAny(slots);
    }

    @Override
    public boolean isFlushing() {
      return participant.isFlushing();
    }

    @Override
    public void servedSlotsChanged(boolean gaveUp) {
      if (gaveUp) {
        host.slotsMoved();
      }
      host.keysReleased();
    }
  }

  private final class Changes implements KeyListener {
    private final KeyListener server;

    Changes(KeyListener server) {
      this.server = server;
    }

    @Override
    public void flushedEmpty() {
      server.flushedEmpty();
    }

    @Override
    public boolean wants(EventClass type) {
      return server.wants(type);
    }

    @Override
    public void announced(KeyEvent event) {
      server.announced(event);
    }

    @Override
    public void changed(int database, byte[] key) {
      stamps.changed(database, key);
      server.changed(database, key);
    }

    @Override
    public void replaced(int database) {
      stamps.replaced(database);
      server.replaced(database);
    }
  }

  public int id() {
    return id;
  }

  public Shard shard() {
    return shard;
  }

  public Databases databases() {
    return databases;
  }

  public Stamps stamps() {
    return stamps;
  }

  public Load load() {
    return load;
  }

  /// Counts a client's command. For a sample of them, notes the key and the wait for the commit.
  public void count(byte[] key) {
    if (load.count()) {
      load.sample(key);
      long began = System.nanoTime();
      shard.afterCommit(_ -> latency.record(began, System.nanoTime()));
    }
  }

  /// Returns the latest report, or null unless this node leads.
  public @Nullable Summary summary() {
    return summary;
  }

  /// Returns the error for a command that would read keys which it does not name.
  public static CommandException patternsUnsupported() {
    return CommandException.error("patterns that name other keys are not supported across shards");
  }

  static NotCommittedException notLeader() {
    return new NotCommittedException("a shard's leader changed");
  }

  /// Makes the data usable for the current task.
  public void enter() {
    shard.enter();
    if (loadedAt != shard.view().discards()) {
      loadedAt = shard.view().discards();
      Ownership.Move move = ownership.move();
      ownership.load();
      participant.load();
      // A copy survives the writes that a full shard rejects. A page that saw one fails with it.
      if (generation != shard.generation() || !move.equals(ownership.move())) {
        generation = shard.generation();
        transfer.dropCopy();
      }
      stamps.replaced(0);
    }
  }

  /// Returns whether this node leads the shard, and if so enters it.
  public boolean leads() {
    if (closed || !host.sharding().leads(id, committer.term())) {
      return false;
    }
    enter();
    return host.sharding().leads(id, shard.term());
  }

  /// Like [#leads] for a task that has entered the shard, but returns false where that would have
  /// to load its state, which can wake sessions.
  public boolean stillLeads() {
    return !closed
        && loadedAt == shard.view().discards()
        && host.sharding().leads(id, shard.term());
  }

  /// Returns whether the shard owns the slot and admits commands for it.
  public boolean serves(int slot) {
    return ownership.serves(slot);
  }

  /// Returns whether the shard serves the key and no transaction holds it.
  public boolean isAvailable(byte[] key) {
    return serves(Slots.of(key)) && !participant.holds(key);
  }

  /// Returns whether a transaction holds any key.
  public boolean hasLocks() {
    return !participant.locks.isEmpty();
  }

  /// Returns whether the shard is the first, and has never taken part in a migration.
  public boolean ownsEverything() {
    return id == 0 && ownership.move().attempt() == 0;
  }

  /// Answers a request whose kind and shard have been read.
  public CompletableFuture<byte[]> handle(Request kind, Packet.Reader in, int bytes) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    if (kind == Request.STEP) {
      long began = System.nanoTime();
      var _ = response.thenRun(() -> latency.record(began, System.nanoTime()));
    }
    shard.execute(() -> {
      if (kind == Request.STEP && leads()) {
        host.makeRoom(this);
      }
      if (bytes > SHARED_BATCH_BYTES && leads()) {
        shard.submit();
      }
      if (leads()) {
        responses.guarded(response, () -> dispatch(kind, in, response));
      } else {
        response.complete(Request.retry(String.valueOf(notLeader().getMessage())));
      }
    });
    return response;
  }

  private void dispatch(Request kind, Packet.Reader in, CompletableFuture<byte[]> response) {
    switch (kind) {
      case STEP, FINISH, RESOLVE, HEARTBEAT, IN_DOUBT -> participant.handle(kind, in, response);
      case PIN -> {
        UUID transaction = participant.require(in.id()).id;
        boolean keep = in.flag();
        if (keep) {
          Image.requireMergeable(store, id);
        }
        pin(transaction, keep, response);
      }
      case PINNED_PAGE -> {
        Image pin = pins.get(in.id());
        if (pin == null) {
          throw notLeader();
        }
        response.complete(Request.done().bytes(pin.nextPage()).toBytes());
      }
      case PUBLISH ->
          responses.respond(
              response,
              Request.done()
                  .reply(host.publish(new Args(in.list(in::bytes).toArray(byte[][]::new)))));
      case UNPIN -> {
        Optional.ofNullable(pins.remove(in.id())).ifPresent(Image::close);
        response.complete(Request.done().toBytes());
      }
      default -> {
        databases.begin(System.currentTimeMillis());
        // Only a page adds data. A full shard must be able to give slots away.
        Packet result =
            kind == Request.WRITE_PAGE
                ? transfer.handle(kind, in)
                : shard.view().removing(true, () -> transfer.handle(kind, in));
        responses.respond(response, result.integer(latency.slowdown(System.nanoTime())));
      }
    }
  }

  /// The store has all writes from before the lock once the open batch has committed.
  private void pin(UUID transaction, boolean keep, CompletableFuture<byte[]> response) {
    shard.afterCommit(failure ->
        shard.execute(() -> {
          if (failure != null || !leads()) {
            response.complete(Request.retry(String.valueOf(notLeader().getMessage())));
            return;
          }
          long index = host.sharding().appliedIndex(id);
          Image image = new Image(store, id, store.snapshot());
          response.complete(
              Request.done().number(index).bytes(image.slots().toByteArray()).toBytes());
          if (keep) {
            pins.put(transaction, image);
          } else {
            image.close();
          }
        }));
  }

  /// Runs `task` after the waiting ones.
  void later(Runnable task) {
    shard.execute(() -> {
      if (!closed) {
        enter();
        task.run();
      }
    });
  }

  /// Runs operations on any replica and undoes them. They must first overwrite the keys they read.
  public CompletableFuture<Rehearsal> dryRun(List<Operation> operations, boolean resp3) {
    return CompletableFuture.supplyAsync(
        () -> {
          enter();
          Hold hold = new Hold(Hold.DRY_RUN, id, List.of(), System.currentTimeMillis());
          List<Operation.Result> results =
              new Interpreter(this, hold, resp3).tentatively(operations);
          return new Rehearsal(results, hold.effects.events());
        },
        shard);
  }

  /// Does the periodic work.
  public void tick() {
    load.tick();
    pins.values()
        .removeIf(pin -> {
          boolean idle = System.nanoTime() - pin.usedAt > PIN_IDLE_NANOS;
          if (idle) {
            pin.close();
          }
          return idle;
        });
    if (!leads()) {
      if (summary != null) {
        summary = null;
        enter(); // Fails the requests that wait for locks.
      }
      return;
    }
    participant.tick(host.sharding().writeRefusal() == null);
    databases.begin(System.currentTimeMillis());
    long keys =
        IntStream.range(0, Databases.COUNT).mapToLong(index -> databases.get(index).size()).sum();
    summary = new Summary(keys, load.commandsPerSecond, load.hotKeys, participant.unfinished());
    shard.endCommand();
  }

  /// Ends all use of the store by this object.
  public void close() {
    closed = true;
    participant.locks.clear();
    pins.values().forEach(Image::close);
    pins.clear();
  }
}
