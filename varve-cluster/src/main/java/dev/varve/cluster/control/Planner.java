package dev.varve.cluster.control;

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
import dev.varve.cluster.storage.Quota;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.datatype.Slots;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Asks the balancing policy for a plan, and writes it into a draft of the layout.
final class Planner {
  /// The changes, one line each.
  final List<String> lines = new ArrayList<>();

  private final Layout base;
  private final Layout.Draft draft;
  private final List<Node> nodes;
  private final Map<Integer, String> names = new HashMap<>();
  private final Map<Integer, Quota> quotas = new HashMap<>();
  private final Map<Integer, LayoutStatus.ShardLoad> loads = new HashMap<>();
  private final Host host;

  Planner(Layout base, Layout.Draft draft, Host host, Function<Member, State> state) {
    this.base = base;
    this.draft = draft;
    this.host = host;
    List<Member> members = host.members();
    members.forEach(member -> names.put(member.id(), member.address().toString()));
    members.forEach(member -> quotas.put(member.id(), host.quota(member)));
    nodes =
        members.stream()
            .filter(member -> member.goal() == Member.Goal.VOTER)
            .map(member -> new Node(member.id(), member.zone(), state.apply(member)))
            .toList();
  }

  private dev.varve.cluster.balance.Layout model(List<Shard> shards, List<Slot> slots) {
    long staying = nodes.stream().filter(node -> !draft.leaving.contains(node.id())).count();
    // Replicas are placed before the slots leave shard 0, which frees space on every node.
    long freed =
        slots.isEmpty() && draft.migrations.isEmpty() && base.slotsOf(0) > 0 ? load(0).bytes() : 0;
    return new dev.varve.cluster.balance.Layout(
        nodes.stream().map(node -> withSpace(node, freed)).toList(),
        shards,
        slots,
        Math.clamp(staying, 1, draft.replicas));
  }

  private LayoutStatus.ShardLoad load(int shard) {
    return loads.computeIfAbsent(shard, host::load);
  }

  private Quota quota(Node node) {
    return requireNonNull(quotas.get(node.id()));
  }

  private Node withSpace(Node node, long freed) {
    return quota(node).boundBytes() == 0
        ? node
        : new Node(
            node.id(),
            node.zone(),
            node.state(),
            quota(node).plannableBytes() - growth(node.id()) + freed);
  }

  /// Returns the bytes that a node gains until the draft is carried out.
  private long growth(int node) {
    long bytes = 0;
    Set<Integer> kept = new HashSet<>(Set.of(0));
    for (Layout.Shard shard : draft.shards.values()) {
      List<Integer> voters = host.group(shard.id()).map(Host.Group::voters).orElse(List.of());
      if (shard.seats().stream()
          .anyMatch(seat -> seat.node() == node && voters.contains(seat.id()))) {
        bytes -= load(shard.id()).bytes();
      }
      if (shard.nodes().contains(node)) {
        bytes += load(shard.id()).bytes();
        kept.add(shard.id());
      }
    }
    for (Layout.Migration move : draft.migrations) {
      long moving = size(move.from(), move.next(), move.last());
      bytes += (kept.contains(move.to()) ? moving : 0) - (kept.contains(move.from()) ? moving : 0);
    }
    return bytes;
  }

  private long size(int shard, int first, int last) {
    return load(shard).bytes() * (last - first + 1) / Math.max(1, load(shard).slots());
  }

  /// Rejects a draft that would take a node to its bound, and warns of one that it cannot relieve.
  void checkSpace() {
    for (Node node : nodes) {
      long growth = growth(node.id());
      Quota after = new Quota(quota(node).boundBytes(), quota(node).usedBytes() + growth);
      String usage =
          "%s would use about %s, and its store.disk is %s; add nodes and shards, delete data or raise store.disk"
              .formatted(
                  name(node.id()),
                  ByteSize.ofBytes(Math.max(0, after.usedBytes())).rounded(),
                  ByteSize.ofBytes(after.boundBytes()));
      if (after.isReached() && growth > 0) {
        throw new UsageException("the data does not fit: " + usage);
      } else if (after.boundBytes() > 0 && -after.plannableBytes() > after.boundBytes() / 100) {
        lines.add("warning: " + usage);
      }
    }
  }

  private List<Shard> shards() {
    return draft.shards.values().stream()
        .map(
            shard ->
                new Shard(
                    shard.id(),
                    shard.nodes(),
                    shard.nodes().contains(shard.leader()) ? shard.leader() : 0,
                    shard.draining(),
                    load(shard.id()).bytes()))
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

    List<Shard> shards = new ArrayList<>(shards());
    shards.addFirst(new Shard(0, nodes.stream().map(Node::id).toList(), 0, true));
    Plan plan = Balancer.planSlots(model(shards, slots()));
    for (Plan.Step step : plan.steps()) {
      if (step instanceof Plan.MoveSlots(int first, int last, int from, int to, long _)) {

        draft.queue(first, last, from, to);
        lines.add(
            "move slots %s-%s from shard %s to shard %s (about %s)"
                .formatted(
                    first, last, from, to, ByteSize.ofBytes(size(from, first, last)).rounded()));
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
  private List<Slot> slots() {
    List<Slot> slots = new ArrayList<>(Slots.COUNT);
    for (LayoutStatus.Range range : base.slots()) {
      LayoutStatus.ShardLoad load = load(range.shard());
      long rest =
          load.commandsPerSecond()
              - load.hotKeys().stream().mapToLong(LayoutStatus.HotKey::commandsPerSecond).sum();
      Slot even =
          new Slot(
              load.shard(), load.bytes() / load.slots(), (double) Math.max(0, rest) / load.slots());
      slots.addAll(Collections.nCopies(range.last() - range.first() + 1, even));
    }
    for (LayoutStatus.ShardLoad load : loads.values()) {
      for (LayoutStatus.HotKey key : load.hotKeys()) {
        int slot = Slots.of(key.key().getBytes(UTF_8));
        Slot cold = slots.get(slot);
        slots.set(
            slot, new Slot(cold.shard(), cold.bytes(), cold.load() + key.commandsPerSecond()));
      }
    }
    return slots;
  }
}
