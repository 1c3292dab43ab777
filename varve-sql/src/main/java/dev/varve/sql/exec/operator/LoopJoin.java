package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rels;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the right input once for each left row. With an index on the right, this is the index join.
final class LoopJoin extends Operator.Pipe {
  private final JoinType type;
  private final Operator right;
  private final Correlation correlation;
  private final BooleanSupplier single;
  private final Batch out;
  private @Nullable Batch outer;
  private int outerRow;
  private @Nullable Batch inner;
  private int innerRow;
  private int wanted;

  /// Whether the consumer may stop early, so that the rows at hand are returned first.
  private boolean limited;

  /// @param single says whether a run must return each row before it computes the next
  LoopJoin(
      JoinType type,
      Operator left,
      Operator right,
      Correlation correlation,
      BooleanSupplier single) {
    super(left, Rels.concat(left.types, right.types));
    this.type = type;
    this.right = right;
    this.single = single;
    this.correlation = correlation;
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    wanted = firstBatch(expectedRows);
    limited = expectedRows != ALL_ROWS;
    outer = input.next();
    outerRow = 0;
    inner = null;
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    wanted = single.getAsBoolean() ? 1 : wanted;
    for (long bytes = 0; outer != null && out.size < wanted && bytes < Batch.TARGET_BYTES; ) {
      if (outerRow < outer.size) {
        int before = out.size;
        step(outer);
        bytes += out.bytes(before, out.size);
      } else if (limited && out.size > 0) {
        break;
      } else {
        outer = input.next();
        outerRow = 0;
      }
    }
    wanted = nextBatch(wanted, limited);
    return out.size == 0 ? null : out;
  }

  private void step(Batch left) {
    // Also when resuming a row: an operator above may have published other rows of these columns.
    correlation.bind(left, outerRow);
    if (inner == null) {
      right.open(type.returnsPairs() ? ALL_ROWS : 1);
      inner = right.next();
      innerRow = 0;
      if (type.keepsLeft(inner != null)) {
        emit(left, null, 1);
      }
    }
    if (inner != null && type.returnsPairs()) {
      if (innerRow == inner.size) {
        inner = right.next();
        innerRow = 0;
      }
      if (inner != null) {
        emit(left, inner, Math.min(inner.size - innerRow, wanted - out.size));
      }
    }
    if (inner == null || !type.returnsPairs()) {
      inner = null;
      right.close();
      outerRow++;
    }
  }

  private void emit(Batch left, @Nullable Batch matches, int count) {
    out.reserve(count);
    int width = input.types.size();
    for (int i = 0; i < count; i++, out.size++, innerRow++) {
      for (int c = 0; c < out.columns.length; c++) {
        if (c < width) {
          Vectors.copyValue(left.columns[c], outerRow, out.columns[c], out.size);
        } else if (matches == null) {
          out.columns[c].set(out.size, null);
        } else {
          Vectors.copyValue(matches.columns[c - width], innerRow, out.columns[c], out.size);
        }
      }
    }
  }

  @Override
  public void close() {
    right.close();
    super.close();
  }
}
