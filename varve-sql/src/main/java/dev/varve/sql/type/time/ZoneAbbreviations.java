package dev.varve.sql.type.time;

import dev.varve.sql.type.TextCase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The time zone abbreviations that input may use, with the meanings that PostgreSQL gives them.
public final class ZoneAbbreviations {
  /// Minutes east of UTC, or a region if the offset has changed, and then the abbreviations.
  private static final String STANDARD =
      """
      -600 hst taht, -570 mart, -540 akst gamt, -480 pst, -420 mst, -360 cst galt,
      -300 act cot est pet, -240 amt ast bot, -210 nft nst, -180 bra brt gft pmst uyt wgt,
      -120 fnt, -60 azot egt, 0 gmt uct ut utc wet z zulu, 60 cet met mez wat,
      120 eet ist sast, 180 eat fet, 210 irt, 240 mut ret sct, 270 aft,
      300 mvt pkt tft tjt uzt, 345 npt, 360 almt bdt btt xjt, 390 mmt, 420 cxt ict wast,
      480 awst bnt bort cct hkt myt pht, 525 acwst, 540 jayt jst kst pwt, 570 acst cast,
      600 aest chut ddut ligt mpt pgt trut yapt, 630 lhst, 660 pont vut,
      720 fjt gilt mht nzst nzt tvt wakt wft, 765 chast, 780 tot,
      America/Argentina/Buenos_Aires arst art, America/Asuncion pyt, America/Caracas vet,
      America/Guyana gyt, America/Santiago clt, Antarctica/Davis davt, Antarctica/Mawson mawt,
      Asia/Anadyr anast anat, Asia/Ashgabat tmt, Asia/Baku azst azt, Asia/Bishkek kgt,
      Asia/Colombo lkt, Asia/Irkutsk irkst irkt, Asia/Kamchatka petst pett,
      Asia/Krasnoyarsk krast krat, Asia/Magadan magst magt, Asia/Novosibirsk novst novt,
      Asia/Omsk omsst omst, Asia/Singapore sgt, Asia/Tbilisi gest get, Asia/Ulaanbaatar ulat,
      Asia/Vladivostok vlast vlat, Asia/Yakutsk yakst yakt, Asia/Yekaterinburg yekt,
      Asia/Yerevan amst, Atlantic/Stanley fkst fkt, Australia/Lord_Howe lhdt,
      Europe/Moscow msk, Europe/Volgograd volt, Indian/Chagos iot, Pacific/Easter easst east,
      Pacific/Fakaofo tkt, Pacific/Kiritimati lint, Pacific/Kosrae kost, Pacific/Niue nut,
      Pacific/Rarotonga ckt
      """;

  private static final String DAYLIGHT =
      """
      -480 akdt, -420 pdt, -360 mdt, -300 cdt, -240 edt, -180 adt clst pyst, -150 ndt,
      -120 brst pmdt uyst wgst, -60 fnst, 0 azost egst, 60 bst wetdst,
      120 bdst cest cetdst mest mesz metdst, 180 eest eetdst idt, 240 msd, 300 must,
      360 kgst pkst uzst yekst, 420 almst, 480 wadt, 540 awsst ulast wdt, 600 kdt,
      630 acdt acsst cadt sadt, 660 aedt aesst, 780 fjst nzdt, 825 chadt
      """;

  /// Mid-January and mid-July 2024, and a day before any zone had standard time.
  private static final long[] SAMPLES = {1_705_276_800, 1_721_001_600, -10_000_000_000L};

  private static final Map<String, String> MEANINGS = new HashMap<>();
  private static final Set<String> SUMMER = new HashSet<>();

  static {
    add(DAYLIGHT);
    SUMMER.addAll(MEANINGS.keySet());
    add(STANDARD);
  }

  /// An abbreviation that follows a region. A skipped local time has the offset after the change.
  private static final class Regional extends Zone {
    private final Zone region;

    Regional(String name, Zone region) {
      super(name);
      this.region = region;
    }

    @Override
    public boolean isFixed() {
      return false;
    }

    @Override
    public int offsetAt(long epochSecond) {
      return region.offsetAt(epochSecond);
    }

    @Override
    public String abbreviationAt(long epochSecond) {
      return name();
    }

    @Override
    public int offsetOfLocal(long localSecond) {
      return region.offsetAt(localSecond - region.offsetOfLocal(localSecond));
    }
  }

  private ZoneAbbreviations() {}

  private static void add(String table) {
    for (String entry : table.split(",", -1)) {
      String[] words = entry.strip().split(" ", -1);
      for (int i = 1; i < words.length; i++) {
        MEANINGS.put(words[i], words[0]);
      }
    }
  }

  /// Returns the zone of an abbreviation in lower case, or null. One that the session's zone uses
  /// has that zone's meaning, so that output in any `DateStyle` can be read back.
  static @Nullable Zone find(String name, Zone session) {
    if (name.equals("z") || name.equals("utc")) {
      return Zone.UTC;
    }
    if (name.isEmpty() || !Character.isLetter(name.charAt(0))) {
      return null;
    }
    String upper = TextCase.upper(name);
    String meaning = MEANINGS.get(name);
    if (meaning != null && meaning.contains("/")) {
      Zone region = RegionZone.named(meaning);
      return region == null ? null : new Regional(upper, region);
    }
    for (long second : SAMPLES) {
      if (session.abbreviationAt(second).equalsIgnoreCase(name)) {
        return Zone.fixed(upper, upper, session.offsetAt(second));
      }
    }
    return meaning == null ? null : Zone.fixed(upper, upper, Integer.parseInt(meaning) * 60);
  }

  /// Returns all abbreviations, sorted and in lower case.
  public static Set<String> names() {
    return new TreeSet<>(MEANINGS.keySet());
  }

  /// Returns whether `DST` may follow an abbreviation.
  public static boolean isStandard(String name) {
    return !SUMMER.contains(name);
  }
}
