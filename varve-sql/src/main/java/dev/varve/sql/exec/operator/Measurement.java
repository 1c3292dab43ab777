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

  @Override
  public String toString() {
    return loops == 0
        ? "never run"
        : String.format(
            Locale.ROOT,
            "actual rows=%d loops=%d time=%.2f ms%s",
            rows,
            loops,
            nanos / 1e6,
            scan != null && scan.abandonedIndex() ? ", switched to a table scan" : "");
  }
}
