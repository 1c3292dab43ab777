package dev.varve.server.http;

import static dev.varve.server.http.Browser.MARKUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/// Uses the workbench's SQL page in a browser.
abstract class EditorPage extends Editor {
  @Test
  void the_tree_and_the_completion_know_the_schema() {
    run(
        "CREATE SCHEMA shop; CREATE TABLE shop.\"<b>parts\" (id INT PRIMARY KEY, \"Weight\" REAL);"
            + " CREATE INDEX by_weight ON shop.\"<b>parts\" (\"Weight\");"
            + " INSERT INTO shop.\"<b>parts\" VALUES (1, 2.5)",
        "1 row changed");
    browser.click("<b>parts");
    browser.awaitText(OUTPUT, "1 1 2.5");
    browser.press(Keys.ARROW_RIGHT);
    browser.await(
        "columns and indexes with sizes",
        () ->
            browser
                .text("#schema-tree")
                .matches(
                    ".*1 row · \\d+ B id key integer Weight real Indexes .* by_weight \\d+ B.*"));
    write("SELECT * FROM shop.\"<b>parts\" p WHERE ");
    browser.press("p.we");
    browser.awaitText(".CodeMirror-hints", "Weight real");
    browser.press(Keys.TAB, " > 3", Keys.chord(Keys.CONTROL, Keys.ENTER));
    browser.awaitText(OUTPUT, "No rows");
    browser.click("History");
    browser.enter("Search the history", "p.\"Weight\" > 3");
    browser.awaitGone("dialog", "CREATE");
    write("");
    browser.find(".history button").click();
    browser.awaitText("#editor", "p.\"Weight\" > 3");
  }

  @Test
  void the_statement_at_the_cursor_runs_and_errors_are_marked() {
    write("SELECT 1 / 0; /* ; /* ; */ */\nSELECT ';' || $a$;$a$ || E'\\';' AS \";\" -- ;\n");
    browser.press(Keys.chord(Keys.CONTROL, Keys.ENTER));
    browser.awaitText(OUTPUT, "1 ;;';");
    run("SELECT 1;\nSELECT '😀', missing", "SQLSTATE 42703 Line 2, column 14");
    assertEquals("missing", browser.text("#editor .wrong"));
    run("SELECT count(*) FROM generate_series(1, 1000000000000)", "Running for");
    browser.await(
        "the cancellation",
        () -> {
          browser.press(Keys.ESCAPE);
          return browser.text(OUTPUT).contains("57014");
        });
  }

  @Test
  void a_transaction_stays_open_between_runs() {
    workbench.sql("CREATE TABLE account AS SELECT 1 AS n");
    run("BEGIN", "BEGIN: done");
    run("DELETE FROM account", "1 row changed");
    browser.click("Roll back");
    browser.awaitText(OUTPUT, "ROLLBACK: done");
    assertEquals("", browser.text("#transaction"));
    assertEquals("1", workbench.sql("SELECT count(*) FROM account"));
  }

  @Test
  void another_database_has_its_own_tree() {
    workbench.sql("CREATE DATABASE \"<b>other\"");
    browser.click("Refresh the tables");
    browser.click("Database <b>other");
    browser.awaitText("#schema-tree", "No tables yet");
    run("CREATE TABLE elsewhere (a INT)", "CREATE TABLE: done");
    browser.awaitText("#schema-tree", "elsewhere");
    browser.click("Database varve");
    browser.awaitText(OUTPUT, "USE: done");
    browser.awaitGone("#schema-tree", "elsewhere");
  }

  @Test
  void the_grid_pages_sorts_and_downloads_every_row() {
    run("SELECT n FROM generate_series(1, 12000) n", "5,000 rows so far");
    browser.click("Table");
    browser.click("Next");
    browser.awaitText(".pager", "Rows 101–200");
    browser.click("Download as CSV");
    assertEquals(12_001, browser.downloaded("result.csv").lines().count());
    browser.click("n");
    browser.awaitText(".pager", "Rows 1–100");
    browser.press(Keys.ENTER);
    browser.awaitText(".grid", "1 12000 2 11999");
    browser.press(Keys.ARROW_DOWN);
    browser.press(Keys.ENTER);
    browser.awaitText("dialog", "n integer 12000");
  }

