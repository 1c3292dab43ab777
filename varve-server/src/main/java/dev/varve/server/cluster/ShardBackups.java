package dev.varve.server.cluster;

import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.PruneReport;
import dev.varve.kv.VerifyReport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Backups that each shard's own node writes, and the recovery of single shards. A name is that of
/// a subdirectory of every node's `backup-dir`.
///
/// @threads safe; the methods block, and those that take a name work only on the leader of shard 0
public interface ShardBackups {
  /// Adds a backup of all shards at one instant.
  BackupReport backup(String name, boolean full);

  /// Returns whether this node has the cluster's current data, which a new or restarted one lacks.
  boolean hasCurrentData();

  /// Returns a name that distinguishes the cluster from its copies, or empty text if it has no id.
  String clusterName();

  /// Adds a scheduled backup if one is due, prunes the others, and returns the time of the newest.
  /// Returns nothing, and does nothing, unless this node leads shard 0.
  ///
  /// @param isRecent whether a backup of that time makes another unnecessary
  Optional<Instant> backUpOnSchedule(Predicate<Instant> isRecent, BackupRetention retention);

  /// Archives the logs of all shards after the last scheduled backup. Returns whether the present
  /// state can now be restored, which is false unless this node leads shard 0.
  ///
  /// @param backups runs the new backup that the archive needs at its start and after a gap
  boolean archiveLog(Executor backups);

  /// See [Backups#archives].
  List<BackupInfo> archives(String name);

  /// See [Backups#list].
  List<BackupInfo> list(String name);

  /// See [Backups#check].
  VerifyReport check(String name);

  /// See [Backups#prune].
  PruneReport prune(String name, BackupRetention retention);

  /// Returns the backups in a directory of this node, whether of shards or of a single store.
  Backups inDirectory(Path directory);

  /// Replaces a data shard that has lost its majority, and returns what was done and lost.
  ///
  /// @param name the backups to restore it from, or null to use the best surviving replica
  /// @param number the backup, or 0 for the newest with its archived log
  List<String> recover(int shard, @Nullable String name, long number);
}
