package dev.varve.kv;

/// Options for a backup.
///
/// @param full whether to copy everything, so that corruption of earlier backups cannot affect this
///   one
/// @param everyCommit whether to allow a restore to any commit between this backup and an adjacent
///   one with the same option. The store then retains its log, up to `history-held`, until a backup
///   without this option is taken
/// @param replica whether the store is one of several replicas, whose backups all belong to one
///   [BackupHistory]
public record BackupOptions(boolean full, boolean everyCommit, boolean replica) {
  private static final BackupOptions DEFAULTS = new BackupOptions(false, false);

  /// Creates options for a store that is not a replica.
  public BackupOptions(boolean full, boolean everyCommit) {
    this(full, everyCommit, false);
  }

  /// Returns options for an incremental backup without log history.
  public static BackupOptions defaults() {
    return DEFAULTS;
  }

  /// Returns a copy with the given [#full].
  public BackupOptions withFull(boolean value) {
    return new BackupOptions(value, everyCommit, replica);
  }

  /// Returns a copy with the given [#everyCommit].
  public BackupOptions withEveryCommit(boolean value) {
    return new BackupOptions(full, value, replica);
  }

  /// Returns a copy with the given [#replica].
  public BackupOptions withReplica(boolean value) {
    return new BackupOptions(full, everyCommit, value);
  }
}
