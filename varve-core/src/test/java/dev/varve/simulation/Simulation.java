package dev.varve.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One run: virtual time, a queue of events and a seeded source of choices.
///
/// @threads one event or fiber runs at a time
public final class Simulation {
  private static final boolean TRACING = Boolean.getBoolean("varve.trace");

  private record Event(long time, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return time == other.time ? Long.compare(order, other.order) : Long.compare(time, other.time);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<Node> nodes = new ArrayList<>();
  private final RandomGenerator random;
  private final Network network;
  private long now;
  private long order;
  private long fingerprint;
  private @Nullable Throwable failure;

  private Simulation(long seed) {
    random = new SplittableRandom(seed);
    network = new Network(this);
  }

  /// Runs a scenario with the seeds 1 to `seeds`, or only with `-Dvarve.seed` if that is set.
  public static void sweep(int seeds, Consumer<Simulation> scenario) {
    Long only = Long.getLong("varve.seed");
    long last = only == null ? Integer.getInteger("varve.seeds", seeds) : only;
    for (long seed = only == null ? 1 : only; seed <= last; seed++) {
      var _ = run(seed, scenario);
    }
  }

  /// Runs a scenario, and returns a hash of its events, which is equal for equal runs.
  ///
  /// @throws AssertionError that names the seed, if the scenario or one of its events fails
  public static long run(long seed, Consumer<Simulation> scenario) {
    Simulation run = new Simulation(seed);
    try {
      // A switch between two virtual threads does not wait for the operating system.
      CompletableFuture.runAsync(() -> run.play(scenario), Thread::startVirtualThread).join();
      return run.fingerprint;
    } catch (CompletionException e) {
      throw new AssertionError(
          "with -Dvarve.seed=%d, at %d ms: %s".formatted(seed, run.now / 1_000_000, e.getCause()),
          e.getCause());
    }
  }

  private void play(Consumer<Simulation> scenario) {
    try {
      scenario.accept(this);
      throwFailure();
    } finally {
      nodes.forEach(Node::crash);
    }
  }

  /// Adds a node that is up.
  public Node node(String name) {
    nodes.add(new Node(this, nodes.size(), name));
    return nodes.getLast();
  }

  public Network network() {
    return network;
  }

  /// Returns the true time in nanoseconds. Only checks may use it; a protocol uses its node's.
  public long now() {
    return now;
  }

  public RandomGenerator random() {
    return random;
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// Returns a random time in a range of milliseconds. Each order of magnitude is equally likely.
  public Duration millis(double least, double most) {
    return Duration.ofNanos(
        (long) (1e6 * least * StrictMath.pow(most / least, random.nextDouble())));
  }

  /// Schedules an event that belongs to no node. Events of equal time keep their order.
  public void after(Duration delay, Runnable action) {
    at(now + delay.toNanos(), action);
  }

  void at(long time, Runnable action) {
    events.add(new Event(Math.max(now, time), order++, action));
  }

  public void runFor(Duration time) {
    var _ = runUntil(time, () -> false);
  }

  /// Runs events until a condition holds, and returns false if the time is up first.
  public boolean runUntil(Duration limit, BooleanSupplier condition) {
    long end = now + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (events.isEmpty() || events.element().time > end) {
        now = end;
        return false;
      }
      Event event = events.remove();
      now = event.time;
      fingerprint = 31 * (31 * fingerprint + now) + event.order;
      event.action.run();
      throwFailure();
    }
    return true;
  }

  /// Fails the run unless a condition holds. Unlike an assertion, a future cannot swallow this.
  public void check(boolean condition, Supplier<String> violation) {
    if (!condition) {
      fail(new AssertionError(violation.get()));
    }
  }

  /// Ends the run after the current event.
  public void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
  }

  private void throwFailure() {
    if (failure != null) {
      throw new CompletionException(failure);
    }
  }

  /// Prints a line if `-Dvarve.trace=true` is set.
  public void trace(Supplier<String> line) {
    if (TRACING) {
      System.out.printf("%10.3f %s%n", now / 1e6, line.get());
    }
  }
}
