package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/// The buttons and keys of the SQL page run, and stop, exactly what they say.
abstract class EditorActions extends Editor {
  private static final String FETCHES =
      "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'SELECT g %'";

  /// Sorts a result whose second page takes hours.
  private void startSlowFetch() {
    run("SELECT 1", "1 row");
    browser.click("Table");
    run(
        "SELECT g FROM generate_series(1, 1000000000000) g WHERE g <= 9000 OR g % 7 = 8",
        "5,000 rows so far");
    browser.click("g");
    browser.await("the fetch", () -> workbench.sql(FETCHES).equals("1"));
  }

  @Test
  void cancel_also_stops_a_statement_that_waits_for_a_fetch() {
    workbench.sql("CREATE TABLE spared AS SELECT 1 AS n");
    startSlowFetch();
    run("DELETE FROM spared", "Running");
    browser.click("Cancel");
    browser.awaitText(OUTPUT, "cancelled before it started");
    run("SELECT 'left', count(*) FROM spared", "left 1");
    assertEquals("", browser.text("#problem"));
  }

  @Test
  void stop_and_escape_end_a_fetch() {
    for (Runnable stop :
        List.<Runnable>of(() -> browser.click("Stop"), () -> browser.press(Keys.ESCAPE))) {
      startSlowFetch();
      stop.run();
      browser.awaitText(".summary", "the first 5,000 rows");
      assertEquals("0", workbench.sql(FETCHES));
    }
  }

  @Test
  void a_cancellation_that_overtakes_its_statement_still_stops_it() {
    Runnable restore =
        browser.intercept(
            """
            if (path === 'api/sql') await restored;
            return send().finally(() => path === 'api/sql/cancel' && restore());
            """);
    try {
      run("SELECT count(*) FROM generate_series(1, 1000000000000)", "Running");
      browser.click("Cancel");
      browser.awaitText(OUTPUT, "57014");
    } finally {
      restore.run();
    }
  }

  @Test
  void a_comment_on_its_own_line_runs_nothing() {
    workbench.sql("CREATE TABLE noted (n INT)");
    String insert = "INSERT INTO noted VALUES (1)";
    for (String text :
        List.of("#;\n-- done|", "#\n|/* done */", "#;\n-- done\n|", "-- next|\n#", "#;\n--|\n#")) {
      write(text.replace("#", insert).replace("|", ""));
      browser.script(
          "const e = " + EDITOR + "; e.setCursor(e.posFromIndex(arguments[0]))",
          text.replace("#", insert).indexOf('|'));
      browser.press(Keys.chord(Keys.CONTROL, Keys.ENTER));
      browser.awaitText("#problem", "Put the cursor in a statement");
      browser.find("#problem button").click();
    }
    assertEquals("0", workbench.sql("SELECT count(*) FROM noted"));
  }

  @Test
  void analyze_asks_before_a_function_writes() {
    workbench.sql(
        """
        CREATE TABLE calls (n INT);
        CREATE FUNCTION counted() RETURNS INT LANGUAGE plpgsql AS
          $$ BEGIN INSERT INTO calls VALUES (1); RETURN 1; END $$;
        CREATE VIEW innocent AS SELECT counted()
        """);
    for (boolean inTransaction : List.of(false, true)) {
      if (inTransaction) {
        run("BEGIN; INSERT INTO calls VALUES (0)", "1 row changed");
      }
      write("SELECT * FROM innocent");
      browser.click("Analyze");
      browser.awaitText("dialog", "Run this statement?");
      browser.submit("Cancel");
      browser.awaitText(OUTPUT, "Nothing was changed");
      browser.click("Analyze");
      browser.awaitText("dialog", "Run this statement?");
      browser.submit("Analyze");
      browser.awaitText(".plan", "Actual rows");
    }
    browser.click("Commit");
    browser.awaitText(OUTPUT, "COMMIT: done");
    assertEquals("0,1,1", workbench.sql("SELECT string_agg(n::text, ',' ORDER BY n) FROM calls"));
  }
}
