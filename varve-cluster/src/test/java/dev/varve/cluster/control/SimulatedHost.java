package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.RowSteps;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.sql.storage.remote.SlotMap;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// One life of a simulated node, with the production [Controller] and [Movers].
final class SimulatedHost implements Host {
  final SimulatedTasks tasks;
  final Controller controller;
  final Sharding sharding =
      (Sharding)
          Proxy.newProxyInstance(
              Sharding.class.getClassLoader(),
              new Class<?>[] {Sharding.class},
              (_, method, arguments) -> answer(method.getName(), arguments));
  private final MigrationScenario cluster;
  private final Node node;
  private final SimulatedShard first;
  private final List<Integer> rowTargets = new ArrayList<>();

  SimulatedHost(MigrationScenario cluster, SimulatedTasks tasks) {
    this.cluster = cluster;
    this.tasks = tasks;
    node = tasks.node();
    first = cluster.shards.get(0);
    controller = new Controller(this, tasks, Duration.ofSeconds(2));
    tick(new Movers(controller, this, tasks));
    node.spawn(() -> {
      while (node.isUp()) {
        controller.tick();
        node.sleep(Duration.ofMillis(400));
      }
    });
  }

  private void tick(Movers movers) {
    movers.tick();
    layout().shards().forEach(this::followSeats);
    node.after(Duration.ofMillis(200), () -> tick(movers));
  }

  /// Stands in for a group's changes of membership: it adds the new voters, then removes the old.
  private void followSeats(Layout.Shard planned) {
    SimulatedShard shard = cluster.shards.get(planned.id());
    SimulatedShard.State state = shard.on(node);
    if (state.leader != null) {
      planned.seats().stream()
          .filter(seat ->
              !state.gone.contains(seat.id())
                  && (seat.leaving() || !state.voters.contains(seat.id())))
          .sorted(Comparator.comparing(Layout.Seat::leaving))
          .forEach(seat -> {
            var _ =
                shard.log.propose(
                    node,
                    each -> {
                      (seat.leaving() ? each.gone : each.voters).add(seat.id());
                      each.voters.removeAll(each.gone);
                    });
          });
    }
  }

  @Override
  public Layout layout() {
    return first.on(node).layout;
  }

  @Override
  public boolean leads() {
    return first.log.leadingTerm(node) != 0;
  }

  @Override
  public long leadingTerm() {
    if (!leads()) {
      throw new NotCommittedException("this node is not the leader");
    }
    return first.log.leadingTerm(node);
  }

  @Override
  public void save(long term, Layout layout) {
    if (term != leadingTerm()) {
      throw new NotCommittedException("the term is over");
    }
    tasks.run().trace(() -> node + " proposes " + layout);
    commit(state -> state.layout = layout);
  }

  private void commit(Consumer<SimulatedShard.State> entry) {
    if (tasks.done(first.log.propose(node, entry)).isCompletedExceptionally()) {
      throw new CommandException("UNCERTAIN leadership was lost");
    }
  }

  @Override
  public List<Member> members() {
    return cluster.members.stream()
        .filter(each -> !first.on(node).removed.contains(each.id()))
        .toList();
  }

  @Override
  public void remove(Member member) {
    commit(state -> state.removed.add(member.id()));
  }

  @Override
  public boolean isReachable(Member member) {
    return hears(cluster.nodes.get(member.id() - 1));
  }

  private boolean hears(Node other) {
    return other.isRunning() && tasks.run().network().reaches(other, node);
  }

  @Override
  public Quota quota(Member member) {
    return Quota.NONE;
  }

  @Override
  public Optional<Group> group(int id) {
    return Optional.ofNullable(cluster.shards.get(id))
        .flatMap(shard -> shard.log.leaderKnownTo(node).filter(this::hears).map(shard::on))
        .filter(state -> state.leader != null)
        .map(state -> new Group(List.copyOf(state.voters), List.copyOf(state.gone)));
  }

