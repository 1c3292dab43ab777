package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Role;

/// The rows of `pg_stat_statements` and `pg_stat_bgwriter`.
final class MonitorRows {
  private MonitorRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.live("pg_stat_statements", MonitorRows::statements);
    catalog.live(
        "pg_stat_bgwriter",
        rows ->
            rows.add(
                "buffers_alloc stats_reset",
                rows.context().store().stats().cache().insertions(),
                rows.context().session().activities().started()));
  }

  private static void statements(Rows rows) {
    if (ExtensionKind.PG_STAT_STATEMENTS.find(rows.schema()) == null) {
      return;
    }
    String user = rows.context().caller().user();
    boolean seesAll = rows.context().rights().isInBuiltIn(user, "pg_read_all_stats");
    rows.context()
        .session()
        .activities()
        .statements()
        .snapshot()
        .forEach(
            (key, totals) -> {
              boolean shown = seesAll || key.user().equals(user);
              rows.add(
                  "userid dbid queryid query calls rows total_exec_time min_exec_time max_exec_time"
                      + " mean_exec_time stddev_exec_time stats_since minmax_stats_since",
                  Role.oid(key.user()),
                  Oids.of(key.database()),
                  shown ? key.shape() : null,
                  shown ? totals.text() : "<insufficient privilege>",
                  totals.calls(),
                  totals.rows(),
                  totals.time(),
                  totals.min(),
                  totals.max(),
                  totals.mean(),
                  Math.sqrt(Math.max(0, totals.squares()) / (double) totals.calls()),
                  totals.since(),
                  totals.since());
            });
  }
}
