package dev.varve.kv;

import java.nio.file.Path;
import java.util.List;

/// A directory of backups written by [Store#backup]. Each can be restored or removed independently,
/// without the original store.
///
/// Every method throws [FormatException] if the directory holds something else, and
/// [StoreIoException] on an I/O error.
///
/// @threads safe; a concurrent prune can remove a backup that is being restored or checked
public interface Backups {
  /// All backups, oldest first.
  ///
  /// @throws CorruptionException if the manifest of one is corrupt
  List<BackupInfo> list();

  /// Returns the [archived logs][Store#archiveLog], oldest first. Each has its backup's number, and
  /// the time and last commit that it reaches.
  ///
  /// @throws CorruptionException if the manifest of one is corrupt
  default List<BackupInfo> archives() {
    return List.of();
  }

  /// Restores the store as of `point` into an empty or missing directory, validating every byte. On
  /// return the store is durable and [dev.varve.Varve#open] opens it; a partial restore cannot be
  /// opened.
  ///
  /// @throws FormatException if the backups do not hold exactly that state; nothing is left in `to`
  /// @throws CorruptionException if the backup is corrupt, incomplete or has another store's files;
  ///   what was written is removed
  /// @throws UsageException if the directory is not empty, or the point could mean several
  ///   [#histories]
  /// @throws DiskFullException if the disk is full; what was written is removed
  /// @throws java.util.concurrent.CancellationException if the listener cancels it; what was
  ///   written is removed
  BackupReport restore(RestorePoint point, Path to, ProgressListener listener);

  /// Like [#restore(RestorePoint, Path, ProgressListener)], within one of the [#histories].
  default BackupReport restore(
      long history, RestorePoint point, Path to, ProgressListener listener) {
    throw new UsageException("these backups have no histories");
  }

  /// Returns the histories of the readable backups, oldest first.
  default List<BackupHistory> histories() {
    return List.of();
  }

  /// Removes all backups of one of the [#histories], such as those of a restore drill.
  ///
  /// @throws UsageException if there is no such history, or no other
  default PruneReport dropHistory(long history) {
    throw new UsageException("these backups have no histories");
  }

  /// Declares that another history has replaced this one, as after a recovery. A restore then
  /// prefers the others, and its backups are pruned as new ones arrive. A further backup of the
  /// retired history makes it current again.
  ///
  /// @throws UsageException if there is no such history, or no other current one
  default void retireHistory(long history) {
    throw new UsageException("these backups have no histories");
  }

  /// Reads every byte that the backups need and reports problems.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  VerifyReport check(ProgressListener listener);

  /// Removes the backups that `retention` does not keep, and the data that only they used. Each of
  /// the [#histories] is counted separately.
  ///
  /// @throws CorruptionException if a manifest is corrupt; nothing is removed. Delete that manifest
  ///   to abandon its backup
  /// @throws StoreLockedException if another backup or prune is running there
  PruneReport prune(BackupRetention retention);

  /// Like [#prune(BackupRetention)], but leaves the other current [#histories] alone.
  default PruneReport prune(long history, BackupRetention retention) {
    throw new UsageException("these backups have no histories");
  }
}
