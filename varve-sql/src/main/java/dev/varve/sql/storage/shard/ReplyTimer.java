package dev.varve.sql.storage.shard;

import dev.varve.sql.shard.ShardMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Completes overdue replies with no bytes. Most replies come in time, and a timer of their own
/// would wake its thread twice for each.
///
/// @threads safe
final class ReplyTimer {
  private record Due(CompletableFuture<byte[]> reply, long at) {}

  private final long limitNanos;
  private final Queue<Due> queue = new ArrayDeque<>();
  private boolean scheduled;

  ReplyTimer(Duration limit) {
    limitNanos = limit.toNanos();
  }

  /// Starts a reply's time, and returns the reply.
  synchronized CompletableFuture<byte[]> limit(CompletableFuture<byte[]> reply) {
    queue.add(new Due(reply, System.nanoTime() + limitNanos));
    schedule();
    return reply;
  }

  private synchronized void schedule() {
    while (!queue.isEmpty() && queue.element().reply.isDone()) {
      queue.remove();
    }
    Due first = queue.peek();
    if (first != null && !scheduled) {
      scheduled = true;
      CompletableFuture.delayedExecutor(
              first.at - System.nanoTime(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> expire(first));
    }
  }

  private void expire(Due due) {
    due.reply.complete(ShardMessage.EMPTY);
    synchronized (this) {
      scheduled = false;
      schedule();
    }
  }
}
