package dev.varve.cluster;

import dev.varve.cluster.backup.ShardLog;
import dev.varve.kv.BackupInfo;
import dev.varve.server.redis.transaction.WholeShards;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The archives that the leader of shard 0 is adding to: that of the last backup, and that of a
/// backup in progress, which may fail. Raft logs therefore need not outlast a backup.
///
/// An archive ends with the leader's term, since another leader may recover a shard and so restart
/// its log indexes.
///
/// @threads one calls [#advance], and another the rest
final class Archives {
  private static final System.Logger LOG = System.getLogger(Archives.class.getName());

  private final Jobs jobs;
  private final Status status;
  private final ShardService sharding;
  private final Volumes volumes;

  /// Each run, with the Raft term in which it began.
  private final Map<ArchiveRun, Long> runs = new ConcurrentHashMap<>();

  private volatile @Nullable ArchiveRun unfinished;

  Archives(Jobs jobs, Status status, ShardService sharding, Volumes volumes) {
    this.jobs = jobs;
    this.status = status;
    this.sharding = sharding;
    this.volumes = volumes;
  }

  /// Takes a backup, and archives the logs from its cut on.
  BackupInfo follow(BackupRun backup) {
    long term = status.replicas().first().raftTerm();
    try {
      BackupInfo made =
          backup.run(start -> {
            ArchiveRun run = new ArchiveRun(jobs, status.peers(), volumes, start);
            unfinished = run;
            runs.put(run, term);
          });
      runs.keySet().removeIf(run -> run != unfinished);
      return made;
    } catch (RuntimeException e) {
      runs.keySet().removeIf(run -> run == unfinished);
      throw e;
    } finally {
      unfinished = null;
    }
  }

  /// Ends all archives.
  void end() {
    runs.clear();
  }

  boolean isEmpty() {
    return runs.isEmpty();
  }

  /// Archives the logs up to a new cut, and returns whether that cut can be restored.
  boolean advance(Runnable whileLeading) {
    runs.values().removeIf(term -> term != status.replicas().first().raftTerm());
    // A run that begins later could be ahead of the cut.
    List<ArchiveRun> current = List.copyOf(runs.keySet());
    if (current.isEmpty()) {
      return false;
    }
    // A cut that waits for a lost shard would hold up the others.
    for (int shard : sharding.shards()) {
      var _ = BackupRun.leader(status.peers(), shard);
    }
    WholeShards.Cut cut = sharding.wholeShards().cutWithSlots();
    long time = System.currentTimeMillis() + 1; // Rounds up, as a restore's time is rounded down.
    boolean restorable = false;
    for (ArchiveRun run : current) {
      try {
        run.advance(
            cut,
            time,
            () -> {
              whileLeading.run();
              if (!runs.containsKey(run)) {
                throw new ShardLog.GapException("the archive has ended");
              }
            });
        restorable |= run != unfinished;
      } catch (ShardLog.GapException e) {
        if (runs.remove(run) != null) {
          LOG.log(System.Logger.Level.WARNING, "The archive needs a new backup: " + e.getMessage());
        }
      }
    }
    return restorable;
  }
}
