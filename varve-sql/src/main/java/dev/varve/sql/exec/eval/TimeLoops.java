package dev.varve.sql.exec.eval;

import dev.varve.sql.plan.Op;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import org.jspecify.annotations.Nullable;

/// The loops of arithmetic on dates and timestamps.
final class TimeLoops {
  /// About 280 years. The microseconds of such a time are a double without rounding.
  private static final long NEAR_DAYS = 104_000;

  private static final long NEAR_MICROS = NEAR_DAYS * DateTimes.MICROS_PER_DAY;

  private TimeLoops() {}

  /// Returns whether dates, timestamps or numbers of days are so near 1970 that no calculation
  /// leaves their range.
  static boolean areNear(ColumnVector column, int[] rows, int count) {
    long limit =
        column.type.isInteger() || column.type.kind() == SqlType.Kind.DATE
            ? NEAR_DAYS
            : NEAR_MICROS;
    long outside = 0;
    for (int i = 0; i < count; i++) {
      outside |= (limit - column.longs[rows[i]]) | (limit + column.longs[rows[i]]);
    }
    return outside >= 0;
  }

  static BatchCall.@Nullable Loop of(
      Environment environment, Op op, SqlType type, Evaluator left, Evaluator right) {
    if ((op != Op.ADD && op != Op.SUBTRACT) || !left.type.isDateTime()) {
      return null;
    }
    int sign = op == Op.ADD ? 1 : -1;
    if (left.type.kind() == SqlType.Kind.DATE
        && (type.isInteger() || type.equals(SqlType.DATE))
        && (right.type.isInteger() || right.type.isSame(left.type))) {
      return (args, rows, count, out) -> {
        Numbers.addScaled(args[0].longs, 1, args[1].longs, sign, out.longs, rows[count - 1] + 1);
        return areNear(args[0], rows, count) && areNear(args[1], rows, count);
      };
    }
    if (right.invariant && right.type.kind() == SqlType.Kind.INTERVAL) {
      return (args, rows, count, out) -> {
        Interval step = (Interval) args[1].object(rows[0]);
        boolean even =
            step.days() == 0
                || type.kind() != SqlType.Kind.TIMESTAMPTZ
                || environment.functions().zone().isFixed();
        return even && shift(args[0], step, sign, rows, count, out);
      };
    }
    return type.kind() == SqlType.Kind.INTERVAL && left.type.isSame(right.type)
        ? TimeLoops::distances
        : null;
  }

  private static boolean shift(
      ColumnVector times, Interval step, int sign, int[] rows, int count, ColumnVector out) {
    if (step.months() != 0
        || Math.abs((long) step.days()) > NEAR_DAYS
        || step.micros() > NEAR_MICROS
        || step.micros() < -NEAR_MICROS
        || !areNear(times, rows, count)) {
      return false;
    }
    long factor = times.type.kind() == SqlType.Kind.DATE ? DateTimes.MICROS_PER_DAY : 1;
    long micros = sign * (step.days() * DateTimes.MICROS_PER_DAY + step.micros());
    for (int i = 0; i < count; i++) {
      out.longs[rows[i]] = times.longs[rows[i]] * factor + micros;
    }
    return true;
  }

  private static boolean distances(ColumnVector[] args, int[] rows, int count, ColumnVector out) {
    boolean near = areNear(args[0], rows, count) && areNear(args[1], rows, count);
    for (int i = 0; near && i < count; i++) {
      long micros = args[0].longs[rows[i]] - args[1].longs[rows[i]];
      out.objects[rows[i]] =
          new Interval(
              0, (int) (micros / DateTimes.MICROS_PER_DAY), micros % DateTimes.MICROS_PER_DAY);
    }
    return near;
  }
}
