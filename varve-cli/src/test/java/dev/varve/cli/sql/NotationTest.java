package dev.varve.cli.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NotationTest {
  private static final List<String> SAMPLES =
      List.of(
          "0",
          "-0.0",
          "12.50",
          "-7,125",
          "1,234,567.8",
          "1.234,5",
          "12,34,567",
          "1 234",
          "2.5e-3",
          "1E+5",
          ".5",
          "999999999999999999",
          "9223372036854775808",
          "0.000000000000000001",
          "２３，４５６",
          "−4.5",
          "2024-02-29",
          "2023-02-29",
          "0001-01-01",
          "2026-12-31 23:59:60",
          "2026-01-01T24:00:00",
          "1999-07-04 08:15:30",
          "2026-01-31 10:00:00.5Z",
          "2026-03-29T01:30:00.123456+05:30",
          "2026-03-29 23:59:59.1234560-14",
          "9999-12-31T23:59:59-00:59",
          "1000-01-01 00:00:00.25+15:00",
          "12-sept-26",
          "1.250",
          "-123.456,5",
          "-12,34,567.25",
          "31.01.2026",
          "1/2/26",
          "26-01-31",
          "3 Jan 2026",
          "January 3, 2026",
          "9:30 PM",
          "true",
          "FALSE",
          "123e4567-e89b-12d3-a456-426614174000");
  private static final String CHARACTERS = "0000123456789--..,,:/ TZe+'a５\u00a0";

  @Test
  void shortcuts_agree_with_the_patterns() {
    Random random = new Random(1);
    Set<Notation> matched = EnumSet.noneOf(Notation.class);
    for (int i = 0; i < 60_000; i++) {
      String text = mutate(SAMPLES.get(i % SAMPLES.size()), random);
      for (Notation notation : Notation.values()) {
        Object expected = notation.parseByPattern(text, TwoDigitYears.USUAL_FIRST);
        assertEquals(
            expected,
            notation.parse(text, TwoDigitYears.USUAL_FIRST),
            () -> notation + " of " + text);
        if (expected != null) {
          matched.add(notation);
        }
      }
    }
    assertTrue(matched.containsAll(List.of(Notation.values())), matched::toString);
  }

  private static String mutate(String sample, Random random) {
    StringBuilder text = new StringBuilder(sample);
    for (int edits = random.nextInt(4); edits > 0; edits--) {
      int from = random.nextInt(text.length() + 1);
      int at = random.nextInt(CHARACTERS.length());
      text.replace(
          from, from + random.nextInt(2), CHARACTERS.substring(at, at + random.nextInt(2)));
    }
    return text.toString();
  }
}
