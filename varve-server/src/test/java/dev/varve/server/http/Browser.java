package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/// Headless Chromium, with steps that wait for the page.
final class Browser implements AutoCloseable {
  static final String MARKUP = "<img/src/onerror=document.title=1>";
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Logger SELENIUM_LOG = Logger.getLogger("org.openqa.selenium");

  /// Finds a control by its text or label, in the open dialog if there is one.
  private static final String FIND =
      """
      const all = [...(document.querySelector('dialog') ?? document).querySelectorAll(arguments[0])];
      return all.find((each) => (each.closest('select') ?? each).checkVisibility()
        && each.ariaDisabled !== 'true' && each.ariaBusy !== 'true' && !each.querySelector('a, button')
        && [each.textContent, each.ariaLabel, each.closest('label')?.firstChild.textContent]
          .includes(arguments[1]));
      """;

  final ChromeDriver driver;
  private final Path downloads;

  Browser(Path downloads) {
    this.downloads = downloads;
    SELENIUM_LOG.setLevel(Level.SEVERE);
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(onPath("chromium"))
            .addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--force-prefers-reduced-motion",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder().usingDriverExecutable(onPath("chromedriver")).build(),
            options);
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", downloads.toString()));
  }

  /// Explicit paths keep Selenium from downloading a browser.
  private static File onPath(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not on the PATH"));
  }

  void resize(int width) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
  }

  Object script(String source, Object... arguments) {
    return driver.executeScript(source, arguments);
  }

  /// Returns the visible text of all matching elements, with single spaces.
  String text(String selector) {
    return (String)
        script(
            "return [...document.querySelectorAll(arguments[0])].filter((e) => e.checkVisibility())"
                + ".map((e) => e.innerText).join(' ').replace(/\\s+/g, ' ').trim()",
            selector);
  }

  void await(String what, BooleanSupplier condition) {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > PATIENCE.toNanos()) {
        fail("waited for " + what + "; the page shows: " + text("body"));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  void awaitText(String selector, String part) {
    await(part + " in " + selector, () -> text(selector).contains(part));
  }

  void awaitGone(String selector, String part) {
    await("no " + part + " in " + selector, () -> !text(selector).contains(part));
  }

  void awaitTrue(String expression) {
    await(expression, () -> (Boolean) script("return !!(" + expression + ")"));
  }

  WebElement find(String selector) {
    await(selector, () -> !driver.findElements(By.cssSelector(selector)).isEmpty());
    return driver.findElement(By.cssSelector(selector));
  }

  /// Repeats the action if the page has redrawn the element meanwhile.
  private void use(String selector, String label, Consumer<WebElement> action) {
    await(
        label,
        () -> {
          try {
            if (script(FIND, selector, label) instanceof WebElement found) {
              action.accept(found);
              return true;
            }
          } catch (StaleElementReferenceException _) {
            // The next attempt finds its replacement.
          }
          return false;
        });
  }

  void click(String label) {
    use("a, button, option, summary, td, .name", label, WebElement::click);
  }

  /// Replaces the text of the field with this label.
  void enter(String label, String text) {
    use(
        "input, textarea",
        label,
        field -> {
          field.clear();
          field.sendKeys(text);
        });
  }

  /// Confirms the open dialog.
  void submit(String verb) {
    click(verb);
    awaitTrue("!document.querySelector('dialog')");
  }

  /// Types into whatever has the focus.
  void press(CharSequence... keys) {
    driver.switchTo().activeElement().sendKeys(keys);
  }

  /// Drags between two places, given in pixels from an element's centre.
  void drag(String selector, int fromX, int fromY, int toX, int toY) {
    WebElement target = find(selector);
    new Actions(driver, Duration.ZERO)
        .moveToElement(target, fromX, fromY)
        .clickAndHold()
        .moveToElement(target, (fromX + toX) / 2, (fromY + toY) / 2)
        .moveToElement(target, toX, toY)
        .release()
        .perform();
  }

  /// Stands in for the network until the result is run. `body` is that of an asynchronous function
  /// with the request's `path` and `options`, `send()`, and the promise `restored`.
  Runnable intercept(String body) {
    script(
        """
        const [real, { promise: restored, resolve }] = [fetch, Promise.withResolvers()];
        window.restore = () => resolve(window.fetch = real);
        window.fetch = async (path, options, send = () => real(path, options)) => { %s };
        """
            .formatted(body));
    return () -> script("restore()");
  }

  /// Waits for a download, and deletes it.
  String downloaded(String name) {
    Path file = downloads.resolve(name);
    await(name, () -> file.toFile().length() > 0);
    try {
      String text = Files.readString(file);
      Files.delete(file);
      return text;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Asserts that no stored markup became an element, and that no script or policy failed.
  void assertClean() {
    assertEquals(List.of(), driver.findElements(By.cssSelector(":is(main, dialog) :is(img, b)")));
    assertEquals(
        List.of(),
        driver.manage().logs().get("browser").getAll().stream()
            .filter(entry -> !entry.getMessage().matches(".*/api/.* Failed to load resource.*"))
            .toList());
  }

  @Override
  public void close() {
    driver.quit();
  }
}
