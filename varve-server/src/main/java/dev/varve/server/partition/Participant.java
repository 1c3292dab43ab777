package dev.varve.server.partition;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.shard.NotCommittedException;
import dev.varve.server.shard.Scan;
import dev.varve.server.shard.Table;
import dev.varve.server.shard.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A shard's side of two-phase commit.
///
/// A transaction first registers with its *home* shard, in the leader's memory. The other shards
/// then replicate intents, and the home replicates the decision with its own writes. It does so
/// only while the registration exists, so a home that has neither knows that the transaction
/// aborted.
final class Participant {
  /// A transaction is abandoned when its coordinator has been silent for this long.
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final byte INTENT = 'i';
  private static final byte DECISION = 'c';

  /// A commit that the other shards must learn of.
  private static final class Decision {
    final List<Integer> others;
    final long millis = System.currentTimeMillis();
    CompletableFuture<?> delivery;

    Decision(List<Integer> others, CompletableFuture<?> delivery) {
      this.others = others;
      this.delivery = delivery;
    }
  }

  final Locks locks = new Locks();
  private final Partition partition;
  private final Table table;
  private final Map<UUID, Hold> holds = new LinkedHashMap<>();
  private final Map<UUID, Decision> decisions = new LinkedHashMap<>();

  Participant(Partition partition) {
    this.partition = partition;
    table = table(partition.shard().view());
  }

  static Table table(View view) {
    return view.table("transactions", KeyspaceOptions.of(EngineKind.RBTREE));
  }

  private static byte[] key(byte kind, UUID id) {
    return new Packet().code(kind).id(id).toBytes();
  }

