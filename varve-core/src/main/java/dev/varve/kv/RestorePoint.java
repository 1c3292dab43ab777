package dev.varve.kv;

import java.time.Instant;

/// The state to restore.
public sealed interface RestorePoint {
  /// The newest backup, with the log that was [archived][Store#archiveLog] after it.
  record Newest() implements RestorePoint {}

  /// This backup.
  record Backup(long number) implements RestorePoint {}

  /// The state after a commit: that of a backup, one in an archived log, or one between two backups
  /// taken with [BackupOptions#everyCommit].
  record Commit(long sequenceNumber) implements RestorePoint {}

  /// The latest state at or before a time that the directory holds: the newest backup taken by
  /// then, and the commits up to the time if their log is there. A commit is dated up to 0.1 ms
  /// early.
  record Time(Instant time) implements RestorePoint {}
}
