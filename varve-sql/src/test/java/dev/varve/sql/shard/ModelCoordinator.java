package dev.varve.sql.shard;

import dev.varve.simulation.Node;
import dev.varve.sql.shard.History.Outcome;
import dev.varve.sql.txn.LockMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Drives a real [Sequencer], [ShardOrder] and [CommitRound], as `BranchCommit` does.
@NullMarked
final class ModelCoordinator extends ModelLeader {
  private interface Step {
    void run(ModelShard target, Part part, Agenda agenda, Runnable earlyReply);
  }

  /// Stands for a [Permit].
  record Issued(Agenda agenda, Map<Integer, Integer> places, List<Barrier> barriers) {}

  private static final Barrier TABLE = Barrier.of(1, LockMode.EXCLUSIVE);

  private final Sequencer sequencer;
  private final ShardOrder turns = new ShardOrder();

  /// The keys that each transaction keeps from moving.
  private final Map<Integer, Set<Integer>> slotLocks = new TreeMap<>();

  /// The shards that have had a permit.
  private final BitSet holders = new BitSet();

  /// The keys that have moved in this term, in order.
  private final List<Integer> moves = new ArrayList<>();

  private final List<Barrier> barriers = new ArrayList<>();
  private final BitSet moving = new BitSet();
  private final BitSet fenced = new BitSet();

  /// Whether a transaction holds or awaits the lock on the table of all keys.
  private boolean tableLocked;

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
  Issued permit(int target) {
    boolean races;
    Issued issued;
    try (ShardOrder.Turn turn =
        turns.request(ShardOrder.Kind.ONE_PHASE, dataShards(List.of(target)))) {
      node.await(turn.granted);
      races = sequencer.observe(state.decisions::containsKey);
      holders.set(target);
      issued = new Issued(agenda(target), Map.copyOf(state.places), List.copyOf(barriers));
    }
    if (races) {
      confirm();
    }
    return issued;
  }

  /// Moves a key as `RowMigration` does, unless it is moving. Unlike there, concurrent moves may
  /// share a shard.
  void move(int key, int to) {
    int from = CommitScenario.shardOf(key, state.places);
    if (ended || from == to || moving.get(key)) {
      return;
    }
    moving.set(key);

    Barrier barrier = Barrier.of(BitSet.valueOf(new long[] {1L << key}));
    var _ =
        transact(
            cluster.history.begin(),
            run -> {
              // Only tables with bands are copied before their slots are locked.
              if (cluster.simulation.chance(0.7)) {
                run.copy(key, from, to);
                cluster.dawdle(node);
              }
              fenced.set(key);
              barriers.add(barrier);
              exclude(barrier, key, from);
              run.move(key, from, to);
            });
    barriers.remove(barrier);
    fenced.clear(key);
    moving.clear(key);
  }

  private void exclude(Barrier barrier, int key, int from) {
    if (holders.get(from)) {
      awaitClaims(barrier, from);
    }
    awaitWriters(keys -> keys.contains(key));
  }

  /// Like [#transact], with `LOCK TABLE` in place of a validation, unless another one has the lock.
  void transactAlone(List<Integer> keys, int writes) {
    if (ended || barriers.contains(TABLE)) {
      return;
    }
    barriers.add(TABLE);
    attempt(
        () -> {
          lockTable();
          Map<Integer, List<Integer>> first = transactLocked(keys, 0);
          node.sleep(cluster.simulation.millis(1, 200));
          Map<Integer, List<Integer>> second = transactLocked(keys, writes);
          // The lock ends with the term.
          confirm();
          cluster.simulation.check(
              first.equals(second), () -> "changed under a lock: " + first + " to " + second);
        });
    tableLocked = false;
    barriers.remove(TABLE);
  }

  /// Returns what it has read.
  private Map<Integer, List<Integer>> transactLocked(List<Integer> keys, int writes) {
    History.Transaction record = cluster.history.begin();
    require(
        !ended
            && transact(
                record,
                run -> {
                  run.holdsTable = true;
                  run.perform(keys, writes);
                }));
    return record.reads;
  }

  private void lockTable() {
    ((BitSet) holders.clone()).stream().forEach(target -> awaitClaims(TABLE, target));
    tableLocked = true;
    awaitWriters(_ -> true);
  }

  private void awaitClaims(Barrier barrier, int target) {
    ask(
        target,
        (remote, agenda) -> {
          remote.awaitClaims(barrier, agenda.at());
          return true;
        });
  }

