package dev.varve.sql.plan.typing;

import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// Accepts an integer as a timestamp, and a boolean as an integer, in places where motedb does and
/// PostgreSQL has no such function or operator.
public final class IntegerOperands {
  private static final Set<String> OF_TIMESTAMPS =
      Set.of(
          "year",
          "month",
          "day",
          "day_of_month",
          "hour",
          "minute",
          "second",
          "day_of_week",
          "dow",
          "to_micros",
          "date_diff",
          "datediff");

  private IntegerOperands() {}

  /// Reads the integers that stand for a built-in function's timestamps as microseconds.
  public static void asTimestamps(String function, List<Scalar> args, NanosecondTimes nanoseconds) {
    for (int i = 0; i < args.size(); i++) {
      boolean wanted =
          switch (function) {
            case "date_add", "dateadd" -> i == 0;
            case "time_bucket" -> i == 1 && !args.getFirst().type().isNumeric();
            default -> OF_TIMESTAMPS.contains(function);
          };
      if (wanted && NanosecondTimes.isTime(args.get(i))) {
        args.set(i, nanoseconds.asInstant(args.get(i)));
      } else if (wanted && args.get(i).type().isInteger()) {
        args.set(i, Scalars.cast(args.get(i), SqlType.TIMESTAMP));
      }
    }
  }

  /// Returns a boolean as 0 or 1, and any other value as it is.
  public static Scalar counted(Scalar value) {
    return value.type().kind() == SqlType.Kind.BOOLEAN
        ? Scalars.cast(value, SqlType.INTEGER)
        : value;
  }
}
