package dev.varve.cluster.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.datatype.Slots;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.redis.partition.Ownership;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Nemesis;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import dev.varve.sql.storage.remote.SlotMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// An operator rebalances, migrates, cancels and removes nodes, under faults and while clients run
/// commands and transactions across shards.
final class MigrationScenario {
  /// Plays one run.
  static final class Play implements Consumer<Simulation> {
    @Override
    public void accept(Simulation run) {
      new MigrationScenario(run).play();
    }
  }

  final List<Node> nodes;
  final List<Member> members;
  final Map<Integer, SimulatedShard> shards = new TreeMap<>();
  private final Simulation run;
  private final Nemesis nemesis;
  private final List<ReplicatedLog<?>> logs = new ArrayList<>();
  private final Map<Node, SimulatedHost> hosts = new HashMap<>();
  private final List<byte[]> keys;

  private final AppendHistory history = new AppendHistory();
  boolean operating = true;

  /// The share of the steps for rows that fail.
  final double rowConflicts;

  /// Whether a table is distributed. In some runs, keys have moved before that.
  boolean hasTables;

  private final boolean startsWithTables;

  /// The share of the commands that change the number of shards.
  private final double resizes;

  private MigrationScenario(Simulation run) {
    this.run = run;
    rowConflicts = run.pick(List.of(0.0, 0.2, 0.7));
    resizes = run.pick(List.of(0.05, 0.05, 0.5));
    hasTables = startsWithTables = run.chance(0.5);
    run.after(run.millis(1000, 6000), () -> hasTables = true);
    nodes =
        IntStream.rangeClosed(1, run.random().nextInt(3, 6))
            .mapToObj(id -> run.node("n" + id))
            .toList();
    members =
        nodes.stream()
            .map(node ->
                new Member(
                    node.id() + 1,
                    new Address(node.toString(), 1),
                    2,
                    Member.Goal.VOTER,
                    "z" + run.random().nextInt(3)))
            .toList();
    keys =
        IntStream.range(0, 12)
            .mapToObj(key -> (key + ":" + run.random().nextInt(1000)).getBytes(UTF_8))
            .toList();
    nemesis = new Nemesis(run, nodes, logs);
    found(0);
    nodes.forEach(node ->
        node.onStart(
            () -> hosts.put(node, new SimulatedHost(this, new SimulatedTasks(run, node)))));
  }

  private void found(int id) {
    if (!shards.containsKey(id)) {
      shards.put(id, new SimulatedShard(run, id, nodes, hosts::get, this::checkOwners));
      logs.add(shards.get(id).log);
    }
  }

  private Layout layout() {
    return shards.get(0).truth.layout;
  }

  private boolean exists(int shard) {
    return shard == 0 || layout().shard(shard).isPresent();
  }

  <T> CompletableFuture<T> call(
      SimulatedTasks caller, int shard, Function<SimulatedLeader, CompletableFuture<T>> request) {
    return exists(shard)
        ? shards.get(shard).call(caller, request)
        : CompletableFuture.failedFuture(new NotCommittedException("the shard is deleted"));
  }

  /// Checks that no shard serves a slot that the committed layout gives to another.
  private void checkOwners() {
    layout().shards().forEach(shard -> found(shard.id()));
    checkRows(shards.get(0).truth.rows);
    for (SimulatedShard shard : shards.values()) {
      Ownership owned = new Ownership(shard.truth.data, shard.id);
      for (LayoutStatus.Range range : layout().slots()) {
        run.check(
            range.shard() == shard.id
                ? exists(shard.id)
                : !owned.serves(range.first()) && !owned.serves(range.last()),
            () -> "wrong owner: shard " + shard.id + " and " + range);
      }
    }
  }

