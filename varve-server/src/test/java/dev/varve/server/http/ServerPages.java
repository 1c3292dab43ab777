package dev.varve.server.http;

import static dev.varve.server.http.Browser.MARKUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.ChangeFeed;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.Store;
import dev.varve.server.TestServer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Uses the workbench's pages about the server, and its login, in a browser.
abstract class ServerPages {
  private static final String UNCUT =
      "[...document.querySelectorAll('.scroll')].every((e) => e.scrollWidth === e.clientWidth)";

  private Workbench workbench;

  @BeforeEach
  void start(Workbench shared) {
    workbench = shared;
  }

  @Test
  void the_overview_has_tables_and_charts_and_internal_keyspaces_have_their_own_page() {
    workbench.sql("CREATE TABLE \"<b>listed\" AS SELECT * FROM generate_series(1, 1234)");
    Browser browser = workbench.open("overview");
    browser.awaitText("#tables", "\"<b>listed\" 1,234");
    browser.await("a sample", () -> browser.text("#charts").matches(".*heap[\\d.]+ [MG]iB.*"));
    String overview = browser.text("main");
    browser.click("Storage");
    browser.awaitText("main", "Internal keyspaces");
    for (String internal : browser.text("#page-storage code").split(" ", -1)) {
      assertFalse(overview.contains(internal), internal);
    }
  }

  @Test
  void a_new_user_signs_in_stays_signed_in_and_is_signed_out_when_deleted() {
    Browser browser = workbench.open("users");
    browser.click("New user");
    browser.enter("Name", "<b>ann");
    browser.enter("Password", "two wörds");
    browser.click("SQL only, as granted");
    browser.submit("Save");
    browser.awaitText("main", "<b>ann enabled set");
    browser.click("Sign out");
    browser.enter("Password ", "wrong\n");
    browser.awaitText("#login", "password is wrong");
    workbench.signIn("<b>ann", "two wörds");
    browser.driver.navigate().refresh();
    browser.awaitText("main", "NOPERM");
    assertEquals(Set.of(), browser.driver.manage().getCookies());
    assertFalse(
        browser
            .script("return JSON.stringify([sessionStorage, localStorage])")
            .toString()
            .contains("wörds"));
    workbench.redis.call("acl deluser <b>ann");
    browser.click("Try again");
    browser.awaitText("#state", "Signed out");
  }

  @Test
  void a_user_is_changed_and_deleted() {
    workbench.redis.call("acl setuser aaron on >a +get ~a* (+set ~b*)");
    Browser browser = workbench.open("users");
    browser.awaitText("main", "-@all +get ~a* (-@all +set ~b*)");
    browser.click("Edit");
    browser.enter("ACL rules", "+ping");
    browser.submit("Save");
    browser.awaitText("main", "aaron enabled set -@all +ping Edit");
    workbench.api("aaron:a");
    browser.click("Delete");
    browser.submit("Delete");
    browser.awaitGone("main", "aaron");
  }

  @Test
  void a_backup_is_made_and_listed_and_the_store_is_verified() {
    Browser browser = workbench.open("backups");
    browser.awaitText("main", "No backups yet");
    browser.click("Back up now");
    browser.enter("Name", "../outside\n");
    browser.awaitText("dialog", "not a path");
    browser.enter("Name", "nightly\n");
    browser.awaitText("main", "nightly 1 20");
    browser.click("Verify the store");
    browser.awaitText("main", "passed");
  }

  @Test
  void a_running_statement_is_listed_and_cancelled() {
    String endless = "SELECT count(*), '" + MARKUP + "' FROM generate_series(1, 1000000000000)";
    ApiClient other = workbench.api("default:secret");
    var running = ApiClient.send(other.json("/api/sql", Map.of("session", "e", "sql", endless)));
    try {
      Browser browser = workbench.open("statements");
      browser.awaitText("main", endless);
      browser.click("Cancel");
      assertEquals("57014", ApiClient.parse(running.join()).at("/error/state").asString());
      browser.awaitText("main", "Nothing is running");
    } finally {
      other.post("/api/sql/close", Map.of("session", "e"));
    }
  }

