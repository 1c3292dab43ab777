package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// `time_bucket` over unboxed timestamps. The general function supplies one bucket's start for each
/// batch, and the others follow from the fixed width.
final class TimeBucket extends Evaluator {
  private static final int DAYS_MAX = 100_000;

  /// Half the distance from 1970 within which a time is finite and no difference overflows.
  private static final long NEAR_MAX = 1L << 60;

  private final Evaluator general;
  private final Evaluator width;
  private final Evaluator time;

  TimeBucket(Evaluator general, Evaluator width, Evaluator time) {
    super(general.type);
    this.general = general;
    this.width = width;
    this.time = time;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return general.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    Object first =
        width.invariant && time.type.kind() == type.kind() ? value(batch, rows[0]) : null;
    if (first == null
        || !(Casts.assign(width.value(batch, rows[0]), SqlType.INTERVAL) instanceof Interval step)
        || step.months() != 0
        || step.wholeDays() > DAYS_MAX) {
      return super.vector(batch, rows, count);
    }
    long micros = step.days() * DateTimes.MICROS_PER_DAY + step.micros();
    long start = type.toLong(first);
    ColumnVector times = time.vector(batch, rows, count);
    ColumnVector out = result(batch);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      long offset = times.longs[row] - start;
      if (times.nulls[row]) {
        out.set(row, null);
        continue;
      }
      if (offset < 0 || offset >= micros) {
        if (Math.abs(times.longs[row] / 2) > NEAR_MAX || Math.abs(start / 2) > NEAR_MAX) {
          return super.vector(batch, rows, count);
        }
        start += offset - Math.floorMod(offset, micros);
      }
      out.longs[row] = start;
    }
    return out;
  }
}
