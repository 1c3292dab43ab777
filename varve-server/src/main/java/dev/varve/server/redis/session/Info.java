package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.StoreStats;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.redis.script.Engine;
import dev.varve.server.reply.Reply;
import dev.varve.server.stats.CommandStats;
import dev.varve.server.stats.Durations;
import dev.varve.server.stats.ProcessUsage;
import dev.varve.server.stats.ServerStats;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The sections of `INFO`.
public final class Info {
  /// The release of Redis whose behavior clients may expect.
  static final String REDIS_VERSION = Engine.REDIS_VERSION;

  private final RedisService service;
  private final long startedAt = System.nanoTime();
  private final String runId =
      new Random().ints(5).mapToObj(HexFormat.of()::toHexDigits).collect(Collectors.joining());

  private long peakBytes;

  // The store's commits when they were last read, the time of that, and how many are known synced.
  private long seenCommits;
  private long seenAt = startedAt;
  private long syncedCommits;

  Info(RedisService service) {
    this.service = service;
  }

  public Reply render(ClientSession session, List<String> requested) {
    AtomicReference<@Nullable StoreStats> read = new AtomicReference<>();
    Supplier<StoreStats> store =
        () ->
            requireNonNull(
                read.updateAndGet(known -> known == null ? service.store().stats() : known));
    Map<String, Supplier<Fields>> sections = new LinkedHashMap<>();
    sections.put("Server", () -> server(session));
    sections.put("Clients", this::clients);
    sections.put("Memory", () -> memory(store.get()));
    sections.put("Persistence", () -> persistence(store.get()));
    sections.put("Stats", this::stats);
    sections.put("Replication", () -> service.following.replication());
    sections.put("CPU", ProcessUsage::cpu);
    sections.put("Commandstats", this::commands);
    sections.put("Errorstats", this::errors);
    sections.put("Latencystats", this::percentiles);
    sections.put(
        "Cluster", () -> new Fields().put("cluster_enabled", service.routing == null ? 0 : 1));
    sections.put("Keyspace", this::keyspace);
    Set<String> wanted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    wanted.addAll(requested.isEmpty() ? List.of("default") : requested);
    StringJoiner text = new StringJoiner("\r\n");
    sections.forEach((name, fields) -> {
      if (wanted.contains(name)
          || wanted.contains("all")
          || wanted.contains("everything")
          || (wanted.contains("default")
              && !name.equals("Commandstats")
              && !name.equals("Latencystats"))) {
        text.add("# " + name + "\r\n" + fields.get().toText(":", "\r\n"));
      }
    });
    return new Reply.Verbatim(text.toString());
  }

