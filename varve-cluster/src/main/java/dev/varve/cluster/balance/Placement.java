package dev.varve.cluster.balance;

import dev.varve.cluster.balance.Layout.Node;
import dev.varve.cluster.balance.Layout.Shard;
import dev.varve.cluster.balance.Layout.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Places replicas and leaders. It counts shards as equal, since [SlotBalance] makes them so.
///
/// It computes the final placement first and derives the steps from the difference, so no replica
/// is copied twice.
///
/// @threads one
final class Placement {
  /// A node and what it holds in the placement so far.
  private static final class Host {
    final Node node;
    final List<Group> groups = new ArrayList<>();
    int leads;
    long free;

    Host(Node node) {
      this.node = node;
      free = node.freeBytes();
    }

    boolean is(State state) {
      return node.state() == state;
    }

    boolean stays() {
      return is(State.UP) || is(State.DOWN);
    }
  }

  /// A shard and its voters in the placement so far.
  private static final class Group {
    final Shard shard;
    final List<Host> voters = new ArrayList<>();
    int leader;

    Group(Shard shard) {
      this.shard = shard;
      this.leader = shard.leader();
    }

    void add(Host host) {
      voters.add(host);
      host.groups.add(this);
      host.free -= shard.bytes();
    }

    void remove(Host host) {
      voters.remove(host);
      host.groups.remove(this);
      host.free += shard.bytes();
    }

    boolean fits(Host host) {
      return host.free >= (voters.contains(host) ? 0 : shard.bytes());
    }

    boolean hasChanged() {
      return !voters.stream().map(host -> host.node.id()).toList().equals(shard.voters());
    }

    long count(State state) {
      return voters.stream().filter(host -> host.is(state)).count();
    }

    long staying() {
      return count(State.UP) + count(State.DOWN);
    }

    int inZoneOf(Host host) {
      int count = 0;
      for (Host voter : voters) {
        count += voter.stays() && voter.node.zone().equals(host.node.zone()) ? 1 : 0;
      }
      return count;
    }

    /// Orders nodes from the best place for a replica of this shard to the worst.
    Comparator<Host> preference() {
      return Comparator.comparing((Host host) -> !host.is(State.UP))
          .thenComparing(host -> !fits(host))
          .thenComparingInt(this::inZoneOf)
          .thenComparingInt(host -> host.groups.size())
          .thenComparing(host -> host.node.id() != leader)
          .thenComparingInt(this::sharedWith)
          .thenComparingInt(host -> host.node.id());
    }

    /// Varied sets of voters let many nodes take over from one that fails.
    private int sharedWith(Host host) {
      int count = 0;
      for (Group other : host.groups) {
        for (Host voter : other.voters) {
          count += voters.contains(voter) ? 1 : 0;
        }
      }
      return count;
    }
  }

  private final Map<Integer, Host> hosts = new HashMap<>();
  private final List<Host> up;
  private final List<Group> groups = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Set<Group> decided = new LinkedHashSet<>();
  private final int replicas;

  Placement(Layout layout) {
    replicas = layout.replicas();
    layout.nodes().forEach(node -> hosts.put(node.id(), new Host(node)));
    up =
        hosts.values().stream()
            .filter(host -> host.is(State.UP))
            .sorted(Comparator.comparingInt(host -> host.node.id()))
            .toList();
    for (Shard shard : layout.shards()) {
      Group group = new Group(shard);
      shard.voters().forEach(id -> group.add(host(id)));
      if (2 * (group.count(State.UP) + group.count(State.LEAVING)) > group.voters.size()) {
        groups.add(group);
      } else {
        warnings.add("shard " + shard.id() + " has no majority, so it cannot be changed");
      }
    }
    // The free space of a node already accounts for the replicas that it has.
    hosts.values().forEach(host -> host.free = host.node.freeBytes());
    groups.sort(
        Comparator.comparingLong((Group group) -> -group.count(State.DEAD))
            .thenComparingLong(Group::staying)
            .thenComparingInt(group -> group.shard.id()));
  }

  private Host host(int id) {
    return hosts.computeIfAbsent(id, _ -> new Host(new Node(id, "", State.DEAD)));
  }

  /// Returns the shards that have a majority.
  Set<Integer> available() {
    return groups.stream().map(group -> group.shard.id()).collect(Collectors.toSet());
  }

  /// Returns the free space under the placement so far.
  Space space() {
    Space space = new Space(new HashMap<>(), new HashMap<>());
    hosts.forEach((id, host) -> space.free().put(id, host.free));
    groups.forEach(
        group ->
            space
                .voters()
                .put(
                    group.shard.id(),
                    group.voters.stream()
                        .filter(host -> host.node.isBounded())
                        .map(host -> host.node.id())
                        .toList()));
    return space;
  }

  List<String> warnings() {
    return warnings;
  }

  List<Integer> votersForNewShard() {
    Group group = new Group(new Shard(-1, List.of(), 0, false));
    fill(group);
    return group.voters.stream().map(host -> host.node.id()).toList();
  }

  List<Plan.Step> steps() {
    // Steps follow the order of the decisions, so that the first is an improvement by itself.
    groups.forEach(this::repair);
    groups.stream().filter(Group::hasChanged).forEach(decided::add);
    while (moveReplica()) {
      // Each move relieves a node, or else lowers the zone concentration, or else evens the counts.
    }
    groups.forEach(this::keepLeader);
    groups.forEach(this::chooseLeader);
    while (up.stream()
        .sorted(Comparator.comparingInt(host -> -host.leads))
        .anyMatch(this::shedLeadership)) {
      // Each chain of transfers evens out the counts.
    }
    long idle = up.stream().filter(host -> host.groups.isEmpty()).count();
    if (idle > 0) {
      warnings.add(idle + " of " + up.size() + " nodes hold no replica; add shards to use them");
    }
    List<Plan.Step> steps = new ArrayList<>();
    List<Plan.Step> transfers = new ArrayList<>();
    decided.addAll(groups);
    decided.forEach(group -> describe(group, steps, transfers));
    steps.addAll(transfers);
    return steps;
  }

