package dev.varve.sql.type;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.TimeTzType;
import dev.varve.sql.type.time.Zone;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Round trips and fuzzing of the parsers and formatters of dates, times and numbers.
class TimeAndNumberTextTest {
  private static final int ROUNDS = Integer.getInteger("varve.rounds", 2000);
  private static final String[] PIECES =
      ("0 1 7 12 24 60 99 366 2024 20240229 99999999999 9223372036854775807 2147483647 - + : . / ,"
              + " _ e 0x 0b T Z J P Y M D W H S @ < > ago bc pm now today epoch infinity nan dst"
              + " allballs feb mon pst msk lmt Europe/Berlin day year hour week us é 😀 \0 M3.5.0")
          .split(" ", -1);
  private static final String[] PATTERNS =
      ("YYYY YY Y,YYY IYYY IW ID IDDD MM Mon Month RM DD DDD D Day W WW Q CC J HH24 HH MI SS SSSS"
              + " MS US FF3 AM BC TZ TZH TZM OF FM FX TH th - : \" \\ x 😀 9 99 0 . , S PR SG PL V"
              + " L RN EEEE")
          .split(" ", -1);

  private final Random random = new Random(33);

  private String mix(String[] pieces) {
    StringBuilder text = new StringBuilder();
    for (int count = random.nextInt(8); count > 0; count--) {
      text.append(pieces[random.nextInt(pieces.length)]).append(random.nextInt(3) == 0 ? " " : "");
    }
    return text.toString();
  }

  private static void assertRoundTrip(Object value, SqlType type, TypeContext context) {
    DataType definition = type.definition();
    String text = definition.text(value, context);
    assertEquals(value, Casts.parse(text, type, context), text + " in " + context.zone());
    byte[] stored = definition.toBytes(value);
    assertEquals(value, definition.fromBytes(stored, 0, stored.length), text);
    assertEquals(
        value,
        definition.receive(ByteBuffer.wrap(definition.send(value, type, context)), context),
        text);
  }

  @Test
  @Tag("slow")
  void random_text_is_rejected_or_survives_a_round_trip() {
    List<SqlType> types =
        List.of(
            SqlType.DATE,
            SqlType.TIME,
            TimeTzType.TYPE,
            SqlType.TIMESTAMP,
            SqlType.TIMESTAMPTZ,
            SqlType.INTERVAL,
            SqlType.BIGINT,
            SqlType.DECIMAL,
            SqlType.REAL);
    for (int i = 0; i < ROUNDS; i++) {
      String text = mix(PIECES);
      Zone zone = Zone.find(text);
      assertTrue(zone == null || Math.abs(zone.offsetOfLocal(random.nextInt())) <= 169 * 3600);
      for (SqlType type : types) {
        Object value;
        try {
          value = Casts.parse(text, type, TypeContext.DEFAULT);
        } catch (SqlException e) {
          assertTrue(e.state().code().startsWith("22"), text);
          continue;
        }
        assertRoundTrip(value, type, TypeContext.DEFAULT);
      }
    }
  }

  @Test
  void values_are_read_back_in_every_style_and_zone() {
    List<String> zones = ZoneId.getAvailableZoneIds().stream().sorted().toList();
    for (int i = 0; i < ROUNDS / 4; i++) {
      Settings settings = new Settings();
      settings.start("timezone", zones.get(random.nextInt(zones.size())));
      settings.start("datestyle", List.of("iso", "sql", "postgres", "german").get(i % 4));
      settings.start("intervalstyle", List.of(IntervalStyle.values()).get(i % 4).name());
      long micros = random.nextLong(-100_000_000_000_000_000L, 9_000_000_000_000_000_000L);
      assertRoundTrip(DateTimes.timestamp(micros), SqlType.TIMESTAMP, settings);
      assertRoundTrip(DateTimes.dateOf(micros), SqlType.DATE, settings);
      long recent = random.nextLong(1_750_000_000_000_000L, 2_000_000_000_000_000L);
      assertRoundTrip(
          DateTimes.instant(i % 4 == 0 ? micros : recent), SqlType.TIMESTAMPTZ, settings);
      Interval span =
          new Interval(
              random.nextInt() >> random.nextInt(32),
              random.nextInt() >> random.nextInt(32),
              random.nextLong() >> random.nextInt(64));
      assertRoundTrip(span, SqlType.INTERVAL, settings);
      assertRoundTrip(
          Double.longBitsToDouble(random.nextLong() & ~(1L << 52)), SqlType.DOUBLE, settings);
      assertRoundTrip(
          (double) Float.intBitsToFloat(random.nextInt() & ~(1 << 23)), SqlType.REAL, settings);
      BigInteger digits = new BigInteger(random.nextInt(200), random).subtract(BigInteger.TEN);
      assertRoundTrip(new BigDecimal(digits, random.nextInt(70)), SqlType.DECIMAL, settings);
    }
  }

  @Test
  void random_templates_cause_no_internal_error() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      for (int i = 0; i < ROUNDS / 4; i++) {
        for (String call :
            List.of(
                "to_char(timestamptz '0044-03-15 13:14:15.5Z BC', $1), $2::text",
                "to_char(interval '-178956970 years -2147483648 days -25:00', $1), $2::text",
                "to_char(-0.5, $1), to_char(1e20::real, $1), to_char('nan'::numeric, $1), $2::text",
                "to_timestamp($2, $1)",
                "to_number($2, $1)")) {
          String template = mix(PATTERNS);
          String text = mix(PIECES);
          try {
            run(session, "SELECT " + call, template, text);
          } catch (SqlException e) {
            assertFalse(
                e.state().code().startsWith("XX"),
                call + " of " + template + ", " + text + ": " + e.getCause());
          }
        }
      }
    }
  }

  @Test
  void long_computations_can_be_cancelled() {
    DecimalMath math =
        new DecimalMath(
            () -> {
              throw new CancellationException();
            });
    for (Function<BigDecimal, BigDecimal> computation :
        List.<Function<BigDecimal, BigDecimal>>of(
            math::exp,
            math::ln,
            x -> math.power(x, x),
            x -> math.gcd(x, x),
            x -> math.factorial(x.longValue()))) {
      assertThrows(CancellationException.class, () -> computation.apply(BigDecimal.TEN));
    }
  }
}
