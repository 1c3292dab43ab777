package dev.varve.sql.function.time;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.Zone;
import java.time.LocalDate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Divides times or integers into consecutive buckets, as `time_bucket` does. A time is a number of
/// [ticks][SeriesTimes]. A later value is never in an earlier bucket.
public final class Buckets {
  private static final long DAY = DateTimes.MICROS_PER_DAY;

  /// Monday, 3 January 2000, so that weekly buckets start on Mondays.
  private static final long ORIGIN = 10_959 * DAY;

  /// 1 January 2000.
  private static final long MONTHS_ORIGIN = 10_957 * DAY;

  private static final long HALF_HOUR = DAY / 48;
  private static final long EARLY = -1_000_000 * DAY;
  private static final long LATE = 10_000_000 * DAY;

  private final int months;
  private final long width;
  private final Zone zone;
  private final long origin;
  private final @Nullable Interval offset;
  private final boolean integers;

  /// For nanoseconds, the same buckets in microseconds.
  private @Nullable Buckets inMicros;

  private Buckets(
      int months, long width, Zone zone, long origin, @Nullable Interval offset, boolean integers) {
    if (months == 0 ? width <= 0 : months < 0 || width != 0) {
      throw Builtins.invalid(
          "a bucket width must be positive and cannot mix months with smaller units");
    }
    this.months = months;
    this.width = width;
    this.zone = zone;
    this.origin = origin;
    this.offset = offset;
    this.integers = integers;
  }

  static void addTo(Builtins f) {
    for (String type : List.of("timestamp", "timestamptz")) {
      f.add("time_bucket(interval, T) T".replace("T", type), Buckets::bucket);
    }
    f.add("time_bucket(interval, timestamptz, text) timestamptz", Buckets::bucket);
    for (String type : List.of("timestamp", "timestamptz")) {
      f.add("time_bucket(interval, T, T) T".replace("T", type), Buckets::bucket);
      f.add("time_bucket(interval, T, interval) T".replace("T", type), Buckets::bucket);
      f.add(
          "time_bucket(interval, T, text, T, interval?) T".replace("T", type),
          Buckets::bucket,
          ScalarFunction.Trait.ACCEPTS_NULL);
    }
    f.add("time_bucket(bigint, bigint, bigint?) bigint", Buckets::bucket);
    for (String more : List.of("", ", text", ", timestamptz", ", interval")) {
      f.add("time_bucket_nanos(interval, bigint" + more + ") bigint", Buckets::bucket);
    }
    f.add(
        "time_bucket_nanos(interval, bigint, text, timestamptz, interval?) bigint",
        Buckets::bucket,
        ScalarFunction.Trait.ACCEPTS_NULL);
  }

  private static @Nullable Object bucket(Arguments a) {
    if (a.values()[0] == null || a.values()[1] == null) {
      return null;
    }
    SqlType type = a.resultType();
    return type.fromLong(of(a.values(), type).start(type.toLong(a.get(1))));
  }

  /// Returns the buckets for the arguments of `time_bucket`, whose second one is ignored.
  ///
  /// @param type the type of the function's result
  public static Buckets of(@Nullable Object[] arguments, SqlType type) {
    if (arguments[0] instanceof Long width) {
      long shift = arguments.length > 2 && arguments[2] instanceof Long given ? given : 0;
      return new Buckets(0, width, Zone.UTC, shift, null, true);
    }
    if (!(arguments[0] instanceof Interval step)) {
      throw Builtins.invalid("a bucket width cannot be null");
    }
    if (type.isInteger()) {
      return of(arguments, SqlType.TIMESTAMPTZ).inNanoseconds();
    }
    long days = Arithmetic.integers('*', step.days(), DAY, SqlType.BIGINT);
    long width = Arithmetic.integers('+', days, step.micros(), SqlType.BIGINT);
    long origin = step.months() == 0 ? ORIGIN : MONTHS_ORIGIN;
    Zone zone = Zone.UTC;
    Interval offset = null;
    for (int i = 2; i < arguments.length; i++) {
      switch (arguments[i]) {
        case null -> {}
        case String _ when type.kind() != SqlType.Kind.TIMESTAMPTZ ->
            throw Builtins.invalid("buckets in a time zone need a timestamptz");
        case String name -> zone = Zone.ofArgument(name, Zone.UTC);
        case Interval shift when !shift.isFinite() || shift.months() != 0 ->
            throw Builtins.invalid("the offset of a bucket must be finite, and cannot have months");
        case Interval shift -> offset = shift;
        case Object time -> origin = zone.toLocal(DateTimes.checked(DateTimes.micros(time)));
      }
    }
    return new Buckets(step.months(), width, zone, origin, offset, false);
  }

  private Buckets inNanoseconds() {
    Buckets nanos = new Buckets(0, nanos(width()), Zone.UTC, 0, null, true);
    nanos.inMicros = this;
    return nanos;
  }

