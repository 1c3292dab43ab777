package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.File;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/// Uses every part of the admin page in headless Chromium.
@Tag("acceptance")
class AdminPageTest {
  private static final Logger SELENIUM_LOG = Logger.getLogger("org.openqa.selenium");
  private static final String MARKUP = "<img/src/onerror=document.title=1>";

  @AutoClose
  private final TestServer varve = new TestServer("password=secret", "slowlog-log-slower-than=0");

  @AutoClose("quit")
  private final ChromeDriver browser = startBrowser();

  static ChromeDriver startBrowser() {
    SELENIUM_LOG.setLevel(Level.SEVERE);
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(onPath("chromium"))
            .addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--window-size=1280,900",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    return new ChromeDriver(
        new ChromeDriverService.Builder().usingDriverExecutable(onPath("chromedriver")).build(),
        options);
  }

  /// Explicit paths keep Selenium from downloading a browser.
  private static File onPath(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not on the PATH"));
  }

  @Test
  void every_page_works_and_shows_stored_markup_as_text() {
    TestClient client = varve.connect();
    for (String line :
        List.of(
            "auth secret",
            "client setname #",
            "set # #",
            "hset hash f #",
            "rpush list #",
            "sadd set #",
            "zadd zset 1 #",
            "xadd stream * f #")) {
      client.call(line.replace("#", MARKUP));
    }
    varve.store.keyspace("<b>plain").put(new byte[] {-1, '"'}, "grüß".getBytes(UTF_8));
    browser.get("http://127.0.0.1:" + varve.server.httpPort().orElseThrow());
    type("password", "wrong\n");
    awaitText("problem", "WRONGPASS");
    type("password", "secret\n");
    awaitText("tiles", "Redis keys\n6");
    awaitText("keyspaces", "<b>plain");
    TestServer.await(
        () -> !browser.findElements(By.cssSelector("polyline[points*=' ']")).isEmpty());

    browseKeys();
    useConsole();
    click("Clients");
    awaitText("page-clients", MARKUP);
    click("Slow log");
    awaitText("page-slowlog", MARKUP);
    click("Advice");
    awaitText("page-advice", "Tuning advice");

    assertEquals(List.of(), browser.findElements(By.cssSelector("main img, main b")));
    assertEquals(
        List.of(),
        browser.manage().logs().get("browser").getAll().stream()
            .filter(entry -> !entry.getMessage().contains("401"))
            .toList());
    varve.server.close();
    awaitText("state", "Not responding");
  }

  private void browseKeys() {
    click("Keys");
    for (String key : List.of(MARKUP, "hash", "list", "set", "zset", "stream")) {
      click(key);
      awaitText("value", key + "\n" + (key.equals(MARKUP) ? "string" : key));
      awaitText("value", MARKUP);
    }
    click("Keyspace <b>plain");
    click("\\xff\"");
    awaitText("value", "grüß");
  }

  private void useConsole() {
    click("Console");
    type("command", "multi\nincrby n 9007199254740993\nget " + MARKUP + "\nexec\n");
    awaitText("output", "1) (integer) 9007199254740993\n2) \"" + MARKUP);
    type("command", "get hash\n");
    awaitText("output", "(error) WRONGTYPE");
  }

  private void click(String text) {
    By target = By.xpath("(//a|//button|//option)[.='" + text + "']");
    TestServer.await(() -> !browser.findElements(target).isEmpty());
    browser.findElement(target).click();
  }

  private void type(String id, String text) {
    TestServer.await(() -> browser.findElement(By.id(id)).isDisplayed());
    browser.findElement(By.id(id)).sendKeys(text);
  }

  private void awaitText(String id, String text) {
    TestServer.await(() -> browser.findElement(By.id(id)).getText().contains(text));
  }
}
