package dev.varve.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A simulated process with its own clocks. A crash discards its timers and fibers.
///
/// Code on a node is either callbacks, or a *fiber*: sequential code that blocks only in [#await]
/// and [#sleep]. A fiber must not block while it holds a JVM lock that other simulated code takes.
public final class Node implements Executor {
  private static final long EPOCH_MILLIS = 1_800_000_000_000L;

  private final Simulation simulation;
  private final int id;
  private final String name;
  private final double rate;
  private final List<Runnable> starts = new ArrayList<>();
  private final Set<Fiber> fibers = new LinkedHashSet<>();
  private @Nullable Fiber running;
  private long origin;
  private long skewMillis;
  private long pausedUntil;
  private int life;
  private boolean up = true;

  Node(Simulation simulation, int id, String name) {
    this.simulation = simulation;
    this.id = id;
    this.name = name;
    rate = simulation.random().nextDouble(0.9, 1.1);
    origin = simulation.random().nextLong();
    stepClock();
  }

  /// Returns the node's position among those of the simulation, from 0.
  public int id() {
    return id;
  }

  public boolean isUp() {
    return up;
  }

  /// Returns whether the node is up and not paused.
  public boolean isRunning() {
    return up && simulation.now() >= pausedUntil;
  }

  /// Returns a monotonic time. It is up to 10 % fast or slow, and its origin changes at a restart.
  public long nanoTime() {
    return origin + (long) (simulation.now() * rate);
  }

  public long currentTimeMillis() {
    return EPOCH_MILLIS + skewMillis + (long) (simulation.now() * rate / 1e6);
  }

  /// Sets the wall clock to up to a minute before or after the true time.
  public void stepClock() {
    skewMillis = simulation.millis(1, 60_000).toMillis() * (simulation.chance(0.5) ? 1 : -1);
  }

  /// Runs `start` now and after each restart. It should create all of the node's volatile state.
  public void onStart(Runnable start) {
    starts.add(start);
    if (up) {
      start.run();
    }
  }

  @Override
  public void execute(Runnable action) {
    after(Duration.ZERO, action);
  }

  /// Runs an action after a delay on this node's clock, unless the node crashes first.
  public void after(Duration delay, Runnable action) {
    simulation.at(simulation.now() + (long) Math.ceil(delay.toNanos() / rate), inThisLife(action));
  }

  /// Returns an event that waits for the end of a pause, and does nothing after a crash.
  Runnable inThisLife(Runnable action) {
    int expected = life;
    return () -> {
      if (life == expected && isRunning()) {
        action.run();
      } else if (life == expected && up) {
        simulation.at(pausedUntil, inThisLife(action));
      }
    };
  }

  /// Stops the node's events for a time, while its clocks go on.
  public void pause(Duration time) {
    simulation.trace(() -> name + " pauses for " + time);
    pausedUntil = Math.max(pausedUntil, simulation.now() + time.toNanos());
  }

  /// Stops the node. A fiber of the node that calls this ends when it next blocks.
  public void crash() {
    simulation.trace(() -> name + " crashes");
    up = false;
    life++;
    for (Fiber fiber : List.copyOf(fibers)) {
      fiber.kill();
      if (fiber != running) {
        resume(fiber);
      }
    }
  }

  /// Starts the node if it is down.
  public void restart() {
    if (!up) {
      simulation.trace(() -> name + " starts");
      up = true;
      life++;
      pausedUntil = 0;
      origin = simulation.random().nextLong();
      List.copyOf(starts).forEach(Runnable::run);
    }
  }

  /// Starts a fiber. An exception that leaves it fails the run.
  public void spawn(Runnable body) {
    execute(
        () -> {
          Fiber fiber = new Fiber(body, simulation::fail);
          fibers.add(fiber);
          resume(fiber);
        });
  }

  private void resume(Fiber fiber) {
    Fiber outer = running;
    running = fiber;
    if (!fiber.resume()) {
      fibers.remove(fiber);
    }
    running = outer;
  }

  /// Suspends the calling fiber until a future is done, and then acts like its `join`.
  public <T> T await(CompletableFuture<T> future) {
    if (!future.isDone()) {
      Fiber fiber = currentFiber();
      Runnable wake = inThisLife(() -> resume(fiber));
      var _ = future.whenComplete((_, _) -> simulation.at(simulation.now(), wake));
      fiber.suspend();
    }
    return future.join();
  }

  /// Suspends the calling fiber.
  public void sleep(Duration time) {
    Fiber fiber = currentFiber();
    after(time, () -> resume(fiber));
    fiber.suspend();
  }

  private Fiber currentFiber() {
    if (running == null) {
      throw new AssertionError("only a fiber of " + name + " can block on it");
    }
    return running;
  }

  @Override
  public String toString() {
    return name;
  }
}
