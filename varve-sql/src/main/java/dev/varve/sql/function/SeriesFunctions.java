package dev.varve.sql.function;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.Zone;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `generate_series`.
final class SeriesFunctions {
  private static final double UNKNOWN_END = 1000;

  private SeriesFunctions() {}

  static void addTo(Builtins table) {
    TableFunction series = TableFunction.values(Series::new).estimating(SeriesFunctions::estimate);
    for (String type : List.of("integer", "bigint", "numeric", "double")) {
      table.add("generate_series(%1$s, %1$s, %1$s?) %1$s".formatted(type), series);
    }
    // Dates count as timestamptz unless the other end is a timestamp.
    for (String ends :
        List.of(
            "timestamptz, timestamptz",
            "timestamp, timestamp",
            "date, timestamptz",
            "timestamptz, date",
            "date, date",
            "date, timestamp",
            "timestamp, date")) {
      String result =
          List.of(ends.split(", ", -1)).contains("timestamp") ? "timestamp" : "timestamptz";
      table.add("generate_series(" + ends + ", interval) " + result, series);
    }
    table.add("generate_series(timestamptz, timestamptz, interval, text) timestamptz", series);
  }

  private static double estimate(@Nullable Object[] arguments) {
    double step = arguments.length > 2 ? Math.abs(number(arguments[2], 1)) : 1;
    return Math.abs(number(arguments[1], UNKNOWN_END) - number(arguments[0], 1)) / Math.max(1, step)
        + 1;
  }

  private static double number(@Nullable Object value, double otherwise) {
    return value instanceof Long number ? number.doubleValue() : otherwise;
  }

  private static final class Series implements Iterator<Object> {
    private final SqlType type;
    private final Object stop;
    private final Object step;
    private final int direction;
    private final Zone zone;
    private @Nullable Object value;

    Series(Arguments a) {
      type = a.resultType();
      value = Casts.assign(a.get(0), type, a.context());
      stop = requireNonNull(Casts.assign(a.get(1), type, a.context()));
      zone = a.count() > 3 ? Zone.ofArgument(a.text(3), a.context().zone()) : a.context().zone();
      step = a.count() > 2 ? a.get(2) : Casts.convert(1L, type);
      Object zero = step instanceof Interval ? new Interval(0, 0, 0) : (Object) 0L;
      direction = Integer.signum(Values.compare(step, zero));
      if (direction == 0) {
        throw Builtins.invalid("the step of generate_series must not be zero");
      }
      if (Builtins.present(a).anyMatch(Series::isSpecial)) {
        throw Builtins.invalid("the arguments of generate_series must be finite");
      }
    }

    private static boolean isSpecial(Object argument) {
      return argument instanceof Interval step
          ? !step.isFinite()
          : argument instanceof Number n && !Decimals.isFinite(Casts.decimal(n));
    }

    @Override
    public boolean hasNext() {
      return value != null && direction * Values.compare(value, stop) <= 0;
    }

    @Override
    public Object next() {
      Object current = requireNonNull(value);
      try {
        value =
            current instanceof Instant
                ? DateTimes.instant(
                    TimeArithmetic.plus(DateTimes.micros(current), (Interval) step, zone))
                : Arithmetic.apply('+', current, step, type);
      } catch (SqlException _) {
        value = null; // The next value overflows the type, so it is past the end.
      }
      return current;
    }
  }
}
