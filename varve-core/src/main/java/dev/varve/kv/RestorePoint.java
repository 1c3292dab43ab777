package dev.varve.kv;

import java.time.Instant;

/// The state to restore. A restore fails unless the backups hold exactly that state.
public sealed interface RestorePoint {
  /// Returns a point that accepts an earlier state if the backups do not hold this one.
  default RestorePoint orEarlier() {
    return new OrEarlier(this);
  }

  /// The latest state that the backups hold, up to `target`.
  record OrEarlier(RestorePoint target) implements RestorePoint {}

  /// The newest backup, with the log that was [archived][Store#archiveLog] after it.
  record Newest() implements RestorePoint {}

  /// This backup.
  record Backup(long number) implements RestorePoint {}

  /// The state after a commit: that of a backup, one in an archived log, or one between two backups
  /// taken with [BackupOptions#everyCommit].
  record Commit(long sequenceNumber) implements RestorePoint {}

  /// The state at a time. The backups must have the log up to that time, or show that nothing was
  /// committed since their last state before it. Times are exact to a millisecond.
  record Time(Instant time) implements RestorePoint {}
}
