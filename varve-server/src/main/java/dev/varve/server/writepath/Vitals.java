package dev.varve.server.writepath;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The threads and periodic tasks without which a server cannot work.
///
/// They are polled, because a thread that ends for lack of memory may be unable to report it.
///
/// @threads safe
public final class Vitals {
  private static final System.Logger LOG = System.getLogger(Vitals.class.getName());

  private record Part(String loss, BooleanSupplier lost, @Nullable Future<?> task) {}

  private final List<Part> parts = new CopyOnWriteArrayList<>();
  private final AtomicBoolean logged = new AtomicBoolean();

  /// Watches a thread whose owner can tell whether it was lost.
  public void watch(String thread, BooleanSupplier lost) {
    parts.add(new Part("the thread " + thread + " has died", lost, null));
  }

  /// Watches a periodic task, which an exception ends silently.
  public void watch(String thread, Future<?> task) {
    parts.add(
        new Part(
            "the periodic task of " + thread + " has died",
            () -> task.state() == Future.State.FAILED,
            task));
  }

  /// Returns a factory for threads that must run until `stopping` holds.
  public ThreadFactory watching(ThreadFactory factory, BooleanSupplier stopping) {
    return task -> {
      Thread thread = factory.newThread(task);
      watch(
          thread.getName(),
          () -> thread.getState() == Thread.State.TERMINATED && !stopping.getAsBoolean());
      return thread;
    };
  }

  /// Describes the first part that was lost, or returns null.
  public @Nullable String loss() {
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (part.lost.getAsBoolean()) {
        if (!logged.getAndSet(true)) {
          LOG.log(
              System.Logger.Level.ERROR,
              "The server has failed: " + part.loss,
              part.task == null ? null : part.task.exceptionNow());
        }
        return part.loss;
      }
    }
    return null;
  }
}
