package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The views and downloads of a result have all of it, with the right values, or say otherwise.
abstract class WholeResults extends Editor {
  @AfterEach
  void reset() {
    run("RESET ALL; SELECT 'reset'", "1 reset");
    browser.click("Table");
  }

  @Test
  void a_filtered_download_has_the_rows_beyond_those_in_the_browser() {
    run("SELECT 'k' || n % 3 AS kind FROM generate_series(1, 210000) n", " rows");
    browser.click("Bars");
    browser.awaitText(".partial", "only the first 200,000 rows");
    browser.click("k1");
    browser.click("Download as CSV");
    assertEquals(70_001, browser.downloaded("result.csv").lines().count());
    browser.click("Table");
  }

  @Test
  void the_server_sorts_filters_groups_and_summarizes_what_does_not_fit() {
    String query =
        """
        SELECT n, n % 2 = 0 AS n, 'it''s ' || n % 3 AS "a""b", date '2000-01-01' + n AS day
        FROM generate_series(1, 200003) n -- ;
        """;
    run(query, " rows");
    browser.click("Table");
    browser.click("day");
    browser.awaitTrue("document.querySelector('[aria-sort]')");
    browser.click("day");
    browser.awaitText(".grid", "1 200000 true");
    browser.click("Bars");
    browser.click("it's 2");
    browser.click("Table");
    browser.click("Run again on all rows");
    browser.awaitText(".grid", "1 200003 false it's 2");
    browser.awaitText(".grid", "2 200000 true it's 2");

    run(query, " rows");
    browser.click("Bars");
    browser.awaitText(".bars", "it's 1 66,667");
    browser.click("Run again on all rows");
    browser.awaitText(".bars", "it's 1 66,668");

    browser.click("Table");
    run(query, " rows");
    browser.click("Summary");
    browser.awaitText(".profile", "200,000");
    browser.click("Run again on all rows");
    browser.awaitText(".grid", "1 n 0 200003 1 100002 100002");
    browser.awaitText(".grid", "3 a\"b 0 3 NULL");
    browser.awaitText(".grid", "4 day 0 200003 2000-01-02");
  }

  @Test
  void the_server_applies_a_range_and_an_area() {
    run(
        """
        SELECT timestamptz '2026-05-01Z' + n % 100 * interval '1 min' AS ts, n % 100 * 1.0 AS v,
          point(n % 10, n % 100 / 10) AS pos FROM generate_series(0, 200099) n
        """,
        " rows");
    browser.click("Plot");
    browser.click("Select area");
    browser.drag(".surface", 24, -10, 300, 200);
    browser.awaitText(".chips", "area");
    browser.script(
        "const to = document.querySelector('[aria-label=To]'); to.value = 300; to.oninput()");
    browser.awaitText(".chips", "ts: ");
    int shown = Integer.parseInt(browser.text(".summary").replace(",", "").split(" ", 2)[0]);
    assertTrue(shown > 0);
    browser.click("Run again on all rows");
    browser.awaitText(".summary", String.format(Locale.ROOT, "%,d rows ·", shown / 2000 * 2001));
  }

  @Test
  void late_rows_decide_what_can_be_charted_and_every_group_has_its_own_colour() {
    run(
        """
        SELECT n, CASE WHEN n > 6000 THEN n / 2.0 END AS late,
          CASE WHEN n > 6000 THEN 'g' || n % 20 ELSE 'g0' END AS kind FROM generate_series(1, 6100) n
        """,
        " rows");
    browser.click("Chart");
    browser.awaitText(".controls", "Split by");
    browser.click("Plot");
    browser.awaitText(".caption", "6,000 rows without a place");
    assertEquals(
        20L,
        browser.script(
            "return new Set([...document.querySelectorAll('.swatch')]"
                + ".map((each) => getComputedStyle(each).backgroundColor)).size"));
    browser.click("Table");
  }

  @Test
  void intervals_sort_by_length_in_every_style() {
    for (String style : List.of("postgres", "postgres_verbose", "sql_standard", "iso_8601")) {
      run(
          """
          SET intervalstyle = %s;
          SELECT i::interval AS span, n AS %1$s FROM (VALUES ('2 mons', 7), ('-3 days -1 hour', 2),
            ('1 year', 8), ('90 min', 5), ('-2 days -23 hours', 3), ('100 hours', 6),
            ('-1 year -1 mon', 1), ('1 day -23 hours', 4)) v(i, n)
          """
              .formatted(style),
          style);
      browser.click("span");
      browser.await(style, () -> browser.text(".grid td:nth-child(3)").equals("1 2 3 4 5 6 7 8"));
    }
  }

  @Test
  void times_keep_their_meaning_in_another_zone_and_across_a_clock_change() {
    run(
        """
        SET TIME ZONE 'Europe/Berlin';
        SELECT timestamptz '2026-03-29 00:00Z' + n * interval '1 hour' AS ts FROM generate_series(0, 4) n
        """,
        "5 rows");
    browser.click("Summary");
    browser.awaitText(".profile", "01:00:00+01 2026-03-29 04:00:00+02");
    browser.awaitText(".profile", "06:00:00+02");
    for (String type : List.of("timestamptz", "timestamp")) {
      run(
          "SELECT %s '2026-05-01 12:00' + n * interval '30 s' AS %1$s_, n FROM generate_series(0, 99) n"
              .formatted(type),
          type + "_");
      browser.click("Chart");
      browser.drag(".view .u-over", -300, 0, 0, 0);
      browser.awaitText(".chips", "2026-05-01 12:");
      browser.click("Download as MCAP");
      String options = browser.downloaded("clip.mcap").lines().findFirst().orElseThrow();
      assertTrue(options.matches(".--start=2026-05-01T10:.*, --end=2026-05-01T10:.*"), options);
      browser.click("Table");
    }
  }

  @Test
  void text_that_looks_guarded_gets_another_apostrophe() {
    run("SELECT $$'=1$$ AS a, $$' ＋1$$ AS b, $$'tis$$ AS c", "1 row");
    browser.click("Download as CSV");
    assertEquals(
        "\"''=1\",\"'' ＋1\",\"'tis\"", browser.downloaded("result.csv").lines().toList().getLast());
  }
}
