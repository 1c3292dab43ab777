package dev.varve.cluster.storage;

import dev.varve.cluster.net.Identity;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.Packet;
import java.util.UUID;

/// The replicated identity of a cluster. It is one value in shard 0, and absent in version 1.
///
/// @param version the cluster version, which all members support
/// @param awaitedVoters how many voters a new cluster needs before it serves clients; 0 once formed
public record Charter(int version, UUID id, int awaitedVoters) {
  /// Returns the charter of a new cluster of `nodes` voters, or with 1 that of a running one.
  public static Charter create(int nodes) {
    return new Charter(Identity.SUPPORTED, UUID.randomUUID(), nodes > 1 ? nodes : 0);
  }

  public static Charter parse(byte[] stored) {
    Packet.Reader in = new Packet.Reader(stored);
    int version = in.integer();
    if (version > Identity.SUPPORTED) {
      throw new UsageException("the cluster has version " + version + "; upgrade this node");
    }
    return new Charter(version, in.id(), in.integer());
  }

  public byte[] toBytes() {
    return new Packet().integer(version).id(id).integer(awaitedVoters).toBytes();
  }
}
