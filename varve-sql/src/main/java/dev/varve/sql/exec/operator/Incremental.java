package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs an operator that reads its whole input, a sort or a grouping, on one chunk of an ordered
/// input at a time. Rows with equal keys are in the same chunk. Chunks grow, so a consumer that
/// stops early wastes little, and one that reads on pays for few restarts.
final class Incremental extends Operator.Pipe {
  private static final int MAX_CHUNK_ROWS = 4 * Batch.MAX_ROWS;

  private final Chunks chunks;
  private final Operator step;
  private long wanted;
  private boolean running;

  private Incremental(Chunks chunks, Operator step) {
    super(chunks.rows, step.types);
    this.chunks = chunks;
    this.step = step;
  }

  /// @param keys an order that the input has
  /// @param step builds the operator for the rows of a chunk
  static Incremental of(Operator input, RowOrder keys, UnaryOperator<Operator> step) {
    Chunks chunks = new Chunks(input, keys);
    return new Incremental(chunks, step.apply(chunks));
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    wanted = expectedRows;
    // The reader of a cursor expects all rows, but may stop early.
    chunks.reset(
        expectedRows == ALL_ROWS
            ? firstBatch(expectedRows)
            : Math.clamp(expectedRows, 1, MAX_CHUNK_ROWS));
  }

  @Override
  public @Nullable Batch next() {
    while (running || !chunks.exhausted) {
      if (!running) {
        running = true;
        step.open(wanted);
      }
      Batch batch = step.next();
      if (batch != null) {
        return batch;
      }
      step.close();
      running = false;
      chunks.minimum = Math.min(MAX_CHUNK_ROWS, 2 * chunks.minimum);
    }
    return null;
  }

  @Override
  public void close() {
    running = false;
    try {
      step.close();
    } finally {
      chunks.reset(0);
      super.close();
    }
  }

  /// Yields the next chunk each time that it is opened: a least number of rows, and then those that
  /// tie with the last of them.
  private static final class Chunks extends Operator {
    final Operator rows;
    int minimum;
    boolean exhausted;
    private final RowOrder keys;
    private final Batch last;
    private final Batch out;
    private @Nullable Batch batch;
    private int at;
    private int missing;

    Chunks(Operator rows, RowOrder keys) {
      super(rows.types);
      this.rows = rows;
      this.keys = keys;
      last = new Batch(types);
      out = new Batch(types);
    }

    void reset(int firstRows) {
      minimum = firstRows;
      exhausted = false;
      batch = null;
      last.clear();
      out.clear();
    }

    @Override
    public void open(long expectedRows) {
      missing = minimum;
    }

    @Override
    public @Nullable Batch next() {
      if (batch == null || at == batch.size) {
        batch = exhausted ? null : rows.next();
        at = 0;
      }
      if (batch == null) {
        exhausted = true;
        return null;
      }
      int start = at;
      if (missing > 0) {
        at += Math.min(missing, batch.size - at);
        missing -= at - start;
        last.clear().appendRow(batch, at - 1);
      }
      while (at < batch.size && keys.compare(batch, at, last, 0) == 0) {
        at++;
      }
      if (at == start) {
        return null;
      }
      return at - start == batch.size ? batch : out.clear().append(batch, start, at - start);
    }

    @Override
    public void close() {}
  }
}
