package dev.varve.backup;

import dev.varve.backup.BackupFileName.Data;
import dev.varve.format.Envelope;
import dev.varve.format.FileImage;
import dev.varve.format.FileKind;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.OpenMode;
import dev.varve.fs.PendingFile;
import dev.varve.fs.StoreFile;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Extends the archive of a backup: a copy of the log segments that were written after it.
///
/// Each segment has one data file, which only grows. The archive's manifest states how much of it
/// is valid and is replaced last, so a crash leaves the archive as it was before.
///
/// @threads one at a time, while the directory is locked
public final class ArchiveWriter {
  /// Above the number of any file of a backup, whose count is unknown while it runs.
  private static final int FIRST_DATA_AHEAD = 1_000_000;

  private final BackupDirectory directory;
  private final FileSystem fs;
  private final ByteProgress progress;
  private BackupManifest last;
  private final Map<String, BackupFile> files = new LinkedHashMap<>();
  private final List<BackupPart> added = new ArrayList<>();
  private final Sha256 sha256 = new Sha256();
  private final byte[] buffer = new byte[BackupPart.BYTES];
  private int nextData;

  /// Whether the backup is still being written, so that no manifest may be published.
  private boolean ahead;

  /// @param last the archive, or the backup if it has none yet
  ArchiveWriter(BackupDirectory directory, BackupManifest last, ByteProgress progress) {
    this.directory = directory;
    this.fs = directory.fileSystem();
    this.progress = progress;
    this.last = last;
    nextData = last.files().size();
    if (last.isArchive()) {
      for (BackupFile file : last.files()) {
        files.put(file.name(), file);
        nextData = Math.max(nextData, file.parts().getFirst().file() + 1);
      }
    }
  }

  /// Starts the archive of a backup that is still being written; see [#follow].
  ///
  /// @param cut has the number and the last commit of that backup
  static ArchiveWriter ahead(BackupDirectory directory, BackupManifest cut, ByteProgress progress) {
    ArchiveWriter writer = new ArchiveWriter(directory, cut, progress);
    writer.ahead = true;
    writer.nextData = FIRST_DATA_AHEAD;
    return writer;
  }

  /// Publishes what was archived while the backup was being written.
  void follow(BackupManifest backup) throws IOException {
    ahead = false;
    if (last.isArchive()) {
      BackupManifest archive = last;
      last = backup;
      publish(
          archive.sequence(),
          archive.envelope().createdMillis(),
          archive.files(),
          backup.lineage());
    } else {
      last = backup;
    }
  }

  /// Work on an archive.
  public interface Task {
    /// Returns the extended archive, or null if it needs a new backup.
    ///
    /// @throws IOException if an I/O error occurs
    @Nullable BackupInfo run(ArchiveWriter writer) throws IOException;
  }

