package dev.varve.lifetime.load;

import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.util.Map;

/// A time series with retention, whose roll-up keeps counting the expired rows.
final class Metrics {
  private static final int HOSTS = 50;

  final Count count = new Count("metrics", 0);

  void write(Client client) throws Exception {
    count.transact(
        client.sql,
        _ ->
            client.sql.run(
                "INSERT INTO metrics SELECT now(), g, random() FROM generate_series(1, ?) g",
                HOSTS));
  }

  void showDashboard(Client client) throws SQLException {
    client.sql.expect(
        0,
        "SELECT n * ? - (SELECT coalesce(sum(n), 0) FROM metrics_by_minute) FROM progress WHERE"
            + " writer = 'metrics'",
        HOSTS);
    client.sql.run("SELECT host, load FROM metrics LATEST BY host");
    client.sql.run(
        "SELECT time_bucket('10s', ts), device, avg(volts) FROM readings WHERE ts > now() -"
            + " interval '5 minutes' GROUP BY 1, 2");
  }

  void audit(Sql snapshot, Map<String, Long> floors) throws SQLException {
    snapshot.expect(
        count.read(snapshot, floors) * HOSTS, "SELECT coalesce(sum(n), 0) FROM metrics_by_minute");
  }
}
