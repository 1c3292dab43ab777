package dev.varve.sql.type.time;

import dev.varve.sql.type.TextCase;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A zone of the IANA database, with the rules that the JDK ships.
final class RegionZone extends Zone {
  private static final Map<String, RegionZone> LOADED = new ConcurrentHashMap<>();

  /// The JDK has a short name for most zones. The IANA database uses only these, and writes the
  /// offset elsewhere.
  private static final Set<String> ABBREVIATIONS =
      Set.of(
          "ACDT", "ACST", "ADT", "AEDT", "AEST", "AKDT", "AKST", "AST", "AWDT", "AWST", "BST",
          "CAT", "CDT", "CEST", "CET", "CST", "ChST", "EAT", "EDT", "EEST", "EET", "EST", "GMT",
          "HDT", "HKT", "HST", "IDT", "IST", "JST", "KST", "MDT", "MSD", "MSK", "MST", "NDT", "NST",
          "NZDT", "NZST", "PDT", "PKT", "PST", "SAST", "SST", "UTC", "WAT", "WEST", "WET", "WIB",
          "WIT", "WITA");

  /// Zones to which only the JDK gives one of those names.
  private static final Set<String> NUMERIC =
      Set.of(
          "Antarctica/Casey",
          "Antarctica/Troll",
          "Asia/Colombo",
          "Atlantic/Azores",
          "Europe/Minsk");

  /// Holds the names by their lower case, which are read when a zone is first named.
  private static final class Ids {
    static final Map<String, String> ALL = new HashMap<>();

    static {
      for (String id : ZoneId.getAvailableZoneIds()) {
        ALL.put(id.toLowerCase(Locale.ROOT), id);
      }
      for (String id : List.of("EST", "MST", "HST")) {
        ALL.put(id.toLowerCase(Locale.ROOT), id);
      }
    }
  }

  private final ZoneRules rules;
  private volatile @Nullable ShortNames shortNames;

  /// Today's names, which hold only while the standard offset is today's.
  private record ShortNames(String standard, String daylight, int offset, long firstChange) {}

  private RegionZone(String name) {
    super(name);
    rules = ZoneId.of(name, ZoneId.SHORT_IDS).getRules();
  }

  static @Nullable Zone named(String name) {
    String id = Ids.ALL.get(TextCase.lower(name));
    return id == null ? null : LOADED.computeIfAbsent(id, RegionZone::new);
  }

  @Override
  public boolean isFixed() {
    return rules.isFixedOffset();
  }

  @Override
  public int offsetAt(long epochSecond) {
    return rules.getOffset(Instant.ofEpochSecond(epochSecond)).getTotalSeconds();
  }

  @Override
  public int offsetOfLocal(long localSecond) {
    LocalDateTime local = LocalDateTime.ofEpochSecond(localSecond, 0, ZoneOffset.UTC);
    ZoneOffsetTransition change = rules.getTransition(local);
    return (change != null && change.isOverlap() ? change.getOffsetAfter() : rules.getOffset(local))
        .getTotalSeconds();
  }

  @Override
  public String abbreviationAt(long epochSecond) {
    ShortNames names = shortNames();
    if (epochSecond < names.firstChange) {
      return "LMT";
    }
    Instant at = Instant.ofEpochSecond(epochSecond);
    String name = rules.isDaylightSavings(at) ? names.daylight : names.standard;
    return ABBREVIATIONS.contains(name)
            && rules.getStandardOffset(at).getTotalSeconds() == names.offset
        ? name
        : DateTimeText.offset(offsetAt(epochSecond)).replace(":", "");
  }

  private ShortNames shortNames() {
    ShortNames names = shortNames;
    if (names == null) {
      TimeZone zone = TimeZone.getTimeZone(ZoneId.of(name(), ZoneId.SHORT_IDS));
      List<ZoneOffsetTransition> changes = rules.getTransitions();
      // The JDK gives Arabian time the short name of Atlantic time.
      boolean numeric =
          NUMERIC.contains(name())
              || (zone.getRawOffset() > 0 && shortName(zone, false).equals("AST"));
      names =
          new ShortNames(
              numeric ? "" : shortName(zone, false),
              numeric || shortName(zone, true).equals(shortName(zone, false))
                  ? ""
                  : shortName(zone, true),
              zone.getRawOffset() / 1000,
              changes.isEmpty() ? Long.MIN_VALUE : changes.getFirst().toEpochSecond());
      shortNames = names;
    }
    return names;
  }

  private static String shortName(TimeZone zone, boolean daylight) {
    return zone.getDisplayName(daylight, TimeZone.SHORT, Locale.US);
  }
}
