package dev.varve.server.redis.partition;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// A shard's side of two-phase commit.
///
/// A transaction first registers with its *home* shard, in the leader's memory. The other shards
/// then replicate intents, and the home replicates the decision with its own writes. It does so
/// only while the registration exists, so a home that has neither knows that the transaction
/// aborted.
///
/// @threads the shard's; it has no thread, socket or clock of its own
public final class Participant {
  /// A transaction is abandoned when its coordinator has been silent for this long.
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final byte INTENT = 'i';
  private static final byte DECISION = 'c';

  /// What a participant needs from its shard, besides the data.
  public interface Surroundings extends Responses.Batch {
    long nanoTime();

    long currentTimeMillis();

    Sharding sharding();

    /// Returns whether this node believes that it leads the shard.
    boolean leads();

    /// Runs a task after the waiting ones. Any thread may call it.
    void later(Runnable task);

    /// Runs a step's operations in [Hold#record], and undoes their writes.
    List<Operation.Result> evaluate(Hold hold, Step step);

    /// Returns whether a full disk rejects the operation.
    boolean canAddData(Operation operation);

    /// Runs work whose writes may use the reserve of a full disk.
    void evenIfFull(Runnable work);

    /// Reports that a transaction has its locks.
    void keysLocked(List<byte[]> keys);

    /// See [Host#keysReleased].
    void keysReleased();
  }

  /// A commit that the other shards must learn of.
  private final class Decision {
    final List<Integer> others;
    final long millis = host.currentTimeMillis();
    CompletableFuture<?> delivery;

    Decision(List<Integer> others, CompletableFuture<?> delivery) {
      this.others = others;
      this.delivery = delivery;
    }
  }

  final Locks locks = new Locks();
  private final int shardId;
  private final Databases databases;
  private final Ownership ownership;
  private final Surroundings host;
  private final Responses responses;
  private final Table table;
  private final Map<UUID, Hold> holds = new LinkedHashMap<>();
  private final Map<UUID, Decision> decisions = new LinkedHashMap<>();

  public Participant(
      int shardId, View view, Databases databases, Ownership ownership, Surroundings host) {
    this.shardId = shardId;
    this.databases = databases;
    this.ownership = ownership;
    this.host = host;
    responses = new Responses(host);
    table = table(view);
  }

  static Table table(View view) {
    return view.table("transactions", KeyspaceOptions.of(EngineKind.RBTREE));
  }

  private static byte[] key(byte kind, UUID id) {
    return new Packet().code(kind).id(id).toBytes();
  }

  /// Forgets what was only in memory.
  public void load() {
    locks.clear();
    holds.clear();
    decisions.clear();
    for (Hold hold : intents(table, host.currentTimeMillis())) {
      hold.heardAt = host.nanoTime() - SILENCE_NANOS;
      holds.put(hold.id, hold);
      var _ = locks.tryLock(hold);
    }
    try (Scan scan = table.scan(KeyRange.prefix(new byte[] {DECISION}), false)) {
      while (scan.next()) {
        Packet.Reader in = new Packet.Reader(scan.value());
        decisions.put(
            idOf(scan.key()),
            new Decision(
                in.list(in::integer), CompletableFuture.failedFuture(Partition.notLeader())));
      }
    }
  }

  static List<Hold> intents(Table table, long millis) {
    List<Hold> found = new ArrayList<>();
    try (Scan scan = table.scan(KeyRange.prefix(new byte[] {INTENT}), false)) {
      while (scan.next()) {
        found.add(Hold.ofIntent(idOf(scan.key()), scan.value(), millis));
      }
    }
    return found;
  }

  static byte[] intentKey(UUID id) {
    return key(INTENT, id);
  }

  static boolean hasCommitted(Table table, UUID id) {
    return table.get(key(DECISION, id)) != null;
  }

  private static UUID idOf(byte[] key) {
    return new Packet.Reader(Arrays.copyOfRange(key, 1, key.length)).id();
  }

  /// Returns whether a transaction has locked the key.
  public boolean holds(byte[] key) {
    return locks.isLocked(key);
  }

  /// Returns whether a transaction has locked a key in one of the slots.
  public boolean holdsAny(IntPredicate slots) {
    return locks.anyWithin(slots);
  }