  private static long nanos(long micros) {
    return Arithmetic.integers('*', micros, SeriesTimes.NANOS_PER_MICRO, SqlType.BIGINT);
  }

  /// Returns whether each bucket consists of whole ones of a finer division. That is tested around
  /// a time, at consecutive buckets and over two years, in which a zone has each of its offsets.
  public boolean consistsOf(Buckets finer, long now, long ticksPerDay) {
    long edge = start(now);
    for (int i = 0; i < 100; i++) {
      long weekly = start(now + 7L * i * ticksPerDay);
      if (finer.start(edge) != edge || finer.start(weekly) != weekly) {
        return false;
      }
      edge = next(edge) == Long.MAX_VALUE ? edge : next(edge);
    }
    return true;
  }

  /// Returns the approximate width of a bucket.
  public long width() {
    return months == 0 ? width : Math.min(months, 1 << 20) * 28L * DAY;
  }

  /// Returns the start of the bucket that holds a value.
  public long start(long value) {
    if (inMicros != null) {
      return nanos(inMicros.start(Math.floorDiv(value, SeriesTimes.NANOS_PER_MICRO)));
    }
    if (integers) {
      long excess =
          Math.floorMod(Math.floorMod(value, width) - Math.floorMod(origin, width), width);
      return Arithmetic.integers('-', value, excess, SqlType.BIGINT);
    }
    if (!DateTimes.isFinite(value)) {
      return value;
    }
    long local = zone.toLocal(value);
    long start = DateTimes.checked(localStart(local));
    long sameOffset = value - (local - start);
    if (zone.isFixed()) {
      return sameOffset;
    }
    if (width() >= DAY) {
      return Math.min(value, firstInstant(start));
    }
    if (zone.toLocal(sameOffset) == start) {
      return sameOffset;
    }
    // The offset changed within the bucket, which either continues or lost its start.
    long change = offsetChange(sameOffset, value);
    long before = start(change - 1);
    return zone.toLocal(before) >= start ? before : change;
  }

  private long localStart(long local) {
    long shift = offset == null ? 0 : TimeArithmetic.plus(0, offset, Zone.UTC);
    if (months == 0) {
      return local - Math.floorMod(local - shift - origin, width);
    }
    LocalDate first = DateTimes.dateOf(origin).withDayOfMonth(1);
    shift += origin - DateTimes.micros(first);
    LocalDate date = DateTimes.dateOf(local - shift).withDayOfMonth(1);
    int elapsed =
        (date.getYear() - first.getYear()) * 12 + date.getMonthValue() - first.getMonthValue();
    return DateTimes.micros(date.minusMonths(Math.floorMod(elapsed, months))) + shift;
  }

  /// A local time that occurs twice stands for its first occurrence.
  private long firstInstant(long local) {
    long last = zone.toInstant(local);
    long first = local - (zone.toLocal(last - DAY) - (last - DAY));
    return zone.toLocal(first) == local ? Math.min(first, last) : last;
  }

  /// Returns the first instant after `low` that has the offset of `high`.
  private long offsetChange(long low, long high) {
    long wanted = zone.toLocal(high) - high;
    while (high - low > 1) {
      long middle = low + (high - low) / 2;
      if (zone.toLocal(middle) - middle == wanted) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return high;
  }

  /// Returns the first time of the bucket that holds a time. The times near each infinity count as
  /// one bucket, so this never fails.
  public long first(long time) {
    return time < early() || time < next(early()) ? Long.MIN_VALUE : start(Math.min(time, late()));
  }

  /// Returns the last time of the bucket that holds a time, as [#first] divides them.
  public long last(long time) {
    long next = time >= late() ? Long.MAX_VALUE : next(Math.max(time, early()));
    return next > late() ? Long.MAX_VALUE : next - 1;
  }

  private long early() {
    return integers ? Long.MIN_VALUE / 2 : EARLY;
  }

  private long late() {
    return integers ? Long.MAX_VALUE - 1 : LATE;
  }

  /// Returns the start of the bucket after that of a value, or [Long#MAX_VALUE] if there is none.
  public long next(long value) {
    if (inMicros != null) {
      return SeriesTimes.fromMicros(
          inMicros.next(Math.floorDiv(value, SeriesTimes.NANOS_PER_MICRO)), SqlType.BIGINT);
    }
    if (!integers && !DateTimes.isFinite(value)) {
      return value < 0 ? value + 1 : Long.MAX_VALUE;
    }
    long start = start(value);
    try {
      long probe = Math.addExact(start, width());
      while (start(probe) <= start) {
        probe = Math.addExact(probe, months == 0 ? Math.min(width, HALF_HOUR) : DAY);
      }
      long next = start(probe);
      while (start(next - 1) > start) {
        next = start(next - 1);
      }
      return next;
    } catch (ArithmeticException | SqlException _) {
      return Long.MAX_VALUE; // Beyond the type's range.
    }
  }
}
