package dev.varve.sql.shard;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Lets a thread that is about to wait for a reply do the work itself, if its request reaches a
/// shard in this process. That saves two switches between threads.
///
/// @threads the sender's
public final class WaitingThread {
  private static final ScopedValue<WaitingThread> CURRENT = ScopedValue.newInstance();

  /// What a shard has left to the sender, who must run it.
  public record Work(Runnable task, ShardLink shard) {}

  private @Nullable Work work;

  private WaitingThread() {}

  /// Sends one request, and returns its work if that is left to the caller.
  public static @Nullable Work sending(Runnable send) {
    WaitingThread thread = new WaitingThread();
    try {
      ScopedValue.where(CURRENT, thread).run(send);
    } catch (RuntimeException | Error e) {
      if (thread.work != null) {
        thread.work.shard.workers().execute(thread.work.task);
      }
      throw e;
    }
    return thread.work;
  }

  /// Returns the executor for the work of a request that a shard is receiving, and can start at
  /// once.
  public static Executor orWorkersOf(ShardLink shard) {
    WaitingThread thread = CURRENT.isBound() ? CURRENT.get() : null;
    return thread == null || thread.work != null
        ? shard.workers()
        : task -> thread.work = new Work(task, shard);
  }
}
