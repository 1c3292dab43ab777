package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/// Uses the admin page's SQL console in headless Chromium.
@Tag("acceptance")
class SqlConsoleTest {
  @AutoClose private final TestServer varve = new TestServer();

  @AutoClose("quit")
  private final ChromeDriver browser = AdminPageTest.startBrowser();

  private void expect(String sql, String shown) {
    WebElement input = browser.findElement(By.id("sql-input"));
    input.clear();
    input.sendKeys(sql, Keys.chord(Keys.CONTROL, Keys.ENTER));
    TestServer.await(() -> browser.findElement(By.id("sql-output")).getText().contains(shown));
  }

  @Test
  void shows_results_errors_and_markup_as_text() {
    browser.get("http://127.0.0.1:" + varve.server.httpPort().orElseThrow() + "/#sql");
    TestServer.await(
        () -> browser.findElements(By.id("sql-input")).stream().anyMatch(WebElement::isDisplayed));
    expect(
        "CREATE TABLE t (\"<b>\" TEXT);\nINSERT INTO t VALUES ('<img src=x>\\ü'), (NULL)",
        "2 changed");
    expect("SELECT * FROM t", "<b>\n<img src=x>\\ü\nNULL\n2 rows");
    assertEquals(List.of(), browser.findElements(By.cssSelector("#sql-output img, #sql-output b")));
    expect("SELECT * FROM missing", "(SQLSTATE 42P01)");
    expect("BEGIN; DELETE FROM t", "rolled back");
    expect("SELECT * FROM generate_series(1, 5000)", "The first 1,000 rows");
    expect("SELECT count(*) AS kept FROM t", "kept\n2");
  }
}
