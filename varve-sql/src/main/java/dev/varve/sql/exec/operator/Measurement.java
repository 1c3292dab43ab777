package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.storage.row.RowSieve;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The actual work of one operator and its inputs, for `EXPLAIN ANALYZE`.
public final class Measurement {
  /// The rows of a scan that join filters have dropped.
  final LongAdder dropped = new LongAdder();

  private final LongAdder rows = new LongAdder();
  private long loops;
  private long nanos;
  private @Nullable SourceScan scan;

  Operator wrap(Operator measured) {
    scan = measured instanceof SourceScan sourceScan ? sourceScan : null;
    return new Counter(measured, null);
  }

  /// Counts the rows of all lanes, and the time of the statement's own thread.
  private final class Counter extends Operator.Transparent {
    private final @Nullable Lane lane;
    private @Nullable RowSieve sieve;

    Counter(Operator input, @Nullable Lane lane) {
      super(input);
      this.lane = lane;
    }

    @Override
    public void open(long expectedRows) {
      long start = System.nanoTime();
      if (lane == null) {
        loops++;
      }
      input.open(expectedRows);
      addTime(start);
    }

    @Override
    @Nullable Division divide() {
      return Division.above(input.divide(), (own, copy) -> new Counter(copy, own));
    }

    @Override
    void sift(RowSieve with) {
      sieve = with;
      super.sift(with);
    }

    /// The rows that the filter above has rejected within the scan count as the scan's.
    @Override
    public @Nullable Batch next() {
      long start = System.nanoTime();
      long rejected = RowSieve.rejectedBy(sieve);
      Batch batch = input.next();
      addTime(start);
      rows.add((batch == null ? 0 : batch.size) + RowSieve.rejectedBy(sieve) - rejected);
      return batch;
    }

    private void addTime(long start) {
      if (lane == null || lane.number == 0) {
        nanos += System.nanoTime() - start;
      }
    }
  }

  /// Returns the most threads among which a scan was divided, or 0.
  public int threads() {
    return scan == null ? 0 : scan.threads();
  }

  public long rows() {
    return rows.sum();
  }

  public long loops() {
    return loops;
  }

  public double millis() {
    return nanos / 1e6;
  }

  /// Returns the counts as `EXPLAIN ANALYZE` prints them.
  public String describe(boolean timing) {
    return loops == 0
        ? "never run"
        : "actual rows="
            + rows()
            + " loops="
            + loops
            + (timing ? String.format(Locale.ROOT, " time=%.2f ms", millis()) : "")
            + (dropped.sum() > 0 ? ", dropped by joins=" + dropped : "")
            + (threads() > 0 ? ", threads=" + threads() : "")
            + (scan != null && scan.abandonedIndex() ? ", switched to a table scan" : "");
  }
}
