package dev.varve.simulation;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Carries messages between nodes, in any order. A message is code that runs on its receiver.
public final class Network {
  /// The probabilities that a message is lost, arrives twice, or is delayed by up to 10 seconds.
  public record Faults(double drop, double duplicate, double delay) {
    public static final Faults NONE = new Faults(0, 0, 0);
  }

  private record Link(int from, int to) {}

  private final Simulation simulation;
  private final Set<Link> cut = new HashSet<>();
  private Faults faults = Faults.NONE;

  Network(Simulation simulation) {
    this.simulation = simulation;
  }

  public void inject(Faults changed) {
    faults = changed;
  }

  /// Drops the messages in one direction.
  public void cut(Node from, Node to) {
    simulation.trace(() -> from + " cannot reach " + to);
    cut.add(new Link(from.id(), to.id()));
  }

  public void partition(Collection<Node> side, Collection<Node> otherSide) {
    for (Node one : side) {
      for (Node other : otherSide) {
        cut(one, other);
        cut(other, one);
      }
    }
  }

  /// Ends all cuts and partitions.
  public void heal() {
    simulation.trace(() -> "the network heals");
    cut.clear();
  }

  public boolean reaches(Node from, Node to) {
    return from == to || cut.isEmpty() || !cut.contains(new Link(from.id(), to.id()));
  }

  /// Sends a message, which may reach a later life of the receiver. One to the sender is reliable.
  public void send(Node from, Node to, Runnable message) {
    if (from == to) {
      from.execute(message);
    } else if (from.isUp() && reaches(from, to) && !simulation.chance(faults.drop)) {
      Runnable arrival = () -> to.inThisLife(message).run();
      simulation.after(latency(), arrival);
      if (simulation.chance(faults.duplicate)) {
        simulation.after(simulation.millis(0.1, 10_000), arrival);
      }
    }
  }

  Duration latency() {
    return simulation.chance(faults.delay)
        ? simulation.millis(5, 10_000)
        : simulation.millis(0.1, 5);
  }

  /// Runs a handler on another node, and completes on the caller with its first result or its
  /// exception. After a [TimeoutException], the handler may have run, or may still run.
  public <T> CompletableFuture<T> call(
      Node from, Node to, Duration timeout, Supplier<CompletableFuture<T>> handler) {
    CompletableFuture<T> arrived = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable deliver = from.inThisLife(() -> forward(arrived, result));
    from.after(
        timeout,
        () -> {
          if (!result.isDone()) {
            result.completeExceptionally(new TimeoutException(to + " did not answer"));
          }
        });
    send(
        from,
        to,
        () -> {
          CompletableFuture<T> handled = handler.get();
          Runnable reply =
              () -> {
                forward(handled, arrived);
                deliver.run();
              };
          var _ = handled.whenComplete((_, _) -> send(to, from, reply));
        });
    return result;
  }

  private static <T> void forward(CompletableFuture<T> done, CompletableFuture<T> to) {
    var _ =
        done.handle(
            (value, error) ->
                error == null
                    ? to.complete(value)
                    : to.completeExceptionally(
                        error instanceof CompletionException ? error.getCause() : error));
  }
}
