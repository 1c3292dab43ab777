package dev.varve.sql.storage.remote;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shares a call among callers that each need one which starts after they arrive. One is in flight,
/// and the next serves all that arrive meanwhile, so the work per caller falls as the load rises.
///
/// @threads safe
public final class SharedCalls<T> {
  private final Supplier<CompletableFuture<T>> call;
  private final T failed;
  private boolean running;
  private @Nullable CompletableFuture<T> waiting;

  /// @param failed the result of a call that throws or fails
  public SharedCalls(Supplier<CompletableFuture<T>> call, T failed) {
    this.call = call;
    this.failed = failed;
  }

  /// Returns the result of a call that has not started yet.
  public CompletableFuture<T> next() {
    CompletableFuture<T> result;
    synchronized (this) {
      result = waiting = waiting == null ? new CompletableFuture<>() : waiting;
      if (running) {
        return result;
      }
      running = true;
    }
    start();
    return result;
  }

  private void start() {
    CompletableFuture<T> result;
    synchronized (this) {
      result = waiting;
      waiting = null;
      running = result != null;
    }
    if (result != null) {
      var _ =
          CompletableFuture.completedFuture(call)
              .thenCompose(Supplier::get)
              .whenComplete(
                  (value, error) -> {
                    result.complete(error == null ? value : failed);
                    start();
                  });
    }
  }
}
