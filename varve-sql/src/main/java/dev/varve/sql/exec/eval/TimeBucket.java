package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.CalendarUnit;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `time_bucket`, `date_bin` and `date_trunc` over unboxed times. The general function supplies one
/// bucket's start for each batch, and the others follow from the fixed width.
final class TimeBucket extends Evaluator {
  private static final int DAYS_MAX = 100_000;

  /// Half the distance from 1970 within which a time is finite and no difference overflows.
  private static final long NEAR_MAX = 1L << 60;

  private final Environment environment;
  private final boolean truncates;
  private final Evaluator general;
  private final Evaluator width;
  private final Evaluator time;

  private TimeBucket(
      Environment environment, Evaluator general, Evaluator[] args, boolean truncates) {
    super(general.type);
    this.truncates = truncates;
    this.environment = environment;
    this.general = general;
    width = args[0];
    time = args[1];
  }

  /// Returns this kind of evaluator for a built-in function where it applies, and otherwise the
  /// general one.
  static Evaluator orGeneral(
      Environment environment, Scalar.Call call, Evaluator general, Evaluator[] args) {
    List<SqlType> parameters = call.function().parameterTypes();
    boolean applies =
        (call.name().equals("time_bucket_nanos")
                || ((call.name().equals("time_bucket")
                        || call.name().equals("date_bin")
                        || call.name().equals("date_trunc"))
                    && general.type.isDateTime()))
            && args[0].invariant
            && args[1].type.kind() == general.type.kind()
            && (args.length == 2
                || (args.length == 3 && args[2].invariant && !parameters.get(2).isString()));
    return applies
        ? new TimeBucket(environment, general, args, parameters.getFirst().isString())
        : general;
  }

  /// Returns the width of all buckets in microseconds, or 0 if it varies.
  private long micros() {
    if (!truncates) {
      return Casts.assign(width.value(), SqlType.INTERVAL) instanceof Interval step
              && step.months() == 0
              && step.wholeDays() <= DAYS_MAX
          ? step.days() * DateTimes.MICROS_PER_DAY + step.micros()
          : 0;
    }
    CalendarUnit unit =
        width.value() instanceof String name
            ? CalendarUnit.named(name.toLowerCase(Locale.ROOT))
            : null;
    if (unit == null
        || (type.kind() == SqlType.Kind.TIMESTAMPTZ && !environment.functions().zone().isFixed())) {
      return 0;
    }
    return switch (unit) {
      case DAY -> DateTimes.MICROS_PER_DAY;
      case WEEK -> 7 * DateTimes.MICROS_PER_DAY;
      default -> unit.micros();
    };
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return general.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    Object first = invariant || !isMany(count) ? null : value(batch, rows[0]);
    long ticks = first == null ? 0 : SeriesTimes.fromMicros(micros(), type);
    if (first == null || ticks <= 0) {
      general.invariant = invariant;
      general.pure = pure;
      return general.vector(batch, rows, count);
    }
    long start = type.toLong(first);
    ColumnVector times = time.vector(batch, rows, count);
    ColumnVector out = result(batch);
    int size = rows[count - 1] + 1;
    if (!times.hasNulls && isNear(start) && isWithin(times.longs, size, start, ticks)) {
      Arrays.fill(out.longs, 0, size, start);
      return out;
    }
    return fill(times, rows, count, start, ticks, out) ? out : super.vector(batch, rows, count);
  }

  private static boolean isNear(long time) {
    return Math.abs(time / 2) <= NEAR_MAX;
  }

  /// Returns false if a time is too far for this arithmetic.
  private static boolean fill(
      ColumnVector times, int[] rows, int count, long first, long width, ColumnVector out) {
    long start = first;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      long offset = times.longs[row] - start;
      if (times.nulls[row]) {
        out.set(row, null);
        continue;
      }
      if (offset < 0 || offset >= width) {
        if (!isNear(times.longs[row]) || !isNear(start)) {
          return false;
        }
        start += offset - Math.floorMod(offset, width);
      }
      out.longs[row] = start;
    }
    return true;
  }

  private static boolean isWithin(long[] times, int size, long start, long width) {
    long outside = 0;
    for (int row = 0; row < size; row++) {
      long offset = times[row] - start;
      outside |= offset | (width - 1 - offset);
    }
    return outside >= 0;
  }
}
