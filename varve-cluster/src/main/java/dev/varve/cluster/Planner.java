package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.cluster.balance.Balancer;
import dev.varve.cluster.balance.Layout.Node;
import dev.varve.cluster.balance.Layout.Shard;
import dev.varve.cluster.balance.Layout.Slot;
import dev.varve.cluster.balance.Layout.State;
import dev.varve.cluster.balance.Plan;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Asks the balancing policy for a plan, and writes it into a draft of the layout.
final class Planner {
  /// The changes, one line each.
  final List<String> lines = new ArrayList<>();

  private final Layout base;
  private final Layout.Draft draft;
  private final List<Node> nodes;
  private final Map<Integer, String> names = new HashMap<>();
  private final Status status;

  Planner(Layout base, Layout.Draft draft, Status status, Function<Member, State> state) {
    this.base = base;
    this.draft = draft;
    this.status = status;
    List<Member> members = status.peers().members();
    members.forEach(member -> names.put(member.id(), member.address().toString()));
    nodes =
        members.stream()
            .filter(member -> member.goal() == Member.Goal.VOTER)
            .map(member -> new Node(member.id(), member.zone(), state.apply(member)))
            .toList();
  }

  private dev.varve.cluster.balance.Layout model(List<Shard> shards, List<Slot> slots) {
    long staying = nodes.stream().filter(node -> !draft.leaving.contains(node.id())).count();
    return new dev.varve.cluster.balance.Layout(
        nodes, shards, slots, Math.clamp(staying, 1, draft.replicas));
  }

  private List<Shard> shards() {
    return draft.shards.values().stream()
        .map(
            shard ->
                new Shard(
                    shard.id(),
                    shard.nodes(),
                    shard.nodes().contains(shard.leader()) ? shard.leader() : 0,
                    shard.draining()))
        .toList();
  }

  /// Adds shards, or drains the newest, until there are `count`.
  void resize(int count) {
    List<Layout.Shard> kept =
        draft.shards.values().stream().filter(shard -> !shard.draining()).toList();
    for (Layout.Shard shard : kept.subList(Math.min(count, kept.size()), kept.size())) {
      draft.put(new Layout.Shard(shard.id(), shard.founder(), shard.leader(), true, shard.seats()));
      lines.add("delete shard " + shard.id());
    }
    for (int added = kept.size(); added < count; added++) {
      add(draft.nextShard);
    }
  }

  /// Adds a shard without slots.
  void add(int id) {
    List<Integer> voters = new ArrayList<>(Balancer.votersForNewShard(model(shards(), List.of())));
    if (voters.isEmpty()) {
      throw new UsageException("no node can take a new shard");
    }
    voters.sort(
        Comparator.comparingLong(
            node ->
                draft.shards.values().stream().filter(shard -> shard.leader() == node).count()));
    lines.add(
        "create shard "
            + id
            + " on "
            + voters.stream().map(this::name).collect(Collectors.joining(", ")));
    draft.addShard(id, voters);
  }

  private String name(int node) {
    return names.getOrDefault(node, "a removed node");
  }

  /// Returns whether a shard lacks a replica that it could have, or has one on a node that is dead
  /// or leaving.
  boolean needsRepair(Layout.Shard shard) {
    List<Integer> usable =
        nodes.stream()
            .filter(node -> node.state() == State.UP || node.state() == State.DOWN)
            .map(Node::id)
            .toList();
    return !usable.containsAll(shard.nodes())
        || shard.nodes().size() < Math.min(draft.replicas, usable.size());
  }

  /// Moves the replicas and leaders of the shards that `which` accepts.
  void place(Predicate<Layout.Shard> which) {
    Plan plan = Balancer.plan(model(shards(), List.of()));
    for (Layout.Shard shard : List.copyOf(draft.shards.values())) {
      if (which.test(shard)) {
        place(shard, plan.steps());
      }
    }
    plan.warnings().forEach(warning -> lines.add("warning: " + warning));
  }