  private void checkRows(SlotMap rows) {
    run.check(
        rows.shards().stream().allMatch(this::exists),
        () -> "wrong owner: rows are in a deleted shard");
    for (int slot = 0; slot < Slots.COUNT; slot = rows.endOfRange(slot)) {
      run.check(
          rows.shards().contains(rows.shardOf(slot)), () -> "rows are in a shard without tables");
    }
    for (Layout.Migration move : layout().migrations()) {
      run.check(
          !startsWithTables
              || move.stage() != Layout.Stage.SWITCHING
              || rows.slotsOf(move.to()).nextClearBit(move.next()) > move.end(),
          () -> "keys without their rows: " + move);
    }
  }

  private void play() {
    repeat(
        5,
        150,
        () -> {
          var _ = use(run.random().nextInt(keys.size()), run.chance(0.7));
        });
    // Locks delay migrations, so runs differ in which of the two prevails.
    repeat(10, run.pick(List.of(150, 1500)), this::transact);
    repeat(50, run.pick(List.of(1500, 1500, 5000)), () -> operate(this::command));
    nemesis.runFor(Duration.ofSeconds(5));
    operating = false;
    run.runFor(Duration.ofSeconds(1));
    settle();
    for (int tries = 0; layout().straysPaused() != null; tries++) {
      assertTrue(tries < 100, "the rows stay paused");
      operate(host -> host.controller.edit(draft -> draft.straysPaused = false));
      run.runFor(Duration.ofMillis(200));
    }
    settle();
    for (SimulatedShard shard : shards.values()) {
      Databases stored =
          new Databases(shard.truth.data.copy(), new DataUpgrade(), KeyListener.NONE, 1 << 20);
      keys.stream()
          .filter(key -> layout().shardOf(Slots.of(key)) != shard.id)
          .forEach(key ->
              assertFalse(stored.get(0).entry(key).exists(), "stray copy in shard " + shard.id));
    }
    IntStream.range(0, keys.size()).forEach(this::checkServed);
    assertTrue(
        run.runUntil(Duration.ofMinutes(1), this::hasNoTransactions), "unfinished transaction");
    history.check(keys.stream().map(this::stored).toList());
  }

  private boolean hasNoTransactions() {
    return shards.values().stream()
        .filter(shard -> exists(shard.id))
        .allMatch(shard ->
            shard.truth.data.map("transactions").isEmpty()
                && shard
                    .log
                    .leader()
                    .map(node -> shard.on(node).leader)
                    .filter(leader -> leader.participant.unfinished() == 0)
                    .isPresent());
  }

  private String stored(byte[] key) {
    MapView data = shards.get(layout().shardOf(Slots.of(key))).truth.data.copy();
    StringValue value =
        new StringValue(
            new Databases(data, new DataUpgrade(), KeyListener.NONE, 1 << 20).get(0).entry(key));
    return value.exists() ? new String(value.bytes(), UTF_8) : "";
  }

  private void checkServed(int key) {
    for (int tries = 0; ; tries++) {
      CompletableFuture<String> read = use(key, false);
      if (run.runUntil(Duration.ofSeconds(1), read::isDone) && !read.isCompletedExceptionally()) {
        return;
      }
      assertTrue(tries < 100, () -> "unavailable key in " + layout());
      run.runFor(Duration.ofMillis(200));
    }
  }

  private void settle() {
    assertTrue(
        run.runUntil(Duration.ofMinutes(2), this::isSettled), () -> "no convergence: " + layout());
  }

  private boolean isSettled() {
    Set<Integer> removed = shards.get(0).truth.removed;
    int replicas = Math.min(layout().replicas(), nodes.size() - removed.size());
    return layout().migrations().isEmpty()
        && shards.keySet().stream()
            .allMatch(id ->
                layout().straysPaused() != null
                    || Layout.slotsOf(layout().slots(), id)
                        .equals(shards.get(0).truth.rows.slotsOf(id)))
        && (layout().leaving().isEmpty() || layout().shards().isEmpty())
        && layout().shards().stream()
            .allMatch(shard ->
                shard.founder() == 0
                    && (layout().straysPaused() != null
                        || !(shard.draining() && layout().slotsOf(shard.id()) == 0))
                    && shard.seats().size() >= replicas
                    && shard.seats().stream()
                        .noneMatch(seat -> seat.leaving() || removed.contains(seat.node())));
  }

