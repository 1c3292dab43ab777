package dev.varve.server.session;

import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes the replicas of a shard that owns all slots, in the formats of Redis Cluster.
final class Topology {
  private static final int LAST_SLOT = Slots.COUNT - 1;

  private final List<ReplicaStatus> replicas;

  /// @param replicas empty for a standalone server
  Topology(List<ReplicaStatus> replicas) {
    this.replicas =
        replicas.stream()
            .sorted(Comparator.comparingInt(each -> each.isLeader() ? 0 : each.self() ? 1 : 2))
            .toList();
  }

  /// Returns the leader, or this node during an election: clients fail on an unassigned slot,
  /// whereas this node holds their commands and then redirects them.
  private ReplicaStatus primary() {
    return replicas.getFirst();
  }

  private ReplicaStatus self() {
    return replicas.stream().filter(ReplicaStatus::self).findFirst().orElseThrow();
  }

  private Stream<ReplicaStatus> secondaries() {
    return replicas.stream().skip(1).filter(ReplicaStatus::isOnline);
  }

  long voters() {
    return replicas.stream().filter(each -> !each.role().equals("learner")).count();
  }

  /// Clients expect 40 digits.
  private static String id(ReplicaStatus replica) {
    return replica.id().repeat(5);
  }

  Reply myId() {
    return Reply.bulk(id(self()));
  }

  Reply slots() {
    List<Reply> range = new ArrayList<>(Texts.items(0, LAST_SLOT));
    Stream.concat(Stream.of(primary()), secondaries())
        .forEach(
            each ->
                range.add(
                    Reply.array(
                        Texts.items(each.host(), each.port(), id(each), new Fields().toMap()))));
    return Reply.array(Reply.array(range));
  }

  Reply shards() {
    return Reply.array(
        new Fields()
            .put("slots", Reply.array(Texts.items(0, LAST_SLOT)))
            .put("nodes", Reply.array(replicas.stream().map(this::shardNode).toList()))
            .toMap());
  }

  private Reply shardNode(ReplicaStatus node) {
    return new Fields()
        .put("id", id(node))
        .put("port", node.port())
        .put("ip", node.host())
        .put("endpoint", node.host())
        .put("role", node.equals(primary()) ? "master" : "replica")
        .put("replication-offset", node.applied())
        .put("health", node.isOnline() ? "online" : node.isReachable() ? "loading" : "fail")
        .toMap();
  }

  Reply nodes() {
    return new Reply.Verbatim(replicas.stream().map(this::line).collect(Collectors.joining()));
  }

  private String line(ReplicaStatus node) {
    boolean primary = node.equals(primary());
    String flags =
        (node.self() ? "myself," : "")
            + (primary ? "master" : "slave")
            + (node.isReachable() ? "" : ",fail");
    return "%s %s@%s %s %s 0 0 %s %s%s\n"
        .formatted(
            id(node),
            node.address(),
            node.peerPort(),
            flags,
            primary ? "-" : id(primary()),
            node.term(),
            node.isReachable() ? "connected" : "disconnected",
            primary ? " 0-" + LAST_SLOT : "");
  }

  Reply info() {
    boolean up = primary().isLeader();
    return new Reply.Verbatim(
        new Fields()
            .put("cluster_state", up ? "ok" : "fail")
            .put("cluster_slots_assigned", Slots.COUNT)
            .put("cluster_slots_ok", up ? Slots.COUNT : 0)
            .put("cluster_slots_pfail", 0)
            .put("cluster_slots_fail", up ? 0 : Slots.COUNT)
            .put("cluster_known_nodes", replicas.size())
            .put("cluster_size", 1)
            .put("cluster_current_epoch", primary().term())
            .put("cluster_my_epoch", self().term())
            .toText(":", "\r\n"));
  }

  Reply status() {
    return Texts.json(replicas);
  }

  private boolean follows() {
    return !replicas.isEmpty() && !self().isLeader();
  }

  private long offset() {
    return replicas.isEmpty() ? 0 : self().applied();
  }

  Reply role() {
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
  Fields replication() {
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
