package dev.varve.cluster.task;

import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Runs tasks as fibers of a simulated node. They end when the node crashes.
public record SimulatedTasks(Simulation run, Node node) implements Tasks {
  @Override
  public void execute(Runnable task) {
    node.spawn(task);
  }

  @Override
  public long nanoTime() {
    return node.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return node.currentTimeMillis();
  }

  @Override
  public long uniqueId() {
    return run.random().nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public Mutex mutex() {
    return new Mutex() {
      private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

      @Override
      public <T> T holding(Supplier<T> work) {
        mayBeDescheduled();
        CompletableFuture<Boolean> previous = last;
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        last = released;
        var _ = node.await(previous);
        try {
          return work.get();
        } finally {
          released.complete(true);
        }
      }
    };
  }

  /// A single thread can fall behind the rest of its node.
  private void mayBeDescheduled() {
    if (run.chance(0.01)) {
      node.sleep(run.millis(1, 1000));
    }
  }

  @Override
  public void sleep(Duration time) {
    node.sleep(time);
  }

  @Override
  public <T> CompletableFuture<T> done(CompletableFuture<T> future) {
    var _ = node.await(future.handle((_, _) -> true));
    mayBeDescheduled();
    return future;
  }

  @Override
  public boolean isClosed() {
    return !node.isUp();
  }

  @Override
  public void close() {
    node.crash();
  }

  /// Returns a future that fails as the proposals of a real replica do.
  public static <T> CompletableFuture<T> asProposal(CompletableFuture<T> simulated) {
    return simulated.exceptionallyCompose(error ->
        CompletableFuture.failedFuture(
            error instanceof ReplicatedLog.NotLeaderException
                ? new NotCommittedException(error.getMessage())
                : new IllegalStateException(error.getMessage())));
  }

  /// Calls another node as the real transport does, which delivers a request at most once.
  public <T> CompletableFuture<T> call(
      Node to, Duration limit, Supplier<CompletableFuture<T>> handler) {
    AtomicBoolean arrived = new AtomicBoolean();
    return run.network()
        .call(
            node,
            to,
            limit,
            () -> arrived.getAndSet(true) ? new CompletableFuture<>() : handler.get());
  }
}
