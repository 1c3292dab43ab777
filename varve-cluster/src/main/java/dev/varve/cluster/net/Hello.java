package dev.varve.cluster.net;

import dev.varve.server.reply.Packet;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What a node says about itself when a connection opens.
///
/// @param supported the highest cluster version that the node's software supports
/// @param version the cluster version that the node knows to be in force
/// @param cluster null if the node has not learned it, or the cluster has none yet
/// @param members the ids of all nodes that were ever members; empty if unknown
record Hello(int supported, int version, @Nullable UUID cluster, List<Integer> members) {
  static final String SERVICE = "hello";

  /// Stands for a node of cluster version 1, which sends no hello.
  static final Hello UNNAMED = new Hello(1, 1, null, List.of());

  /// Returns whether the node has been told to join, and knows nothing about its cluster yet.
  boolean isBlank() {
    return supported > 1 && cluster == null && members.isEmpty();
  }

  /// Ignores further bytes, so that later versions can add fields.
  static Hello parse(Packet.Reader in) {
    return new Hello(in.integer(), in.integer(), in.flag() ? in.id() : null, in.list(in::integer));
  }

  Packet write(Packet out) {
    out.integer(supported).integer(version).flag(cluster != null);
    if (cluster != null) {
      out.id(cluster);
    }
    return out.list(members, out::integer);
  }
}
