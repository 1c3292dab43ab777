package dev.varve.server.session;

import dev.varve.kv.StoreStats;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.reply.Reply;
import java.time.Duration;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The sections of `INFO`.
final class Info {
  /// The release of Redis whose behavior clients may expect.
  static final String REDIS_VERSION = "7.2.4";

  private final Service service;
  private final long startedAt = System.nanoTime();
  private final String runId =
      new Random().ints(5).mapToObj(HexFormat.of()::toHexDigits).collect(Collectors.joining());

  Info(Service service) {
    this.service = service;
  }

  Reply render(Session session, List<String> requested) {
    Map<String, Supplier<Fields>> sections = new LinkedHashMap<>();
    sections.put("Server", () -> server(session));
    sections.put("Clients", this::clients);
    sections.put("Memory", this::memory);
    sections.put("Persistence", this::persistence);
    sections.put("Stats", this::stats);
    sections.put("Replication", () -> service.topology().replication());
    sections.put("Commandstats", this::commands);
    sections.put(
        "Cluster", () -> new Fields().put("cluster_enabled", service.routing == null ? 0 : 1));
    sections.put("Keyspace", this::keyspace);
    Set<String> wanted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    wanted.addAll(requested.isEmpty() ? List.of("default") : requested);
    StringJoiner text = new StringJoiner("\r\n");
    sections.forEach(
        (name, fields) -> {
          if (wanted.contains(name)
              || wanted.contains("all")
              || wanted.contains("everything")
              || (wanted.contains("default") && !name.equals("Commandstats"))) {
            text.add("# " + name + "\r\n" + fields.get().toText(":", "\r\n"));
          }
        });
    return new Reply.Verbatim(text.toString());
  }

  private Fields server(Session session) {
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
        .put("process_id", ProcessHandle.current().pid())
        .put("run_id", runId)
        .put("tcp_port", session.local.getPort())
        .put("uptime_in_seconds", uptime.toSeconds())
        .put("uptime_in_days", uptime.toDays());
  }

  private Fields clients() {
    return new Fields()
        .put("connected_clients", service.stats().connectedClients)
        .put("maxclients", service.config().number(Setting.MAX_CLIENTS))
        .put("blocked_clients", service.stats().blockedClients);
  }

  private Fields memory() {
    Runtime runtime = Runtime.getRuntime();
    long used = runtime.totalMemory() - runtime.freeMemory();
    StoreStats store = service.store().stats();
    return new Fields()
        .put("used_memory", used)
        .put("used_memory_human", String.format(Locale.ROOT, "%.2fM", used / 1048576.0))
        .put("maxmemory", 0)
        .put("maxmemory_policy", "noeviction")
        .put("mem_clients_normal", service.bufferBytes())
        .put("heap_max", runtime.maxMemory())
        .put("store_memory", store.memoryBytes())
        .put("store_memory_max", store.memoryBytesMax());
  }

  private Fields persistence() {
    StoreStats store = service.store().stats();
    Maintenance.Status backup = service.maintenance().backupStatus();
    Maintenance.Status verify = service.maintenance().verifyStatus();
    return new Fields()
        .put("loading", 0)
        .put("rdb_bgsave_in_progress", 0)
        .put("aof_enabled", 1)
        .put(
            "aof_last_write_status",
            status(!store.failed() && service.shard.lastRejection() == null))
        .put("durability", Texts.lower(service.store().options().durability()))
        .put("disk_bytes", store.diskBytes())
        .put("commits", store.commits())
        .put("syncs", store.log().syncs())
        .put("last_backup_time", backup.succeededAt())
        .put("last_backup_status", status(backup.problem() == null))
        .put("last_verify_time", verify.succeededAt())
        .put("last_verify_status", status(verify.problem() == null));
  }

  private static String status(boolean ok) {
    return ok ? "ok" : "err";
  }

  private Fields stats() {
    ServerStats stats = service.stats();
    return new Fields()
        .put("total_connections_received", stats.acceptedConnections)
        .put("total_commands_processed", stats.calls())
        .put("instantaneous_ops_per_sec", stats.callsPerSecond())
        .put("total_net_input_bytes", stats.inputBytes)
        .put("total_net_output_bytes", stats.outputBytes)
        .put("rejected_connections", stats.rejectedConnections)
        .put(
            "expired_keys", service.ownDatabases().stream().mapToLong(Databases::expiredKeys).sum())
        .put("evicted_keys", 0)
        .put("evicted_clients", stats.evictedClients)
        .put(
            "cleanup_backlog",
            service.ownDatabases().stream().mapToLong(Databases::cleanupBacklog).sum())
        .put("pubsub_channels", service.pubSub.index(PubSub.Kind.CHANNEL).keys().size())
        .put("pubsub_patterns", service.pubSub.index(PubSub.Kind.PATTERN).keys().size())
        .put("total_error_replies", stats.errorReplies)
        .put("acl_access_denied_auth", stats.failedLogins)
        .put("acl_access_denied", stats.deniedCommands);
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
