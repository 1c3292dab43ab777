package dev.varve.server.redis.partition;

import dev.varve.server.cluster.Request;
import dev.varve.server.reply.Packet;
import java.util.List;
import java.util.UUID;

/// A coordinator's request to one shard: lock the keys, run some operations, and end as `end` says.
///
/// @param first whether the shard does not know the transaction yet
/// @param keys in the first step, all keys to lock; none for the whole shard
/// @param others for [End#COMMIT], the shards that have prepared
public record Step(
    UUID id,
    int home,
    boolean first,
    List<byte[]> keys,
    List<Operation> operations,
    boolean resp3,
    End end,
    List<Integer> others) {
  /// An end's position is its code.
  public enum End {
    /// Only registers the transaction, without locking.
    REGISTER,
    /// Keeps the locks and the writes in memory. The results are tentative.
    KEEP,
    /// Drops the locks, and confirms that they were held by the leader throughout.
    RELEASE,
    /// Replicates the locks and the writes as an intent.
    PREPARE,
    /// Applies the writes together with the decision.
    COMMIT
  }

  /// Returns the request for a shard.
  @SuppressWarnings("EnumOrdinal")
  public Packet to(int shard) {
    Packet out = Request.STEP.to(shard).id(id).integer(home).flag(first);
    return out.list(keys, out::bytes)
        .list(operations, each -> each.writeTo(out))
        .flag(resp3)
        .code(end.ordinal())
        .list(others, out::integer);
  }

  /// Reads the fields of a request.
  public static Step read(Packet.Reader in) {
    return new Step(
        in.id(),
        in.integer(),
        in.flag(),
        in.list(in::bytes),
        in.list(() -> Operation.read(in)),
        in.flag(),
        End.values()[in.code()],
        in.list(in::integer));
  }
}