  @Override
  public LayoutStatus.ShardLoad load(int shard) {
    return new LayoutStatus.ShardLoad(shard, layout().slotsOf(shard), 0, 0, 0, List.of());
  }

  @Override
  public boolean isFormed() {
    return true;
  }

  @Override
  public boolean isWritable() {
    return true;
  }

  @Override
  public boolean mayHoldRows(int shard) {
    return rowTargets.contains(shard) || first.on(node).rows.shards().contains(shard);
  }

  @Override
  public Optional<SlotMap> rows() {
    return Optional.of(first.on(node).rows).filter(_ -> cluster.hasTables);
  }

  @Override
  public boolean hasSqlClients() {
    return cluster.operating;
  }

  @Override
  public RowSteps moveRows(BitSet slots, int to) {
    return new RowSteps() {
      @Override
      public CompletableFuture<Long> next() {
        return step((BitSet) slots.clone(), to);
      }

      @Override
      public String waitsFor() {
        return null;
      }
    };
  }

  /// Stands in for a transaction that moves rows. Clients sometimes keep it from its locks.
  private CompletableFuture<Long> step(BitSet slots, int to) {
    if (cluster.operating && tasks.run().chance(cluster.rowConflicts)) {
      return CompletableFuture.failedFuture(new TimeoutException());
    }
    UnaryOperator<SlotMap> change =
        slots.isEmpty() ? map -> map.without(to) : map -> map.moving(slots, to);
    slots.andNot(first.on(node).rows.slotsOf(to));
    slots.clear(slots.nextSetBit(0) + tasks.run().random().nextInt(1, 8000), 2 * Slots.COUNT);
    rowTargets.add(to);
    long term = first.log.leadingTerm(node);
    CompletableFuture<Boolean> locked = new CompletableFuture<>();
    node.after(
        tasks.run().millis(0, slots.isEmpty() || tasks.run().chance(0.1) ? 1000 : 10),
        () -> locked.complete(true));
    return locked
        .thenCompose(_ ->
            term == leadingTerm()
                ? first.log.propose(node, state -> state.rows = change.apply(state.rows))
                : SimulatedShard.rejected())
        .whenComplete((_, _) -> rowTargets.remove(/* element */ (Integer) to))
        .thenApply(_ -> 1L << 20);
  }

  @Override
  public CompletableFuture<Packet.Reader> send(Packet request) {
    return Request.send(sharding, request);
  }

  /// Implements the part of [Sharding] that transactions use.
  private Object answer(String method, Object[] arguments) {
    return switch (method) {
      case "send" -> deliver((byte[]) arguments[1]);
      case "shardOf" -> layout().shardOf((int) arguments[0]);
      case "isDeleted" -> layout().hasDeleted((int) arguments[0]);
      case "isSealed" -> false;
      case "remoteLeader" ->
          cluster
              .shards
              .get((int) arguments[0])
              .log
              .leaderKnownTo(node)
              .filter(leader -> leader != node)
              .map(Node::toString)
              .orElse(null);
      case "reached" -> {
        cluster.disturbCommit(node);
        yield true;
      }
      default -> throw new AssertionError(method + " is not simulated");
    };
  }

  private CompletableFuture<byte[]> deliver(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    Request kind = Request.read(in);
    int shard = in.integer();
    if (cluster.operating && tasks.run().chance(0.02)) {
      // The request waits in a queue until after its sender has given up.
      node.after(
          tasks.run().millis(100, 1000),
          () -> {
            var _ = cluster.call(tasks, shard, leader -> leader.answer(kind, in));
          });
      return CompletableFuture.failedFuture(new TimeoutException());
    }
    return cluster
        .call(tasks, shard, leader -> leader.answer(kind, in))
        .whenComplete(
            (_, error) -> tasks.run().trace(() -> node + " " + kind + " " + shard + ": " + error));
  }

  @Override
  public void reached(String step) {
    cluster.disturb();
  }
}
