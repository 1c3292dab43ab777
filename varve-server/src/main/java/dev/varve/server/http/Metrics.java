package dev.varve.server.http;

import dev.varve.server.config.Setting;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.service.Service;
import dev.varve.server.stats.CommandStats;
import dev.varve.server.stats.LatencyHistogram;
import dev.varve.server.stats.ServerStats;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Renders `/metrics`. Each scrape fills a new registry from the server's own counters, so commands
/// pay nothing for Micrometer and dropped keyspaces leave no series behind.
final class Metrics {
  private Metrics() {}

  static String scrape(Service service, Health health) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try {
      Samples samples = new Samples(registry, Tags.empty());
      Optional<Health.Counts> counts = health.counts();
      samples.flag("ready", "1 if /readyz succeeds.", health.notReadyReasons(counts).isEmpty());
      counts.ifPresent(each -> keys(samples, each));
      clients(samples, service);
      service.stats().commands().forEach(command -> command(samples, command));
      job(samples.with("task", "backup"), service.maintenance().backupStatus());
      job(samples.with("task", "verify"), service.maintenance().verifyStatus());
      if (service.maintenance().archives()) {
        job(samples.with("task", "archive"), service.maintenance().archiveStatus());
      }
      StoreMetrics.record(samples, service.store());
      ClusterMetrics.record(samples, service);
      OperationMetrics.record(samples, service);
      process(samples);
      Collector latency = () -> histogram(service.stats().latency());
      registry.getPrometheusRegistry().register(latency);
      return registry.scrape();
    } finally {
      registry.close();
    }
  }

  private static void process(Samples samples) {
    List.of(new JvmMemoryMetrics(), new FileDescriptorMetrics(), new UptimeMetrics())
        .forEach(binder -> binder.bindTo(samples.registry()));
    ProcessHandle.current()
        .info()
        .totalCpuDuration()
        .ifPresent(cpu -> samples.time("cpu", "CPU time of the process.", cpu.toNanos()));
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      samples
          .with("collector", collector.getName())
          .time(
              "gc",
              "Garbage collection time.",
              TimeUnit.MILLISECONDS.toNanos(collector.getCollectionTime()));
    }
  }

  private static void keys(Samples samples, Health.Counts counts) {
    for (int db = 0; db < counts.keys().size(); db++) {
      if (db == 0 || counts.keys().get(db) > 0) {
        samples.with("db", db).gauge("keys", "Redis keys.", counts.keys().get(db));
        samples
            .with("db", db)
            .gauge("keys.expiring", "Keys with an expiry time.", counts.expiring().get(db));
      }
    }
    samples.counter("keys.expired", "Keys removed after they expired.", counts.expired());
    samples.counter("keys.evicted", "Keys removed for maxmemory.", counts.evicted());
    samples.gauge("cleanup.backlog", "Deleted values that await cleanup.", counts.cleanupBacklog());
  }

  private static void clients(Samples samples, Service service) {
    ServerStats stats = service.stats();
    samples.gauge("clients", "Connected clients.", stats.connectedClients);
    samples.gauge(
        "clients.limit", "The max-clients setting.", service.config().number(Setting.MAX_CLIENTS));
    samples.gauge("clients.blocked", "Clients in a blocking command.", stats.blockedClients);
    samples.gauge("clients.buffer.bytes", "Memory in requests and replies.", service.bufferBytes());
    samples.counter("connections.accepted", "Accepted connections.", stats.acceptedConnections);
    samples.counter("connections.rejected", "Connections over a limit.", stats.rejectedConnections);
    samples.counter("connections.evicted", "Clients over a buffer limit.", stats.evictedClients);
    samples.counter("network.received.bytes", "Request bytes.", stats.inputBytes);
    samples.counter("network.sent.bytes", "Reply bytes.", stats.outputBytes);
    samples.counter("error.replies", "Error replies.", stats.errorReplies);
    samples.counter("logins.failed", "Failed logins.", stats.failedLogins);
    samples.counter("commands.denied", "Commands denied by ACL rules.", stats.deniedCommands);
    samples.counter("lines.written", "Lines of the line protocol stored.", stats.writtenLines);
    samples.counter("lines.dropped", "Lines that were invalid or rejected.", stats.droppedLines);
    stats
        .recorded
        .get()
        .forEach((outcome, count) ->
            samples.counter(
                "messages." + outcome, "The recorder's " + outcome + " messages.", count));
  }

  private static void command(Samples all, CommandStats command) {
    if (command.calls() + command.rejected() > 0) {
      Samples samples = all.with("command", command.name());
      samples.counter("commands", "Commands run.", command.calls());
      samples.counter(
          "commands.failed", "Failed or rejected commands.", command.failed() + command.rejected());
      samples.time("commands.evaluation", "Evaluation time, without commits.", command.nanos());
    }
  }

  private static void job(Samples samples, Maintenance.Status status) {
    samples.flag("maintenance.failed", "1 if the last run failed.", status.problem() != null);
    samples.gauge(
        "maintenance.success.timestamp.seconds",
        "When it last succeeded, or 0.",
        status.succeededAt());
  }

  static long[] counts(LatencyHistogram latency) {
    return IntStream.range(0, LatencyHistogram.BUCKETS).mapToLong(latency::count).toArray();
  }

  static double[] boundSeconds() {
    return IntStream.range(0, LatencyHistogram.BUCKETS)
        .mapToLong(LatencyHistogram::boundNanos)
        .mapToDouble(nanos -> nanos == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : nanos / 1e9)
        .toArray();
  }

  /// Micrometer has no meter for buckets that are counted elsewhere.
  private static HistogramSnapshot histogram(LatencyHistogram latency) {
    var point =
        HistogramSnapshot.HistogramDataPointSnapshot.builder()
            .classicHistogramBuckets(ClassicHistogramBuckets.of(boundSeconds(), counts(latency)))
            .sum(latency.totalNanos() / 1e9)
            .build();
    return HistogramSnapshot.builder()
        .name("varve_request_duration_seconds")
        .help("Time from request to reply, including the commit.")
        .dataPoint(point)
        .build();
  }
}
