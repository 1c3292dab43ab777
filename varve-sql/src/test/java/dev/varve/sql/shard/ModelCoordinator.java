package dev.varve.sql.shard;

import dev.varve.simulation.Node;
import dev.varve.sql.shard.History.Outcome;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Drives a real [Sequencer], [ShardOrder] and [CommitRound], as `BranchCommit` does.
@NullMarked
final class ModelCoordinator extends ModelLeader {
  private interface Step {
    void run(ModelShard target, Part part, Agenda agenda, Runnable earlyReply);
  }

  private final Sequencer sequencer;
  private final ShardOrder turns = new ShardOrder();

  ModelCoordinator(CommitScenario cluster, Node node, State state) {
    super(cluster, node, 0, state);
    sequencer = new Sequencer(cluster.simulation.chance(0.1) ? 2 : 100);
  }

  @Override
  void lead() {
    cluster.dawdle(node);
    long generation = Math.max(state.horizon.generation() + 1, node.currentTimeMillis());
    write(() -> replica -> replica.horizon = new Tick(generation, 0));
    sequencer.start(generation, state.decisions);
    BitSet shards = dataShards(List.of(1, 2));
    sequencer.inherit(shards);
    open = true;
    while (!ended && !shards.stream().allMatch(sequencer::isFenced)) {
      shards.stream().forEach(this::announce);
      node.sleep(Duration.ofMillis(50));
    }
  }

  private void announce(int target) {
    Agenda agenda = agenda(target);
    var _ =
        cluster
            .<Tick>call(
                node,
                target,
                (leader, reply) -> reply.complete(((ModelShard) leader).answer(agenda)))
            .thenAccept(through -> sequencer.acknowledge(target, through));
  }

  Agenda agenda(int target) {
    return Agenda.decode(sequencer.agenda(target).encode());
  }

  /// Answers as `Permits` does.
  Agenda permit(int target) {
    boolean races;
    Agenda agenda;
    try (ShardOrder.Turn turn =
        turns.request(ShardOrder.Kind.ONE_PHASE, dataShards(List.of(target)))) {
      node.await(turn.granted);
      races = sequencer.observe(state.decisions::containsKey);
      agenda = agenda(target);
    }
    if (races) {
      confirm();
    }
    return agenda;
  }

  /// Reads some keys and writes the first few of them. Returns whether that has committed.
  boolean transact(List<Integer> keys, int writes) {
    Run run = new Run();
    cluster.running.add(run.record.id);
    try {
      boolean committed = attempt(() -> run.perform(keys, writes));
      cluster.history.end(run.record, committed ? Outcome.COMMITTED : run.onFailure);
      return committed;
    } finally {
      cluster.running.remove(run.record.id);
      run.snapshot.close();
      parts.remove(run.record.id);
      dataShards(keys).stream().forEach(run::end);
    }
  }

  private static BitSet dataShards(Collection<Integer> keys) {
    BitSet shards = new BitSet();
    keys.forEach(key -> shards.set(CommitScenario.shardOf(key)));
    shards.clear(0);
    return shards;
  }

  private final class Run implements CommitRound.Effects {
    final History.Transaction record = cluster.history.begin();
    final Map<Integer, List<Integer>> view = Map.copyOf(state.rows);
    final Sequencer.Snapshot snapshot = sequencer.open(state.decisions::containsKey);
    final boolean keyed = cluster.simulation.chance(0.85);
    Outcome onFailure = Outcome.ABORTED;

    void perform(List<Integer> keys, int writes) {
      record.writes.addAll(keys.subList(0, writes));
      keys.forEach(key -> record.reads.put(key, read(key)));
      if (writes > 0) {
        snapshot.close();
        commit(keys.size() > writes);
        return;
      }
      if (cluster.simulation.chance(0.3)) {
        // As a stable function or another session does, possibly at another leader.
        node.sleep(cluster.simulation.millis(1, 1000));
        record.reads.forEach(
            (key, first) ->
                cluster.simulation.check(
                    first.equals(read(key)), () -> "snapshot changed: " + record));
      }
      if (snapshot.racesDecision() || parts.containsKey(record.id)) {
        confirm();
      }
    }

