package dev.varve.cluster.storage;

import dev.varve.kv.UsageException;
import dev.varve.server.reply.Packet;
import java.util.UUID;

/// The replicated identity of a cluster. It is one value in shard 0.
///
/// @param version that of the format of the replicated state
/// @param awaitedVoters how many voters a new cluster needs before it serves clients; 0 once formed
public record Charter(int version, UUID id, int awaitedVoters) {
  /// The version that this code writes.
  public static final int VERSION = 5;

  /// Returns the charter of a new cluster of `nodes` voters, or with 1 that of a running one.
  public static Charter create(int nodes) {
    return new Charter(VERSION, UUID.randomUUID(), nodes > 1 ? nodes : 0);
  }

  public static Charter parse(byte[] stored) {
    Packet.Reader in = new Packet.Reader(stored);
    int version = in.integer();
    if (version > VERSION) {
      throw new UsageException("the cluster has version " + version + "; upgrade this node");
    }
    return new Charter(version, in.id(), in.integer());
  }

  public byte[] toBytes() {
    return new Packet().integer(version).id(id).integer(awaitedVoters).toBytes();
  }
}
