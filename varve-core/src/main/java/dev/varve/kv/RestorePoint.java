package dev.varve.kv;

import java.time.Instant;

/// The state to restore.
public sealed interface RestorePoint {
  /// The newest backup.
  record Newest() implements RestorePoint {}

  /// This backup.
  record Backup(long number) implements RestorePoint {}

  /// The state after a commit: that of a backup, or one between two backups taken with
  /// [BackupOptions#everyCommit].
  record Commit(long sequenceNumber) implements RestorePoint {}

  /// The newest backup taken at or before a time. Commits have no timestamps.
  record Time(Instant time) implements RestorePoint {}
}
