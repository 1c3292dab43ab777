package dev.varve.server.cluster;

import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes a cluster in the formats of Redis Cluster. These give a node one role, so with several
/// shards every node is a master, of the slots that it leads.
public final class Topology {
  private final List<ReplicaStatus> all;
  private final List<LayoutStatus.Range> ranges;

  /// The replicas of shard 0, which are all nodes.
  private final List<ReplicaStatus> replicas;

  private final boolean sharded;

  /// @param all empty for a standalone server
  public Topology(List<ReplicaStatus> all, List<LayoutStatus.Range> ranges) {
    this.all =
        all.stream()
            .sorted(
                Comparator.comparingInt(ReplicaStatus::shard)
                    .thenComparingInt(
                        each -> each.isLeader() ? 0 : each.self() ? 1 : each.isReachable() ? 2 : 3))
            .toList();
    this.ranges = ranges;
    replicas = of(0);
    sharded = ranges.stream().anyMatch(range -> range.shard() != 0);
  }

  /// Returns a shard's replicas. The first is the leader, or any during an election: clients fail
  /// on an unassigned slot, whereas a replica holds their commands and then redirects them.
  private List<ReplicaStatus> of(int shard) {
    List<ReplicaStatus> found = all.stream().filter(each -> each.shard() == shard).toList();
    return found.isEmpty() && shard != 0 ? List.of(self()) : found;
  }

  private ReplicaStatus primary() {
    return replicas.getFirst();
  }

  private ReplicaStatus self() {
    return replicas.stream().filter(ReplicaStatus::self).findFirst().orElseThrow();
  }

  private Stream<ReplicaStatus> secondaries() {
    return sharded ? Stream.empty() : replicas.stream().skip(1).filter(ReplicaStatus::isOnline);
  }

  public long voters() {
    return ranges.stream()
        .mapToLong(
            range ->
                of(range.shard()).stream().filter(each -> !each.role().equals("learner")).count())
        .min()
        .orElse(0);
  }

  /// Clients expect 40 digits.
  private static String id(ReplicaStatus replica) {
    return replica.id().repeat(5);
  }

  public Reply myId() {
    return Reply.bulk(id(self()));
  }

  /// The nodes of a cluster with one shard form one group; with several, each node is its own.
  public Reply myShardId(String clusterId) {
    return Reply.bulk(
        sharded ? id(self()) : (clusterId.replace("-", "") + "0".repeat(40)).substring(0, 40));
  }

  public Reply links() {
    return Reply.array(
        replicas.stream()
            .filter(each -> !each.self() && each.isReachable())
            .map(each -> new Fields().put("direction", "to").put("node", id(each)).toMap())
            .toList());
  }

  public Reply replicasOf(String master) {
    ReplicaStatus node =
        replicas.stream()
            .filter(each -> id(each).equals(master))
            .findFirst()
            .orElseThrow(
                () -> CommandException.error("Unknown node " + Texts.truncate(master, 128)));
    if (!sharded && !node.equals(primary())) {
      throw CommandException.error("The specified node is not a master");
    }
    return sharded
        ? Reply.EMPTY
        : Texts.bulks(replicas.stream().skip(1).map(each -> line(each).strip()));
  }

  public Reply slots() {
    return Reply.array(ranges.stream().map(this::slotRange).toList());
  }

  private Reply slotRange(LayoutStatus.Range range) {
    List<ReplicaStatus> nodes = of(range.shard());
    List<Reply> items = new ArrayList<>(Texts.items(range.first(), range.last()));
    Stream.concat(
            Stream.of(nodes.getFirst()), nodes.stream().skip(1).filter(ReplicaStatus::isOnline))
        .forEach(
            each ->
                items.add(
                    Reply.array(
                        Texts.items(each.host(), each.port(), id(each), new Fields().toMap()))));
    return Reply.array(items);
  }

  public Reply shards() {
    return Reply.array(
        ranges.stream().map(LayoutStatus.Range::shard).distinct().map(this::shard).toList());
  }