  private void repeat(int leastMillis, int mostMillis, Runnable action) {
    run.after(
        run.millis(leastMillis, mostMillis),
        () -> {
          if (operating) {
            action.run();
            repeat(leastMillis, mostMillis, action);
          }
        });
  }

  /// Sends a client's command through any node, whose slot map may be out of date.
  private CompletableFuture<String> use(int key, boolean writes) {
    SimulatedHost host = hosts.get(run.pick(nodes));
    if (!host.tasks.node().isRunning()) {
      return CompletableFuture.failedFuture(new NotCommittedException("the node is down"));
    }
    AppendHistory.Transaction noted = history.begin(run.now(), writes ? Set.of(key) : Set.of());
    return call(
            host.tasks,
            host.layout().shardOf(Slots.of(keys.get(key))),
            leader -> leader.append(keys.get(key), noted.suffix(key)))
        .whenComplete((read, error) -> {
          if (error == null) {
            noted.succeeded(run.now(), Map.of(key, read));
          } else if (error instanceof NotCommittedException) {
            noted.failed();
          }
        });
  }

  private void transact() {
    Node node = run.pick(nodes);
    Map<Integer, byte[]> chosen = new TreeMap<>();
    run.random()
        .ints(run.chance(0.02) ? 0 : run.random().nextInt(2, 5), 0, keys.size())
        .forEach(key -> chosen.put(key, keys.get(key)));
    node.spawn(() -> new SimulatedTransaction(hosts.get(node), chosen).run(history));
  }

  /// Sometimes injects a fault between two steps of a commit, or ends the node that took the step.
  void disturbCommit(Node node) {
    if (run.chance(0.02)) {
      nemesis.strike();
    } else if (operating && run.chance(0.01)) {
      run.after(Duration.ZERO, node::crash);
      run.after(run.millis(10, 500), node::restart);
    }
  }

  /// Sometimes injects a fault, a command or a burst of writes between two steps of a migration.
  void disturb() {
    if (run.chance(0.1)) {
      nemesis.strike();
    } else if (operating && run.chance(0.1)) {
      operate(this::command);
    } else if (operating && run.chance(0.2)) {
      IntStream.range(0, keys.size())
          .forEach(key -> {
            var _ = use(key, true);
          });
    }
  }

  private void operate(Consumer<SimulatedHost> command) {
    for (Node node : nodes) {
      SimulatedHost host = hosts.get(node);
      if (host.leads()) {
        node.spawn(() -> {
          try {
            command.accept(host);
          } catch (UsageException | NotCommittedException | CommandException e) {
            run.trace(() -> "the operator gets " + e);
          }
        });
      }
    }
  }

  private void command(SimulatedHost host) {
    Controller controller = host.controller;
    RandomGenerator random = run.random();
    if (run.chance(resizes)) {
      var _ = controller.rebalance(random.nextInt(1, 5), random.nextInt(4), false);
    } else if (host.layout().shards().isEmpty()) {
      controller.edit(
          draft -> IntStream.range(0, 3).forEach(_ -> controller.addShard(draft, draft.nextShard)));
    } else if (run.chance(0.2)) {
      controller.cancelMigrations();
    } else if (run.chance(0.1)) {
      controller.edit(draft -> {
        if (host.members().size() - draft.leaving.size() > 2) {
          draft.leaving.add(run.pick(host.members()).id());
        }
      });
    } else {
      int first = random.nextInt(Slots.COUNT);
      controller.migrate(
          first, random.nextInt(first, Slots.COUNT), run.pick(host.layout().shards()).id());
    }
  }
}
