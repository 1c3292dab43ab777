package dev.varve.backup;

import dev.varve.fs.FileSystem;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Lists the backups in a directory, or reads all of them and says what is wrong.
///
/// @threads one at a time
public final class BackupCheck {
  private final BackupDirectory directory;
  private final ByteProgress progress;
  private final List<String> problems = new ArrayList<>();

  /** What was read already: backups share it. */
  private final Set<Place> seen = new HashSet<>();

  private final Set<BackupFileName.Data> needed = new HashSet<>();
  private long bytes;

  /** Where a part is. */
  private record Place(BackupFileName.Data data, long offset) {}

  private BackupCheck(BackupDirectory directory, ByteProgress progress) {
    this.directory = directory;
    this.progress = progress;
  }

  /// The backups in a directory, oldest first.
  ///
  /// @throws FormatException when it is none of backups
  /// @throws dev.varve.kv.CorruptionException when a manifest is damaged
  /// @throws IOException when the device refuses
  public static List<BackupInfo> list(FileSystem fs, Path path) throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    List<BackupInfo> all = new ArrayList<>();
    for (long number : directory.list().backups()) {
      all.add(directory.read(number).info());
    }
    return all;
  }

  /// Returns the archives in a directory, oldest first.
  ///
  /// @throws IOException if an I/O error occurs
  public static List<BackupInfo> archives(FileSystem fs, Path path) throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    List<BackupInfo> all = new ArrayList<>();
    for (long number : directory.list().backups()) {
      BackupManifest archive = directory.readArchive(number);
      if (archive != null) {
        all.add(archive.info());
      }
    }
    return all;
  }

  /// Returns the histories in a directory, oldest first.
  ///
  /// @throws IOException if an I/O error occurs
  public static List<BackupHistory> histories(FileSystem fs, Path path) throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    Histories histories = new Histories(directory, directory.list());
    return histories.all().stream().map(histories::describe).toList();
  }

  /// Returns the newest backup of the history that a store continues, or null.
  ///
  /// @throws IOException if an I/O error occurs
  public static @Nullable BackupInfo newest(FileSystem fs, Path path, BackupSource source)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    directory.medium().createDirectory();
    BackupDirectory.Content content = directory.list();
    BackupManifest end = Histories.locate(directory, content, source).own();
    try {
      return end == null || content.retired().contains(end.number())
          ? null
          : directory.read(end.number()).info();
    } catch (CorruptionException _) {
      return null;
    }
  }

  /// Reads every byte that a backup needs.
  ///
  /// @throws FormatException when the directory is none of backups
  /// @throws IOException when the device refuses
  public static VerifyReport check(FileSystem fs, Path path, ByteProgress progress)
      throws IOException {
    return new BackupCheck(new BackupDirectory(fs, path), progress).run();
  }

  private VerifyReport run() throws IOException {
    BackupDirectory.Content content = directory.list();
    int files = 0;
    for (long number : content.backups()) {
      files++;
      try {
        check(directory.read(number));
        BackupManifest archive = directory.readArchive(number);
        if (archive != null) {
          files++;
          check(archive);
        }
      } catch (VarveException e) {
        problems.add("backup " + number + ": " + e.getMessage());
      }
    }
    List<String> notices = new ArrayList<>();
    for (BackupFileName.Data name : content.data()) {
      if (!needed.contains(name)) {
        notices.add(name + " is unused by any readable backup; pruning removes it");
      }
    }
    content
        .temporary()
        .forEach(name -> notices.add(name + " was not finished; the next backup removes it"));
    return new VerifyReport(files + needed.size(), bytes, 0, problems, notices, progress.elapsed());
  }

  private void check(BackupManifest manifest) throws IOException {
    progress.begin("check backup " + manifest.number(), manifest.bytes());
    try (PartReader reader = new PartReader(directory, manifest.envelope().store())) {
      for (BackupFile file : manifest.files()) {
        for (BackupPart part : file.parts()) {
          boolean _ = needed.add(part.data());
          if (seen.add(new Place(part.data(), part.offset()))) {
            check(manifest, file, part, reader);
          }
          progress.add(part.length());
        }
      }
    }
  }

  private void check(BackupManifest manifest, BackupFile file, BackupPart part, PartReader reader)
      throws IOException {
    try {
      MemorySegment _ = reader.read(part);
      bytes += part.length();
    } catch (VarveException e) {
      problems.add(
          "backup "
              + manifest.number()
              + (manifest.isArchive() ? ", archived " : " and later ones, ")
              + file.name()
              + ": "
              + e.getMessage());
    }
  }
}
