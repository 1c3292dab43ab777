package dev.varve.sql.shard;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.simulation.Nemesis;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import dev.varve.sql.shard.ModelLeader.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Random transactions and moves on three shards under faults. The history must be strictly
/// serializable, and the healed cluster must release everything and commit again.
@NullMarked
final class CommitScenario {
  private static final int SHARDS = 3;

  /// Plays a new scenario.
  static final class Player implements Consumer<Simulation> {
    @Override
    public void accept(Simulation simulation) {
      new CommitScenario(simulation).play();
    }
  }

  private record Seat(Node node, int shard) {}

  final Simulation simulation;
  final History history = new History();
  final List<ReplicatedLog<Consumer<State>>> logs = new ArrayList<>();
  final Set<Integer> running = new HashSet<>();
  private final Map<Seat, ModelLeader> leaders = new HashMap<>();
  private final List<Node> nodes;
  private final Nemesis nemesis;
  private final int keys;
  private final double dawdling;
  private final double deputies;
  private final double moves;
  private final double rowLocks;
  private final double tableLocks;
  private final double storageFaults;
  private final BitSet full = new BitSet();
  private Duration timeout;
  private boolean healed;

  private CommitScenario(Simulation simulation) {
    this.simulation = simulation;
    nodes = IntStream.range(0, 3).mapToObj(i -> simulation.node("node " + i)).toList();
    nemesis = new Nemesis(simulation, nodes, logs);
    keys = SHARDS * simulation.random().nextInt(1, 6);
    dawdling = simulation.pick(List.of(0.0, 0.1, 0.3));
    timeout = simulation.millis(30, 2000);
    deputies = simulation.pick(List.of(0.0, 0.3, 1.0));
    moves = simulation.pick(List.of(0.0, 0.0, 0.2, 1.0));
    rowLocks = simulation.pick(List.of(0.0, 0.0, 0.5, 1.0));
    tableLocks = simulation.pick(List.of(0.0, 0.0, 0.0, 0.3));
    storageFaults = simulation.pick(List.of(0.0, 0.0, 0.1));
  }

  static int shardOf(int key, Map<Integer, Integer> places) {
    return places.getOrDefault(key, key % SHARDS);
  }

  private ReplicatedLog.Machine<Consumer<State>> replica(Seat seat) {
    State state = new State();
    leaders.remove(seat);
    return new ReplicatedLog.Machine<>() {
      @Override
      public void apply(long index, Consumer<State> entry) {
        entry.accept(state);
      }

      @Override
      public void lead(long term) {
        open(seat, state);
      }

      @Override
      public void follow() {
        requireNonNull(leaders.remove(seat)).ended = true;
      }
    };
  }

  private void open(Seat seat, State state) {
    ModelLeader leader =
        seat.shard == 0
            ? new ModelCoordinator(this, seat.node, state)
            : new ModelShard(this, seat.node, seat.shard, state);
    leaders.put(seat, leader);
    seat.node.spawn(() -> ModelLeader.attempt(leader::lead));
  }

  /// Opens a shard's database again, unless its term has ended.
  void replace(ModelLeader closed) {
    Seat seat = new Seat(closed.node, closed.shard);
    if (leaders.get(seat) == closed) {
      open(seat, closed.state);
    }
  }

  boolean isFull(int shard) {
    return !healed && full.get(shard);
  }

  private void disturbStorage(Node node) {
    int shard = simulation.random().nextInt(SHARDS);
    full.set(shard, simulation.chance(3 * storageFaults));
    ModelLeader leader = leaders.get(new Seat(node, shard));
    if (leader != null && leader.open && simulation.chance(storageFaults)) {
      node.spawn(leader::reopen);
    }
  }

  /// Runs a handler in a fiber of a shard's presumed leader. A repeated message runs once.
  <T> CompletableFuture<T> call(
      Node from, int shard, BiConsumer<ModelLeader, CompletableFuture<T>> handler) {
    Node to =
        logs.get(shard)
            .leaderKnownTo(healed || simulation.chance(0.8) ? from : simulation.pick(nodes))
            .orElse(from);
    CompletableFuture<T> reply = new CompletableFuture<>();
    AtomicBoolean received = new AtomicBoolean();
    Runnable serve =
        () -> {
          ModelLeader leader = leaders.get(new Seat(to, shard));
          if (leader == null
              || !leader.open
              || !ModelLeader.attempt(() -> handler.accept(leader, reply))) {
            reply.completeExceptionally(new ModelLeader.Rejected());
          }
        };
    return simulation
        .network()
        .call(
            from,
            to,
            timeout,
            () -> {
              if (!received.getAndSet(true)) {
                to.spawn(serve);
              }
              return reply;
            });
  }

