package dev.varve.cluster;

import dev.varve.cluster.control.Strays;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.redis.partition.Partition;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Describes the cluster from this node's copy of the metadata and its peers' reports.
///
/// @threads safe
record Status(Replicas replicas, Peers peers, Formation formation) {
  private static final String PAUSED = "rows paused";

  private Layout layout() {
    return replicas.first().data().layout();
  }

  /// Returns the replicas of all shards, beginning with shard 0.
  List<ReplicaStatus> all() {
    Map<Integer, Member> byId = new TreeMap<>();
    Stream.of(
            peers.members().stream(),
            peers.remoteLeader(0).stream(),
            Stream.of(replicas.first().self()))
        .flatMap(each -> each)
        .forEach(node -> byId.put(node.id(), node));
    // The member table may still list this node, or its former self, at this or another address.
    Member self = replicas.first().self();
    List<Member> nodes =
        byId.values().stream()
            .filter(node -> node.id() == self.id() || !node.address().equals(self.address()))
            .sorted(Comparator.comparing(node -> node.address().toString()))
            .toList();
    List<ReplicaStatus> all = new ArrayList<>();
    nodes.forEach(node -> all.add(of(0, node, node.id())));
    for (Layout.Shard shard : layout().shards()) {
      for (Member node : nodes) {
        shard.seats().stream()
            .filter(seat -> seat.node() == node.id())
            .forEach(seat -> all.add(of(shard.id(), node, seat.id())));
      }
    }
    return all;
  }

  private ReplicaStatus of(int shard, Member node, int id) {
    Optional<Peers.Heard> last = peers.lastHeard(node);
    Report.Group report =
        last.flatMap(heard -> heard.report().group(shard))
            .filter(group -> group.id() == id)
            .orElse(new Report.Group(shard, id, false, 0, 0, 0, 0, null));
    Optional<Peers.Leader> leader = peers.leader(shard);
    Replica local = replicas.get(shard);
    boolean reachable = peers.isReachable(node);
    long committed =
        reachable && local != null && local.leads()
            ? last.map(heard -> heard.appliedHere().get(shard)).orElse(0L)
            : leader.map(each -> each.group().applied()).orElse(0L);
    long snapshotBytes =
        reachable && report.snapshotReceived() > 0
            ? leader.map(each -> each.group().snapshotBytes()).orElse(0L)
            : 0;
    boolean stopping = last.filter(heard -> heard.report().stopping()).isPresent();
    boolean leads = leader.filter(each -> each.group().id() == id).isPresent();
    return new ReplicaStatus(
        shard,
        node.name(),
        node.address().host(),
        node.address().port(),
        node.peerPort(),
        node.id() == replicas.first().self().id(),
        leads ? "leader" : voters(shard).contains(id) ? "follower" : "learner",
        !reachable ? "unreachable" : report.fresh() ? current() : stopping ? "stopping" : "syncing",
        report.term(),
        report.applied(),
        leads ? 0 : Math.max(0, committed - report.applied()),
        Math.min(report.snapshotReceived(), snapshotBytes),
        snapshotBytes,
        peers.problem(node));
  }

  private String current() {
    return formation.problem() == null ? "online" : "forming";
  }

  private List<Integer> voters(int shard) {
    List<Integer> own = replicas.voters(shard);
    return shard == 0 ? own : lead(shard).map(Report.Lead::voters).orElse(own);
  }

  Optional<Report.Lead> lead(int shard) {
    return peers.leader(shard).flatMap(Peers.Leader::lead);
  }

  LayoutStatus.ShardLoad load(int shard) {
    Optional<Report.Lead> lead = lead(shard);
    Partition.Summary load =
        lead.map(Report.Lead::load).orElse(new Partition.Summary(0, 0, List.of(), 0));
    return new LayoutStatus.ShardLoad(
        shard,
        layout().slotsOf(shard),
        load.keys(),
        lead.map(Report.Lead::bytes).orElse(0L),
        load.commandsPerSecond(),
        load.hotKeys());
  }

