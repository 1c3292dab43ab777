package dev.varve.server.cluster;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.NotCommittedException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The kinds of request to a shard's leader. A kind's position is its code.
///
/// A request is the kind, the shard and the fields. A response is an outcome and the result.
public enum Request {
  /// A step of a transaction.
  STEP,
  /// A transaction's id, and whether it committed.
  FINISH,
  /// A transaction's id. The result is a flag for decided, and one for committed.
  RESOLVE,
  /// The id of a transaction whose coordinator is alive.
  HEARTBEAT,
  /// The result lists the shard's unfinished transactions.
  IN_DOUBT,
  /// The id of a transaction that holds the whole shard, and whether to keep a snapshot. The result
  /// is the log index and the owned slots.
  PIN,
  /// The id of a pin. The result is the next page of its data, which is empty at the end.
  PINNED_PAGE,
  /// The id of a pin to release.
  UNPIN,
  /// The arguments of `PUBLISH` or `SPUBLISH`, for shard 0. The result is the reply.
  PUBLISH,

  // Migrations. The fields begin with the attempt, the first slot and the last slot. Each result
  // ends with ClientLatency.slowdown.
  /// Starts an attempt as the source.
  SEND,
  /// Starts an attempt as the target.
  RECEIVE,
  /// Ends earlier attempts, none of which has switched.
  ABANDON,
  /// Optionally a size. The result is a page, its checksum, and flags for scanned, current and
  /// final.
  READ_PAGE,
  /// A page and its checksum.
  WRITE_PAGE,
  /// Whether to stop or to resume admitting commands.
  FENCE,
  /// The result is a checksum of the stored range.
  DIGEST,
  /// Makes the target own the slots, or the source give them up.
  SWITCH,
  /// Deletes keys of slots that are not owned, optionally with a flag for a large step. The result
  /// is the slot at which to continue.
  PURGE,

  /// A message about distributed tables.
  SQL;

  public static final int BYTES_MAX = 64 << 20;

  private static final int DONE = 0;
  private static final int RETRY = 1;
  private static final int REJECTED = 2;
  private static final int UNKNOWN = 3;

  /// Starts a request.
  @SuppressWarnings("EnumOrdinal")
  public Packet to(int shard) {
    return new Packet().code(ordinal()).integer(shard);
  }

  /// Reads the kind of a request.
  @SuppressWarnings("EnumOrdinal")
  public static Request read(Packet.Reader in) {
    return values()[in.code()];
  }

  /// Sends a request. The future fails with [NotCommittedException] or [CommandException] if it had
  /// no effect; after another failure its outcome is unknown.
  public static CompletableFuture<Packet.Reader> send(Sharding sharding, Packet request) {
    if (request.size() > BYTES_MAX) {
      return CompletableFuture.failedFuture(
          CommandException.error("a transaction's request to one shard exceeds 64 MiB"));
    }
    byte[] bytes = request.toBytes();
    return sharding.send(ByteBuffer.wrap(bytes).getInt(1), bytes).thenApply(Request::result);
  }

  /// Sends a message about distributed tables. The reply is empty if it was not delivered.
  public static CompletableFuture<byte[]> sendSql(Sharding sharding, int shard, byte[] message) {
    return send(sharding, SQL.to(shard).bytes(message))
        .thenApply(Packet.Reader::bytes)
        .exceptionallyCompose(error ->
            error.getCause() instanceof NotCommittedException
                ? CompletableFuture.completedFuture(new byte[0])
                : CompletableFuture.failedFuture(error));
  }

  private static Packet.Reader result(byte[] response) {
    Packet.Reader in = new Packet.Reader(response);
    return switch (in.code()) {
      case DONE -> in;
      case RETRY -> throw new NotCommittedException(in.text());
      case REJECTED -> throw new CommandException(in.text());
      default -> throw new IllegalStateException(in.text());
    };
  }

  /// Waits for a result, and throws the cause of a failure.
  public static <T> T await(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("a shard's leader did not respond", e);
    }
  }

  /// Starts the response to a request that has succeeded.
  public static Packet done() {
    return new Packet().code(DONE);
  }

  /// Returns the response to a request that had no effect and may succeed later.
  public static byte[] retry(String reason) {
    return new Packet().code(RETRY).text(reason).toBytes();
  }

  /// Returns the response to a request that had no effect and would fail again.
  public static byte[] rejected(String error) {
    return new Packet().code(REJECTED).text(error).toBytes();
  }

  /// Returns the response to a request whose outcome is unknown.
  public static byte[] unknown(String reason) {
    return new Packet().code(UNKNOWN).text(reason).toBytes();
  }
}
