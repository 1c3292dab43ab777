package dev.varve.cluster;

import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.reply.Packet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a node tells its peers.
///
/// @param leader the peer address of the node that it follows in shard 0, or empty
/// @param stopping whether it is handing over its shards in order to stop
/// @param release the version of its software
/// @param keys the ids of the cluster keys that it trusts, beginning with the one that it uses
/// @param waits what holds up the migrations that it drives
record Report(
    Member member,
    String leader,
    List<Group> groups,
    boolean diskLow,
    boolean stopping,
    String release,
    List<String> keys,
    Quota quota,
    List<LayoutStatus.Wait> waits) {
  /// The version of this software.
  static final String RELEASE =
      Objects.requireNonNullElse(
          Report.class.getPackage().getImplementationVersion(), "0.5.0-SNAPSHOT");

  /// The state of one of the node's replicas.
  ///
  /// @param id the replica's id in its Raft group
  /// @param lead null unless it leads
  record Group(
      int shard,
      int id,
      boolean fresh,
      long term,
      long applied,
      long snapshotBytes,
      long snapshotReceived,
      @Nullable Lead lead) {}

  /// What only a shard's leader knows.
  ///
  /// @param gone the seats that are out of the committed configuration for good
  /// @param load null until the server has measured it
  record Lead(
      List<Integer> voters, List<Integer> gone, long bytes, Partition.@Nullable Summary load) {}

  /// Where the log of a replica ends. A list of these, read at the time of sending, follows a
  /// report.
  ///
  /// @param quietTerm the term in which the replica needs no heartbeats, or 0
  record LogEnd(int shard, int id, long index, long quietTerm) {
    static List<LogEnd> parse(Packet.Reader in) {
      return in.list(() -> new LogEnd(in.integer(), in.integer(), in.number(), in.number()));
    }
  }

  Optional<Group> group(int shard) {
    for (Group group : groups) {
      if (group.shard == shard) {
        return Optional.of(group);
      }
    }
    return Optional.empty();
  }

  static Report parse(Packet.Reader in) {
    Member member = Member.parse(in.text());
    String leader = in.text();
    List<Group> groups =
        in.list(() ->
            new Group(
                in.integer(),
                in.integer(),
                in.flag(),
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.flag() ? readLead(in) : null));
    return new Report(
        member,
        leader,
        groups,
        in.flag(),
        in.flag(),
        in.text(),
        in.list(in::text),
        new Quota(in.number(), in.number()),
        in.list(() -> new LayoutStatus.Wait(in.text(), in.text())));
  }

  private static Lead readLead(Packet.Reader in) {
    return new Lead(
        in.list(in::integer),
        in.list(in::integer),
        in.number(),
        in.flag()
            ? new Partition.Summary(
                in.number(),
                in.number(),
                in.list(() -> new LayoutStatus.HotKey(in.text(), in.number())),
                in.integer())
            : null);
  }

  byte[] toBytes(List<LogEnd> ends) {
    Packet out = new Packet().text(member.toText()).text(leader);
    return out.list(groups, group -> write(out, group))
        .flag(diskLow)
        .flag(stopping)
        .text(release)
        .list(keys, out::text)
        .number(quota.boundBytes())
        .number(quota.usedBytes())
        .list(waits, wait -> out.text(wait.subject()).text(wait.cause()))
        .list(
            ends,
            end -> out.integer(end.shard).integer(end.id).number(end.index).number(end.quietTerm))
        .toBytes();
  }

  private static void write(Packet out, Group group) {
    Lead lead = group.lead;
    out.integer(group.shard)
        .integer(group.id)
        .flag(group.fresh)
        .number(group.term)
        .number(group.applied)
        .number(group.snapshotBytes)
        .number(group.snapshotReceived)
        .flag(lead != null);
    if (lead != null) {
      Partition.Summary load = lead.load;
      out.list(lead.voters, out::integer)
          .list(lead.gone, out::integer)
          .number(lead.bytes)
          .flag(load != null);
      if (load != null) {
        out.number(load.keys())
            .number(load.commandsPerSecond())
            .list(load.hotKeys(), key -> out.text(key.key()).number(key.commandsPerSecond()))
            .integer(load.unfinished());
      }
    }
  }
}
