package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.server.login.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// The SQL sessions of the workbench, and the history of its charts.
class SqlApiTest {
  private static final String ENDLESS = "SELECT count(*) FROM generate_series(1, 1000000000000)";

  @AutoClose private static final TestServer VARVE = new TestServer();
  private final ApiClient api = ApiClient.anonymous(VARVE).logIn();

  @Test
  void rows_come_in_pages_and_a_later_statement_cuts_them() {
    String series = "SELECT n, NULL FROM generate_series(1, 7000) n";
    JsonNode first = api.sql("pages", series);
    assertTrue(first.get("more").asBoolean());
    JsonNode rest = api.post("/api/sql/next", Map.of("session", "pages"));
    assertEquals(7000, first.get("rows").size() + rest.get("rows").size());
    assertEquals("[\"5001\",null]", rest.at("/rows/0").toString());
    assertFalse(rest.get("more").asBoolean());
    assertEquals(410, api.status("/api/sql/next", Map.of("session", "pages")));
    JsonNode cut = api.sql("pages", "BEGIN; " + series + "; COMMIT");
    assertTrue(cut.get("cut").asBoolean() && !cut.get("more").asBoolean());
    assertEquals(3, cut.get("ran").asInt());
  }

  @Test
  void a_script_stops_at_an_error_whose_position_counts_from_its_start() {
    String script = "CREATE TABLE kept (a INT); SELECT '😀', nothing FROM kept; DROP TABLE kept";
    JsonNode page = api.sql("error", script);
    assertEquals(script.indexOf("nothing"), page.at("/error/position").asInt());
    assertEquals("42703", page.at("/error/state").asString());
    assertEquals("CREATE TABLE", page.at("/statements/0/tag").asString());
    assertEquals("0", api.value("error", "SELECT count(*) FROM kept"));
  }

  @Test
  void a_transaction_spans_requests_and_its_loss_is_reported() {
    api.sql("a", "CREATE TABLE t (a INT)");
    assertTrue(api.sql("a", "BEGIN; INSERT INTO t VALUES (1)").get("transaction").asBoolean());
    assertEquals("1", api.value("a", "SELECT count(*) FROM t"));
    assertEquals("0", api.value("b", "SELECT count(*) FROM t"));
    api.post("/api/sql/close", Map.of("session", "a"));
    assertEquals(
        410,
        api.status(
            "/api/sql", Map.of("session", "a", "resume", true, "sql", "INSERT INTO t VALUES (2)")));
    assertEquals("0", api.value("a", "SELECT count(*) FROM t"));
  }

  @Test
  void a_session_opens_in_the_named_database_and_reports_use() {
    api.sql("use", "CREATE DATABASE second");
    assertEquals("second", api.sql("use", "USE second").get("database").asString());
    Map<String, Object> query =
        Map.of("session", "q", "once", true, "database", "second", "sql", "SELECT current_catalog");
    assertEquals("second", api.post("/api/sql", query).at("/rows/0/0").asString());
    api.sql("drop", "DROP DATABASE second WITH (FORCE)");
    assertEquals(404, api.status("/api/sql", query));
  }

  @Test
  void sessions_belong_to_their_user_and_privileges_apply() {
    VARVE.connect().call("acl setuser reader on >r +sql", "acl setuser cache on >c +get");
    api.sql("shared", "CREATE TABLE secret (a INT); SELECT * FROM generate_series(1, 9000)");
    ApiClient reader = api.withPassword("reader:r").logIn();
    assertEquals(410, reader.status("/api/sql/next", Map.of("session", "shared")));
    assertFalse(reader.post("/api/sql/cancel", Map.of("session", "shared")).asBoolean());
    assertEquals("42501", reader.sql("shared", "TABLE secret").at("/error/state").asString());
    JsonNode denied = api.withPassword("cache:c").sql("s", "SELECT 1");
    assertEquals("42501", denied.at("/error/state").asString());
  }

  @Test
  void cancelling_ends_the_statement_and_the_rest_of_its_script() {
    String script = "CREATE TABLE begun (a INT); " + ENDLESS + "; DROP TABLE begun";
    var running = ApiClient.send(api.json("/api/sql", Map.of("session", "long", "sql", script)));
    TestServer.await(() -> api.sql("watch", "TABLE begun").get("error").isNull());
    assertEquals(409, api.status("/api/sql", Map.of("session", "long", "sql", "SELECT 1")));
    api.post("/api/sql/cancel", Map.of("session", "long"));
    assertEquals("57014", ApiClient.parse(running.join()).at("/error/state").asString());
    assertEquals("0", api.value("long", "SELECT count(*) FROM begun"));
  }

  @Test
  @Tag("slow")
  void large_scripts_are_accepted_and_large_values_are_omitted() {
    assertEquals("500000", api.value("large", "SELECT length('" + "x".repeat(500_000) + "')"));
    JsonNode page = api.sql("large", "SELECT repeat('x', 18000000), 'next'");
    assertEquals("[{\"omitted\":18000000},\"next\"]", page.at("/rows/0").toString());
    for (Object body : List.of(Map.of(), List.of(), Map.of("session", "", "sql", List.of()))) {
      assertEquals(400, api.status("/api/sql", body));
    }
  }

  @Test
  void idle_and_surplus_leases_are_closed_but_never_an_open_transaction_for_a_new_one() {
    List<String> closed = new ArrayList<>();
    record Named(String name, boolean isExpendable, List<String> log) implements Leases.Resource {
      @Override
      public void close() {
        log.add(name);
      }
    }
    AtomicLong now = new AtomicLong();
    Leases<Named> leases = new Leases<>("session", 2, now::get);
    Identity user = Identity.find(VARVE.service(), "default").join().orElseThrow();
    for (String name : List.of("transaction 1", "plain", "transaction 2")) {
      leases.open(user, name, () -> new Named(name, name.equals("plain"), closed));
    }
    assertThrows(Rejection.class, () -> leases.open(user, "x", () -> new Named("x", true, closed)));
    assertEquals(List.of("plain", "x"), closed);
    leases.use(
        user,
        "transaction 2",
        busy -> {
          now.set(Leases.IDLE_NANOS);
          leases.closeIdle();
          return busy;
        });
    leases.closeIdle();
    assertNull(leases.find(user, "transaction 1"));
    assertNotNull(leases.find(user, "transaction 2"));
  }

  @Test
  void the_history_keeps_one_hour() {
    History history = new History(VARVE.service());
    history.sample();
    api.sql("history", "SELECT 1");
    history.sample();
    History.Sample first = history.latest();
    assertTrue(first.commands() > 0 && first.p50() > 0 && first.p99() >= first.p50());
    while (history.samples().getFirst() == first) {
      history.sample();
    }
    assertEquals(3600, history.samples().size() * History.STEP_SECONDS);
  }
}
