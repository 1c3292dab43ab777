package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.login.Identity;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The tokens that keep a browser logged in.
class LoginTest {
  private static final Map<String, Object> WHOAMI = Map.of("lines", List.of("acl whoami"));
  private static final Map<String, Object> QUERY = Map.of("session", "s", "sql", "SELECT 1");

  @AutoClose private final TestServer varve = new TestServer();
  private final TestClient admin = varve.connect();
  private final ApiClient anonymous = ApiClient.anonymous(varve);

  private ApiClient newUser() {
    admin.call("acl setuser app reset on >secret +@all ~*");
    return anonymous.withPassword("app:secret").logIn();
  }

  private static void assertSignedOut(ApiClient client) {
    assertEquals(401, client.status("/api/commands", WHOAMI));
    assertEquals(401, client.status("/api/sql", QUERY));
    assertEquals(401, client.status("/api/login", Map.of()));
    assertEquals(401, client.get("/api/history").statusCode());
  }

  @Test
  @Tag("slow")
  void a_token_acts_as_its_user_and_never_falls_back_to_the_default_user() {
    for (String change :
        List.of("acl setuser app off", "acl setuser app resetpass >new", "acl deluser app")) {
      ApiClient app = newUser();
      assertEquals("[\"app\"]", app.post("/api/commands", WHOAMI).toString());
      assertEquals("app", app.value("s", "SELECT current_user"));
      assertEquals(200, app.get("/api/history").statusCode());
      admin.call(change);
      assertSignedOut(app);
    }
    ApiClient app = newUser();
    assertEquals(app, app.logIn());
    app.post("/api/logout", Map.of());
    assertSignedOut(app);
    assertSignedOut(anonymous.withPassword("app:wrong"));
  }

  @Test
  void setting_the_first_password_ends_anonymous_logins() {
    ApiClient before = anonymous.logIn();
    assertEquals("1", before.value("s", "SELECT 1"));
    admin.call("acl setuser default >secret");
    assertSignedOut(before);
    assertEquals(401, anonymous.status("/api/login", Map.of()));
    assertEquals(401, anonymous.status("/api/sql", QUERY));
  }

  @Test
  void other_sites_cannot_log_in_or_run_sql_and_no_cookie_is_set() {
    for (String path : List.of("/api/login", "/api/sql", "/api/sql/cancel")) {
      var crossSite = anonymous.json(path, QUERY).header("Origin", "http://other.example");
      assertEquals(403, ApiClient.send(crossSite).join().statusCode());
      var form = anonymous.json(path, QUERY).setHeader("Content-Type", "text/plain");
      assertEquals(415, ApiClient.send(form).join().statusCode());
      assertEquals(405, anonymous.get(path).statusCode());
    }
    HttpResponse<String> login = ApiClient.send(anonymous.json("/api/login", Map.of())).join();
    assertEquals(List.of(), login.headers().allValues("Set-Cookie"));
  }

  @Test
  void tokens_expire_and_a_user_has_a_limited_number() {
    AtomicLong now = new AtomicLong();
    Tokens tokens = new Tokens(now::get);
    Identity user = Identity.find(varve.service(), "default").join().orElseThrow();
    List<String> headers =
        Stream.generate(() -> Tokens.SCHEME + tokens.issue(user, ""))
            .limit(Tokens.PER_USER_MAX + 1)
            .toList();
    assertNull(tokens.find(headers.getFirst()));
    now.set(Tokens.LIFETIME_NANOS - 1);
    assertNotNull(tokens.find(headers.get(1)));
    now.incrementAndGet();
    assertNull(tokens.find(headers.getLast()));
  }

  @Test
  void libraries_are_served_under_the_same_policy_and_nothing_else_of_their_jars() {
    for (String path :
        List.of("/", "/lib/codemirror/lib/codemirror.js", "/lib/uplot/dist/uPlot.iife.min.js")) {
      HttpResponse<String> response = anonymous.get(path);
      assertEquals(200, response.statusCode(), path);
      String policy = response.headers().firstValue("Content-Security-Policy").orElseThrow();
      assertTrue(policy.startsWith("default-src 'none'") && !policy.matches(".*(unsafe|:).*"));
    }
    for (String path :
        List.of(
            "/lib/codemirror/mode/sql/index.html",
            "/lib/codemirror/lib/../lib/codemirror.js",
            "/lib/codemirror/lib/missing.js",
            "/lib/other/dist/other.js")) {
      assertEquals(404, anonymous.get(path).statusCode(), path);
    }
  }
}
