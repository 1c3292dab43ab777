package dev.varve.store.transfer;

import dev.varve.backup.ArchiveWriter;
import dev.varve.kv.BackupInfo;
import dev.varve.log.LogHistory;
import dev.varve.store.commit.StoreCore;
import java.io.IOException;
import java.nio.file.Path;

/// Archives the log after a backup while that is being written. The backup then ends with every
/// commit of that time, and the store need not retain their log, which could exceed its limit.
///
/// @threads the one that holds the lock of the backup directory
final class NewArchive {
  private final StoreCore store;
  private final Path to;
  private final ArchiveWriter writer;
  private final LogHistory.Hold hold;
  private long extendedAt;
  private boolean ended;

  /// @param hold retains the log after the backup, and moves on with the archive
  NewArchive(StoreCore store, Path to, ArchiveWriter writer, LogHistory.Hold hold) {
    this.store = store;
    this.to = to;
    this.writer = writer;
    this.hold = hold;
    extendedAt = store.clock().nanos();
  }

  /// Extends the archive if that is due. It ends at a gap in the log.
  void keepUp() {
    if (store.clock().nanos() - extendedAt >= EarlierArchive.INTERVAL_NANOS) {
      try {
        extend();
      } catch (IOException e) {
        throw BackupLibrary.translated(to, e);
      }
    }
  }

  void extend() throws IOException {
    if (!ended && store.moments().visibleThrough() > end().sequenceNumber()) {
      ended = new LogArchiving(store, to).append(writer) == null;
      hold.moveTo(StoreBackup.position(end().sequenceNumber()));
    }
    extendedAt = store.clock().nanos();
  }

  /// Describes the archive, or the backup if it has none.
  BackupInfo end() {
    return writer.found();
  }
}