  /// Returns what a shard lacks to have the voters and the leader that the layout asks for.
  private Optional<String> unsettled(Layout.Shard shard) {
    List<Integer> nodes =
        peers.members().stream()
            .filter(node -> node.goal() == Member.Goal.VOTER)
            .map(Member::id)
            .toList();
    Peers.Leader leader = peers.leader(shard.id()).orElse(null);
    if (leader == null || shard.founder() != 0) {
      return Optional.of("a leader");
    }
    if (layout().isLeaving(shard.id())) {
      return Optional.of("its last rows and transactions to leave, before it is deleted");
    }
    if (!nodes.containsAll(shard.nodes())
        || shard.nodes().size() < Math.min(layout().replicas(), nodes.size())) {
      return Optional.of("a node that can take a replica");
    }
    boolean led = leader.node().id() == shard.leader() || !canLead(shard.leader());
    return shard.seats().stream()
        .filter(seat -> seat.leaving() || !voters(shard.id()).contains(seat.id()))
        .min(Comparator.comparing(Layout.Seat::leaving))
        .map(seat ->
            "its replica on " + name(seat.node()) + (seat.leaving() ? " to leave" : " to catch up"))
        .or(() -> led ? Optional.empty() : Optional.of(name(shard.leader()) + " to lead it"));
  }

  private String name(int node) {
    return peers.members().stream()
        .filter(each -> each.id() == node)
        .map(each -> each.address().toString())
        .findFirst()
        .orElse("a removed node");
  }

  private boolean canLead(int node) {
    return node != 0
        && peers.members().stream().noneMatch(each -> each.id() == node && peers.isDiskLow(each));
  }

  /// @param copying returns the bytes of a migration's current chunk
  LayoutStatus describe(ToLongFunction<Layout.Migration> copying) {
    Layout layout = layout();
    List<LayoutStatus.Move> moves = new ArrayList<>();
    SlotMap rows = SlotMap.read(replicas.first().data().store());
    layout.migrations().forEach(each -> moves.add(describe(each, copying.applyAsLong(each), rows)));
    if (rows != SlotMap.INITIAL) {
      Strays.of(layout, rows)
          .forEach(each -> moves.add(describe(each, copying.applyAsLong(each), rows)));
    }
    List<LayoutStatus.Wait> waits = new ArrayList<>();
    boolean moving = moves.stream().anyMatch(move -> !move.state().equals(PAUSED));
    if (moving) {
      waits.addAll(
          peers
              .leader(0)
              .flatMap(leader -> peers.current(leader.node()))
              .map(Report::waits)
              .orElse(List.of(new LayoutStatus.Wait("every migration", "a leader of shard 0"))));
    }
    for (Layout.Shard shard : layout.shards()) {
      unsettled(shard)
          .ifPresent(cause -> waits.add(new LayoutStatus.Wait("shard " + shard.id(), cause)));
    }
    return new LayoutStatus(
        layout.slots(),
        Stream.concat(Stream.of(0), layout.shards().stream().map(Layout.Shard::id))
            .map(this::load)
            .toList(),
        peers.members().stream().map(this::describe).toList(),
        moves,
        moving || !layout.leaving().isEmpty() || !waits.isEmpty(),
        new LayoutStatus.Identity(Objects.toString(formation.id(), ""), Identity.PROTOCOL),
        waits);
  }

  private LayoutStatus.Node describe(Member node) {
    Optional<Report> report = peers.lastHeard(node).map(Peers.Heard::report);
    return new LayoutStatus.Node(
        node.name(),
        node.address().toString(),
        node.zone(),
        layout().leaving().contains(node.id())
            ? "leaving"
            : peers.isReachable(node) ? "online" : "unreachable",
        report.map(Report::release).orElse(""),
        report.map(Report::keys).orElse(List.of()));
  }

  private LayoutStatus.Move describe(Layout.Migration move, long chunkBytes, SlotMap rows) {
    return new LayoutStatus.Move(
        move.id(),
        move.first(),
        move.last(),
        move.from(),
        move.to(),
        move.next() - move.first(),
        move.bytes() + (move.id() == 0 || move.stage() == Layout.Stage.COPYING ? chunkBytes : 0),
        state(move, rows));
  }

  private String state(Layout.Migration move, SlotMap rows) {
    if (move.id() == 0 && Strays.isPaused(layout(), move)) {
      return PAUSED;
    }
    if (move.id() == 0
        || (move.stage() == Layout.Stage.COPYING
            && rows != SlotMap.INITIAL
            && Strays.awaitsRows(move, rows))) {
      return "moving rows";
    }
    return move.stage() == Layout.Stage.QUEUED && move.next() > move.first()
        ? "copying"
        : move.stage().name().toLowerCase(Locale.ROOT);
  }
}
