package dev.varve.sql.type.time;

import dev.varve.sql.type.Interval;
import java.util.StringJoiner;

/// The `IntervalStyle` setting, and the text of an interval in each style.
public enum IntervalStyle {
  /// `1 year 2 mons -3 days +04:05:06`
  POSTGRES,
  /// `@ 1 year 2 mons -3 days 4 hours 5 mins 6 secs`
  POSTGRES_VERBOSE,
  /// `+1-2 -3 +4:05:06`
  SQL_STANDARD,
  /// `P1Y2M-3DT4H5M6S`
  ISO_8601;

  private static final long HOUR = 3_600_000_000L;
  private static final long MINUTE = 60_000_000;

  /// Returns the text of an interval.
  public String format(Interval value) {
    if (!value.isFinite()) {
      return value.months() > 0 ? "infinity" : "-infinity";
    }
    return switch (this) {
      case POSTGRES -> postgres(value);
      case POSTGRES_VERBOSE -> verbose(value);
      case SQL_STANDARD -> standard(value);
      case ISO_8601 -> iso(value);
    };
  }

  /// Returns years, months, days, hours, minutes and the remaining microseconds.
  private static long[] fields(Interval v) {
    return new long[] {
      v.months() / 12,
      v.months() % 12,
      v.days(),
      v.micros() / HOUR,
      v.micros() % HOUR / MINUTE,
      v.micros() % MINUTE
    };
  }

  private static String postgres(Interval value) {
    long[] fields = fields(value);
    String[] units = {" year", " mon", " day"};
    StringJoiner text = new StringJoiner(" ");
    boolean afterNegative = false;
    for (int i = 0; i < units.length; i++) {
      if (fields[i] != 0) {
        String plus = afterNegative && fields[i] > 0 ? "+" : "";
        text.add(plus + fields[i] + units[i] + (fields[i] == 1 ? "" : "s"));
        afterNegative = fields[i] < 0;
      }
    }
    if (value.micros() != 0 || text.length() == 0) {
      String sign = value.micros() < 0 ? "-" : afterNegative ? "+" : "";
      text.add(sign + (Math.abs(fields[3]) < 10 ? "0" : "") + clock(fields));
    }
    return text.toString();
  }

  private static String verbose(Interval value) {
    long[] fields = fields(value);
    String[] units = {" year", " mon", " day", " hour", " min", " sec"};
    StringBuilder text = new StringBuilder("@");
    int sign = 0;
    for (int i = 0; i < units.length; i++) {
      if (fields[i] != 0) {
        sign = sign == 0 ? Long.signum(fields[i]) : sign;
        long count = fields[i] * sign;
        boolean one = i < 5 ? count == 1 : Math.abs(count) == 1_000_000;
        text.append(' ').append(i < 5 ? Long.toString(count) : seconds(count));
        text.append(units[i]).append(one ? "" : "s");
      }
    }
    return text.append(sign == 0 ? " 0" : sign < 0 ? " ago" : "").toString();
  }

  /// The standard allows one sign, and either years and months or days and a time. Other values get
  /// a sign for each part.
  private static String standard(Interval v) {
    long[] fields = fields(v);
    boolean negative = v.months() < 0 || v.days() < 0 || v.micros() < 0;
    boolean positive = v.months() > 0 || v.days() > 0 || v.micros() > 0;
    String months = Math.abs(fields[0]) + "-" + Math.abs(fields[1]);
    if ((negative && positive) || (v.months() != 0 && (v.days() != 0 || v.micros() != 0))) {
      return String.join(
          " ",
          sign(v.months()) + months,
          sign(v.days()) + Math.abs(fields[2]),
          sign(v.micros()) + clock(fields));
    }
    if (!negative && !positive) {
      return "0";
    }
    String days = v.days() == 0 ? "" : Math.abs(fields[2]) + " ";
    return (negative ? "-" : "") + (v.months() != 0 ? months : days + clock(fields));
  }

  private static String iso(Interval value) {
    long[] fields = fields(value);
    StringBuilder text = new StringBuilder("P");
    for (int i = 0; i < fields.length; i++) {
      text.append(i == 3 && value.micros() != 0 ? "T" : "");
      if (fields[i] != 0) {
        text.append(i < 5 ? Long.toString(fields[i]) : seconds(fields[i]));
        text.append("YMDHMS".charAt(i));
      }
    }
    return text.length() == 1 ? "PT0S" : text.toString();
  }

  private static String sign(long value) {
    return value < 0 ? "-" : "+";
  }

  private static String clock(long[] fields) {
    StringBuilder text = new StringBuilder().append(Math.abs(fields[3])).append(':');
    DateTimeText.pad(text, Math.abs(fields[4]), 2).append(':');
    DateTimeText.pad(text, Math.abs(fields[5]) / 1_000_000, 2);
    return DateTimeText.fraction(text, Math.abs(fields[5]) % 1_000_000).toString();
  }

  private static String seconds(long micros) {
    StringBuilder text = new StringBuilder(micros < 0 ? "-" : "");
    text.append(Math.abs(micros) / 1_000_000);
    return DateTimeText.fraction(text, Math.abs(micros) % 1_000_000).toString();
  }
}
