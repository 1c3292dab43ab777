package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// Options for a backup.
///
/// @param full whether to copy everything, so that corruption of earlier backups cannot affect this
///   one
/// @param everyCommit whether to allow a restore to any commit between this backup and an adjacent
///   one with the same option. The store then retains its log, up to `history-held`, until a backup
///   without this option is taken
/// @param replicaOf the name of a group of replicas, whose backups all belong to one
///   [BackupHistory]; empty for a group without a name, and null for a store that is not a replica
public record BackupOptions(boolean full, boolean everyCommit, @Nullable String replicaOf) {
  private static final BackupOptions DEFAULTS = new BackupOptions(false, false, null);

  /// Returns options for an incremental backup without log history.
  public static BackupOptions defaults() {
    return DEFAULTS;
  }

  /// Returns a copy with the given [#full].
  public BackupOptions withFull(boolean value) {
    return new BackupOptions(value, everyCommit, replicaOf);
  }

  /// Returns a copy with the given [#everyCommit].
  public BackupOptions withEveryCommit(boolean value) {
    return new BackupOptions(full, value, replicaOf);
  }

  /// Returns a copy with the given [#replicaOf].
  public BackupOptions withReplicaOf(@Nullable String value) {
    return new BackupOptions(full, everyCommit, value);
  }
}
