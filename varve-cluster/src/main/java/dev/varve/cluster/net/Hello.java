package dev.varve.cluster.net;

import dev.varve.server.reply.Packet;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What a node says about itself when a connection opens.
///
/// @param protocol the version of the protocol that it speaks
/// @param cluster null if the node has not learned it, or the cluster has none yet
/// @param members the ids of all nodes that were ever members; empty if unknown
record Hello(int protocol, @Nullable UUID cluster, List<Integer> members) {
  static final String SERVICE = "hello";

  /// Stands for a node that has sent no hello.
  static final Hello MISSING = new Hello(0, null, List.of());

  /// Returns whether the node has been told to join, and knows nothing about its cluster yet.
  boolean isBlank() {
    return cluster == null && members.isEmpty();
  }

  /// Reads only the version of another protocol, whose other fields may differ.
  static Hello parse(Packet.Reader in) {
    int protocol = in.integer();
    if (protocol != Identity.PROTOCOL) {
      return new Hello(protocol, null, List.of());
    }
    var _ = in.integer();
    return new Hello(protocol, in.flag() ? in.id() : null, in.list(in::integer));
  }

  /// Writes the version twice, as the highest and the lowest that this node speaks.
  Packet write(Packet out) {
    out.integer(protocol).integer(protocol).flag(cluster != null);
    if (cluster != null) {
      out.id(cluster);
    }
    return out.list(members, out::integer);
  }
}