  @Test
  void downloads_keep_text_as_text() {
    run(
        "SELECT '=1+1' AS \"@a\", -2 AS b, ' -3;=\"x\"' AS b, NULL AS c, 9007199254740993 AS d,"
            + " '{\"k\": \""
            + MARKUP
            + "\"}'::json AS e",
        "1 row");
    browser.click("Download as CSV");
    assertEquals(
        List.of(
            "\ufeff\"'@a\",\"b\",\"b\",\"c\",\"d\",\"e\"",
            "\"'=1+1\",-2,\"' -3;=\"\"x\"\"\",,9007199254740993,\"{\"\"k\"\": \"\""
                + MARKUP
                + "\"\"}\""),
        browser.downloaded("result.csv").lines().toList());
    browser.click("Download as JSON");
    assertEquals(
        "[\n{\"@a\": \"=1+1\", \"b\": -2, \"b_2\": \" -3;=\\\"x\\\"\", \"c\": null,"
            + " \"d\": 9007199254740993, \"e\": {\"k\": \""
            + MARKUP
            + "\"}}\n]\n",
        browser.downloaded("result.json"));
  }

  @Test
  void a_plan_is_a_tree_with_rows_and_times() {
    write("SELECT n % 3, count(*) FROM generate_series(1, 1234) n GROUP BY 1 ORDER BY 2");
    browser.click("Analyze");
    browser.awaitText(".plan", "Actual rows Own time Sort");
    assertTrue(browser.text(".plan [aria-level='1']").matches(".* 3 [\\d.]+ [µm]?s"));
    assertTrue(browser.text(".plan .node:not([aria-level='1'])").contains("1,234"));
    run("EXPLAIN (FORMAT JSON) SELECT 1 FROM generate_series(1, 9) LIMIT 7", "Limit 7");
  }

  @Test
  void the_chart_and_the_plot_filter_by_time_and_place() {
    run(
        "SELECT timestamp '2026-05-01' + n * interval '1 minute' AS ts, n::float8 AS \"<b>speed\","
            + " point(n % 10, n / 10) AS pos FROM generate_series(0, 99) n",
        "100 rows");
    browser.click("Chart");
    browser.awaitText(".legend", "<b>speed");
    browser.click("Plot");
    browser.awaitText(".legend", "2026-05-01 00:00:00 2026-05-01 01:39:00");
    browser.click("Select area");
    browser.drag(
        ".surface", 24, -10, 300, 280); // From the middle of the points to the lower right.
    browser.awaitText(".summary", "25 of 100 rows");
    browser.click("Chart");
    browser.drag(".view .u-over", -300, 0, 0, 0);
    browser.awaitText(".chips", "ts: 2026-05-01 00:");
    browser.click("Download as MCAP");
    assertEquals(
        20_000,
        browser
            .downloaded("clip.mcap")
            .lines()
            .filter(line -> line.matches(".--start=2026-05-01T00:.*, --end=2026-05-01T00:.*"))
            .count());
    browser.click("Table");
    browser.awaitGone(".grid", "(5,3)");
    browser.awaitText(".grid", "1 2026-05-01 00:15:00 15 (5,1)");
    browser.find(".chip").click();
    browser.awaitGone(".chips", "area");
  }

  @Test
  void bars_group_and_filter_the_rows_that_the_summary_describes() {
    run(
        "SELECT CASE WHEN n <= 9000 THEN '<b>low' END AS kind, n FROM generate_series(1, 12000) n",
        " rows");
    browser.click("Bars");
    browser.awaitText(".bars", "<b>low 9,000 NULL 3,000");
    browser.click("n");
    browser.awaitText(".caption", "The first 200 of 12,000 bars");
    browser.click("kind");
    browser.click("<b>low");
    browser.click("Summary");
    browser.awaitText(".profile", "n integer 0 9,000 1 4,500.5 4,500.5 9,000");
    browser.find(".chip").click();
    browser.awaitText(".profile", "kind text 3,000 1 <b>low × 9,000");
    run("VALUES ('loss', -1.5), ('none', NULL), ('gain', 3)", "3 rows");
    browser.click("Bars");
    browser.awaitText(".bars", "loss -1.5 none – gain 3");
    browser.click("Table");
  }

