package dev.varve.backup;

import dev.varve.format.FilesNumber;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.FileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.MutationReader;
import dev.varve.log.LogCut;
import dev.varve.log.LogTimes;
import dev.varve.log.RecordKind;
import dev.varve.log.RecordVisitor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state between two backups: the files of the one before, and the log of the one after, up to
/// a commit.
///
/// @param before the one before
/// @param after the one after or an archive, whose log has every commit since
/// @param sequence the commit
record CommitRestore(BackupManifest before, BackupManifest after, long sequence) {
  /// Finds the backups that a commit is between, or answers null when there are none with the log
  /// in between.
  ///
  /// @param manifests the newest first
  static @Nullable CommitRestore find(List<BackupManifest> manifests, long sequence) {
    for (int i = 0; i < manifests.size(); i++) {
      BackupManifest after = manifests.get(i);
      if (after.historyFrom() < sequence && sequence < after.sequence()) {
        for (BackupManifest before : manifests.subList(i + 1, manifests.size())) {
          if (before.sequence() == after.historyFrom()) {
            return new CommitRestore(before, after, sequence);
          }
        }
      }
    }
    return null;
  }

  /// Returns the state of a backup alone.
  static CommitRestore of(BackupManifest backup) {
    return new CommitRestore(backup, backup, backup.sequence());
  }

  /// Returns whether the restore needs more than the files of one backup.
  boolean replays() {
    return sequence > before.sequence();
  }

  /// The last commit that can be restored, and whether it is the one that was asked for.
  record Reach(long sequence, boolean exact) {}

  /// Finds the end of a restore to a time, or with null to [#sequence]. It ends before a bulk load
  /// whose files are gone.
  ///
  /// @param directory where the log segments are now
  /// @throws IOException if an I/O error occurs
  Reach reach(@Nullable Instant time, FileSystem fs, Path directory, StoreId store)
      throws IOException {
    long[] last = {sequence};
    RecordVisitor loads =
        loads((file, commit) -> last[0] = file == null ? Math.min(last[0], commit - 1) : last[0]);
    LogTimes.Found found =
        LogTimes.lastCommit(
            fs, directory, store, before.sequence(), time == null ? Instant.MAX : time, loads);
    return time == null
        ? new Reach(last[0], last[0] == sequence)
        : new Reach(
            Math.min(found.sequence(), last[0]), found.dated() && found.sequence() <= last[0]);
  }

  /// The files to begin with: a segment that went on is that of the backup after.
  List<BackupFile> files() {
    Map<String, BackupFile> files = new HashMap<>();
    for (BackupFile file : before.files()) {
      if (file.role() != BackupFile.Role.HISTORY) {
        files.put(file.name(), file);
      }
    }
    for (BackupFile file : after.files()) {
      if (StoreFileName.parse(file.name()) instanceof StoreFileName.Segment) {
        files.put(file.name(), file);
      }
    }
    return List.copyOf(files.values());
  }

  /// Cuts the log behind the commit; answers which files it names that are not among [#files].
  ///
  /// @param directory where the files are now
  /// @throws FormatException when a bulk load is among the commits whose files are gone
  /// @throws CorruptionException when the log does not have every commit
  /// @throws IOException when the device refuses
  List<BackupFile> cut(FileSystem fs, Path directory, StoreId store) throws IOException {
    List<BackupFile> named = new ArrayList<>();
    LogCut.cut(
        fs,
        directory,
        store,
        before.sequence(),
        sequence,
        loads((file, commit) -> named.add(requireFile(file, commit))));
    return named;
  }

  /// Receives each file of a bulk load, or null for one that the backup lacks.
  private interface LoadedFiles {
    void accept(@Nullable BackupFile file, long commit);
  }

  private RecordVisitor loads(LoadedFiles found) {
    Map<String, BackupFile> known = new HashMap<>();
    after.files().forEach(file -> known.put(file.name(), file));
    MutationReader reader = new MutationReader();
    return (kind, number, array, offset, length) -> {
      reader.reset(array, offset, offset + length);
      while (kind == RecordKind.COMMIT && reader.next()) {
        if (reader.kind() == MutationReader.Kind.INGEST) {
          if (reader.ingestedLeaves() != null) {
            found.accept(null, number);
          }
          for (IngestedFile file : reader.ingestedFiles()) {
            String name = StoreFileName.sstable(filesOf(reader.keyspace()), file.number());
            found.accept(known.get(name), number);
          }
        }
      }
    };
  }

  /** The number that the names of a keyspace's files begin with: its own unless it was switched. */
  private int filesOf(int keyspace) {
    for (BackupFile file : before.files()) {
      if (StoreFileName.parse(file.name()) instanceof StoreFileName.Manifest(int files, long _)
          && FilesNumber.keyspace(files) == keyspace) {
        return files;
      }
    }
    return keyspace;
  }

  private BackupFile requireFile(@Nullable BackupFile file, long commit) {
    if (file == null) {
      throw new FormatException(
          Path.of(new BackupFileName.Manifest(after.number()).toString()),
          "commit "
              + commit
              + " is a bulk load whose files were compacted before the next backup; restore to"
              + " commit "
              + (commit - 1)
              + " or before, or to backup "
              + after.number()
              + ", or use "
              + RestoreChoice.EARLIER);
    }
    return file;
  }
}
