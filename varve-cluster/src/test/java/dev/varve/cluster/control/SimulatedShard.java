package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import dev.varve.sql.storage.remote.SlotMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A shard's log and replicas.
final class SimulatedShard {
  /// What a replica has applied. Only shard 0 has a layout and removed nodes.
  static final class State {
    final MapView data = new MapView();
    final Set<Integer> removed = new TreeSet<>();
    final Set<Integer> voters = new TreeSet<>();
    final Set<Integer> gone = new TreeSet<>();
    Layout layout = Layout.INITIAL;

    /// The slot map of the SQL rows.
    SlotMap rows = SlotMap.INITIAL;

    @Nullable SimulatedLeader leader;
  }

  final int id;
  final ReplicatedLog<Consumer<State>> log;

  /// The result of all committed entries.
  final State truth = new State();

  private final Function<Node, SimulatedHost> hosts;
  private final Map<Node, State> replicas = new HashMap<>();
  private final Runnable onOwnerChange;
  private long committed;

  SimulatedShard(
      Simulation run,
      int id,
      List<Node> nodes,
      Function<Node, SimulatedHost> hosts,
      Runnable onOwnerChange) {
    this.hosts = hosts;
    this.id = id;
    this.onOwnerChange = onOwnerChange;
    log = new ReplicatedLog<>(run, nodes, this::start);
  }

  State on(Node node) {
    return replicas.get(node);
  }

  private ReplicatedLog.Machine<Consumer<State>> start(Node node) {
    State state = new State();
    replicas.put(node, state);
    return new ReplicatedLog.Machine<>() {
      @Override
      public void apply(long index, Consumer<State> entry) {
        entry.accept(state);
        if (index > committed) {
          committed = index;
          Layout before = truth.layout;
          SlotMap rows = truth.rows;
          List<byte[]> slots = List.copyOf(truth.data.map("slots").values());
          entry.accept(truth);
          if (before != truth.layout
              || rows != truth.rows
              || !truth.data.map("slots").values().stream().allMatch(slots::contains)) {
            onOwnerChange.run();
          }
        }
      }

      @Override
      public void lead(long term) {
        state.leader = new SimulatedLeader(SimulatedShard.this, hosts.apply(node));
      }

      @Override
      public void follow() {
        SimulatedLeader deposed = state.leader;
        state.leader = null;
        deposed.participant.load();
      }
    };
  }

  /// Runs a request on the node that the caller takes for the leader.
  <T> CompletableFuture<T> call(
      SimulatedTasks caller, Function<SimulatedLeader, CompletableFuture<T>> request) {
    Node to = log.leaderKnownTo(caller.node()).orElse(caller.node());
    return caller.call(
        to,
        Duration.ofSeconds(1),
        () -> on(to).leader == null ? rejected() : request.apply(on(to).leader));
  }

  static <T> CompletableFuture<T> rejected() {
    return CompletableFuture.failedFuture(new NotCommittedException("try again"));
  }
}
