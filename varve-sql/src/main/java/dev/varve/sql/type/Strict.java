package dev.varve.sql.type;

import java.util.function.Supplier;

/// The checks of `varve.strict` on values. Code that has no context calls them once it has met a
/// value that only Varve accepts.
public final class Strict {
  /// A statement's check for the [WorkMeter], which thereby carries the setting to all of the
  /// statement's threads.
  public record Check(Runnable cancellation) implements Runnable {
    @Override
    public void run() {
      cancellation.run();
    }
  }

  private Strict() {}

  /// Returns the check under which a statement runs.
  public static Runnable check(boolean strict, Runnable cancellation) {
    return strict ? new Check(cancellation) : cancellation;
  }

  /// Applies the checks to work that precedes its statement.
  public static <T> T apply(Supplier<T> work) {
    return WorkMeter.run(new Check(() -> {}), work);
  }

  /// Returns whether the current thread works for a strict statement.
  public static boolean isOn() {
    return WorkMeter.currentCheck() instanceof Check;
  }

  /// Throws in a strict statement.
  public static void reject(SqlState state, String message) {
    if (isOn()) {
      throw new SqlException(state, message);
    }
  }

  /// Throws in a strict statement if a text contains U+0000.
  public static String withoutZero(String text) {
    if (text.indexOf(0) >= 0 && isOn()) {
      throw zeroByte();
    }
    return text;
  }

  /// Returns the error for U+0000 in a text.
  public static SqlException zeroByte() {
    return new SqlException(
        SqlState.CHARACTER_NOT_IN_REPERTOIRE, "invalid byte sequence for encoding \"UTF8\": 0x00");
  }
}
