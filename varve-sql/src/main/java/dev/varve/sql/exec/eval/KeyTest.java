package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyFilter;
import dev.varve.sql.type.SqlType;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Selects at least the rows whose value in a column passes a [KeyFilter]. It stops testing for a
/// while when most rows pass.
public final class KeyTest extends Evaluator {
  private static final int PAUSED_BATCHES = 15;

  private final KeyFilter values;
  private final int column;
  private final @Nullable LongAdder dropped;
  private int paused;

  /// Creates a test that counts the rows that fail it in `dropped`.
  public KeyTest(KeyFilter values, int column, @Nullable LongAdder dropped) {
    super(SqlType.BOOLEAN);
    this.values = values;
    this.column = column;
    this.dropped = dropped;
  }

  @Override
  public boolean reads(int position) {
    return position == column;
  }

  @Override
  public Object value(Batch batch, int row) {
    return values.select(batch.columns[column], new int[] {row}, 1, new int[1]) == 1;
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    if (!wanted) {
      return super.select(false, batch, rows, count, selected);
    }
    if (paused > 0) {
      paused--;
      System.arraycopy(rows, 0, selected, 0, count);
      return count;
    }
    int found = values.select(batch.columns[column], rows, count, selected);
    paused = count > Batch.MAX_ROWS / 2 && found > count - count / 8 ? PAUSED_BATCHES : 0;
    if (dropped != null) {
      dropped.add(count - found);
    }
    return found;
  }
}
