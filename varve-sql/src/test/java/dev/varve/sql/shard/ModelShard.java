package dev.varve.sql.shard;

import dev.varve.simulation.Node;
import dev.varve.sql.txn.LockMode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Drives a real [ApplyOrder] over a map, as `Branch` and `ShardCommits` do over a database.
@NullMarked
final class ModelShard extends ModelLeader
    implements ApplyOrder.Views<Map<Integer, List<Integer>>> {
  private static final Duration SWEEP = Duration.ofMillis(300);

  private ApplyOrder<Map<Integer, List<Integer>>> order = new ApplyOrder<>(Tick.ZERO, this);
  private final Set<Integer> ofDeputies = new HashSet<>();
  private final Map<Integer, Claim> claims = new TreeMap<>();
  private long generation;
  private int views;
  private CompletableFuture<?> lastAlone = CompletableFuture.completedFuture(true);

  ModelShard(CommitScenario cluster, Node node, int shard, State state) {
    super(cluster, node, shard, state);
  }

  @Override
  public Map<Integer, List<Integer>> take() {
    return share(rows());
  }

  @Override
  public Map<Integer, List<Integer>> share(Map<Integer, List<Integer>> view) {
    views++;
    return view;
  }

  @Override
  public void release(Map<Integer, List<Integer>> view) {
    views--;
  }

  boolean isIdle() {
    return open
        && views == 0
        && order.isIdle()
        && state.intents.isEmpty()
        && parts.isEmpty()
        && ofDeputies.isEmpty();
  }

  @Override
  void lead() {
    while (!state.intents.isEmpty() && !attempt(this::recover)) {
      require(!ended);
      node.sleep(SWEEP);
    }
    order = new ApplyOrder<>(state.horizon, this);
    generation = state.horizon.generation();
    open = true;
    while (!ended) {
      node.sleep(SWEEP);
      flush();
      if (!order.isIdle()) {
        attempt(() -> follow(ask()));
      }
      List.copyOf(parts.keySet()).stream()
          .filter(id -> !cluster.running.contains(id) && !ofDeputies.contains(id))
          .forEach(this::end);
    }
  }

  private Agenda ask() {
    return node.await(
        cluster.<Agenda>call(
            node, 0, (leader, reply) -> reply.complete(((ModelCoordinator) leader).agenda(shard))));
  }

  private void recover() {
    List<Tick> ids = List.copyOf(state.intents.keySet());
    Agenda agenda = ask();
    require(agenda.resolves(ids));
    Tick horizon = agenda.horizonAfter(ids, state.horizon);
    for (Tick id : ids) {
      var writes = state.intents.getOrDefault(id, Map.of());
      write(() -> entry(id, agenda.hasCommitted(id) ? writes : Map.of(), horizon));
    }
  }

  private static Consumer<State> entry(Tick id, Map<Integer, List<Integer>> writes, Tick horizon) {
    return replica -> {
      replica.rows.putAll(writes);
      replica.intents.remove(id);
      replica.horizon = horizon;
    };
  }

  Tick answer(Agenda agenda) {
    follow(agenda);
    if (order.mustFence()) {
      storeHorizon();
    }
    return order.appliedThrough();
  }

  void follow(Agenda agenda) {
    generation = Math.max(generation, agenda.at().generation());
    require(generation == agenda.at().generation());
    order.follow(agenda);
  }

  private void reach(Tick tick) {
    node.await(order.reach(tick));
    cluster.dawdle(node);
  }

  Map<Integer, List<Integer>> viewAt(Tick snapshot) {
    reach(snapshot);
    Map<Integer, List<Integer>> view = order.read(snapshot);
    if (view == null) {
      throw new Rejected();
    }
    release(view);
    return view;
  }

  /// Waits for the deputies whose claims conflict with a barrier, as `Claims` does.
  void awaitClaims(Barrier barrier, Tick raised) {
    var _ = order.revoke(raised);
    while (claims.values().stream().anyMatch(claim -> barrier.excludes(claim))) {
      require(!ended);
      node.sleep(Duration.ofMillis(20));
    }
    confirm();
  }

  private static Claim claimOf(int key) {
    return new Claim(key, Map.of(1, LockMode.ROW_EXCLUSIVE));
  }

  List<Integer> run(int transaction, Tick snapshot, int key, boolean writes) {
    List<Integer> value = access(transaction, viewAt(snapshot), key, writes);
    if (!writes) {
      if (parts.get(transaction).writes.isEmpty() || order.mustFence()) {
        confirmReads();
      } else {
        confirm();
      }
    }
    return value;
  }

  void confirmReads() {
    if (order.mustStoreHorizon()) {
      storeHorizon();
    } else {
      confirm();
    }
  }

  /// Reads or writes some keys in one statement of a deputy, as `PermittedWork` does.
  void transact(List<Integer> keys, boolean writes) {
    History.Transaction record = cluster.history.begin();
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    ofDeputies.add(record.id);
    try {
      boolean committed =
          attempt(
              () -> {
                Tick permit = permit(keys, writes);
                Map<Integer, List<Integer>> view = node.await(order.capture());
                release(view);
                require(order.permits(permit));
                keys.forEach(key -> record.reads.put(key, access(record.id, view, key, writes)));
                if (writes) {
                  claims.put(record.id, claimOf(keys.getFirst()));
                  record.writes.addAll(keys);
                  if (cluster.simulation.chance(0.5)) {
                    // A slow statement lets a validation or a move pass its permit.
                    int steps = cluster.simulation.random().nextInt(2, 60);
                    boolean endsWhenRevoked = cluster.simulation.chance(0.7);
                    while (steps-- > 0 && (!endsWhenRevoked || order.permits(permit))) {
                      node.sleep(Duration.ofMillis(5));
                    }
                  }
                  if (cluster.simulation.chance(0.2)) {
                    handOver(record, permit);
                  } else {
                    finish(record.id, keys.size(), part -> commitPermitted(part, permit, finished));
                  }
                } else {
                  confirmReads();
                }
              });
      cluster.history.end(record, committed ? History.Outcome.COMMITTED : History.Outcome.UNKNOWN);
    } finally {
      ofDeputies.remove(record.id);
      claims.remove(record.id);
      end(record.id);
      finished.complete(true);
    }
  }

  /// Moves the session to the coordinator, which commits its transaction.
  private void handOver(History.Transaction record, Tick permit) {
    require(
        node.await(
            cluster.<Boolean>call(
                node,
                0,
                (leader, reply) ->
                    reply.complete(((ModelCoordinator) leader).adopt(record, shard, permit)))));
  }

  /// Gives up a claim, for which the coordinator has taken a lock. Returns false if it is lost.
  boolean adopted(int transaction, Tick permit) {
    return claims.remove(transaction) != null && permit.generation() == generation;
  }

  private Tick permit(List<Integer> keys, boolean writes) {
    ModelCoordinator.Issued permit =
        node.await(
            cluster.<ModelCoordinator.Issued>call(
                node,
                0,
                (leader, reply) -> reply.complete(((ModelCoordinator) leader).permit(shard))));
    Agenda agenda = permit.agenda();
    follow(agenda);
    for (int key : keys) {
      require(CommitScenario.shardOf(key, permit.places()) == shard);
      Claim claim = writes ? claimOf(key) : new Claim(key, Map.of(1, LockMode.ACCESS_SHARE));
      require(permit.barriers().stream().noneMatch(barrier -> barrier.excludes(claim)));
    }
    cluster.dawdle(node);
    return agenda.at();
  }

  private void commitPermitted(Part part, Tick permit, CompletableFuture<Boolean> finished) {
    reach(permit);
    if (order.enter(permit, finished)) {
      cluster.dawdle(node);
      commitAlone(part, permit, order::admitEntered);
    } else {
      Tick next = permit(List.of(), true);
      require(next.generation() == permit.generation());
      commitPermitted(part, next, finished);
    }
  }

  private void storeHorizon() {
    requireReserve();
    Tick horizon = order.horizon();
    write(() -> entry(Tick.ZERO, Map.of(), order.horizon()));
    order.stored(horizon);
  }

  void end(int transaction) {
    parts.computeIfPresent(transaction, (_, part) -> part.committing ? part : null);
  }

  /// Runs the last step of a part, which must have all of its keys.
  void finish(int transaction, long keys, Consumer<Part> step) {
    Part part = parts.getOrDefault(transaction, new Part());
    require(part.reads.size() + part.shared.size() + part.writes.size() == keys);
    part.committing = true;
    try {
      step.accept(part);
    } finally {
      parts.remove(transaction);
    }
  }

  void validateOnly(Part part, Agenda agenda) {
    node.await(order.revoke(agenda.at()));
    reach(agenda.at());
    locked(() -> validate(part));
    confirm();
  }

  void commitAlone(Part part, Tick id) {
    reach(id);
    commitAlone(part, id, order::admit);
  }

  private void commitAlone(Part part, Tick id, Predicate<Tick> admission) {
    locked(
        () -> {
          validate(part);
          require(admission.test(id));
          if (cluster.isFull(shard)) {
            order.replicated(id);
            throw new Rejected();
          }
          lastAlone = submit(entry(Tick.ZERO, part.writes, order.horizon()));
        });
    drain();
    order.replicated(id);
  }

  void prepare(Part part, Tick id, boolean keyed, Agenda agenda, Runnable vote) {
    if (!part.reads.isEmpty()) {
      node.await(order.revoke(agenda.at()));
    }
    if (!keyed || !part.reads.isEmpty()) {
      reach(agenda.at());
    }
    if (keyed) {
      vote(part, id, cluster.simulation.chance(0.9), vote, this::write);
    } else {
      locked(() -> vote(part, id, false, vote, entry -> node.await(submit(entry.get()))));
    }
  }

  private void vote(
      Part part,
      Tick id,
      boolean early,
      Runnable vote,
      Consumer<Supplier<Consumer<State>>> writer) {
    writer.accept(
        () -> {
          requireSpace();
          validate(part);
          return replica -> replica.intents.put(id, part.writes);
        });
    CompletableFuture<Boolean> outcome = order.prepare(id);
    vote.run();
    if (node.await(outcome)) {
      cluster.dawdle(node);
      requireReserve();
      CompletableFuture<Boolean> stored = new CompletableFuture<>();
      if (early) {
        locked(() -> submitLater(entry(id, part.writes, order.horizon()), stored));
        node.await(lastAlone);
        pending.put(id, part.writes);
      } else {
        writer.accept(() -> entry(id, part.writes, order.horizon()));
        stored.complete(true);
      }
      order.applied(id, stored);
      cluster.mayStrike();
    } else {
      writer.accept(() -> replica -> replica.intents.remove(id));
    }
  }
}