  @Test
  void an_axis_copes_with_huge_numbers_that_do_not_vary() {
    run(
        "SELECT 976052857337284000 AS a, 976052857337284000 AS b FROM generate_series(1, 3)",
        "3 rows");
    for (String view : List.of("Chart", "Plot")) {
      browser.click(view);
      browser.find(".view canvas");
    }
    browser.click("Table");
  }

  @Test
  void geometries_are_plotted() {
    run(
        """
        VALUES ('square', 'SRID=4326;MULTIPOLYGON Z (((0 0 1, 9 0 1, 9 9 1, 0 9 1, 0 0 1)))'::geometry),
          ('line', 'LINESTRING(0 0, 9 1)'), ('none', 'POINT EMPTY'), ('spot', '(1,8)')
        """,
        "4 rows");
    browser.click("Plot");
    browser.find(".surface canvas");
    browser.click("Table");
  }

  @Test
  void shapes_are_plotted_and_lead_to_their_rows() {
    run(
        """
        VALUES ('square', 'MULTIPOLYGON (((0 0, 9 0, 9 9, 0 9, 0 0), (1 1, 2 1, 2 2, 1 1)))'),
          ('line', '{"type": "LineString", "coordinates": [[0, 0], [9, 1]]}'),
          ('points', 'MULTIPOINT (1 8, 8e0 8)')
        """,
        "3 rows");
    browser.click("Plot");
    browser.find(".surface canvas");
    browser.find(".surface").click();
    browser.awaitText("dialog", "square");
    browser.press(Keys.ESCAPE);
    browser.click("Table");
  }

  @Test
  void images_are_drawn_and_a_vector_finds_similar_rows() throws IOException {
    BufferedImage image = new BufferedImage(3, 2, BufferedImage.TYPE_INT_RGB);
    image.setRGB(0, 0, 0x123456);
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    ImageIO.write(image, "png", png);
    workbench.sql(
        """
        CREATE TABLE photos (title TEXT, data BYTEA, emb VECTOR(2),
          width INT, height INT, step INT, encoding TEXT);
        INSERT INTO photos (title, data, emb) VALUES ('png', '\\x%s', '[1,0]'),
          ('svg', convert_to('<svg onload="document.title=1"/>', 'UTF8'), '[0,1]');
        INSERT INTO photos VALUES ('raw', '\\x563412', '[9,1]', 1, 1, 3, 'bgr8')
        """
            .formatted(HexFormat.of().formatHex(png.toByteArray())));
    workbench.open("sql?table=photos");
    browser.awaitText(OUTPUT, "3 rows");
    browser.click("Table");
    browser.awaitTrue(
        "[...document.querySelectorAll('.grid canvas')].map((each) => each.width + ':'"
            + " + each.getContext('2d').getImageData(0, 0, 1, 1).data).join(' ')"
            + " === '3:18,52,86,255 1:18,52,86,255'");
    browser.click("Find similar");
    browser.awaitText(".grid", "distance");
    assertEquals("png raw svg", browser.text(".grid td:nth-child(3)"));
  }

  @Test
  void a_summary_shows_different_values_differently() {
    run(
        "SELECT 48.1371 + n / 10000.0 AS latitude, 5000000000000 + n AS id FROM generate_series(1,"
            + " 3) n",
        " rows");
    browser.click("Summary");
    browser.awaitText(".profile", "48.1372 48.1373 48.1373 48.1374");
    browser.awaitText(".profile", "5,000,000,000,002 5,000,000,000,003");
  }
}