  private void awaitWriters(Predicate<Set<Integer>> conflicts) {
    while (slotLocks.values().stream().anyMatch(conflicts)) {
      require(!ended);
      node.sleep(Duration.ofMillis(20));
    }
  }

  private <T> T ask(int target, BiFunction<ModelShard, Agenda, T> request) {
    Agenda agenda = agenda(target);
    return node.await(
        cluster.<T>call(
            node,
            target,
            (leader, reply) -> {
              ModelShard remote = (ModelShard) leader;
              remote.follow(agenda);
              reply.complete(request.apply(remote, agenda));
            }));
  }

  /// Reads some keys and writes the first few of them. Returns whether that has committed.
  boolean transact(List<Integer> keys, int writes) {
    return transact(cluster.history.begin(), run -> run.perform(keys, writes));
  }

  /// Takes over a deputy's transaction that has written one key, and commits it.
  boolean adopt(History.Transaction record, int target, Tick permit) {
    return transact(record, run -> run.adopt(target, permit));
  }

  private boolean transact(History.Transaction record, Consumer<Run> work) {
    Run run = new Run(record);
    cluster.running.add(run.record.id);
    try {
      boolean committed = attempt(() -> work.accept(run));
      cluster.history.end(run.record, committed ? Outcome.COMMITTED : run.onFailure);
      if (run.hasOnePhase) {
        cluster.history.settle(run.record);
      }
      return committed;
    } finally {
      cluster.running.remove(run.record.id);
      run.snapshot.close();
      parts.remove(run.record.id);
      slotLocks.remove(run.record.id);
      dataShards(run.visited).stream().forEach(run::end);
    }
  }

  private static BitSet dataShards(Collection<Integer> all) {
    BitSet shards = new BitSet();
    all.forEach(shards::set);
    shards.clear(0);
    return shards;
  }

  private final class Run implements CommitRound.Effects {
    final History.Transaction record;
    Map<Integer, List<Integer>> view = Map.copyOf(state.rows);
    Sequencer.Snapshot snapshot = sequencer.open(state.decisions::containsKey);
    final boolean keyed = cluster.simulation.chance(0.85);
    final Map<Integer, Integer> places = Map.copyOf(state.places);
    final int earlierMoves = moves.size();
    final Map<Integer, Integer> moved = new TreeMap<>();

    /// The shard of each key that was read or written, and of each that was written or locked.
    final List<Integer> visited = new ArrayList<>();

    final List<Integer> written = new ArrayList<>();
    Outcome onFailure = Outcome.ABORTED;
    boolean hasOnePhase;
    boolean holdsTable;

    Run(History.Transaction record) {
      this.record = record;
    }

    void adopt(int target, Tick permit) {
      snapshot.close();
      slotLocks.put(record.id, new TreeSet<>(record.writes));
      visited.add(target);
      written.add(target);
      require(ask(target, (remote, _) -> remote.adopted(record.id, permit)));
      cluster.dawdle(node);
      commit(false);
    }

    Map<Integer, List<Integer>> readAll(int from) {
      require(sequencer.covers(snapshot.number(), from));
      return from == 0
          ? view
          : ask(
              from,
              (remote, agenda) -> {
                var rows = remote.viewAt(agenda.tick(snapshot.number()));
                remote.confirmReads();
                return rows;
              });
    }

    /// Copies the source's latest value, which it reads once it has reached a new snapshot.
    void copy(int key, int from, int to) {
      snapshot.close();
      view = Map.copyOf(state.rows);
      snapshot = sequencer.open(state.decisions::containsKey);
      require(sequencer.covers(snapshot.number(), from));
      Map<Integer, List<Integer>> latest =
          from == 0
              ? view
              : ask(
                  from,
                  (remote, agenda) -> {
                    remote.viewAt(agenda.tick(snapshot.number()));
                    var rows = remote.rows();
                    remote.confirmReads();
                    return rows;
                  });
      List<Integer> value = latest.getOrDefault(key, List.of());
      if (!value.isEmpty()) {
        place(to, key, value);
        // A value that stays stands for an empty range, in which a validation finds no change.
        if (cluster.simulation.chance(0.5)) {
          place(from, key, List.of());
        }
      }
    }

    void move(int key, int from, int to) {
      copy(key, from, to);
      moved.put(key, to);
      snapshot.close();
      commit(false);
      moves.add(key);
    }

