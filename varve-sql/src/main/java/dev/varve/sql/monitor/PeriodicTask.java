package dev.varve.sql.monitor;

/// A task for a timer, which skips a run that cannot allocate memory. A scheduled executor would
/// otherwise never run it again, although the heap is usually full only for a moment.
///
/// @threads the timer's
public final class PeriodicTask implements Runnable {
  private final Runnable step;

  /// Wraps a step that can be repeated after it has failed at any allocation.
  public PeriodicTask(Runnable step) {
    this.step = step;
  }

  @Override
  public void run() {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      if (!isLackOfMemory(e)) {
        throw e;
      }
    }
  }

  /// Linking a lambda or running a statement wraps the error in another.
  private static boolean isLackOfMemory(Throwable failure) {
    return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
  }
}
