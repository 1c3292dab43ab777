package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The metrics of a cluster.
@Tag("slow")
final class ClusterMetricsTest {
  @AutoClose private final ReportingCluster cluster = new ReportingCluster();

  private String get(String path) throws IOException {
    try (InputStream in = URI.create(cluster.url + path).toURL().openStream()) {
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
}