  @Test
  void top_queries_are_tracked_on_request_and_reset() {
    Browser browser = workbench.open("queries");
    browser.click("Start tracking");
    browser.awaitText("main", "Queries of system tables");
    workbench.sql("SELECT 1 AS \"<b>often\";".repeat(50));
    browser.click("By calls");
    browser.awaitText("main tbody tr:first-child", "\"<b>often\" default 50");
    browser.click("Reset");
    browser.submit("Reset");
    browser.awaitGone("main", "often");
    workbench.sql("DROP EXTENSION pg_stat_statements");
  }

  @Test
  void consumers_clients_slow_commands_and_advice_are_listed() {
    Store store = workbench.varve.store;
    long position = store.stats().visibleThrough();
    try (ChangeFeed _ = store.changes(FeedOptions.after(position).withConsumer("<b>robot"))) {
      workbench.redis.call("config set slowlog-log-slower-than 0");
      workbench.redis.call("client setname " + MARKUP, "set k v", "del k");
      workbench.redis.call("config set slowlog-log-slower-than 10000");
      Browser browser = workbench.open("replication");
      browser.await(
          "the lag", () -> browser.text("main").matches(".*<b>robot \\S+ \\d+ commits? behind.*"));
      for (String page : List.of("Clients", "Slow log")) {
        browser.click(page);
        browser.awaitText("#page-" + page.replace(" ", "").toLowerCase(Locale.ROOT), MARKUP);
      }
      browser.click("Advice");
      browser.awaitText("main", "Tuning advice");
    }
  }

  @Test
  void devices_are_listed_with_their_progress_lag_and_lost_rows() {
    Browser browser = workbench.open("devices");
    browser.awaitText("main", "No devices");
    // The columns are those of the view that varve-sync creates, which its tests check.
    workbench.sql(
        """
        CREATE SCHEMA varve_sync;
        CREATE TABLE varve_sync.status (device text, table_name text, received bigint,
          pending bigint, lost bigint, bytes bigint, last_contact timestamptz, lag interval);
        INSERT INTO varve_sync.status VALUES
          ('%s', 'imu', 3000, 1000, 25, 2048, now(), '5 minutes'),
          ('r2', 'seen', 7, 0, 0, 100, now() - interval '3 days', '3 days'),
          ('r3', 'seen', 0, 0, 0, 100, now(), NULL)\
        """
            .formatted(MARKUP));
    try {
      browser.awaitText("main", "2 of 3 devices online, with 1,000 rows pending and 25 lost");
      browser.awaitText("main", MARKUP + " sending");
      browser.awaitText("main", "imu 75% 3,000 1,000 5 min 25 2 KiB");
      browser.awaitText("main", "r2 offline for 3 d");
      browser.awaitText("main", "seen starting");
      workbench.sql("UPDATE varve_sync.status SET pending = 0 WHERE table_name = 'imu'");
      browser.awaitText("main", MARKUP + " up to date");
      workbench.sql("ALTER TABLE varve_sync.status ADD error text DEFAULT '" + MARKUP + "'");
      browser.awaitText("main", "imu: " + MARKUP);
      browser.resize(360);
      browser.awaitTrue("document.querySelector('main').scrollWidth <= innerWidth");
    } finally {
      workbench.sql("DROP SCHEMA varve_sync CASCADE");
    }
  }

  @Test
  void every_page_fits_a_phone_and_the_theme_changes() {
    for (String page :
        "overview health sql load keys console statements queries clients slowlog devices replication users backups storage advice"
            .split(" ", -1)) {
      Browser browser = workbench.open(page);
      browser.resize(360);
      browser.await(page, () -> browser.text(".loading").isEmpty());
      browser.awaitTrue(
          "[...document.querySelectorAll('body, main')].every((e) => e.scrollWidth ==="
              + " e.clientWidth)");
    }
    Browser browser = workbench.browser;
    String light = browser.find("body").getCssValue("background-color");
    browser.click("Theme");
    assertNotEquals(light, browser.find("body").getCssValue("background-color"));
    browser.click("Theme");
  }