  private void place(Layout.Shard shard, List<Plan.Step> steps) {
    Set<Integer> wanted = new LinkedHashSet<>(shard.nodes());
    int leader = shard.leader();
    for (Plan.Step step : steps) {
      switch (step) {
        case Plan.AddVoter(int id, int node) when id == shard.id() -> wanted.add(node);
        case Plan.RemoveVoter(int id, int node) when id == shard.id() -> wanted.remove(node);
        case Plan.TransferLeader(int id, int node) when id == shard.id() -> leader = node;
        default -> {}
      }
    }
    wanted.removeIf(node -> draft.leaving.contains(node) || !names.containsKey(node));
    // A node runs one replica of a shard, so it cannot return while its old seat is leaving.
    if (wanted.isEmpty()
        || shard.seats().stream()
            .anyMatch(seat -> seat.leaving() && wanted.contains(seat.node()))) {
      return;
    }
    List<Layout.Seat> seats = new ArrayList<>();
    shard
        .seats()
        .forEach(
            seat ->
                seats.add(new Layout.Seat(seat.id(), seat.node(), !wanted.contains(seat.node()))));
    for (int node : wanted) {
      if (!shard.nodes().contains(node)) {
        seats.add(new Layout.Seat(draft.nextId++, node, false));
        lines.add("copy shard " + shard.id() + " to " + name(node));
      }
    }
    if (leader != shard.leader() && wanted.contains(leader)) {
      lines.add("lead shard " + shard.id() + " on " + name(leader));
    }
    shard.nodes().stream()
        .filter(node -> !wanted.contains(node))
        .forEach(node -> lines.add("remove shard " + shard.id() + " from " + name(node)));
    draft.put(shard.withSeats(seats).withLeader(wanted.contains(leader) ? leader : 0));
  }

  /// Queues the migrations that even out size and load. Shard 0 gives up all its slots.
  void moveSlots() {
    Map<Integer, LayoutStatus.ShardLoad> loads = new HashMap<>();
    base.slots().forEach(range -> loads.computeIfAbsent(range.shard(), status::load));
    List<Shard> shards = new ArrayList<>(shards());
    shards.addFirst(new Shard(0, shards.getFirst().voters(), shards.getFirst().leader(), true));
    Plan plan = Balancer.plan(model(shards, slots(loads)));
    for (Plan.Step step : plan.steps()) {
      if (step instanceof Plan.MoveSlots(int first, int last, int from, int to, long _)) {
        LayoutStatus.ShardLoad load = requireNonNull(loads.get(from));
        draft.queue(first, last, from, to);
        lines.add(
            "move slots %s-%s from shard %s to shard %s (about %s)"
                .formatted(
                    first,
                    last,
                    from,
                    to,
                    ByteSize.ofBytes(load.bytes() * (last - first + 1) / load.slots()).rounded()));
      }
    }
    plan.hotSlots()
        .forEach(
            hot ->
                lines.add(
                    "warning: slot "
                        + hot.slot()
                        + " of shard "
                        + hot.shard()
                        + " is hot, and cannot be split"));
  }

  /// A shard reports totals and hot keys, so the rest is taken as even across its slots.
  private List<Slot> slots(Map<Integer, LayoutStatus.ShardLoad> loads) {
    double[] hot = new double[Slots.COUNT];
    Map<Integer, Double> even = new HashMap<>();
    for (LayoutStatus.ShardLoad load : loads.values()) {
      load.hotKeys()
          .forEach(key -> hot[Slots.of(key.key().getBytes(UTF_8))] += key.commandsPerSecond());
      long rest =
          load.commandsPerSecond()
              - load.hotKeys().stream().mapToLong(LayoutStatus.HotKey::commandsPerSecond).sum();
      even.put(load.shard(), (double) Math.max(0, rest) / load.slots());
    }
    return IntStream.range(0, Slots.COUNT)
        .mapToObj(
            slot -> {
              LayoutStatus.ShardLoad load = requireNonNull(loads.get(base.shardOf(slot)));
              return new Slot(
                  load.shard(),
                  load.bytes() / load.slots(),
                  even.getOrDefault(load.shard(), 0.0) + hot[slot]);
            })
        .toList();
  }
}
