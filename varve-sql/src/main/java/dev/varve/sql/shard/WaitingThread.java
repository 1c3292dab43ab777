package dev.varve.sql.shard;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Lets a thread that is about to wait for a reply do the work itself, if its request reaches a
/// shard in this process. That saves two switches between threads.
///
/// @threads the sender's
public final class WaitingThread {
  private static final ScopedValue<WaitingThread> CURRENT = ScopedValue.newInstance();

  private @Nullable Runnable task;

  private WaitingThread() {}

  /// Sends one request. Returns the work that a shard has left to the caller, who must run it.
  public static @Nullable Runnable sending(Runnable send) {
    WaitingThread thread = new WaitingThread();
    ScopedValue.where(CURRENT, thread).run(send);
    return thread.task;
  }

  /// Returns the executor for the work of a request that is being received, and can start at once.
  public static Executor or(Executor workers) {
    WaitingThread thread = CURRENT.isBound() ? CURRENT.get() : null;
    return thread == null || thread.task != null ? workers : work -> thread.task = work;
  }
}