  /// Locks a directory and runs a task on the newest backup of a store's history. Returns null if
  /// the store needs a new backup.
  ///
  /// @throws IOException if an I/O error occurs, or the directory is locked
  public static @Nullable BackupInfo onNewest(
      FileSystem fs, Path path, BackupSource source, ByteProgress progress, Task task)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    // Object storage can answer from its cache once it is locked.
    if (ObjectStorage.of(path) == null
        && (!fs.exists(directory.path()) || directory.list().backups().isEmpty())) {
      return null;
    }
    try (DirectoryLock _ = directory.lock()) {
      BackupDirectory.Content content = directory.list();
      Histories.Place place = Histories.locate(directory, content, source);
      if (place.own() == null || content.retired().contains(place.own().number())) {
        return null;
      }
      long number = place.own().number();
      if (place.others().stream().anyMatch(other -> other.lineage().number() > number)) {
        // A backup shows that this history goes on beside the new one, even without commits.
        return null;
      }
      if (place.others().isEmpty() && number != content.backups().last()) {
        return null; // The newest manifest is corrupt.
      }
      ArchiveWriter writer =
          content.archives().contains(number)
              ? resume(directory, number, progress)
              : new ArchiveWriter(directory, directory.read(number), progress);
      if (writer == null || writer.needsArchivedFiles()) {
        return null;
      }
      new BackupPruning(directory).removeUnfinished(content);
      return task.run(writer);
    }
  }

  /// Returns whether object storage has moved a file that a restore of this archive reads to an
  /// archive class.
  private boolean needsArchivedFiles() throws IOException {
    Set<String> cold = directory.medium().archived();
    return !cold.isEmpty()
        && (cold.contains(new BackupFileName.Manifest(last.number()).toString())
            || Stream.of(last, directory.read(last.number()))
                .flatMap(manifest -> manifest.files().stream())
                .flatMap(file -> file.parts().stream())
                .map(BackupPart::data)
                .distinct()
                .anyMatch(data -> cold.contains(data.toString())));
  }

  /// Returns a writer for the archive of a backup, or null if that is missing or corrupt.
  static @Nullable ArchiveWriter resume(
      BackupDirectory directory, long backup, ByteProgress progress) throws IOException {
    try {
      BackupManifest archive = directory.readArchive(backup);
      return archive == null ? null : new ArchiveWriter(directory, archive, progress);
    } catch (CorruptionException _) {
      // A new backup does not depend on it, and a check of the directory reports it.
      return null;
    }
  }

  /// Returns a writer for the archive of the backup before this one, or null if it has none.
  ///
  /// @throws IOException if an I/O error occurs
  public @Nullable ArchiveWriter previous(ByteProgress own) throws IOException {
    Long before = directory.list().backups().lower(last.number());
    ArchiveWriter writer = before == null ? null : resume(directory, before, own);
    return writer != null && writer.last.lineage().number() == last.lineage().number()
        ? writer
        : null;
  }

  /// Describes the archive as it was found or last extended, or the backup if there is none.
  public BackupInfo found() {
    return last.info();
  }

  /// Returns whether the backup has no archive yet.
  public boolean isNew() {
    return !last.isArchive();
  }

  /// Returns the size of the backup itself.
  ///
  /// @throws IOException if an I/O error occurs
  public long backupBytes() throws IOException {
    return directory.read(last.number()).bytes();
  }

  /// Returns the [file numbers][dev.varve.format.FilesNumber] of the backup's LSM trees.
  ///
  /// @throws IOException if an I/O error occurs
  public Set<Integer> backupLsmTrees() throws IOException {
    Set<Integer> trees = new HashSet<>();
    for (BackupFile file : directory.read(last.number()).files()) {
      if (StoreFileName.parse(file.name()) instanceof StoreFileName.Manifest manifest) {
        trees.add(manifest.keyspace());
      }
    }
    return trees;
  }

  /// Returns whether a store's segments go on where the archive ends. Those of a store that was
  /// restored to an earlier commit have the same names, but other contents.
  ///
  /// @throws IOException if an I/O error occurs
  public boolean isContinuedBy(Path source, List<FileImage> segments) throws IOException {
    boolean overlaps = false;
    for (FileImage segment : segments) {
      BackupFile known = files.get(segment.name());
      if (known == null) {
        continue;
      }
      BackupPart end = known.parts().getLast();
      if (segment.length() < known.length() || !directory.medium().exists(end.data().toString())) {
        return false;
      }
      try (StoreFile file = fs.open(source.resolve(segment.name()), OpenMode.READ)) {
        int length = file.read(known.length() - end.length(), slice(0, end.length()));
        if (!end.isOf(length, sha256.of(buffer, length))) {
          return false;
        }
      }
      overlaps = true;
    }
    return overlaps;
  }

  /// Copies the bytes of a segment that the archive lacks.
  ///
  /// @throws IOException if an I/O error occurs
  public void add(Path source, FileImage segment) throws IOException {
    BackupFile known = files.get(segment.name());
    long done = known == null ? 0 : known.length();
    if (done == segment.length()) {
      return;
    }
    List<BackupPart> parts = new ArrayList<>(known == null ? List.of() : known.parts());
    Data name = known == null ? new Data(last.number(), nextData++) : parts.getFirst().data();
    try (StoreFile from = fs.open(source.resolve(segment.name()), OpenMode.READ);
        PendingFile to =
            directory.medium().append(name.toString(), known == null ? 0 : Envelope.SIZE + done)) {
      if (known == null) {
        byte[] head = new byte[Envelope.SIZE];
        Envelope.of(FileKind.BACKUP_DATA, last.envelope().store(), name.backup(), name.file(), 0)
            .write(head);
        to.write(head);
      }
      while (done < segment.length()) {
        int old = (int) (done % BackupPart.BYTES);
        long start = done - old;
        int length = (int) Math.min(BackupPart.BYTES, segment.length() - start);
        from.readFully(start, slice(0, length));
        to.write(buffer, old, length - old);
        if (old > 0) {
          parts.removeLast();
        }
        parts.add(
            new BackupPart(
                name.backup(),
                name.file(),
                Envelope.SIZE + start,
                length,
                sha256.of(buffer, length)));
        added.add(parts.getLast());
        progress.add(length - old);
        done = start + length;
      }
      to.commit();
    }
    files.put(segment.name(), new BackupFile(segment.name(), BackupFile.Role.HISTORY, parts));
  }

  /// Returns the data files that this writer may have created for a backup in progress.
  List<Data> dataAhead() {
    return IntStream.range(FIRST_DATA_AHEAD, nextData)
        .mapToObj(file -> new Data(last.number(), file))
        .toList();
  }

  private MemorySegment slice(int offset, int length) {
    return MemorySegment.ofArray(buffer).asSlice(offset, length);
  }

  /// Reads the new bytes back, and makes them part of the archive.
  ///
  /// @param sequence the last commit that can be restored
  /// @param millis the time at which the log was read
  /// @throws CorruptionException if the read-back fails
  /// @throws IOException if an I/O error occurs
  public BackupInfo finish(long sequence, long millis, BackupSource source) throws IOException {
    StoreId store = last.envelope().store();
    if (!directory.medium().checksWrites()) {
      try (PartReader reader = new PartReader(directory, store)) {
        for (BackupPart part : added) {
          MemorySegment _ = reader.read(part);
        }
      }
    }
    added.clear();
    publish(sequence, millis, List.copyOf(files.values()), last.lineage().withSource(source));
    return last.info();
  }

  private void publish(long sequence, long millis, List<BackupFile> segments, Lineage lineage)
      throws IOException {
    BackupManifest archive =
        new BackupManifest(
            Envelope.of(
                FileKind.BACKUP,
                last.envelope().store(),
                BackupManifest.ARCHIVE,
                last.number(),
                millis),
            sequence,
            last.isArchive() ? last.historyFrom() : last.sequence(),
            segments,
            lineage);
    if (!ahead) {
      directory.publish(archive);
    }
    last = archive;
  }
}
