package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds a last column that ascends in the order of the rows, also across the pieces of a division.
final class Numbered extends Operator.Pipe {
  private static final int ROW_BITS = 40;

  private final @Nullable Lane lane;
  private final Batch numbers = new Batch(List.of(SqlType.BIGINT));
  private final Batch out;
  private long next;

  Numbered(Operator input, @Nullable Lane lane) {
    super(input, Rels.concat(input.types, List.of(SqlType.BIGINT)));
    this.lane = lane;
    out = new Batch(types.size());
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    next = lane == null ? 0 : (long) lane.piece << ROW_BITS;
  }

  @Override
  @Nullable Division divide() {
    return Division.above(input.divide(), (own, copy) -> new Numbered(copy, own));
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = input.next();
    if (batch == null) {
      return null;
    }
    numbers.reserve(batch.size);
    count(numbers.columns[0].longs, next, batch.size);
    next += batch.size;
    System.arraycopy(batch.columns, 0, out.columns, 0, input.types.size());
    out.columns[input.types.size()] = numbers.columns[0];
    out.size = batch.size;
    return out;
  }

  private static void count(long[] values, long first, int size) {
    for (int row = 0; row < size; row++) {
      values[row] = first + row;
    }
  }
}