  /// Forgets what was only in memory.
  void load() {
    locks.clear();
    holds.clear();
    decisions.clear();
    for (Hold hold : intents(table)) {
      hold.heardAt -= SILENCE_NANOS;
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

  static List<Hold> intents(Table table) {
    List<Hold> found = new ArrayList<>();
    try (Scan scan = table.scan(KeyRange.prefix(new byte[] {INTENT}), false)) {
      while (scan.next()) {
        found.add(Hold.ofIntent(idOf(scan.key()), scan.value()));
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

  boolean isFlushing() {
    return holds.values().stream().anyMatch(hold -> hold.flushed != 0);
  }

  int unfinished() {
    return holds.size() + decisions.size();
  }

  Hold require(UUID id) {
    Hold hold = holds.get(id);
    if (hold == null) {
      throw new NotCommittedException("a shard's leader changed, or the transaction timed out");
    }
    return hold;
  }

  void step(Step step, CompletableFuture<byte[]> response) {
    if (step.first()) {
      holds.put(step.id(), new Hold(step.id(), step.home(), step.keys()));
    }
    Hold hold = require(step.id());
    hold.heardAt = System.nanoTime();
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
              partition.guarded(response, () -> granted(hold, step, response));
            } else {
              response.complete(Request.retry("the transaction lost its place in a queue"));
            }
          });
    }
  }

  private void granted(Hold hold, Step step, CompletableFuture<byte[]> response) {
    if (partition.host.sharding().isSealed(partition.id())) {
      drop(hold);
      throw new NotCommittedException("the standby is applying changes");
    }
    if (!partition.leads()
        || !hold.keys.stream().allMatch(key -> partition.serves(Slots.of(key)))) {
      drop(hold);
      throw new NotCommittedException("a slot is moving");
    }
    if (partition.load().count() && !hold.isExclusive()) {
      partition.load().sample(hold.keys.get(ThreadLocalRandom.current().nextInt(hold.keys.size())));
    }
    proceed(hold, step, response);
  }

  private void proceed(Hold hold, Step step, CompletableFuture<byte[]> response) {
    hold.addsData |= step.operations().stream().anyMatch(this::canAddData);
    if (hold.addsData) {
      run(hold, step, response);
    } else {
      evenIfFull(() -> run(hold, step, response));
    }
  }

  private boolean canAddData(Operation operation) {
    return switch (operation.kind()) {
      case COMMAND, QUIET_COMMAND -> partition.host.canAddData(operation.args());
      case STAMP, CHECK, FLUSH, EVENT -> false;
    };
  }

  /// Runs work whose writes may use the reserve of a full disk.
  private void evenIfFull(Runnable work) {
    var _ =
        partition
            .shard()
            .view()
            .removing(
                true,
                () -> {
                  work.run();
                  return true;
                });
  }

  private void run(Hold hold, Step step, CompletableFuture<byte[]> response) {
    Packet out = Request.done();
    try {
      out.list(
          new Interpreter(partition, hold, step.resp3()).tentatively(step.operations()),
          result -> result.writeTo(out));
      if (out.size() > Request.BYTES_MAX) {
        throw new LimitException("a shard's replies to one transaction exceed 64 MiB");
      }
      if (step.end() != Step.End.RELEASE) {
        hold.effects.reserveIds(partition.databases());
      }
      if (step.end() == Step.End.PREPARE) {
        table.put(key(INTENT, hold.id), hold.toIntent());
        hold.prepared = true;
        partition.afterCommit("prepared");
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
      partition.respondToRead(response, out);
    } else {
      partition.respond(response, out);
    }
    if (!hold.prepared) {
      drop(hold);
    }
  }

  private void commit(Hold hold, List<Integer> others) {
    partition.databases().begin(hold.millis);
    hold.applyTo(partition.databases());
    if (others.isEmpty()) {
      return;
    }
    partition.host.sharding().reached("deciding");
    Packet value = new Packet();
    table.put(key(DECISION, hold.id), value.list(others, value::integer).toBytes());
    partition.afterCommit("decided");
    decisions.put(hold.id, new Decision(others, deliver(hold.id, others)));
  }

  /// Reports a commit to the other shards, once the open batch is durable.
  private CompletableFuture<?> deliver(UUID id, List<Integer> others) {
    Sharding sharding = partition.host.sharding();
    CompletableFuture<Boolean> durable = new CompletableFuture<>();
    partition
        .shard()
        .afterCommit(
            failure -> {
              var _ =
                  failure == null
                      ? durable.complete(true)
                      : durable.completeExceptionally(failure.cause());
            });
    return durable.thenCompose(
        _ ->
            CompletableFuture.allOf(
                others.stream()
                    .filter(shard -> !sharding.isDeleted(shard))
                    .map(
                        shard -> Request.send(sharding, Request.FINISH.to(shard).id(id).flag(true)))
                    .toArray(CompletableFuture<?>[]::new)));
  }

  /// Ends a transaction. Doing so again has no effect.
  void finish(UUID id, boolean committed) {
    Hold hold = holds.get(id);
    if (hold == null) {
      return;
    }
    if (hold.prepared) {
      partition.host.sharding().reached("finishing");
      if (committed) {
        // Rejecting this would only keep the keys locked: the outcome is decided.
        partition.databases().begin(hold.millis);
        evenIfFull(() -> hold.applyTo(partition.databases()));
      }
      table.delete(key(INTENT, id));
      partition.afterCommit("finished");
    }
    drop(hold);
  }

  /// Commands that wait for the keys run before the next transaction gets them.
  private void drop(Hold hold) {
    holds.remove(hold.id);
    locks.release(hold);
    partition.host.keysReleased();
    if (!holds.isEmpty()) {
      partition.later(this::grant);
    }
  }

  private void grant() {
    if (locks.grantNext()) {
      partition.later(this::grant);
    }
  }

  /// Returns whether the transaction is decided, and whether it committed.
  Packet resolve(UUID id) {
    return Request.done().flag(!holds.containsKey(id)).flag(decisions.containsKey(id));
  }

  void heartbeat(UUID id) {
    require(id).heardAt = System.nanoTime();
  }

  Packet inDoubt() {
    List<Reply> items = new ArrayList<>();
    holds.values().stream()
        .filter(hold -> hold.prepared)
        .forEach(hold -> items.add(describe(hold.id, "prepared", hold.home, hold.millis)));
    decisions.forEach(
        (id, each) -> items.add(describe(id, "committed", partition.id(), each.millis)));
    return Request.done().reply(Reply.array(items));
  }

  private Reply describe(UUID id, String state, int home, long since) {
    return Reply.array(
        Reply.bulk(id.toString()),
        Reply.of(partition.id()),
        Reply.bulk(state),
        Reply.of(home),
        Reply.of(System.currentTimeMillis() - since));
  }

  /// On the leader, finishes the work of silent coordinators and forgets delivered decisions.
  void tick(boolean mayWrite) {
    for (Hold hold : List.copyOf(holds.values())) {
      boolean silent = System.nanoTime() - hold.heardAt >= SILENCE_NANOS;
      if (silent && !hold.prepared) {
        drop(hold);
      } else if (silent && mayWrite && !hold.resolving) {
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
    Sharding sharding = partition.host.sharding();
    if (sharding.isDeleted(hold.home)) {
      finish(hold.id, false);
      return;
    }
    hold.resolving = true;
    var _ =
        Request.send(sharding, Request.RESOLVE.to(hold.home).id(hold.id))
            .orTimeout(2, TimeUnit.SECONDS)
            .whenComplete(
                (in, error) ->
                    partition.later(
                        () -> {
                          hold.resolving = false;
                          if (error == null && in.flag() && partition.leads()) {
                            finish(hold.id, in.flag());
                          }
                        }));
  }
}
