package dev.varve.cluster;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Member;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a node tells its peers about one of its replicas.
///
/// @param leader the peer address of the node that it follows, or empty
record Report(
    Member member,
    int shard,
    boolean fresh,
    long term,
    long applied,
    long snapshotBytes,
    long snapshotReceived,
    String leader) {
  static Report of(Replica replica) {
    PeerId leader = replica.leader();
    return new Report(
        replica.self(),
        replica.shard(),
        replica.isFresh(),
        replica.raftTerm(),
        replica.data().applied(),
        replica.snapshotBytes(),
        replica.snapshotReceived(),
        leader == null ? "" : leader.getEndpoint().toString());
  }

  /// Parses the result of [#toText], ignoring further fields.
  static Report parse(String text) {
    String[] fields = text.split(",", -1);
    return new Report(
        Member.parse(fields[0]),
        Integer.parseInt(fields[1]),
        Boolean.parseBoolean(fields[2]),
        Long.parseLong(fields[3]),
        Long.parseLong(fields[4]),
        Long.parseLong(fields[5]),
        Long.parseLong(fields[6]),
        fields[7]);
  }

  String toText() {
    return Stream.of(
            member.toText(), shard, fresh, term, applied, snapshotBytes, snapshotReceived, leader)
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }
}
