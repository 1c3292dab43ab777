package dev.varve.server.redis.client;

import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.PruneReport;
import dev.varve.kv.VerifyReport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands of [dev.varve.server.cluster.ShardBackups], on a connection to the leader of shard
/// 0.
///
/// @threads one at a time
public final class RemoteBackups {
  private final Requests requests;

  RemoteBackups(Requests requests) {
    this.requests = requests;
  }

  public BackupReport backup(String name, boolean full) {
    return full
        ? requests.json(BackupReport.class, "CLUSTER", "BACKUP", name, "FULL")
        : requests.json(BackupReport.class, "CLUSTER", "BACKUP", name);
  }

  public List<BackupInfo> list(String name) {
    return List.of(requests.json(BackupInfo[].class, "CLUSTER", "BACKUPS", name));
  }

  public List<BackupInfo> archives(String name) {
    return List.of(requests.json(BackupInfo[].class, "CLUSTER", "BACKUPS", name, "LOG"));
  }

  public VerifyReport check(String name) {
    return requests.json(VerifyReport.class, "CLUSTER", "BACKUPS", name, "CHECK");
  }

  public PruneReport prune(String name, BackupRetention retention) {
    String age = retention.newerThan().toMillis() + "ms";
    return requests.json(PruneReport.class, "CLUSTER", "PRUNE", name, retention.last(), age);
  }

  public List<String> recover(int shard, @Nullable String name, long number) {
    List<Object> words = new ArrayList<>(List.of("CLUSTER", "RECOVER", shard, "ACCEPT-DATA-LOSS"));
    words.addAll(name == null ? List.of() : List.of(name));
    words.addAll(number == 0 ? List.of() : List.of(number));
    return Requests.items(requests.call(words.toArray())).stream().map(Requests::text).toList();
  }
}
