package dev.varve.server.redis.session;

import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.Reply;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.writepath.CommitFailure;
import dev.varve.server.writepath.Shard;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A session's replies that wait for their commits. They reach the transport in order.
///
/// @threads the shard's thread, except [#deliver] and [#sendWhen]
final class ReplyQueue {
  /// Output is added to the shared counters in steps of this size, and at the end of a turn.
  private static final int UNCOUNTED_BYTES_MAX = 16 << 10;

  private final ClientSession session;
  private final Transport transport;

  /// Shards commit independently, so a later output can be ready first.
  private final Queue<Output> unsent = new ConcurrentLinkedQueue<>();

  private @Nullable Output output;
  private long uncountedBytes;

  ReplyQueue(ClientSession session, Transport transport) {
    this.session = session;
    this.transport = transport;
  }

  boolean isEmpty() {
    return unsent.isEmpty();
  }

  boolean isNext(Output waiting) {
    synchronized (unsent) {
      return unsent.peek() == waiting;
    }
  }

  long uncountedBytes() {
    return uncountedBytes;
  }

  void count() {
    session.flow.addOutput(uncountedBytes);
    uncountedBytes = 0;
  }

  /// Adds a reply that waits for the open batch of `shard`, if given.
  void append(Reply reply, Output.OnFailure onFailure, @Nullable Shard shard) {
    if (session.isOpen()) {
      long bytes = ReplyEncoder.size(reply);
      Output open = open(onFailure, shard);
      open.replies().add(reply);
      open.bytes += bytes;
      uncountedBytes += bytes;
      if (uncountedBytes > UNCOUNTED_BYTES_MAX) {
        count();
      }
    }
  }

  /// Adds an output that the caller will deliver.
  void reserve(Output place) {
    unsent.add(place);
    output = null;
  }

  /// Adds an output that depends on no batch, and delivers it once its data is durable.
  void sendWhen(CompletableFuture<?> durable, Output complete, long since) {
    session.flow.addOutput(complete.bytes);
    unsent.add(complete);
    if (durable.state() == Future.State.SUCCESS) {
      deliver(complete, since, null);
    } else {
      var _ =
          durable.whenComplete((_, error) ->
              deliver(complete, since, error == null ? null : new CommitFailure(error, true)));
    }
  }

  /// Returns the output that takes such a reply.
  Output open(Output.OnFailure onFailure, @Nullable Shard shard) {
    Output last = output;
    return last != null
            && last.accepts(shard)
            && last.onFailure == onFailure
            && last.resp3() == session.resp3
        ? last
        : create(onFailure, shard);
  }

  private Output create(Output.OnFailure onFailure, @Nullable Shard shard) {
    Output created = new Output(shard, onFailure, session.resp3);
    long since = session.waitingSince();
    unsent.add(created);
    if (shard == null) {
      session.service.shard.execute(() -> {
        if (!created.ready) {
          deliver(created, since, null);
        }
      });
    } else {
      shard.afterCommit(failure -> deliver(created, since, failure));
    }
    output = created;
    return created;
  }

  /// Delivers the first output, if any, which must depend on no batch.
  void deliverFirst(long since) {
    if (!unsent.isEmpty()) {
      deliver(unsent.element(), since, null);
    }
  }

  void deliver(Output ready, long since, @Nullable CommitFailure failure) {
    ServerStats stats = session.service.stats();
    if (failure != null) {
      ready.fail(failure);
      stats.errorReplies.add(
          ready.onFailure == Output.OnFailure.REPLACE ? ready.replies().size() : 0);
    }
    if (ready.onFailure != Output.OnFailure.DROP) {
      stats.latency().record(System.nanoTime() - since, ready.replies().size());
    }
    synchronized (unsent) {
      ready.ready = true;
      while (!unsent.isEmpty() && unsent.element().ready) {
        transport.send(unsent.remove());
      }
    }
  }
}