  private Reply shard(int shard) {
    List<ReplicaStatus> nodes = of(shard);
    return new Fields()
        .put(
            "slots",
            Reply.array(
                ranges.stream()
                    .filter(range -> range.shard() == shard)
                    .flatMap(range -> Texts.items(range.first(), range.last()).stream())
                    .toList()))
        .put(
            "nodes",
            Reply.array(
                nodes.stream()
                    .map(node -> shardNode(node, node.equals(nodes.getFirst())))
                    .toList()))
        .toMap();
  }

  private Reply shardNode(ReplicaStatus node, boolean primary) {
    return new Fields()
        .put("id", id(node))
        .put("port", node.port())
        .put("ip", node.host())
        .put("endpoint", node.host())
        .put("role", primary ? "master" : "replica")
        .put("replication-offset", node.applied())
        .put("health", node.isOnline() ? "online" : node.isReachable() ? "loading" : "fail")
        .toMap();
  }

  public Reply nodes() {
    return new Reply.Verbatim(replicas.stream().map(this::line).collect(Collectors.joining()));
  }

  private String line(ReplicaStatus node) {
    boolean primary = sharded || node.equals(primary());
    String flags =
        (node.self() ? "myself," : "")
            + (primary ? "master" : "slave")
            + (node.isReachable() ? "" : ",fail");
    return "%s %s@%s %s %s 0 0 %s %s%s\n"
        .formatted(
            id(node),
            Addresses.toRedis(node.address()),
            node.peerPort(),
            flags,
            primary ? "-" : id(primary()),
            node.term(),
            node.isReachable() ? "connected" : "disconnected",
            ranges.stream()
                .filter(range -> of(range.shard()).getFirst().id().equals(node.id()))
                .map(range -> " " + range.first() + "-" + range.last())
                .collect(Collectors.joining()));
  }

  public Reply info() {
    int served =
        ranges.stream()
            .filter(range -> of(range.shard()).getFirst().isLeader())
            .mapToInt(range -> range.last() - range.first() + 1)
            .sum();
    return new Reply.Verbatim(
        new Fields()
            .put("cluster_state", served == Slots.COUNT ? "ok" : "fail")
            .put("cluster_slots_assigned", Slots.COUNT)
            .put("cluster_slots_ok", served)
            .put("cluster_slots_pfail", 0)
            .put("cluster_slots_fail", Slots.COUNT - served)
            .put("cluster_known_nodes", replicas.size())
            .put(
                "cluster_size",
                ranges.stream().map(range -> of(range.shard()).getFirst().id()).distinct().count())
            .put("cluster_current_epoch", primary().term())
            .put("cluster_my_epoch", self().term())
            .toText(":", "\r\n"));
  }

  public Reply status() {
    return Texts.json(all);
  }

  private boolean follows() {
    return !replicas.isEmpty() && !sharded && !self().isLeader();
  }

  private long offset() {
    return replicas.isEmpty() ? 0 : self().applied();
  }

  public Reply role() {
    if (follows()) {
      return Reply.array(
          Texts.items(
              "slave",
              primary().host(),
              primary().port(),
              self().isOnline() ? "connected" : "sync",
              offset()));
    }
    Stream<Reply> others =
        secondaries()
            .map(
                each -> Texts.bulks(Stream.of(each.host(), "" + each.port(), "" + each.applied())));
    return Reply.array(Texts.items("master", offset(), Reply.array(others.toList())));
  }

  /// Returns the replication section of `INFO`.
  public Fields replication() {
    Fields fields = new Fields().put("role", follows() ? "slave" : "master");
    if (follows()) {
      fields
          .put("master_host", primary().host())
          .put("master_port", primary().port())
          .put("master_link_status", self().isOnline() ? "up" : "down");
    }
    return fields
        .put("connected_slaves", follows() ? 0 : secondaries().count())
        .put("master_repl_offset", offset());
  }
}
