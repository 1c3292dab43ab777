package dev.varve.simulation;

import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// A coroutine: a virtual thread that runs only while the caller of [#resume] waits for it.
final class Fiber {
  /// Unwinds the fiber of a node that has crashed.
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;

    Killed() {
      super("the node has crashed", null, false, false);
    }
  }

  private final Semaphore resumed = new Semaphore(0);
  private final Semaphore suspended = new Semaphore(0);
  private boolean killed;
  private boolean ended;

  Fiber(Runnable body, Consumer<Throwable> onFailure) {
    Thread.startVirtualThread(
        () -> {
          resumed.acquireUninterruptibly();
          try {
            body.run();
          } catch (RuntimeException | Error e) {
            if (!killed) {
              onFailure.accept(e);
            }
          } finally {
            ended = true;
            suspended.release();
          }
        });
  }

  /// Runs the fiber until it suspends itself, and returns false if it has ended instead.
  boolean resume() {
    if (!ended) {
      resumed.release();
      suspended.acquireUninterruptibly();
    }
    return !ended;
  }

  void suspend() {
    if (!killed) {
      suspended.release();
      resumed.acquireUninterruptibly();
    }
    if (killed) {
      throw new Killed();
    }
  }

  void kill() {
    killed = true;
  }
}
