package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// The one browser and server of all browser tests.
final class Workbench implements AutoCloseable {
  final Path directory;
  final TestServer varve;
  final TestClient redis;
  final Browser browser;
  private final ApiClient api;

  /// Supplies the workbench as a parameter, and checks the page after each test.
  static final class Shared implements ParameterResolver, AfterEachCallback {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == Workbench.class;
    }

    @Override
    public Workbench resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return of(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      of(context).browser.assertClean();
    }

    private static Workbench of(ExtensionContext context) {
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .computeIfAbsent(Workbench.class, _ -> new Workbench(), Workbench.class);
    }
  }

  private Workbench() {
    try {
      directory = Files.createTempDirectory("varve-workbench");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    varve =
        new TestServer(
            Varve.open(directory.resolve("store")),
            "password=secret",
            "backup-dir=" + directory.resolve("backups"));
    redis = varve.connect();
    redis.call("auth secret");
    api = api("default:secret");
    browser = new Browser(directory);
  }

  ApiClient api(String credentials) {
    return ApiClient.anonymous(varve).withPassword(credentials).logIn();
  }

  /// Runs SQL outside the browser, and returns the first value.
  String sql(String script) {
    var page = api.sql("test", script);
    assertTrue(page.get("error").isNull(), page::toString);
    return page.at("/rows/0/0").asString("");
  }

  /// Opens a page as the default user.
  Browser open(String page) {
    String url = "http://127.0.0.1:" + varve.server.httpPort().orElseThrow() + "/";
    browser.resize(1280);
    if (!browser.driver.getCurrentUrl().startsWith(url)) {
      browser.driver.get(url);
      browser.await("a state", () -> !browser.text("#state").equals("Connecting"));
    }
    if (!browser.text("#login").isEmpty()) {
      signIn("default", "secret");
    }
    browser.script(
        "document.querySelector('dialog')?.close();"
            + " if (location.hash === arguments[0]) dispatchEvent(new Event('hashchange'));"
            + " location.hash = arguments[0]",
        "#" + page);
    browser.awaitTrue("!document.getElementById('page-" + page.split("\\?", 2)[0] + "').hidden");
    return browser;
  }

  void signIn(String user, String password) {
    browser.enter("User ", user);
    browser.enter("Password ", password + "\n");
    browser.awaitText("#whoami", user);
  }

  @Override
  public void close() throws IOException {
    browser.close();
    varve.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
