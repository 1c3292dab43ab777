package dev.varve.kv;

/// Options for a backup.
///
/// @param full whether to copy everything, so that corruption of earlier backups cannot affect this
///   one
/// @param everyCommit whether to allow a restore to any commit between this backup and an adjacent
///   one with the same option. The store then retains its log, up to `history-held`, until a backup
///   without this option is taken
public record BackupOptions(boolean full, boolean everyCommit) {
  private static final BackupOptions DEFAULTS = new BackupOptions(false, false);

  /// Returns options for an incremental backup without log history.
  public static BackupOptions defaults() {
    return DEFAULTS;
  }

  /// Returns a copy with the given [#full].
  public BackupOptions withFull(boolean value) {
    return new BackupOptions(value, everyCommit);
  }

  /// Returns a copy with the given [#everyCommit].
  public BackupOptions withEveryCommit(boolean value) {
    return new BackupOptions(full, value);
  }
}
