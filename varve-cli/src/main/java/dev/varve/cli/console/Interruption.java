package dev.varve.cli.console;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jline.utils.Signals;

/// Whether somebody asked for an end. Long work looks now and then and stops between two steps, so
/// that the store is closed in order.
///
/// @threads safe
public final class Interruption {
  private static final long PATIENCE_SECONDS = 20;

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean asked;
  private volatile boolean succeeded;
  private volatile boolean ownsProcess;

  /// Nobody has asked.
  public Interruption() {}

  /// Has the end of the process (Ctrl-C, SIGTERM) ask for an end and wait for it.
  public void listenToProcess() {
    ownsProcess = true;
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  boolean signalled = ended.getCount() > 0;
                  ask();
                  try {
                    boolean inTime = ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
                    // After a timeout the log still has every acknowledged write.
                    if (inTime && signalled && succeeded) {
                      Runtime.getRuntime().halt(0);
                    }
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                },
                "varve-shutdown"));
  }

  /// Ends the process with `code` unless the command returns in time. A failed server calls this
  /// before it closes, because closing may wait for a thread that has died.
  public void exitSoon(int code) {
    if (ownsProcess) {
      Thread.ofPlatform()
          .daemon()
          .name("varve-exit")
          .start(
              () -> {
                try {
                  if (!ended.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    Runtime.getRuntime().halt(code);
                  }
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              });
    }
  }

  /// Makes SIGHUP ask for a reload instead of ending the process. The result returns true once for
  /// each request.
  public BooleanSupplier reloadRequests() {
    AtomicBoolean requested = new AtomicBoolean();
    if (ownsProcess) {
      Signals.register("HUP", () -> requested.set(true));
    }
    return () -> requested.getAndSet(false);
  }

  /// Asks for an end.

  public void ask() {
    asked = true;
  }

  /// Takes the request back, for the next command of a prompt.
  public void clear() {
    asked = false;
  }

  /// Whether it was asked for.
  public boolean isAsked() {
    return asked;
  }

  /// Throws when it was asked for.
  ///
  /// @throws java.util.concurrent.CancellationException then
  public void check() {
    if (asked) {
      throw new java.util.concurrent.CancellationException("interrupted");
    }
  }

  /// Says that all is closed.
  public void ended() {
    ended.countDown();
  }

  /// Makes the exit code after a signal 0, for a command that is meant to be stopped by one.
  public void succeed() {
    succeeded = true;
  }
}
