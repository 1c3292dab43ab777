package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.compat.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// Evaluates the alert rules with Prometheus's own tool.
@Tag("acceptance")
final class AlertRulesTest {
  /// An alert, the series that decides it, and that series' values when all is well and when not.
  private static final String CASES =
      """
      ClientsNearLimit clients 5+0 10+0
      SqlClientsNearLimit sql_clients 5+0 10+0
      HttpClientsNearLimit http_clients 5+0 10+0
      RoleNearLimit role_clients 5+0 10+0
      LockWaits sql_lock_wait_oldest_seconds 1+0 8+0
      LockWaits incidents_total{kind="lock_timeout"} 9+0 0+1
      Deadlocks incidents_total{kind="deadlock"} 9+0 0+1
      OldTransaction sql_transaction_oldest_seconds 0+60 3600+60
      StorageErrors incidents_total{kind="disk_full"} 9+0 0+1
      WriteStalls keyspace_stall_seconds_total 0+1 0+30
      SlotLag slot_lag_bytes 1000+0 2e9+0
      SlotLag slot_lost 0+0 1+0
      SubscriptionDown subscription_up 1+0 0+0
      ReplicaLag cluster_lag_entries 50+0 50000+0
      ReplicaLag site_lag_seconds 2+0 100+0
      DeviceLag device_lag_seconds 600+0 90000+0
      BackupLate maintenance_age_seconds 10+0 0+60
      ReloadFailed reload_failed 0+0 1+0
      """;

  private static Map<String, Object> scenario(String series, String values, List<String> firing) {
    Stream<Map<String, String>> limits =
        Stream.of(
                "clients_limit",
                "sql_clients_limit",
                "http_clients_limit",
                "role_clients_limit",
                "maintenance_interval_seconds")
            .map(name -> Map.of("series", "varve_" + name, "values", "10+0x20"));
    return Map.of(
        "interval",
        "1m",
        "input_series",
        Stream.concat(
                limits, Stream.of(Map.of("series", "varve_" + series, "values", values + "x20")))
            .toList(),
        "promql_expr_test",
        List.of(
            Map.of(
                "expr",
                "count by (alertname) (ALERTS{alertstate='firing'})",
                "eval_time",
                "20m",
                "exp_samples",
                firing.stream()
                    .map(name -> Map.of("labels", "{alertname='Varve" + name + "'}", "value", 1))
                    .toList())));
  }

  @Test
  void each_alert_fires_for_its_incident_alone(@TempDir Path directory) throws Exception {
    List<Map<String, Object>> tests =
        CASES
            .lines()
            .map(line -> line.split(" ", -1))
            .flatMap(
                each ->
                    Stream.of(
                        scenario(each[1], each[2], List.of()),
                        scenario(each[1], each[3], List.of(each[0]))))
            .toList();
    Path file = directory.resolve("tests.yml");
    new ObjectMapper()
        .writeValue(
            file,
            Map.of(
                "rule_files",
                List.of(Path.of("../docs/operations/alerts.yml").toRealPath().toString()),
                "tests",
                tests));
    assertTrue(Programs.run("", "promtool", "test", "rules", file.toString()).contains("SUCCESS"));
  }
}
