package dev.varve.server.http;

import static dev.varve.server.http.Browser.MARKUP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// Drops a file on the workbench in a browser.
abstract class LoadPage {
  private static Browser dropTwoLines(Workbench workbench) {
    Browser browser = workbench.open("overview");
    browser.script(
        """
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File(['a\\nb\\n'], 'two.txt'));
        document.body.dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true}));
        """);
    return browser;
  }

  @Test
  void loading_again_after_a_lost_reply_adds_no_rows(Workbench workbench) {
    Browser browser = dropTwoLines(workbench);
    browser.enter("Table", "once\t");
    browser.awaitText(".preview", "once text");
    Runnable restore =
        browser.intercept(
            "const reply = await send(); if (path === 'api/upload/load') throw 0; return reply");
    try {
      browser.click("Load");
      browser.awaitText("#upload", "does not respond");
    } finally {
      restore.run();
    }
    browser.click("Load");
    browser.awaitText("#upload", "Loaded Table Rows loaded Rows rejected once 2 0");
    assertEquals("2", workbench.sql("SELECT count(*) FROM once"));
  }

  @Test
  void loading_again_after_a_failure_needs_consent(Workbench workbench) {
    workbench.sql("CREATE TABLE partly (line TEXT CHECK (line <> 'b'))");
    Browser browser = dropTwoLines(workbench);
    browser.enter("Table", "partly\t");
    browser.awaitText(".preview", "partly text");
    browser.click("Load");
    browser.awaitText("#upload", "The load stopped");
    browser.click("Load");
    browser.awaitText("dialog", "added again");
    browser.submit("Cancel");
    assertEquals("1", workbench.sql("SELECT count(*) FROM partly"));
    browser.click("Discard");
  }

  @Test
  void a_dropped_file_is_previewed_and_loaded(Workbench workbench) {
    Browser browser = workbench.open("overview");
    browser.script(
        """
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([arguments[0], '\\nsecond\\n', 'x'.repeat(2.5e6)], '<b>.txt'));
        document.body.dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true}));
        """,
        MARKUP);
    browser.awaitText(
        ".preview", "lines text new table read <b>.txt line text " + MARKUP + " second");
    browser.enter("Primary key", "id\t");
    browser.awaitText("#upload", "unknown option --key=id");
    browser.enter("Primary key", "");
    browser.enter("Table", "dropped\t");
    browser.awaitText(".preview", "dropped text new table");
    assertEquals("", workbench.sql("SELECT to_regclass('dropped')"));
    browser.click("Load");
    browser.awaitText("#upload", "dropped 3 0");
    assertEquals("2500000", workbench.sql("SELECT max(length(line)) FROM dropped"));
    browser.click("dropped");
    browser.awaitText("#sql-output", "3 rows");
  }
}
