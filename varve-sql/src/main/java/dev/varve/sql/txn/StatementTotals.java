package dev.varve.sql.txn;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// The counts and times that `pg_stat_statements` shows.
///
/// @threads safe
public final class StatementTotals {
  /// The most statements that are kept. The least called tenth makes way for new ones.
  public static final int STATEMENTS_MAX = 1000;

  /// A statement's shape as one user ran it in one database.
  public record Key(String user, int database, long shape) {}

  /// The totals of one statement. Times are in milliseconds.
  ///
  /// @param squares the sum of the squared deviations from the mean
  public record Totals(
      String text,
      Instant since,
      long calls,
      long rows,
      double time,
      double min,
      double max,
      double squares) {
    /// Returns the mean time.
    public double mean() {
      return time / (double) calls;
    }

    private Totals plus(long moreRows, double millis) {
      double newMean = (time + millis) / (double) (calls + 1);
      return new Totals(
          text,
          since,
          calls + 1,
          rows + moreRows,
          time + millis,
          Math.min(min, millis),
          Math.max(max, millis),
          squares + (millis - mean()) * (millis - newMean));
    }
  }

  private final Map<Key, Totals> all = new ConcurrentHashMap<>();

  /// Adds one run of a statement.
  public void add(Key key, String text, long rows, long nanos) {
    double millis = (double) nanos / 1e6;
    if (all.size() >= STATEMENTS_MAX && !all.containsKey(key)) {
      evict();
    }
    all.compute(
        key,
        (_, old) ->
            old == null
                ? new Totals(
                    text,
                    Instant.ofEpochMilli(System.currentTimeMillis()),
                    1,
                    rows,
                    millis,
                    millis,
                    millis,
                    0)
                : old.plus(rows, millis));
  }

  private synchronized void evict() {
    if (all.size() >= STATEMENTS_MAX) {
      snapshot().entrySet().stream()
          .sorted(Comparator.comparingLong(each -> each.getValue().calls))
          .limit(STATEMENTS_MAX / 10)
          .forEach(each -> all.remove(each.getKey()));
    }
  }

  /// Returns a copy of all totals.
  public Map<Key, Totals> snapshot() {
    return new HashMap<>(all);
  }

  /// Forgets the statements that pass a test.
  public void reset(Predicate<Key> test) {
    all.keySet().removeIf(test);
  }
}