  @Test
  void a_server_without_a_password_needs_no_login_and_its_end_is_shown() {
    Browser browser = workbench.browser;
    try (TestServer open = new TestServer()) {
      browser.driver.get("http://127.0.0.1:" + open.server.httpPort().orElseThrow());
      browser.awaitText("#tables", "No tables yet");
      assertTrue(browser.text("#login").isEmpty());
    }
    browser.awaitText("#state", "Not responding");
  }

  @Test
  void the_cluster_page_shows_slots_migrations_and_sites() {
    Browser browser = workbench.browser;
    browser.resize(1280);
    try (ReportingCluster cluster = new ReportingCluster()) {
      browser.driver.get(cluster.url + "/#cluster");
      browser.awaitText("#sites", "2.5 s behind");
      browser.awaitText("#sites", MARKUP);
      browser.awaitText("#shards", "12,288");
      browser.awaitText("#nodes", "<b>zone");
      browser.awaitText("#replicas", "leader");
      browser.awaitText("#migrations", "100 of 4,096");
      cluster.slotsDone = 2048;
      browser.awaitText("#migrations", "2,048 of 4,096");
      assertEquals(
          "0% 25%, 25% 75%, 12.5% 12.5%",
          browser.script(
              "return [...document.querySelectorAll('.slots > *')]"
                  + ".map(each => each.style.left + ' ' + each.style.width).join(', ')"));
      browser.click("Show hot keys");
      browser.awaitText("#hot", MARKUP);
      browser.click("Replication");
      browser.awaitText("#page-replication", "2.5 s behind");
    }
  }

  @Test
  void the_health_page_shows_who_blocks_whom_and_stops_them() {
    workbench.sql("CREATE TABLE held AS SELECT '' v");
    workbench.sql("SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')");
    ApiClient other = workbench.api("default:secret");
    other.post(
        "/api/sql",
        Map.of(
            "session",
            "h",
            "sql",
            "BEGIN; UPDATE held SET v = '" + MARKUP + "x".repeat(400) + "'"));
    var build =
        ApiClient.send(
            other.json(
                "/api/sql",
                Map.of("session", "w", "sql", "CREATE INDEX CONCURRENTLY ON held (v)")));
    try {
      Browser browser = workbench.open("health");
      browser.resize(1280);
      for (String part :
          List.of(
              "blocks 1",
              MARKUP,
              "waits for",
              "CREATE INDEX held waiting for writers",
              "forgotten no consumer",
              "There are no subscriptions",
              "No backups are scheduled")) {
        browser.awaitText("main", part);
      }
      browser.awaitTrue(UNCUT);

      browser.awaitText("main", "Cancel");
      browser.click("Disconnect");
      browser.submit("Disconnect");
      assertFalse(ApiClient.parse(build.join()).hasNonNull("error"));
      browser.awaitText("main", "No session is blocked");
    } finally {
      List.of("h", "w").forEach(name -> other.post("/api/sql/close", Map.of("session", name)));
      workbench.sql("SELECT pg_drop_replication_slot('forgotten'); DROP TABLE held");
    }
  }

  @Test
  void long_advice_is_not_cut_off() {
    Browser browser = workbench.open("advice");
    browser.resize(1280);
    browser.awaitText("main", "Tuning advice");
    browser.script(
        """
        const advice = [{ keyspace: "k".repeat(60), change: "change it ".repeat(12), reason: "because ".repeat(40) }];
        return import("./reports.js").then(({ adviceTable }) => document.querySelector("#page-advice .card").append(adviceTable(advice)));
        """);
    browser.awaitText("main", "because");
    browser.awaitTrue(UNCUT);
  }
}
