package dev.varve.backup;

import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import dev.varve.fs.Clutter;
import dev.varve.fs.ColdObjectException;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ObjectStorage;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A directory that holds backups of one store: for each a manifest, which comes last, and files of
/// data, which several may share.
///
/// @threads safe; whoever changes it has its [#lock]
final class BackupDirectory {
  /** Far more than any manifest has; what says more is damage. */
  private static final int MANIFEST_BYTES_MAX = 1 << 30;

  private final FileSystem fs;
  private final Path path;
  private final BackupMedium medium;

  BackupDirectory(FileSystem fs, Path path) {
    this.fs = fs;
    this.path = path.toAbsolutePath().normalize();
    ObjectStorage storage = ObjectStorage.of(path);
    medium = storage == null ? new DiskMedium(fs, this.path) : new ObjectMedium(storage, this.path);
  }

  BackupMedium medium() {
    return medium;
  }

  /// Deletes files, and returns their size.
  long delete(Stream<? extends BackupFileName> names) throws IOException {
    return medium.delete(names.map(Object::toString).toList());
  }

  /// Returns the file system of the store.
  FileSystem fileSystem() {
    return fs;
  }

  Path path() {
    return path;
  }

  Path path(BackupFileName name) {
    return path.resolve(name.toString());
  }

  /// Keeps others from changing it.
  ///
  /// @throws dev.varve.fs.LockHeldException when somebody changes it now
  /// @throws IOException when the device refuses
  DirectoryLock lock() throws IOException {
    return medium.lock();
  }

  /// What is in it.
  ///
  /// @throws FormatException when it is missing or has no backups but something else
  /// @throws IOException when the device refuses
  Content list() throws IOException {

    Content content =
        new Content(
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>(),
            new ArrayList<>(),
            new ArrayList<>());
    String foreign = "";
    for (String name : medium.list()) {
      switch (BackupFileName.parse(name)) {
        case BackupFileName.Manifest(long backup) -> content.backups.add(backup);
        case BackupFileName.Archive(long backup) -> content.archives.add(backup);
        case BackupFileName.Retired(long backup) -> content.retired.add(backup);
        case BackupFileName.Data data -> content.data.add(data);
        case BackupFileName.Temporary _ -> content.temporary.add(name);
        case BackupFileName.Lock _ -> {}
        case BackupFileName.Foreign _ -> foreign = Clutter.matches(name) ? foreign : name;
      }
    }
    if (content.backups.isEmpty() && content.data.isEmpty() && !foreign.isEmpty()) {
      throw new FormatException(
          path,
          path
              + " is not a backup directory: it has other files, including '"
              + foreign
              + "'. Nothing was changed; give a backup directory or an empty one");
    }
    return content;
  }

  /// What is in a directory of backups.
  ///
  /// @param backups the numbers of the manifests
  /// @param archives the numbers of the backups with an archive
  /// @param retired the numbers of the backups with which a retired history ends
  /// @param data files of data
  /// @param temporary what was not finished
  record Content(
      NavigableSet<Long> backups,
      NavigableSet<Long> archives,
      NavigableSet<Long> retired,
      List<BackupFileName.Data> data,
      List<String> temporary) {
    /// A number that no file has had, as far as can be seen.
    long nextNumber() {
      long highest = backups.isEmpty() ? 0 : backups.last();
      highest = archives.isEmpty() ? highest : Math.max(highest, archives.last());
      highest = retired.isEmpty() ? highest : Math.max(highest, retired.last());
      for (BackupFileName.Data file : data) {
        highest = Math.max(highest, file.backup());
      }
      return highest + 1;
    }
  }

  /// Reads what a backup has.
  ///
  /// @throws CorruptionException when its manifest is damaged
  /// @throws FormatException when there is no such backup, or a newer Varve wrote it
  /// @throws IOException when the device refuses
  BackupManifest read(long number) throws IOException {
    return decode(new BackupFileName.Manifest(number), 0, number);
  }

  /// Returns the archive of a backup, or null if it has none.
  @Nullable BackupManifest readArchive(long number) throws IOException {
    BackupFileName archive = new BackupFileName.Archive(number);
    return medium.exists(archive.toString())
        ? decode(archive, BackupManifest.ARCHIVE, number)
        : null;
  }

  private BackupManifest decode(BackupFileName name, long scope, long number) throws IOException {
    try {
      byte[] bytes = medium.read(name.toString(), MANIFEST_BYTES_MAX);
      return BackupManifest.decode(path(name), bytes, scope, number);
    } catch (NoSuchFileException e) {
      throw new FormatException(path, "there is no backup " + number + " in " + path);
    } catch (ColdObjectException e) {
      // Like a corrupt manifest, it must stop neither new backups nor restores of later ones.
      throw CorruptionException.ofBackup(
          path(name), 0, "a readable manifest", "that " + e.getReason());
    }
  }

  /// Makes a backup of what is there already: its data is durable, and so is the backup then.
  ///
  /// @throws IOException when the device refuses
  void publish(BackupManifest manifest) throws IOException {
    medium.publish(manifest.name().toString(), manifest.encode());
  }

  /// Opens data that a manifest names.
  ///
  /// @param store the store that the manifest is of
  /// @throws CorruptionException when it is missing, damaged, or another store's
  /// @throws IOException when the device refuses
  BackupMedium.Source open(BackupFileName.Data name, StoreId store) throws IOException {
    Path data = path(name);
    BackupMedium.Source file;
    try {
      file = medium.open(name.toString());
    } catch (NoSuchFileException e) {
      throw CorruptionException.ofBackup(data, 0, "data of a backup", "no file");
    }
    try {
      byte[] head = new byte[Envelope.SIZE];
      head = Arrays.copyOf(head, file.read(0, head, head.length));
      Envelope envelope =
          BackupManifest.envelope(data, head, FileKind.BACKUP_DATA, name.backup(), name.file());
      if (!envelope.store().equals(store)) {
        throw CorruptionException.ofBackup(
            data, 0, "data of store " + store, "data of store " + envelope.store());
      }
      return file;
    } catch (Throwable failure) {
      file.close();
      throw failure;
    }
  }
}