  boolean isFlushing() {
    return holds.values().stream().anyMatch(hold -> hold.flushed != 0);
  }

  /// Returns the number of open transactions and undelivered decisions.
  public int unfinished() {
    return holds.size() + decisions.size();
  }

  Hold require(UUID id) {
    Hold hold = holds.get(id);
    if (hold == null) {
      throw new NotCommittedException("a shard's leader changed, or the transaction timed out");
    }
    return hold;
  }

  /// Answers a request of the protocol, within [Responses#guarded].
  public void handle(Request kind, Packet.Reader in, CompletableFuture<byte[]> response) {
    switch (kind) {
      case STEP -> step(Step.read(in), response);
      case FINISH -> {
        finish(in.id(), in.flag());
        // The keys are free already, and a command that reads them commits with or after this.
        responses.respondLate(response, Request.done());
      }
      case RESOLVE -> responses.respond(response, resolve(in.id()));
      case HEARTBEAT -> {
        require(in.id()).heardAt = host.nanoTime();
        response.complete(Request.done().toBytes());
      }
      case IN_DOUBT -> responses.respond(response, inDoubt());
      default -> throw new IllegalArgumentException("not part of a transaction: " + kind);
    }
  }

  private void step(Step step, CompletableFuture<byte[]> response) {
    if (step.first()) {
      holds.put(step.id(), new Hold(step.id(), step.home(), step.keys(), host.currentTimeMillis()));
    }
    Hold hold = require(step.id());
    hold.heardAt = host.nanoTime();
    if (step.end() == Step.End.REGISTER) {
      response.complete(Request.done().toBytes());
    } else if (hold.locked) {
      proceed(hold, step, response);
    } else if (locks.tryLock(hold)) {
      granted(hold, step, response);
    } else {
      locks.await(
          hold,
          granted -> {
            if (granted) {
              responses.guarded(response, () -> granted(hold, step, response));
            } else {
              response.complete(Request.retry("the transaction lost its place in a queue"));
            }
          });
    }
  }

  private void granted(Hold hold, Step step, CompletableFuture<byte[]> response) {
    if (host.sharding().isSealed(shardId)) {
      drop(hold);
      throw new NotCommittedException("the standby is applying changes");
    }
    if (!host.leads() || !hold.keys.stream().allMatch(key -> ownership.serves(Slots.of(key)))) {
      drop(hold);
      throw new NotCommittedException("a slot is moving");
    }
    host.keysLocked(hold.keys);
    proceed(hold, step, response);
  }

  private void proceed(Hold hold, Step step, CompletableFuture<byte[]> response) {
    hold.addsData |= step.operations().stream().anyMatch(host::canAddData);
    if (hold.addsData) {
      run(hold, step, response);
    } else {
      host.evenIfFull(() -> run(hold, step, response));
    }
  }

  private void run(Hold hold, Step step, CompletableFuture<byte[]> response) {
    Packet out = Request.done();
    try {
      out.list(host.evaluate(hold, step), result -> result.writeTo(out));
      if (out.size() > Request.BYTES_MAX) {
        throw new LimitException("a shard's replies to one transaction exceed 64 MiB");
      }
      if (step.end() != Step.End.RELEASE) {
        hold.effects.reserveIds(databases);
      }
      if (step.end() == Step.End.PREPARE) {
        table.put(key(INTENT, hold.id), hold.toIntent());
        hold.prepared = true;
        reachedAfterCommit("prepared");
      } else if (step.end() == Step.End.COMMIT) {
        commit(hold, step.others());
      }
    } catch (RuntimeException | Error e) {
      drop(hold);
      throw e;
    }
    if (step.end() == Step.End.KEEP) {
      response.complete(out.toBytes());
      return;
    }
    if (step.end() == Step.End.RELEASE) {
      responses.respondToRead(response, out);
    } else {
      responses.respond(response, out);
    }
    if (!hold.prepared) {
      drop(hold);
    }
  }

  private void commit(Hold hold, List<Integer> others) {
    databases.begin(hold.millis);
    hold.applyTo(databases);
    if (others.isEmpty()) {
      return;
    }
    host.sharding().reached("deciding");
    Packet value = new Packet();
    table.put(key(DECISION, hold.id), value.list(others, value::integer).toBytes());
    reachedAfterCommit("decided");
    decisions.put(hold.id, new Decision(others, deliver(hold.id, others)));
  }

