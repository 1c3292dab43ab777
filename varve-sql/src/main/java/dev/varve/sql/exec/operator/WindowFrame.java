package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeTz;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import org.jspecify.annotations.Nullable;

/// The current row of a window, its peers and its frame. All positions only move forward, and each
/// is found when it is first asked for. Ends are exclusive.
final class WindowFrame {
  /// More rows than any input has, and small enough to add to a position.
  static final long FAR = Long.MAX_VALUE / 4;

  /// A bound on a time of day, which does not wrap around at midnight.
  private record Clock(double micros) {}

  /// A bound outside the range of the key's type.
  private enum Beyond {
    BELOW,
    ABOVE
  }

  final WindowRows rows;
  long partitionStart;
  long current = -1;
  long peersStart;
  long denseRank;
  private final TypeContext context;
  private final Rel.WindowSpec spec;
  private final int orderColumn;
  private final @Nullable Object[] offsets;
  private long peerGroup;
  private long peersEnd;
  private long start;
  private long end;

  /// `offsets` holds the values of the start's and the end's offset.
  WindowFrame(
      WindowRows rows,
      Rel.WindowSpec spec,
      int orderColumn,
      @Nullable Object[] offsets,
      TypeContext context) {
    this.rows = rows;
    this.context = context;
    this.spec = spec;
    this.orderColumn = orderColumn;
    this.offsets = offsets;
    for (Object offset : offsets) {
      if (offset == null) {
        throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "a frame offset must not be null");
      }
      if (isNaN(offset)
          || Values.compare(
                  offset, offset instanceof Interval ? new Interval(0, 0, 0) : (Object) 0L)
              < 0) {
        throw new SqlException(
            SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE, "a frame offset must not be negative");
      }
    }
  }

  private static boolean isNaN(Object value) {
    return value instanceof Double number
        ? number.isNaN()
        : value instanceof BigDecimal decimal && Decimals.isNaN(decimal);
  }

  /// Moves to the next row, or returns false at the end of the input.
  boolean advance() {
    if (!rows.has(current + 1)) {
      if (!rows.nextPartition()) {
        return false;
      }
      partitionStart = current + 1;
      start = partitionStart;
      end = partitionStart;
      denseRank = 0;
    }
    current++;
    long group = rows.peerGroup(current);
    if (group != peerGroup) {
      peerGroup = group;
      peersStart = current;
      denseRank++;
    }
    return true;
  }

  long partitionSize() {
    return rows.limit(FAR) - partitionStart;
  }

  long peersEnd() {
    peersEnd = Math.max(peersEnd, current + 1);
    while (rows.has(peersEnd) && rows.peerGroup(peersEnd) == peerGroup) {
      peersEnd++;
    }
    return peersEnd;
  }

  long start() {
    start = locate(spec.start(), start, 0);
    return start;
  }

  long end() {
    end = locate(spec.end(), end, 1);
    return end;
  }

  boolean hasExclusion() {
    return spec.exclusion() != Expr.Exclusion.NO_OTHERS;
  }

  /// Returns the first of the rows to which `EXCLUDE` applies.
  long excludedStart() {
    return spec.exclusion() == Expr.Exclusion.CURRENT_ROW ? current : peersStart;
  }

  long excludedEnd() {
    return spec.exclusion() == Expr.Exclusion.CURRENT_ROW ? current + 1 : peersEnd();
  }

  /// Returns the first row from this one on that `EXCLUDE` does not remove.
  long included(long row) {
    return switch (spec.exclusion()) {
      case NO_OTHERS -> row;
      case CURRENT_ROW -> row == current ? row + 1 : row;
      case GROUP -> row >= peersStart && row < peersEnd() ? peersEnd : row;
      case TIES ->
          row < peersStart || row >= peersEnd() ? row : row <= current ? current : peersEnd;
    };
  }

  boolean startsAtPartition() {
    return spec.start().direction() < 0 && spec.start().offset() == null;
  }

  /// Finds the first row at the bound (`side` 0) or after it (`side` 1).
  private long locate(Rel.FrameBound bound, long from, int side) {
    if (bound.offset() == null && bound.direction() != 0) {
      return side == 0 ? partitionStart : rows.limit(FAR);
    }
    if (bound.direction() == 0 && spec.unit() != Expr.FrameUnit.ROWS) {
      return side == 0 ? peersStart : peersEnd();
    }
    Object offset = requireNonNull(offsets[side]);
    long steps = offset instanceof Long count ? bound.direction() * Math.min(count, FAR) : 0;
    if (spec.unit() == Expr.FrameUnit.ROWS) {
      return rows.limit(Math.max(partitionStart, current + steps + side));
    }
    Object key = spec.unit() == Expr.FrameUnit.RANGE ? rows.value(current, orderColumn) : null;
    Object target = key == null ? null : shift(key, offset, bound.direction(), side);
    long group = peerGroup + steps;
    long row = from;
    while (rows.has(row)
        && (target == null ? Long.compare(rows.peerGroup(row), group) : compare(row, target))
            < side) {
      row++;
    }
    return row;
  }

  /// Returns the key at a bound of a `RANGE` frame.
  private Object shift(Object key, Object offset, int direction, int side) {
    boolean descending = spec.order().getFirst().descending();
    char op = (direction > 0) == descending ? '-' : '+';
    Beyond overflow = op == '+' ? Beyond.ABOVE : Beyond.BELOW;
    int sign = op == '+' ? 1 : -1;
    if (infinity(offset) > 0 && infinity(key) == -sign) {
      // An infinite offset from the opposite infinity leaves this side of the frame open.
      return (side == 0) == descending ? Beyond.ABOVE : Beyond.BELOW;
    }
    if (key instanceof LocalTime || key instanceof TimeTz) {
      Interval distance = (Interval) offset;
      return distance.isFinite()
          ? new Clock(micros(key) + (double) sign * distance.micros())
          : overflow;
    }
    if (key instanceof Double number) {
      return number + sign * (Double) offset;
    }
    SqlType type = Arithmetic.resultType(op, Values.typeOf(key), Values.typeOf(offset));
    try {
      return Arithmetic.apply(op, key, offset, type, context);
    } catch (SqlException _) {
      return overflow;
    }
  }

  /// Returns the sign of an infinite value, and 0 for any other.
  private static int infinity(Object value) {
    return switch (value) {
      case Double number -> number.isInfinite() ? (int) Math.signum(number) : 0;
      case BigDecimal number ->
          Decimals.isFinite(number) || Decimals.isNaN(number) ? 0 : number.signum();
      case Interval interval -> interval.isFinite() ? 0 : interval.signum();
      case LocalDate date -> DateTimes.isFinite(date) ? 0 : Long.signum(date.toEpochDay());
      case LocalDateTime _, Instant _ ->
          DateTimes.isFinite(DateTimes.micros(value)) ? 0 : Long.signum(DateTimes.micros(value));
      default -> 0;
    };
  }

  private static long micros(Object time) {
    return time instanceof TimeTz zoned
        ? zoned.utcMicros()
        : DateTimes.microsOfDay((LocalTime) time);
  }

  private int compare(long row, Object target) {
    SortKey key = spec.order().getFirst();
    Object value = rows.value(row, orderColumn);
    if (value == null) {
      return key.nullsFirst() ? -1 : 1;
    }
    int order =
        switch (target) {
          case Beyond beyond -> beyond == Beyond.BELOW || isNaN(value) ? 1 : -1;
          case Clock clock -> Double.compare((double) micros(value), clock.micros);
          default -> Integer.signum(Values.compare(value, target));
        };
    return key.descending() ? -order : order;
  }
}