  private Fields server(ClientSession session) {
    Duration uptime = Duration.ofNanos(System.nanoTime() - startedAt);
    return new Fields()
        .put("redis_version", REDIS_VERSION)
        .put("server_name", "varve")
        .put(
            "varve_version",
            Objects.requireNonNullElse(
                Info.class.getPackage().getImplementationVersion(), "unknown"))
        .put("redis_mode", service.mode())
        .put("os", System.getProperty("os.name") + " " + System.getProperty("os.arch"))
        .put("java_version", Runtime.version())
        .put("arch_bits", System.getProperty("sun.arch.data.model", "64"))
        .put("process_id", ProcessHandle.current().pid())
        .put("run_id", runId)
        .put("tcp_port", session.local.getPort())
        .put("server_time_usec", ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()))
        .put("uptime_in_seconds", uptime.toSeconds())
        .put("uptime_in_days", uptime.toDays());
  }

  private Fields clients() {
    return new Fields()
        .put("connected_clients", service.stats().connectedClients)
        .put("maxclients", service.config().number(Setting.MAX_CLIENTS))
        .put(
            "blocked_clients",
            service.stats().blockedClients.get() + service.dispatcher.pausedClients())
        .put("tracking_clients", service.tracking.clients())
        .put(
            "pubsub_clients",
            service.sessions.values().stream().filter(each -> each.subscriptions > 0).count())
        .put(
            "watching_clients",
            service.multiExec.watchers()
                + service.sessions.values().stream().filter(each -> !each.stamps.isEmpty()).count())
        .put("clients_in_timeout_table", service.blocking.timed())
        .put("total_blocking_keys", service.blocking.keys())
        .put("total_blocking_keys_on_nokey", service.blocking.keysOfGroups());
  }

  private static long heapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /// Returns what `maxmemory` bounds if it is set, so that the two can be compared, else the heap.
  private long usedBytes() {
    long used =
        service.config().number(Setting.MAXMEMORY) == 0
            ? heapBytes()
            : service.ownDatabases().stream()
                .mapToLong(each -> each.evictor().storedBytes())
                .max()
                .orElse(0);
    peakBytes = Math.max(peakBytes, used);
    return used;
  }

  /// Notes the memory in use, for its peak.
  void sample() {
    var _ = usedBytes();
  }

  public void resetStatistics() {
    service.stats().reset();
    service.lookups.hits = 0;
    service.lookups.misses = 0;
    service.readTallies.reads = 0;
    service.shardCommands = 0;
    service.ownDatabases().forEach(Databases::resetStatistics);
    peakBytes = 0;
  }

  private static void putBytes(Fields fields, String name, long bytes) {
    fields
        .put(name, bytes)
        .put(
            name + "_human",
            BigDecimal.valueOf(Math.round(bytes / 10485.76), 2).toPlainString() + "M");
  }

  private Fields memory(StoreStats store) {
    Fields fields = new Fields();
    putBytes(fields, "used_memory", usedBytes());
    ProcessUsage.residentBytes().ifPresent(bytes -> putBytes(fields, "used_memory_rss", bytes));
    putBytes(fields, "used_memory_peak", peakBytes);
    ProcessUsage.systemBytes().ifPresent(bytes -> putBytes(fields, "total_system_memory", bytes));
    putBytes(fields, "maxmemory", service.config().number(Setting.MAXMEMORY));
    return fields
        .put("maxmemory_policy", service.accesses.policy().label())
        .put("mem_clients_normal", service.server.bufferBytes())
        .put("lazyfree_pending_objects", total(Databases::cleanupBacklog))
        .put("used_memory_lua", service.scripting.engine.usedBytes())
        .put("used_memory_scripts", service.scripting.cache.bytes())
        .put("number_of_cached_scripts", service.scripting.cache.size())
        .put("heap_used", heapBytes())
        .put("heap_max", Runtime.getRuntime().maxMemory())
        .put("store_memory", store.memoryBytes())
        .put("store_memory_max", store.memoryBytesMax());
  }

  /// Returns the reply of `MEMORY STATS`.
  public Reply memoryStatistics() {
    long used = usedBytes();
    Fields fields =
        new Fields()
            .put("peak.allocated", peakBytes)
            .put("total.allocated", used)
            .put("clients.normal", service.server.bufferBytes())
            .put(
                "keys.count",
                total(each ->
                    IntStream.range(0, Databases.COUNT)
                        .mapToLong(index -> each.get(index).size())
                        .sum()));
    if (service.config().number(Setting.MAXMEMORY) > 0) {
      fields.put("dataset.bytes", total(each -> each.evictor().storedBytes()));
    }
    return fields
        .put("heap.used", heapBytes())
        .put("heap.max", Runtime.getRuntime().maxMemory())
        .put("store.memory", service.store().stats().memoryBytes())
        .put(
            "read.cache",
            service.shard.view().cacheBytes()
                + (service.partitions == null ? 0 : service.partitions.cacheBytes()))
        .put("tracking.table", service.tracking.heapBytes())
        .put("access.table", service.accesses.heapBytes())
        .toMap();
  }

  private long total(ToLongFunction<Databases> counter) {
    return service.ownDatabases().stream().mapToLong(counter).sum();
  }

  /// Returns the Unix time up to which all writes are synced.
  public long syncedUntil() {
    return syncedUntil(service.store().stats());
  }

  private static long syncedUntil(StoreStats store) {
    return Instant.now().minusNanos(store.log().unsyncedAgeNanos()).getEpochSecond();
  }

  private Fields persistence(StoreStats store) {
    Maintenance.Status backup = service.server.maintenance().backupStatus();
    Maintenance.Status verify = service.server.maintenance().verifyStatus();
    Maintenance.Status archive = service.server.maintenance().archiveStatus();
    return new Fields()
        .put("loading", service.following.isLoading() ? 1 : 0)
        .put("rdb_changes_since_last_save", unsyncedCommits(store))
        .put("rdb_bgsave_in_progress", 0)
        .put("rdb_last_save_time", syncedUntil(store))
        .put("rdb_last_bgsave_status", status(!store.failed()))
        .put("aof_enabled", 1)
        .put("aof_rewrite_in_progress", 0)
        .put("aof_rewrite_scheduled", 0)
        .put("aof_current_size", store.log().segmentBytes())
        .put(
            "aof_last_write_status",
            status(!store.failed() && service.shard.lastRejection() == null))
        .put("durability", Texts.lower(service.store().options().durability()))
        .put("disk_bytes", store.diskBytes())
        .put("commits", store.commits())
        .put("syncs", store.log().syncs())
        .put("last_backup_time", backup.succeededAt())
        .put("last_backup_status", status(backup.problem() == null))
        .put("last_archive_time", archive.succeededAt())
        .put("last_archive_status", status(archive.problem() == null))
        .put("last_verify_time", verify.succeededAt())
        .put("last_verify_status", status(verify.problem() == null));
  }

  /// Returns an upper bound, since the store reports only the age of its oldest unsynced byte.
  private long unsyncedCommits(StoreStats store) {
    long now = System.nanoTime();
    if (store.log().unsyncedBytes() == 0) {
      syncedCommits = store.commits();
    } else if (store.log().unsyncedAgeNanos() < now - seenAt) {
      syncedCommits = seenCommits;
    }
    seenCommits = store.commits();
    seenAt = now;
    return seenCommits - syncedCommits;
  }

  private static String status(boolean ok) {
    return ok ? "ok" : "err";
  }

  private Fields stats() {
    ServerStats stats = service.stats();
    Fields fields =
        new Fields()
            .put("total_connections_received", stats.acceptedConnections)
            .put("total_commands_processed", stats.calls())
            .put("instantaneous_ops_per_sec", stats.callsPerSecond())
            .put("total_net_input_bytes", stats.inputBytes)
            .put("total_net_output_bytes", stats.outputBytes)
            .put("rejected_connections", stats.rejectedConnections)
            .put("expired_keys", total(Databases::expiredKeys))
            .put("expired_fields", total(Databases::expiredFields))
            .put("evicted_keys", total(each -> each.evictor().evictedKeys()))
            .put("evicted_clients", stats.evictedClients)
            .put("keyspace_hits", service.lookups.hits)
            .put("keyspace_misses", service.lookups.misses)
            .put("parallel_reads", service.readTallies.reads)
            .put("shard_commands", service.shardCommands)
            .put("cleanup_backlog", total(Databases::cleanupBacklog))
            .put("pubsub_channels", service.pubSub.index(PubSub.Kind.CHANNEL).keys().size())
            .put("pubsub_patterns", service.pubSub.index(PubSub.Kind.PATTERN).keys().size())
            .put("pubsubshard_channels", service.pubSub.index(PubSub.Kind.SHARD).keys().size())
            .put("total_error_replies", stats.errorReplies)
            .put("acl_access_denied_auth", stats.failedLogins)
            .put("acl_access_denied", stats.deniedCommands);
    return service.tracking.describe(fields);
  }

  private Fields errors() {
    Fields fields = new Fields();
    service
        .stats()
        .errors()
        .forEach((code, count) -> fields.put("errorstat_" + code, "count=" + count));
    return fields;
  }

  private Fields percentiles() {
    Fields fields = new Fields();
    for (CommandStats each : service.stats().commands()) {
      Durations times = each.durations();
      if (times != null) {
        fields.put(
            "latency_percentiles_usec_" + each.name(),
            String.format(
                Locale.ROOT,
                "p50=%.3f,p99=%.3f,p99.9=%.3f",
                times.percentile(50),
                times.percentile(99),
                times.percentile(99.9)));
      }
    }
    return fields;
  }

  private Fields commands() {
    Fields fields = new Fields();
    for (CommandStats each : service.stats().commands()) {
      if (each.calls() + each.rejected() > 0) {
        fields.put(
            "cmdstat_" + each.name(),
            String.format(
                Locale.ROOT,
                "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                each.calls(),
                each.nanos() / 1000,
                each.nanos() / 1000.0 / Math.max(1, each.calls()),
                each.rejected(),
                each.failed()));
      }
    }
    return fields;
  }

  private Fields keyspace() {
    Fields fields = new Fields();
    List<Databases> own = service.ownDatabases();
    for (int i = 0; i < Databases.COUNT; i++) {
      long keys = 0;
      long expiring = 0;
      for (Databases databases : own) {
        keys += databases.get(i).size();
        expiring += databases.get(i).expiring();
      }
      if (keys > 0) {
        fields.put("db" + i, "keys=" + keys + ",expires=" + expiring + ",avg_ttl=0");
      }
    }
    return fields;
  }
}
