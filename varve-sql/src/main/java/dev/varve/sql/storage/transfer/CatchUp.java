package dev.varve.sql.storage.transfer;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The loop of every copy that lets its table's writers continue. The first round copies a
/// snapshot, and each later one what has changed since. The caller then locks the writers out, and
/// copies one last round, which is short.
public final class CatchUp {
  /// After a round within both limits, the next is short enough for writers to wait.
  private static final int SHORT_ROWS = 256;

  private static final int SHORT_BYTES = 256 << 10;
  private static final int WRITER_WAITS_MAX = 3;

  /// The size of a round.
  public record Round(long rows, long bytes) {
    /// A round that has copied nothing.
    public static final Round EMPTY = new Round(0, 0);

    /// Returns this round with more rows.
    public Round plus(long moreRows, long moreBytes) {
      return new Round(rows + moreRows, bytes + moreBytes);
    }
  }

  private CatchUp() {}

  /// Copies rounds until one is short, or they stop shrinking: writers that are about as fast as
  /// the copy must wait in the end. Returns whether any round was long.
  ///
  /// @param afterLong runs after each long round
  public static boolean approach(Supplier<Round> round, Runnable afterLong) {
    for (long before = -1; ; ) {
      Round last = round.get();
      if (last.rows <= SHORT_ROWS && last.bytes <= SHORT_BYTES) {
        return before >= 0;
      }
      afterLong.run();
      if (before >= 0 && last.bytes >= before - before / 4) {
        return true;
      }
      before = last.bytes;
    }
  }

  /// Precedes the lock. An open transaction can commit any amount of changes, so this waits for the
  /// present writers without blocking new ones, and approaches again while they leave many.
  ///
  /// @param approach returns the result of [#approach]
  public static void outwaitWriters(Runnable awaitWriters, BooleanSupplier approach) {
    int waits = 0;
    do {
      awaitWriters.run();
    } while (approach.getAsBoolean() && ++waits < WRITER_WAITS_MAX);
  }
}
