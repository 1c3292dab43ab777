package dev.varve.server.http;

import dev.varve.kv.VarveException;
import dev.varve.server.config.Setting;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.service.Service;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.session.Supervision;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The metrics that show an incident: limits, waits, ages and lags.
final class OperationMetrics {
  private OperationMetrics() {}

  static void record(Samples samples, Service service) {
    for (Incident kind : Incident.values()) {
      samples
          .with("kind", kind.label())
          .counter(
              "incidents",
              "Incidents, whether or not they were logged.",
              service.admin().incidents().count(kind));
    }
    samples.flag(
        "reload.failed",
        "1 if the last reload kept the old configuration.",
        service.admin().hasReloadFailed());
    samples.gauge("sql.clients", "Clients with a SQL session.", service.sql().clients());
    samples.gauge(
        "sql.clients.limit",
        "The max-sql-clients setting.",
        service.config().number(Setting.MAX_SQL_CLIENTS));
    samples.gauge("http.clients", "HTTP connections.", service.stats().httpConnections);
    samples.gauge("http.clients.limit", "The most HTTP connections.", HttpListener.CONNECTIONS_MAX);
    backups(samples, service);
    Supervision tables = service.admin().tables();
    List<Instant> waits =
        tables == null
            ? List.of()
            : tables.activities().all().stream()
                .flatMap(each -> Stream.ofNullable(each.waitingSince()))
                .toList();
    samples.gauge("sql.lock.waiters", "Sessions that wait for a lock.", waits.size());
    samples.gauge(
        "sql.lock.wait.oldest.seconds",
        "The longest present wait for a lock.",
        oldest(waits.stream()));
    samples.gauge(
        "sql.transaction.oldest.seconds",
        "The age of the oldest open or prepared transaction.",
        oldest(tables == null ? Stream.empty() : tables.transactionStarts()));
    if (tables != null) {
      roles(samples, tables);
    }
    if (tables != null && service.sql().isLeader()) {
      try {
        followers(samples, tables);
      } catch (SqlException | VarveException e) {
        // The other metrics matter most while the tables cannot be read.
        System.getLogger(OperationMetrics.class.getName())
            .log(System.Logger.Level.DEBUG, "Cannot measure the lags", e);
      }
    }
  }

  private static double oldest(Stream<Instant> times) {
    return times.mapToDouble(OperationMetrics::age).max().orElse(0);
  }

  private static double age(Instant time) {
    return Math.max(
        0, System.currentTimeMillis() / 1e3 - time.getEpochSecond() - time.getNano() / 1e9);
  }

  private static void backups(Samples samples, Service service) {
    for (Maintenance.Schedule job : service.maintenance().schedules()) {
      if (job.ageMillis() >= 0) {
        samples
            .with("task", job.task())
            .gauge(
                "maintenance.age.seconds", "Time since the last success.", job.ageMillis() / 1e3);
        samples
            .with("task", job.task())
            .gauge(
                "maintenance.interval.seconds",
                "The scheduled interval.",
                job.intervalMillis() / 1e3);
      }
    }
  }

  private static void roles(Samples samples, Supervision tables) {
    tables.activities().all().stream()
        .collect(Collectors.groupingBy(Activity::user, Collectors.counting()))
        .forEach((name, count) -> {
          Role role = tables.database().findRole(name);
          if (role != null && role.login().connections() >= 0) {
            samples
                .with("role", name)
                .gauge("role.clients", "Sessions of a role with a limit.", count);
            samples
                .with("role", name)
                .gauge("role.clients.limit", "Its CONNECTION LIMIT.", role.login().connections());
          }
        });
  }

  private static void followers(Samples all, Supervision tables) {
    for (Supervision.SlotState slot : tables.slots()) {
      Samples samples = all.with("slot", slot.name());
      samples.gauge(
          "slot.lag.bytes", "Changes that the consumer has not confirmed.", slot.retainedBytes());
      samples.flag("slot.active", "1 while its consumer is connected.", slot.active());
      samples.flag("slot.lost", "1 once it has exceeded max_slot_wal_keep_size.", slot.lost());
    }
    tables
        .subscriptions()
        .forEach((name, status) ->
            all.with("subscription", name)
                .flag(
                    "subscription.up",
                    "1 while it is connected without an error.",
                    status.pid != 0 && status.error == null));
    tables
        .devices()
        .forEach((device, complete) ->
            all.with("device", device)
                .gauge(
                    "device.lag.seconds",
                    "All older changes of the device have arrived.",
                    age(complete)));
  }
}