  private Optional<Host> bestNewVoter(Group group) {
    return up.stream().filter(host -> !group.voters.contains(host)).min(group.preference());
  }

  private void fill(Group group) {
    for (long missing = replicas - group.staying(); missing > 0; missing--) {
      bestNewVoter(group).ifPresent(group::add);
    }
  }

  private void repair(Group group) {
    fill(group);
    while (group.staying() > replicas) {
      group.remove(group.voters.stream().filter(Host::stays).max(group.preference()).orElseThrow());
    }
    for (int left = group.voters.size(); left > 0; left--) {
      nextToRemove(group).ifPresent(group::remove);
    }
    if (group.staying() < replicas && group.staying() < group.voters.size()) {
      warnings.add("shard " + group.shard.id() + " needs another node to replace a voter");
    }
  }

  /// A dead voter without a replacement stays: it may return, and removing it gains nothing.
  private Optional<Host> nextToRemove(Group group) {
    long remaining = group.voters.size() - group.count(State.LEAVING);
    boolean dead = remaining > replicas || 2 * group.count(State.UP) <= remaining;
    boolean leaving =
        2 * (group.count(State.UP) + group.count(State.LEAVING) - 1) > group.voters.size() - 1;
    return group.voters.stream()
        .filter(host -> (dead && host.is(State.DEAD)) || (leaving && host.is(State.LEAVING)))
        .findFirst();
  }

  /// Moves one replica from the fullest node that has one worth moving.
  private boolean moveReplica() {
    List<Host> emptiestFirst =
        up.stream().sorted(Comparator.comparingInt(host -> host.groups.size())).toList();
    for (Host from : emptiestFirst.reversed()) {
      // Followers go first, since moving a leader also costs a transfer.
      List<Group> candidates =
          from.groups.stream()
              .filter(group -> group.count(State.UP) == group.voters.size())
              .sorted(Comparator.comparing(group -> group.leader == from.node.id()))
              .toList();
      for (Host to : emptiestFirst) {
        for (Group group : candidates) {
          if (improves(group, from, to)) {
            group.remove(from);
            group.add(to);
            decided.add(group);
            return true;
          }
        }
      }
    }
    return false;
  }

  private static boolean improves(Group group, Host from, Host to) {
    int crowding =
        from.node.zone().equals(to.node.zone()) ? 0 : group.inZoneOf(to) + 1 - group.inZoneOf(from);
    boolean relieves = from.free < 0 && group.shard.bytes() > 0;
    return !group.voters.contains(to)
        && group.fits(to)
        && (crowding < 0
            || (crowding == 0 && (relieves || from.groups.size() > to.groups.size() + 1)));
  }

  private boolean hasLeader(Group group) {
    return group.voters.contains(host(group.leader)) && host(group.leader).is(State.UP);
  }

  private void keepLeader(Group group) {
    if (hasLeader(group)) {
      host(group.leader).leads++;
    }
  }

  private void chooseLeader(Group group) {
    if (!hasLeader(group)) {
      Host chosen =
          group.voters.stream()
              .filter(host -> host.is(State.UP) || host.is(State.LEAVING))
              .min(
                  Comparator.comparing((Host host) -> host.is(State.LEAVING))
                      .thenComparing(
                          host -> host.is(State.LEAVING) && host.node.id() != group.leader)
                      .thenComparingInt(host -> host.leads))
              .orElseThrow();
      group.leader = chosen.node.id();
      chosen.leads++;
    }
  }

  /// Finds the shortest chain of transfers that ends at a node with two leaderships fewer.
  private boolean shedLeadership(Host start) {
    Map<Host, Group> reachedBy = new HashMap<>();
    Deque<Host> queue = new ArrayDeque<>(List.of(start));
    for (Host at; (at = queue.poll()) != null; ) {
      if (at.leads + 1 < start.leads) {
        start.leads--;
        at.leads++;
        for (Group group; (group = reachedBy.get(at)) != null; ) {
          Host previous = host(group.leader);
          group.leader = at.node.id();
          decided.add(group);
          at = previous;
        }
        return true;
      }
      for (Group group : at.groups) {
        for (Host next : group.leader == at.node.id() ? group.voters : List.<Host>of()) {
          if (next.is(State.UP)
              && !next.equals(start)
              && reachedBy.putIfAbsent(next, group) == null) {
            queue.add(next);
          }
        }
      }
    }
    return false;
  }

  /// Adds before it removes, and removes unreachable voters first, so the majority holds.
  private void describe(Group group, List<Plan.Step> steps, List<Plan.Step> transfers) {
    Shard shard = group.shard;
    List<Integer> after = group.voters.stream().map(host -> host.node.id()).toList();
    after.stream()
        .filter(id -> !shard.voters().contains(id))
        .forEach(id -> steps.add(new Plan.AddVoter(shard.id(), id)));
    List<Integer> removed =
        shard.voters().stream()
            .filter(id -> !after.contains(id))
            .sorted(Comparator.comparing(id -> host(id).is(State.UP) || host(id).is(State.LEAVING)))
            .toList();
    if (group.leader != shard.leader() && (shard.leader() != 0 || !removed.isEmpty())) {
      (shard.leader() == 0 || removed.contains(shard.leader()) ? steps : transfers)
          .add(new Plan.TransferLeader(shard.id(), group.leader));
    }
    removed.forEach(id -> steps.add(new Plan.RemoveVoter(shard.id(), id)));
  }
}
