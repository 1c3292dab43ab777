package dev.varve.sql.type;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a long computation notice that its statement was cancelled or has timed out.
///
/// A statement runs under its check with [#run]. Code that has no context, such as a cast or a
/// comparison, reports its work with [#spend], and the thread's meter runs the check at intervals.
/// Outside [#run], nothing is stopped.
///
/// @threads each thread has its own meter
public final class WorkMeter {
  /// The steps between two checks. A step is about the work of reading one character.
  public static final int INTERVAL = 1 << 14;

  /// The steps of one element of a container, whatever its size.
  public static final int ITEM = 256;

  /// A thread may outlive the application that loaded this class, so it holds its meter weakly.
  /// [#run] keeps the meter reachable while it has a check.
  private static final ThreadLocal<@Nullable WeakReference<WorkMeter>> OWN = new ThreadLocal<>();

  /// Carries a check's error to [#run], past the code that takes an [SqlException] for bad data.
  @SuppressWarnings("serial")
  private static final class Stopped extends RuntimeException {
    final SqlException reason;

    Stopped(SqlException reason) {
      super(reason.getMessage(), reason, false, false);
      this.reason = reason;
    }
  }

  private @Nullable Runnable check;
  private long steps;

  private WorkMeter() {}

  private static WorkMeter own() {
    WeakReference<WorkMeter> known = OWN.get();
    WorkMeter meter = known == null ? null : known.get();
    if (meter == null) {
      meter = new WorkMeter();
      OWN.set(new WeakReference<>(meter));
    }
    return meter;
  }

  /// Returns the result of some work, or throws the error of its check.
  ///
  /// @param check throws an [SqlException] if the work must stop; null if it must never stop
  public static <T extends @Nullable Object> T run(@Nullable Runnable check, Supplier<T> work) {
    WorkMeter meter = own();
    Runnable outer = meter.check;
    meter.check = check;
    try {
      return work.get();
    } catch (Stopped e) {
      throw e.reason;
    } finally {
      meter.check = outer;
      Reference.reachabilityFence(meter);
    }
  }

  /// Runs work that no check may stop.
  public static void runUnchecked(Runnable work) {
    var _ =
        run(
            null,
            () -> {
              work.run();
              return true;
            });
  }

  /// Returns the current thread's check, for another thread that shares the work.
  public static @Nullable Runnable currentCheck() {
    return own().check;
  }

  /// Counts work, and throws if a check is due and fails.
  public static void spend(long steps) {
    WorkMeter meter = own();
    meter.steps += steps;
    if (meter.steps >= INTERVAL) {
      meter.steps = 0;
      check();
    }
  }

  /// Counts work unless it is small. The caller must be bounded otherwise, as by a batch.
  public static void spendIfLarge(long steps) {
    if (steps >= ITEM) {
      spend(steps);
    }
  }

  /// Counts one pass over a value, unless it is small.
  public static void spendOn(@Nullable Object value) {
    spendIfLarge(steps(value));
  }

  /// Returns the steps of one pass over a value.
  public static long steps(@Nullable Object value) {
    if (value instanceof String text) {
      return text.length();
    }
    if (value instanceof Number) {
      return value instanceof BigDecimal number && Decimals.isLong(number)
          ? 16L * number.precision()
          : 0;
    }
    if (value instanceof Datum datum) {
      return datum.steps();
    }
    return value instanceof byte[] bytes
        ? bytes.length
        : value instanceof Json json ? json.text().length() : 0;
  }

  /// Runs the check now. Code that wraps any `RuntimeException` calls this first.
  public static void check() {
    Runnable current = currentCheck();
    if (current != null) {
      try {
        current.run();
      } catch (SqlException e) {
        throw new Stopped(e);
      }
    }
  }
}
