package dev.varve.server.redis.partition;

import dev.varve.server.cluster.Request;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Shard;
import java.util.concurrent.CompletableFuture;

/// Answers a leader's requests with the outcome of its open batch.
public final class Responses {
  /// The writes that a shard commits next.
  public interface Batch {
    /// See [Shard#afterCommit].
    void afterCommit(Shard.Completion completion);

    /// See [Shard#afterLateCommit].
    void afterLateCommit(Shard.Completion completion);

    /// Undoes the writes of the current task.
    void undo();

    /// See [Host#errorReply].
    Reply errorReply(Throwable failure);
  }

  private final Batch batch;

  public Responses(Batch batch) {
    this.batch = batch;
  }

  /// Runs `work`. If it fails, undoes its writes and responds with the error.
  public void guarded(CompletableFuture<byte[]> response, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      batch.undo();
      response.complete(failure(e));
    }
  }

  private byte[] failure(Throwable cause) {
    return cause instanceof NotCommittedException
        ? Request.retry(String.valueOf(cause.getMessage()))
        : Request.rejected(((Reply.Failure) batch.errorReply(cause)).text());
  }

  /// Responds once the open batch has committed.
  public void respond(CompletableFuture<byte[]> response, Packet result) {
    batch.afterCommit(responder(response, result));
  }

  /// Like [#respond], for a request that wrote nothing. Another command's write can fail the batch,
  /// as on a full disk, and the request can then be repeated.
  void respondToRead(CompletableFuture<byte[]> response, Packet result) {
    batch.afterCommit(failure ->
        response.complete(
            failure == null
                ? result.toBytes()
                : Request.retry(String.valueOf(failure.cause().getMessage()))));
  }

  /// Like [#respond], for a request that no client waits for.
  void respondLate(CompletableFuture<byte[]> response, Packet result) {
    batch.afterLateCommit(responder(response, result));
  }

  private Shard.Completion responder(CompletableFuture<byte[]> response, Packet result) {
    return failure ->
        response.complete(
            failure == null
                ? result.toBytes()
                : failure.outcomeUnknown()
                    ? Request.unknown(String.valueOf(failure.cause().getMessage()))
                    : failure(failure.cause()));
  }
}
