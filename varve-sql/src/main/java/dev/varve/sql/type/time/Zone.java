package dev.varve.sql.type.time;

import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import java.time.ZoneId;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A time zone: a region of the IANA database, a POSIX rule or a fixed offset.
///
/// Offsets are seconds east of Greenwich. A local time that a change of offset skips is read with
/// the offset before the change, and one that occurs twice with the offset after it.
///
/// @threads safe
public abstract class Zone {
  public static final Zone UTC = new Fixed("UTC", "UTC", 0);

  private static final int OFFSET_MAX = 168 * 3600;

  /// Holds the patterns, which a session in UTC never needs.
  private static final class Forms {
    static final Pattern HOURS = Pattern.compile("[+-]?(\\d{1,9}(\\.\\d*)?|\\.\\d+)");
    static final Pattern INTERVAL = Pattern.compile("(?i)interval\\s*'([^']*)'");
  }

  private static final class Fixed extends Zone {
    private final String abbreviation;
    private final int offset;

    private Fixed(String name, String abbreviation, int offset) {
      super(name);
      this.abbreviation = abbreviation;
      this.offset = offset;
    }

    @Override
    public boolean isFixed() {
      return true;
    }

    @Override
    public int offsetAt(long epochSecond) {
      return offset;
    }

    @Override
    public String abbreviationAt(long epochSecond) {
      return abbreviation;
    }

    @Override
    public int offsetOfLocal(long localSecond) {
      return offset;
    }
  }

  private final String name;

  Zone(String name) {
    this.name = name;
  }

  static Zone fixed(String name, String abbreviation, int offset) {
    return new Fixed(name, abbreviation, offset);
  }

  /// Returns the zone with this IANA name or POSIX rule, in any case, or null.
  public static @Nullable Zone find(String name) {
    if (name.equalsIgnoreCase("UTC")) {
      return UTC;
    }
    Zone region = RegionZone.named(name);
    return region != null ? region : PosixZone.parse(TextCase.upper(name));
  }

  /// Reads a value of the `TimeZone` setting: a name, a rule, or hours or an interval east of UTC.
  /// Returns null if it is none of these.
  public static @Nullable Zone ofSetting(String value) {
    if (value.equalsIgnoreCase("UTC") || value.equalsIgnoreCase("Z")) {
      return UTC;
    }
    Matcher interval = Forms.INTERVAL.matcher(value);
    double seconds;
    if (interval.matches()) {
      Interval span = Interval.parse(interval.group(1));
      seconds = span.months() == 0 && span.days() == 0 ? span.micros() / 1e6 : OFFSET_MAX;
    } else if (Forms.HOURS.matcher(value).matches()) {
      seconds = Double.parseDouble(value) * 3600;
    } else {
      return find(value);
    }
    return Math.abs(seconds) < OFFSET_MAX ? ofOffset((int) seconds) : null;
  }

  /// Reads a function's argument, which may also be an abbreviation such as `PST`.
  public static Zone ofArgument(String name, Zone session) {
    Zone zone = abbreviated(name, session);
    zone = zone != null ? zone : find(name);
    if (zone == null) {
      throw unknown(name);
    }
    return zone;
  }

  /// Returns the zone of an abbreviation in any case, or null.
  public static @Nullable Zone abbreviated(String name, Zone session) {
    return ZoneAbbreviations.find(TextCase.lower(name), session);
  }

  static SqlException unknown(String name) {
    return new SqlException(
        SqlState.INVALID_PARAMETER_VALUE,
        "time zone "
            + Values.describe(name)
            + " not recognized; use a name such as 'Europe/Berlin'");
  }

  /// Returns the zone that is always this many seconds east of UTC.
  public static Zone ofOffset(int seconds) {
    String east = DateTimeText.offset(seconds);
    String west = (seconds < 0 ? "+" : "-") + east.substring(1);
    return fixed("<" + east + ">" + west, east, seconds);
  }

  /// Returns the JVM's default zone.
  public static Zone ofJvm() {
    TimeZone jvm = TimeZone.getDefault();
    if (jvm.getID().equals("UTC") || jvm.getID().equals("Etc/UTC")) {
      return UTC;
    }
    // Java's `GMT+02:00` is east of Greenwich, so it must not be read as a POSIX rule.
    Zone region = RegionZone.named(ZoneId.SHORT_IDS.getOrDefault(jvm.getID(), jvm.getID()));
    return region != null ? region : ofOffset(jvm.getRawOffset() / 1000);
  }

  /// Returns the name, which [#find] accepts.
  public final String name() {
    return name;
  }

  /// Returns whether the offset never changes.
  public abstract boolean isFixed();

  /// Returns the offset at this many seconds after 1970.
  public abstract int offsetAt(long epochSecond);

  /// Returns the abbreviation in use at this many seconds after 1970.
  public abstract String abbreviationAt(long epochSecond);

  /// Returns the offset that applies to a local time, given in seconds after 1970.
  public abstract int offsetOfLocal(long localSecond);

  /// Converts the microseconds of a `timestamptz` to those of the local time, without a range
  /// check. Infinities stay as they are.
  public final long toLocal(long micros) {
    return DateTimes.isFinite(micros)
        ? micros + offsetAt(Math.floorDiv(micros, 1_000_000)) * 1_000_000L
        : micros;
  }

  /// Reverses [#toLocal].
  public final long toInstant(long localMicros) {
    return DateTimes.isFinite(localMicros)
        ? localMicros - offsetOfLocal(Math.floorDiv(localMicros, 1_000_000)) * 1_000_000L
        : localMicros;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof Zone zone && name.equals(zone.name);
  }

  @Override
  public final int hashCode() {
    return name.hashCode();
  }

  @Override
  public final String toString() {
    return name;
  }
}