  /// Reports a commit to the other shards, once the open batch is durable.
  private CompletableFuture<?> deliver(UUID id, List<Integer> others) {
    Sharding sharding = host.sharding();
    CompletableFuture<Boolean> durable = new CompletableFuture<>();
    host.afterCommit(failure -> {
      var _ =
          failure == null ? durable.complete(true) : durable.completeExceptionally(failure.cause());
    });
    return durable.thenCompose(_ ->
        CompletableFuture.allOf(
            others.stream()
                .filter(shard -> !sharding.isDeleted(shard))
                .map(shard -> Request.send(sharding, Request.FINISH.to(shard).id(id).flag(true)))
                .toArray(CompletableFuture<?>[]::new)));
  }

  /// Ends a transaction. Doing so again has no effect.
  private void finish(UUID id, boolean committed) {
    Hold hold = holds.get(id);
    if (hold == null) {
      return;
    }
    if (hold.prepared) {
      host.sharding().reached("finishing");
      if (committed) {
        // Rejecting this would only keep the keys locked: the outcome is decided.
        databases.begin(hold.millis);
        host.evenIfFull(() -> hold.applyTo(databases));
      }
      table.delete(key(INTENT, id));
      reachedAfterCommit("finished");
    }
    drop(hold);
  }

  /// Reports a step of the protocol once the open batch has committed.
  private void reachedAfterCommit(String step) {
    host.afterLateCommit(failure -> {
      if (failure == null) {
        host.sharding().reached(step);
      }
    });
  }

  /// Commands that wait for the keys run before the next transaction gets them.
  private void drop(Hold hold) {
    holds.remove(hold.id);
    locks.release(hold);
    host.keysReleased();
    if (!holds.isEmpty()) {
      host.later(this::grant);
    }
  }

  private void grant() {
    if (locks.grantNext()) {
      host.later(this::grant);
    }
  }

  /// Returns whether the transaction is decided, and whether it committed.
  private Packet resolve(UUID id) {
    return Request.done().flag(!holds.containsKey(id)).flag(decisions.containsKey(id));
  }

  private Packet inDoubt() {
    List<Reply> items = new ArrayList<>();
    holds.values().stream()
        .filter(hold -> hold.prepared)
        .forEach(hold -> items.add(describe(hold.id, "prepared", hold.home, hold.millis)));
    decisions.forEach((id, each) -> items.add(describe(id, "committed", shardId, each.millis)));
    return Request.done().reply(Reply.array(items));
  }

  private Reply describe(UUID id, String state, int home, long since) {
    return Reply.array(
        Reply.bulk(id.toString()),
        Reply.of(shardId),
        Reply.bulk(state),
        Reply.of(home),
        Reply.of(host.currentTimeMillis() - since));
  }

  /// On the leader, finishes the work of silent coordinators and forgets delivered decisions.
  public void tick(boolean mayWrite) {
    for (Hold hold : List.copyOf(holds.values())) {
      boolean silent = host.nanoTime() - hold.heardAt >= SILENCE_NANOS;
      if (silent && !hold.prepared) {
        drop(hold);
      } else if (silent
          && mayWrite
          && (!hold.resolving || host.nanoTime() - hold.askedAt >= SILENCE_NANOS)) {
        askHome(hold);
      }
    }
    for (UUID id : mayWrite ? List.copyOf(decisions.keySet()) : List.<UUID>of()) {
      Decision decision = requireNonNull(decisions.get(id));
      if (decision.delivery.isCompletedExceptionally()) {
        decision.delivery = deliver(id, decision.others);
      } else if (decision.delivery.isDone()) {
        table.delete(key(DECISION, id));
        decisions.remove(id);
      }
    }
  }

  private void askHome(Hold hold) {
    Sharding sharding = host.sharding();
    if (sharding.isDeleted(hold.home)) {
      finish(hold.id, false);
      return;
    }
    hold.resolving = true;
    hold.askedAt = host.nanoTime();
    var _ =
        Request.send(sharding, Request.RESOLVE.to(hold.home).id(hold.id))
            .whenComplete((in, error) ->
                host.later(() -> {
                  hold.resolving = false;
                  if (error == null && in.flag() && host.leads()) {
                    finish(hold.id, in.flag());
                  }
                }));
  }
}
