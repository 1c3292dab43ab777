package dev.varve.base;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Threads for any number of stores. They end with the last share, so that none keeps the class
/// loader of an application that has closed its stores.
///
/// @threads safe
public final class SharedThreads {
  private final String name;
  private final int count;

  // Guarded by this.
  private @Nullable BackgroundThreads threads;
  private int shares;

  /// Starts no thread until there is work.
  public SharedThreads(String name, int count) {
    this.name = name;
    this.count = count;
  }

  /// Returns a handle that closes independently and reports its own failures.
  public synchronized Background share(Consumer<Throwable> onFailure) {
    if (threads == null) {
      threads = new BackgroundThreads(name, count, _ -> {});
    }
    shares++;
    return new Share(threads.share(onFailure));
  }

  private synchronized void release() {
    if (--shares == 0 && threads != null) {
      threads.close();
      threads = null;
    }
  }

  private final class Share implements Background {
    private final Background work;
    private final AtomicBoolean closed = new AtomicBoolean();

    Share(Background work) {
      this.work = work;
    }

    @Override
    public void submit(Runnable task) {
      work.submit(task);
    }

    @Override
    public void submitAfter(Duration delay, Runnable task) {
      work.submitAfter(delay, task);
    }

    @Override
    public void close() {
      work.close();
      if (closed.compareAndSet(false, true)) {
        release();
      }
    }
  }
}
