package dev.varve.sql.pgcatalog;

import dev.varve.kv.LogStats;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.monitor.Supervisor;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.txn.Activity;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.BiConsumer;

/// The rows of the views on statements, the log and maintenance.
final class MonitorRows {
  private MonitorRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.live("pg_stat_statements", MonitorRows::statements);
    catalog.live("pg_stat_wal", MonitorRows::log);
    catalog.live("pg_stat_archiver", MonitorRows::archiver);
    catalog.live("pg_file_settings", MonitorRows::altered);
    catalog.live("pg_stat_progress_maintenance", MonitorRows::maintenance);
    catalog.live("pg_stat_progress_create_index", MonitorRows::indexBuilds);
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

  private static void log(Rows rows) {
    LogStats log = rows.context().session().log();
    rows.add(
        "wal_records wal_bytes wal_buffers_full wal_sync wal_sync_time stats_reset",
        log.records(),
        BigDecimal.valueOf(log.bytes()),
        log.segmentWaits(),
        log.syncs(),
        log.syncNanos() / 1e6,
        SessionRows.all(rows).started());
  }

  private static void archiver(Rows rows) {
    Supervisor server = SessionRows.all(rows).supervisor();
    Supervisor.Archiving rounds = server == null ? Supervisor.Archiving.NONE : server.archiving();
    rows.add(
        "archived_count last_archived_time failed_count last_failed_time stats_reset",
        rounds.succeeded(),
        rounds.lastSuccess(),
        rounds.failed(),
        rounds.lastFailure(),
        SessionRows.all(rows).started());
  }

  private static void altered(Rows rows) {
    if (rows.context().caller().isAdministrator()) {
      DatabaseSettings.ofSystem(rows.schema().catalog())
          .forEach(
              (name, value) ->
                  rows.add(
                      "sourcefile seqno name setting applied",
                      "ALTER SYSTEM",
                      rows.added.size() + 1,
                      name,
                      value,
                      value.equals(SessionRows.all(rows).defaults().values().get(name))));
    }
  }

  private static void maintenance(Rows rows) {
    Supervisor server = SessionRows.all(rows).supervisor();
    if (server != null) {
      server.tasks().forEach(task -> task(rows, task));
    }
    forEachTask(
        rows,
        (session, task) -> {
          Entry table = rows.schema().catalog().find(task.table);
          task(rows, task)
              .set("pid", session.pid())
              .set("relname", table == null ? null : table.name());
        });
  }

  private static SystemRow task(Rows rows, Task task) {
    return rows.add(
        "command phase unit done total",
        task.command,
        task.phase,
        task.unit,
        task.done(),
        task.total < 0 ? null : Math.max(task.total, task.done()));
  }

  private static void indexBuilds(Rows rows) {
    forEachTask(
        rows,
        (session, task) -> {
          Entry table = rows.schema().catalog().find(task.table);
          for (PgRelation each :
              table == null || task.index == 0 ? List.<PgRelation>of() : PgRelation.of(table)) {
            if (each.index() != null && each.index().id() == task.index) {
              rows.add(
                  "pid datid datname relid index_relid command phase tuples_total tuples_done",
                  session.pid(),
                  Oids.of(session.database()),
                  SessionRows.databaseName(rows, session),
                  Oids.of(task.table),
                  each.oid(),
                  task.command,
                  task.phase,
                  Math.max(0, task.total),
                  task.done());
            }
          }
        });
  }

  private static void forEachTask(Rows rows, BiConsumer<Activity, Task> action) {
    for (Activity session : SessionRows.all(rows).all()) {
      Task task = session.task();
      if (task != null && SessionRows.maySee(rows, session)) {
        action.accept(session, task);
      }
    }
  }
}