    private void place(int target, int key, List<Integer> value) {
      boolean begun = written.contains(target);
      if (!begun) {
        visited.add(target);
        written.add(target);
      }
      if (target == 0) {
        ModelCoordinator.this.place(record.id, key, value);
      } else {
        ask(
            target,
            (remote, agenda) -> {
              remote.viewAt(agenda.tick(snapshot.number()));
              require(begun == remote.parts.containsKey(record.id));
              remote.place(record.id, key, value);
              return true;
            });
      }
    }

    /// Keeps a key where the snapshot has it.
    private void lockSlot(int key) {
      require(!tableLocked || holdsTable || slotLocks.containsKey(record.id));
      if (slotLocks.computeIfAbsent(record.id, _ -> new TreeSet<>()).add(key)) {
        require(!fenced.get(key));
        require(moves.lastIndexOf(key) < earlierMoves);
        require(CommitScenario.shardOf(key, places) == CommitScenario.shardOf(key, state.places));
      }
    }

    void perform(List<Integer> keys, int writes) {
      record.writes.addAll(keys.subList(0, writes));
      boolean locks = writes > 0 && writes < keys.size() && cluster.locksRows();
      keys.forEach(
          key ->
              record.reads.put(key, locks && !record.writes.contains(key) ? lock(key) : read(key)));
      if (writes > 0) {
        snapshot.close();
        commit(keys.size() > writes && !locks && !holdsTable);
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
      if (snapshot.racesDecision() || visited.contains(0)) {
        confirm();
      }
    }

    /// A shard with only such locks stores an empty intent.
    private List<Integer> lock(int key) {
      cluster.dawdle(node);
      int target = CommitScenario.shardOf(key, places);
      lockSlot(key);
      visited.add(target);
      written.add(target);
      if (target == 0) {
        return readLocked(record.id, view, key);
      }
      require(sequencer.covers(snapshot.number(), target));
      return ask(
          target,
          (remote, agenda) ->
              remote.readLocked(record.id, remote.viewAt(agenda.tick(snapshot.number())), key));
    }

    private List<Integer> read(int key) {
      cluster.dawdle(node);
      int target = CommitScenario.shardOf(key, places);
      boolean writes = record.writes.contains(key);
      if (holdsTable && !writes && target != 0) {
        return readAll(target).getOrDefault(key, List.of());
      }
      visited.add(target);
      if (writes) {
        lockSlot(key);
        written.add(target);
      }
      if (target == 0) {
        return holdsTable && !writes
            ? view.getOrDefault(key, List.of())
            : access(record.id, view, key, writes);
      }
      require(sequencer.covers(snapshot.number(), target));
      return ask(
          target,
          (remote, agenda) -> remote.run(record.id, agenda.tick(snapshot.number()), key, writes));
    }

    /// A transaction that has locked all of its keys is serializable without validation.
    private void commit(boolean validatesReads) {
      if (validatesReads) {
        record.reads.keySet().forEach(this::lockSlot);
      }
      BitSet involved = dataShards(validatesReads ? visited : written);
      boolean changesHere = !here().writes.isEmpty() || !moved.isEmpty();
      boolean spans = involved.cardinality() > 1 || parts.containsKey(record.id);
      CommitRound round =
          new CommitRound(dataShards(written), changesHere, validatesReads && spans, keyed);
      boolean unconfirmed = visited.contains(0) || (validatesReads && snapshot.racesDecision());
      if (unconfirmed && !changesHere && !round.hasTwoPhases()) {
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
      long keys = Collections.frequency(visited, target);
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
      BitSet readers = dataShards(visited);
      readers.andNot(dataShards(written));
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
            requireSpace();
            onFailure = Outcome.UNKNOWN;
            cluster.mayStrike();
            return records
                .andThen(replica -> replica.rows.putAll(part.writes))
                .andThen(replica -> replica.places.putAll(moved));
          });
      cluster.dawdle(node);
    }

    @Override
    public void commitAlone(Tick id) {
      hasOnePhase = true;
      onFailure = Outcome.UNKNOWN;
      onEach(dataShards(written), (remote, part, _, _) -> remote.commitAlone(part, id));
      cluster.mayStrike();
    }

    @Override
    public void prepare(Tick id) {
      onEach(
          dataShards(written),
          (remote, part, agenda, vote) -> remote.prepare(part, id, keyed, agenda, vote));
    }

    @Override
    public void decide(Tick id, List<Tick> obsolete) {
      commitWith(
          replica -> {
            replica.decisions.put(id, dataShards(written));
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
