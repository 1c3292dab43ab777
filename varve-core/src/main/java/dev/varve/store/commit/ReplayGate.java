package dev.varve.store.commit;

import java.util.concurrent.locks.ReentrantLock;

/// Stands in for the commit pipeline while recovery lets engines flush: it keeps their background
/// work apart from the commit being replayed.
///
/// @threads safe
public final class ReplayGate {
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean open;

  /// Lets engines write files. The whole log must be validated and durable.
  public void open() {
    open = true;
  }

  /// Returns whether recovery has let engines write files.
  public boolean isOpen() {
    return open;
  }

  /// Blocks [#betweenCommits] until [#unlock].
  public void lock() {
    lock.lock();
  }

  /// Ends [#lock].
  public void unlock() {
    lock.unlock();
  }

  /// Runs `work` between two replayed commits, or through the pipeline once the store has started.
  /// Returns false without running it if this thread is applying a commit.
  boolean betweenCommits(StoreCore store, Runnable work) {
    if (!store.isStarted()) {
      if (lock.isHeldByCurrentThread()) {
        return false;
      }
      lock.lock();
      try {
        if (!store.isStarted()) {
          work.run();
          return true;
        }
      } finally {
        lock.unlock();
      }
    }
    return store.pipeline().betweenCommits(work);
  }
}
