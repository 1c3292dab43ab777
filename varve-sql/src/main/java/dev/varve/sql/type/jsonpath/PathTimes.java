package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.Zone;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The date and time items of a path, which keep the offset that they were written with.
final class PathTimes {
  private static final Pattern ISO =
      Pattern.compile(
          "(?:(\\d{1,7})-(\\d\\d?)-(\\d\\d?)(?:[ T](?=\\d)|$))?"
              + "(?:(\\d\\d?):(\\d\\d?):(\\d\\d?)(?:\\.(\\d{1,6}))?"
              + "(?: ?(Z|([-+]\\d\\d?)(?::(\\d\\d?))?))?)? *");

  private PathTimes() {}

  static String typeName(Temporal time) {
    return switch (time) {
      case LocalDate _ -> "date";
      case LocalTime _ -> "time without time zone";
      case OffsetTime _ -> "time with time zone";
      case LocalDateTime _ -> "timestamp without time zone";
      default -> "timestamp with time zone";
    };
  }

  static String text(Temporal time) {
    return switch (time) {
      case LocalDate date -> date.toString().replace("+", "");
      case LocalTime clock -> DateTimeFormatter.ISO_LOCAL_TIME.format(clock);
      case LocalDateTime both -> text(both.toLocalDate()) + "T" + text(both.toLocalTime());
      default ->
          text(hasDate(time) ? LocalDateTime.from(time) : LocalTime.from(time))
              + ZoneOffset.from(time).getId().replace("Z", "+00:00");
    };
  }

  private static boolean hasDate(Temporal time) {
    return time.isSupported(ChronoField.EPOCH_DAY);
  }

  private static boolean hasOffset(Temporal time) {
    return time.isSupported(ChronoField.OFFSET_SECONDS);
  }

  static Temporal convert(PathExpr.Method method, Object item, JsonPath.Host host) {
    Jsonb string = PathEvaluator.as(Shape.STRING, item);
    if (string == null) {
      throw unfit(method.name() + "() needs a string");
    }
    Jsonb argument = method.arguments().isEmpty() ? null : method.arguments().getFirst();
    if (method.name().equals("datetime")) {
      return argument == null
          ? parse(string.string())
          : PathFailure.suppressible(() -> host.parse(string.string(), argument.string()));
    }
    Temporal time = convert(parse(string.string()), method.name(), host);
    if (argument == null) {
      return time;
    }
    if (argument.number().compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) > 0) {
      throw unfit("the precision is out of range");
    }
    long unit = Math.powExact(10L, 9 - Math.min(6, argument.number().intValue()));
    long nanos = time.getLong(ChronoField.NANO_OF_SECOND);
    return time.plus((nanos + unit / 2) / unit * unit - nanos, ChronoUnit.NANOS);
  }

  private static Temporal parse(String text) {
    Matcher m = ISO.matcher(text);
    try {
      if (!text.isBlank() && m.matches()) {
        LocalDate date =
            m.group(1) == null ? null : LocalDate.of(field(m, 1), field(m, 2), field(m, 3));
        if (date != null && m.group(4) == null) {
          return date;
        }
        String fraction = Objects.requireNonNullElse(m.group(7), "") + "000000000";
        int nanos = Integer.parseInt(fraction.substring(0, 9));
        LocalTime time = LocalTime.of(field(m, 4), field(m, 5), field(m, 6), nanos);
        if (m.group(8) == null) {
          return date == null ? time : date.atTime(time);
        }
        int minutes = m.group(8).startsWith("-") ? -field(m, 10) : field(m, 10);
        OffsetTime zoned = time.atOffset(ZoneOffset.ofHoursMinutes(field(m, 9), minutes));
        return date == null ? zoned : date.atTime(zoned);
      }
    } catch (DateTimeException _) {
      // A field is out of range.
    }
    throw unfit("the format of the date or time is not recognized");
  }

  private static int field(Matcher m, int group) {
    return m.group(group) == null ? 0 : Integer.parseInt(m.group(group));
  }

  private static Temporal convert(Temporal time, String target, JsonPath.Host host) {
    boolean toClock = target.equals("time") || target.equals("time_tz");
    boolean toZoned = target.endsWith("_tz");
    if (toClock
        ? time instanceof LocalDate || (toZoned && time instanceof LocalDateTime)
        : !hasDate(time)) {
      throw unfit("a " + typeName(time) + " cannot be converted by ." + target + "()");
    }
    Temporal full = time instanceof LocalDate date ? date.atStartOfDay() : time;
    if (hasOffset(time) != toZoned) {
      Zone zone = zone(host);
      full =
          switch (full) {
            case LocalTime clock ->
                clock.atOffset(offset(zone.offsetAt(Instant.now().getEpochSecond())));
            case LocalDateTime local ->
                local.atOffset(offset(zone.offsetOfLocal(local.toEpochSecond(ZoneOffset.UTC))));
            case OffsetDateTime zoned ->
                zoned.withOffsetSameInstant(offset(zone.offsetAt(zoned.toEpochSecond())));
            default -> full;
          };
    }
    return switch (target) {
      case "date" -> LocalDate.from(full);
      case "time" -> LocalTime.from(full);
      case "time_tz" -> OffsetTime.from(full);
      case "timestamp" -> LocalDateTime.from(full);
      default -> full;
    };
  }

  private static ZoneOffset offset(int seconds) {
    return ZoneOffset.ofTotalSeconds(Math.clamp(seconds, -18 * 3600, 18 * 3600));
  }

  private static Zone zone(JsonPath.Host host) {
    Zone zone = host.zone();
    if (zone == null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot convert between times with and without a zone; use a function ending in _tz");
    }
    return zone;
  }

  /// Returns null if only one of the two has a date.
  static @Nullable Integer compare(Temporal a, Temporal b, JsonPath.Host host) {
    if (hasDate(a) != hasDate(b)) {
      return null;
    }
    String type = (hasDate(a) ? "timestamp" : "time") + (hasOffset(a) || hasOffset(b) ? "_tz" : "");
    Temporal other = convert(b, type, host);
    return switch (convert(a, type, host)) {
      case LocalTime x -> x.compareTo((LocalTime) other);
      case LocalDateTime x -> x.compareTo((LocalDateTime) other);
      case OffsetTime x when other instanceof OffsetTime y ->
          x.isEqual(y) ? x.getOffset().compareTo(y.getOffset()) : x.compareTo(y);
      case Temporal x -> Instant.from(x).compareTo(Instant.from(other));
    };
  }

  private static PathFailure unfit(String reason) {
    return new PathFailure(
        SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION, "jsonpath: " + reason);
  }
}
