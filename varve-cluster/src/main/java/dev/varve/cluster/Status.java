package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.partition.Partition;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/// Describes the cluster from this node's copy of the metadata and its peers' reports.
///
/// @threads safe
record Status(Replicas replicas, Peers peers, Formation formation) {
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

  /// Returns whether a shard has the voters and the leader that the layout asks for.
  private boolean isSettled(Layout.Shard shard) {
    List<Integer> nodes =
        peers.members().stream()
            .filter(node -> node.goal() == Member.Goal.VOTER)
            .map(Member::id)
            .toList();
    return !(shard.draining() && layout().slotsOf(shard.id()) == 0)
        && shard.founder() == 0
        && nodes.containsAll(shard.nodes())
        && shard.nodes().size() >= Math.min(layout().replicas(), nodes.size())
        && shard.seats().stream()
            .allMatch(seat -> !seat.leaving() && voters(shard.id()).contains(seat.id()))
        && peers
            .leader(shard.id())
            .filter(leader -> leader.node().id() == shard.leader() || !canLead(shard.leader()))
            .isPresent();
  }

  private boolean canLead(int node) {
    return node != 0
        && peers.members().stream().noneMatch(each -> each.id() == node && peers.isDiskLow(each));
  }

  /// @param copying the bytes of the first migration's current chunk
  LayoutStatus describe(IntToLongFunction copying) {
    Layout layout = layout();
    return new LayoutStatus(
        layout.slots(),
        Stream.concat(Stream.of(0), layout.shards().stream().map(Layout.Shard::id))
            .map(this::load)
            .toList(),
        peers.members().stream()
            .map(
                node ->
                    new LayoutStatus.Node(
                        node.name(),
                        node.address().toString(),
                        node.zone(),
                        layout.leaving().contains(node.id())
                            ? "leaving"
                            : peers.isReachable(node) ? "online" : "unreachable",
                        peers.lastHeard(node).map(heard -> heard.report().release()).orElse(""),
                        peers.lastHeard(node).map(heard -> heard.report().supported()).orElse(null),
                        peers
                            .lastHeard(node)
                            .map(heard -> heard.report().keys())
                            .orElse(List.of())))
            .toList(),
        layout.migrations().stream()
            .map(
                each ->
                    new LayoutStatus.Move(
                        each.id(),
                        each.first(),
                        each.last(),
                        each.from(),
                        each.to(),
                        each.next() - each.first(),
                        each.bytes()
                            + (each.stage() == Layout.Stage.COPYING
                                ? copying.applyAsLong(each.id())
                                : 0),
                        each.stage() == Layout.Stage.QUEUED && each.next() > each.first()
                            ? "copying"
                            : each.stage().name().toLowerCase(Locale.ROOT)))
            .toList(),
        !layout.migrations().isEmpty()
            || !layout.leaving().isEmpty()
            || SlotMap.lags(replicas.first().data().store(), layout::shardOf)
            || !layout.shards().stream().allMatch(this::isSettled),
        new LayoutStatus.Identity(Objects.toString(formation.id(), ""), formation.version()));
  }
}
