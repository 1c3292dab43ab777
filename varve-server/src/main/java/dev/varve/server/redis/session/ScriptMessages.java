package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Args;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Publishes the messages of scripts in other shards than the first, whose log carries all
/// messages. They are sent once the script has committed, in order within a channel.
final class ScriptMessages {
  private static final long BACKLOG_BYTES_MAX = 16 << 20;
  private static final int OVERHEAD = 256;

  /// The last message of each channel that is on its way.
  private final Map<String, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  private final AtomicLong backlog = new AtomicLong();

  static long size(Args message) {
    return OVERHEAD + RequestParser.size(message);
  }

  /// Returns the reply to a message: the receivers on this node.
  ///
  /// @param earlierBytes the size of the script's earlier messages
  Reply admit(Call script, Args message, long earlierBytes) {
    if (backlog.get() + earlierBytes + size(message) > BACKLOG_BYTES_MAX) {
      throw new CommandException(
          "TRYAGAIN the script had no effect: more than 16 MiB of messages from scripts await"
              + " delivery");
    }
    PubSub pubSub = script.service.pubSub;
    int mark = pubSub.mark();
    Reply receivers =
        pubSub.publish(
            message.is(0, "publish") ? PubSub.Kind.CHANNEL : PubSub.Kind.SHARD,
            message.text(1),
            message.get(2));
    pubSub.dropSince(mark);
    return receivers;
  }

  /// Sends a message if the script's batch commits.
  void add(Call script, Args message) {
    Partitions partitions = requireNonNull(script.service.partitions);
    backlog.addAndGet(size(message));
    script
        .shard()
        .afterCommit(failure -> {
          String channel = message.text(1);
          CompletableFuture<?> sent =
              last.compute(
                  channel,
                  (_, previous) ->
                      (previous == null ? CompletableFuture.completedFuture(true) : previous)
                          .thenCompose(_ ->
                              failure == null
                                  ? partitions.coordinator.publish(message)
                                  : CompletableFuture.completedFuture(Reply.ZERO))
                          .handle((_, _) -> backlog.addAndGet(-size(message))));
          var _ = sent.thenRun(() -> last.remove(channel, sent));
        });
  }
}
