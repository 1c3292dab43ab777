package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The actual work of one operator and its inputs, for `EXPLAIN ANALYZE`.
public final class Measurement {
  private long rows;
  private long loops;
  private long nanos;
  private @Nullable SourceScan scan;

  Operator wrap(Operator measured) {
    scan = measured instanceof SourceScan sourceScan ? sourceScan : null;
    return new Operator.Pipe(measured, measured.types) {
      @Override
      public void open(long expectedRows) {
        long start = System.nanoTime();
        loops++;
        input.open(expectedRows);
        nanos += System.nanoTime() - start;
      }

      @Override
      public @Nullable Batch next() {
        long start = System.nanoTime();
        Batch batch = input.next();
        nanos += System.nanoTime() - start;
        rows += batch == null ? 0 : batch.size;
        return batch;
      }
    };
  }

  public long rows() {
    return rows;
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
            + rows
            + " loops="
            + loops
            + (timing ? String.format(Locale.ROOT, " time=%.2f ms", millis()) : "")
            + (scan != null && scan.abandonedIndex() ? ", switched to a table scan" : "");
  }
}