    private List<Integer> read(int key) {
      cluster.dawdle(node);
      int target = CommitScenario.shardOf(key);
      boolean writes = record.writes.contains(key);
      if (target == 0) {
        return access(record.id, view, key, writes);
      }
      require(sequencer.covers(snapshot.number(), target));
      Agenda agenda = agenda(target);
      return node.await(
          cluster.<List<Integer>>call(
              node,
              target,
              (leader, reply) -> {
                ModelShard remote = (ModelShard) leader;
                remote.follow(agenda);
                reply.complete(remote.run(record.id, agenda.tick(snapshot.number()), key, writes));
              }));
    }

    /// A transaction that has locked all of its keys is serializable without validation.
    private void commit(boolean validatesReads) {
      BitSet involved = dataShards(record.reads.keySet());
      boolean changesHere = !here().writes.isEmpty();
      boolean spans = involved.cardinality() > 1 || parts.containsKey(record.id);
      CommitRound round =
          new CommitRound(dataShards(record.writes), changesHere, validatesReads && spans, keyed);
      if (validatesReads && snapshot.racesDecision() && !changesHere && !round.hasTwoPhases()) {
        confirm();
      }
      try (ShardOrder.Turn turn = turns.request(round.turn(), involved)) {
        node.await(turn.granted);
        round.run(sequencer, this);
      }
    }

    private Part here() {
      return parts.getOrDefault(record.id, new Part());
    }

    private void onEach(BitSet shards, Step step) {
      shards.stream().mapToObj(target -> send(target, step)).toList().forEach(node::await);
    }

    private CompletableFuture<Boolean> send(int target, Step step) {
      Agenda agenda = agenda(target);
      long keys =
          record.reads.keySet().stream()
              .filter(key -> CommitScenario.shardOf(key) == target)
              .count();
      return cluster.call(
          node,
          target,
          (leader, reply) -> {
            ModelShard remote = (ModelShard) leader;
            remote.follow(agenda);
            remote.finish(
                record.id,
                keys,
                part -> step.run(remote, part, agenda, () -> reply.complete(true)));
            reply.complete(true);
          });
    }

    void end(int target) {
      var _ =
          cluster.call(
              node,
              target,
              (leader, reply) -> {
                ((ModelShard) leader).end(record.id);
                reply.complete(true);
              });
    }

    @Override
    public void validate() {
      BitSet readers = dataShards(record.reads.keySet());
      readers.andNot(dataShards(record.writes));
      onEach(readers, (remote, part, agenda, _) -> remote.validateOnly(part, agenda));
    }

    @Override
    public void commitLocally() {
      commitWith(_ -> {});
    }

    private void commitWith(Consumer<State> records) {
      Part part = here();
      cluster.dawdle(node);
      write(
          () -> {
            ModelCoordinator.this.validate(part);
            onFailure = Outcome.UNKNOWN;
            cluster.mayStrike();
            return records.andThen(replica -> replica.rows.putAll(part.writes));
          });
      cluster.dawdle(node);
    }

    @Override
    public void commitAlone(Tick id) {
      onFailure = Outcome.UNKNOWN;
      onEach(dataShards(record.writes), (remote, part, _, _) -> remote.commitAlone(part, id));
      cluster.mayStrike();
    }

    @Override
    public void prepare(Tick id) {
      onEach(
          dataShards(record.writes),
          (remote, part, agenda, vote) -> remote.prepare(part, id, keyed, agenda, vote));
    }

    @Override
    public void decide(Tick id, List<Tick> obsolete) {
      commitWith(
          replica -> {
            replica.decisions.put(id, dataShards(record.writes));
            obsolete.forEach(replica.decisions::remove);
          });
    }

    @Override
    public void confirm() {
      ModelCoordinator.this.confirm();
    }

    @Override
    public boolean hasDecision(Tick id) {
      return state.decisions.containsKey(id);
    }

    @Override
    public void announce(int target) {
      ModelCoordinator.this.announce(target);
    }
  }
}
