package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.TestServer;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.cluster.Sites;
import dev.varve.server.shard.Committer;
import dev.varve.server.shard.LocalCommitter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/// The cluster's page and metrics, on a server whose cluster returns fixed reports.
final class ClusterPageTest {
  private static final String MARKUP = "<img/src/onerror=document.title=1>";

  private final Store store = Varve.inMemory();
  private final Committer committer = new LocalCommitter(store);
  private volatile int slotsDone = 100;
  private final VarveServer server = VarveServer.start(store, TestServer.config(), cluster());
  private final String url = "http://127.0.0.1:" + server.httpPort().orElseThrow();

  private Cluster cluster() {
    return (Cluster)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Cluster.class, Sharding.class, Sites.class},
            (self, method, _) ->
                switch (method.getName()) {
                  case "sharding", "sites" -> self;
                  case "committer" -> committer;
                  case "leads", "isFresh" -> true;
                  case "isSharded" -> false;
                  case "shards" -> List.of(0);
                  case "replicas" -> List.of(replica(0), replica(1));
                  case "layout" -> layout();
                  case "lastStatus" -> site();
                  default -> null;
                });
  }

  private static ReplicaStatus replica(int shard) {
    return new ReplicaStatus(
        shard, "0000000a", "west1", 7000, 17_000, true, "leader", "online", 2, 90, 0, 0, 0);
  }

  private LayoutStatus layout() {
    return new LayoutStatus(
        List.of(new LayoutStatus.Range(0, 4095, 0), new LayoutStatus.Range(4096, 16_383, 1)),
        List.of(
            new LayoutStatus.ShardLoad(0, 4096, 5, 1024, 0, List.of()),
            new LayoutStatus.ShardLoad(
                1, 12_288, 15, 2048, 900, List.of(new LayoutStatus.HotKey(MARKUP, 800)))),
        List.of(new LayoutStatus.Node("0000000a", "west1:7000", "<b>zone", "online")),
        List.of(new LayoutStatus.Move(1, 0, 4095, 0, 1, slotsDone, 4096, "copying")),
        true);
  }

  private static SiteStatus site() {
    return new SiteStatus(
        "standby",
        3,
        List.of("west1:7000"),
        "primary",
        List.of("east1:7000"),
        1,
        new SiteStatus.Standby(false, 0, 1, 2500),
        0,
        MARKUP);
  }

  @AfterEach
  void stop() {
    server.close();
    store.close();
  }

  private String get(String path) throws IOException {
    try (InputStream in = URI.create(url + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void statistics_cover_shards_migrations_and_sites_but_name_no_key() throws IOException {
    String metrics = get("/metrics");
    for (String line :
        List.of(
            "varve_shard_slots{shard=\"1\"} 12288.0",
            "varve_migration_pending_slots 3996.0",
            "varve_site_role{role=\"standby\"} 1.0",
            "varve_site_lag_seconds 2.5",
            "varve_site_stalled 1.0")) {
      assertTrue(metrics.contains(line), line);
    }
    assertFalse(get("/api/status").contains("\"hotKeys\":[{"));
  }

  @Test
  @Tag("acceptance")
  void the_page_shows_slots_migrations_and_sites_with_markup_as_text() {
    ChromeDriver browser = AdminPageTest.startBrowser();
    try {
      browser.get(url + "/#cluster");
      awaitText(browser, "sites", "2.5 s behind");
      awaitText(browser, "sites", MARKUP);
      awaitText(browser, "shards", "12,288");
      awaitText(browser, "nodes", "<b>zone");
      awaitText(browser, "replicas", "leader");
      awaitText(browser, "migrations", "100 of 4,096");
      slotsDone = 2048;
      awaitText(browser, "migrations", "2,048 of 4,096");
      assertEquals(
          "0% 25%, 25% 75%, 12.5% 12.5%",
          browser.executeScript(
              "return [...document.querySelectorAll('.slots > *')]"
                  + ".map(each => each.style.left + ' ' + each.style.width).join(', ')"));
      browser.findElement(By.id("find-hot")).sendKeys("\n");
      awaitText(browser, "hot", MARKUP);
      assertEquals(List.of(), browser.findElements(By.cssSelector("main img, main b")));
      assertEquals(List.of(), browser.manage().logs().get("browser").getAll());
    } finally {
      browser.quit();
    }
  }

  private static void awaitText(ChromeDriver browser, String id, String text) {
    TestServer.await(() -> browser.findElement(By.id(id)).getText().contains(text));
  }
}
