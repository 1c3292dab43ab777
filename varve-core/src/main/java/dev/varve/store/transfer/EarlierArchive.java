package dev.varve.store.transfer;

import dev.varve.backup.ArchiveWriter;
import dev.varve.backup.ByteProgress;
import dev.varve.kv.ProgressListener;
import dev.varve.store.commit.StoreCore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Keeps the archive of the previous backup current while a new backup, and then the start of its
/// archive, are being written. Otherwise all commits of that time would exist only on this machine.
///
/// @threads the one that holds the lock of the backup directory
final class EarlierArchive {
  static final long INTERVAL_NANOS = 1_000_000_000;

  /// Reads the archive's present state, or returns null if there is none.
  interface Source {
    @Nullable ArchiveWriter open(ByteProgress progress) throws IOException;
  }

  private final StoreCore store;
  private final Path to;
  private @Nullable Source source;
  private long extendedAt;

  EarlierArchive(StoreCore store, Path to) {
    this.store = store;
    this.to = to;
  }

  void follow(Source archive) {
    source = archive;
    extendedAt = store.clock().nanos();
  }

  /// Extends the archive if that is due. It ends at a gap in the log.
  void keepUp() {
    if (source != null && store.clock().nanos() - extendedAt >= INTERVAL_NANOS) {
      try {
        extend();
      } catch (IOException e) {
        throw BackupLibrary.translated(to, e);
      }
    }
  }

  void extend() throws IOException {
    ProgressListener whileOpen =
        _ -> {
          store.pipeline().requireOpen();
          return true;
        };
    ArchiveWriter writer =
        source == null ? null : source.open(new ByteProgress(whileOpen, store.clock()));
    if (writer == null || new LogArchiving(store, to).extend(writer) == null) {
      source = null;
    }
    extendedAt = store.clock().nanos();
  }
}