  /// Stands for a thread that is descheduled.
  void dawdle(Node node) {
    if (!healed && simulation.chance(dawdling)) {
      node.sleep(simulation.millis(0.5, 150));
    }
  }

  /// Chooses whether a writer locks the rows that it reads, instead of validating them.
  boolean locksRows() {
    return simulation.chance(rowLocks);
  }

  void mayStrike() {
    if (simulation.chance(0.03)) {
      nemesis.strike();
    } else if (!healed && simulation.chance(0.05)) {
      simulation.after(Duration.ZERO, simulation.pick(logs)::elect);
    }
  }

  /// Clients reach every node that believes it is the coordinator.
  private void startTransactions() {
    for (Node node : healed ? List.<Node>of() : nodes) {
      disturbStorage(node);
      List<Integer> chosen =
          simulation
              .random()
              .ints(simulation.random().nextInt(1, 5), 0, keys)
              .distinct()
              .boxed()
              .toList();
      int writes = simulation.pick(List.of(0, 1, chosen.size()));
      IntStream.range(1, SHARDS).forEach(shard -> startOnDeputy(new Seat(node, shard)));
      if (leaders.get(new Seat(node, 0)) instanceof ModelCoordinator leader && leader.open) {
        node.spawn(
            () -> {
              if (simulation.chance(tableLocks)) {
                leader.transactAlone(chosen, writes);
              } else {
                var _ = !leader.ended && leader.transact(chosen, writes);
              }
            });
        if (simulation.chance(moves)) {
          node.spawn(
              () ->
                  leader.move(
                      simulation.random().nextInt(keys), simulation.random().nextInt(SHARDS)));
        }
      }
    }
    if (!healed) {
      simulation.after(simulation.millis(1, 150), this::startTransactions);
    }
  }

  private void startOnDeputy(Seat seat) {
    if (leaders.get(seat) instanceof ModelShard leader
        && leader.open
        && simulation.chance(deputies)) {
      boolean writes = simulation.chance(0.4);
      int home = simulation.chance(moves / 2) ? simulation.random().nextInt(SHARDS) : seat.shard;
      List<Integer> chosen =
          simulation
              .random()
              .ints(writes ? 1 : 4, 0, keys / SHARDS)
              .distinct()
              .mapToObj(index -> index * SHARDS + home)
              .toList();
      seat.node.spawn(() -> leader.transact(chosen, writes));
    }
  }

  private @Nullable ModelLeader leader(int shard) {
    return logs.get(shard).leader().map(node -> leaders.get(new Seat(node, shard))).orElse(null);
  }

  private void settle() {
    simulation.runFor(Duration.ofSeconds(1));
    assertTrue(
        simulation.runUntil(
            Duration.ofSeconds(60),
            () ->
                running.isEmpty()
                    && IntStream.range(1, SHARDS)
                        .allMatch(i -> leader(i) instanceof ModelShard each && each.isIdle())),
        "left over: a lock, an intent or a view");
  }

  private void play() {
    IntStream.range(0, SHARDS)
        .forEach(
            shard ->
                logs.add(
                    new ReplicatedLog<>(
                        simulation, nodes, node -> replica(new Seat(node, shard)))));
    startTransactions();
    nemesis.runFor(Duration.ofSeconds(3));
    healed = true;
    timeout = Duration.ofSeconds(2);
    // Pauses and delayed messages end within this time.
    simulation.runFor(Duration.ofSeconds(11));
    settle();
    ModelCoordinator last = (ModelCoordinator) requireNonNull(leader(0));
    List<Integer> all = IntStream.range(0, keys).boxed().toList();
    checkHistory();
    // A shard acknowledges decisions during later commits, so each needs keys again.
    last.node.spawn(() -> all.forEach(key -> last.move(key, key % SHARDS)));
    assertTrue(
        simulation.runUntil(
            Duration.ofSeconds(60),
            () -> all.stream().allMatch(key -> shardOf(key, last.state.places) == key % SHARDS)),
        "no progress");
    settle();
    for (int round = 0; round < 3; round++) {
      last.node.spawn(() -> assertTrue(last.transact(all, keys), "no progress"));
      settle();
    }
    checkHistory();
    assertTrue(last.state.decisions.size() <= 2, "left over: decisions");
  }

  private void checkHistory() {
    Map<Integer, Integer> places = requireNonNull(leader(0)).state.places;
    history.check(
        key ->
            requireNonNull(leader(shardOf(key, places))).state.rows.getOrDefault(key, List.of()));
  }
}
