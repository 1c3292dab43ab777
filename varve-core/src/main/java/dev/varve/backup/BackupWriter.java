package dev.varve.backup;

import dev.varve.backup.BackupFile.Role;
import dev.varve.backup.BackupFileName.Data;
import dev.varve.format.Envelope;
import dev.varve.format.FileImage;
import dev.varve.format.FileImage.Change;
import dev.varve.format.FileImageReader;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.PendingFile;
import dev.varve.fs.StoreFile;
import dev.varve.fs.UploadLostException;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds a backup to a directory: first every file ([#add]), then [#finish], which checks what was
/// written and makes a backup of it.
///
/// @threads one at a time
/// @lifetime until [#close]; without [#finish] it leaves things as they were
public final class BackupWriter implements AutoCloseable {
  /* Nothing of an earlier backup is written again. What this one adds has names of its own, which no
   * manifest knows before this backup's has taken its place. A crash leaves files that nobody names;
   * whoever writes or removes backups next removes them. */

  private final BackupDirectory directory;
  private final FileSystem fs;
  private final ByteProgress progress;
  private final DirectoryLock lock;
  private final StoreId store;
  private final BackupSource source;
  private final long number;

  /** The files of the backup before, by name; empty for a full one. */
  private final Map<String, BackupFile> before = new HashMap<>();

  /** How much of the data of earlier backups the one before needs. */
  private final Map<Data, Long> needed = new HashMap<>();

  private final Map<Data, Long> lengths = new HashMap<>();
  private final List<BackupFile> files = new ArrayList<>();
  private final List<Data> written = new ArrayList<>();
  private final Sha256 sha256 = new Sha256();
  private final byte[] buffer = new byte[BackupPart.BYTES];
  private @Nullable PendingFile data;
  private long dataBytes;
  private @Nullable ArchiveWriter archive;
  private boolean finished;
  private long sequenceBefore;
  private long numberBefore;
  private Histories.Place place = new Histories.Place(null, List.of());

  private BackupWriter(
      BackupDirectory directory,
      ByteProgress progress,
      DirectoryLock lock,
      BackupSource source,
      long number) {
    this.directory = directory;
    this.fs = directory.fileSystem();
    this.progress = progress;
    this.lock = lock;
    this.store = source.id();
    this.source = source;
    this.number = number;
  }

  /// Begins the next backup in a directory, which is made when it is missing.
  ///
  /// @param full whether nothing is taken from earlier backups
  /// @throws UsageException when the directory has another store's backups
  /// @throws dev.varve.kv.FormatException when it has other files
  /// @throws CorruptionException when the manifest of the backup before is damaged, which a full
  ///   one does not mind
  /// @throws dev.varve.fs.LockHeldException when somebody changes the directory now
  /// @throws IOException when the device refuses
  public static BackupWriter begin(
      FileSystem fs, Path path, BackupSource source, boolean full, ByteProgress progress)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(fs, path);
    directory.medium().createDirectory();
    BackupDirectory.Content content = directory.list();
    DirectoryLock lock = directory.lock();
    try {
      content = directory.list();
      directory.medium().makePrivate();
      BackupWriter writer =
          new BackupWriter(directory, progress, lock, source, content.nextNumber());
      if (!content.backups().isEmpty()) {
        writer.place = Histories.locate(directory, content, source);
        writer.goOn(content.backups().last(), full);
      }
      new BackupPruning(directory).removeUnfinished(content);
      return writer;
    } catch (Throwable failure) {
      lock.close();
      throw failure;
    }
  }

  private void goOn(long newest, boolean full) throws IOException {
    BackupManifest own = place.own();
    BackupManifest last;
    try {
      last = directory.read(newest);
      last = own == null || own.number() == newest ? last : directory.read(own.number());
    } catch (CorruptionException damaged) {
      if (full || !directory.medium().isReadable(String.valueOf(damaged.file().getFileName()))) {
        // This one needs nothing of it, and is the way out.
        return;
      }
      throw damaged;
    }
    if (!last.envelope().store().equals(store)) {
      throw new UsageException(
          directory.path()
              + " has backups of another store, "
              + last.envelope().store()
              + "; each store needs a directory of its own");
    }
    if (own != null) {
      sequenceBefore = last.sequence();
      numberBefore = last.number();
    }
    if (full) {
      return;
    }
    for (BackupFile file : last.files()) {
      before.put(file.name(), file);
      for (BackupPart part : file.parts()) {
        long _ = needed.merge(part.data(), (long) part.length(), Long::sum);
      }
    }
  }

  /// The last commit of the backup before, 0 when there is none.
  public long sequenceBefore() {
    return sequenceBefore;
  }

  /// Returns a writer for the previous backup's archive, or null if it has no valid one.
  ///
  /// @throws IOException if an I/O error occurs
  public @Nullable ArchiveWriter archiveBefore(ByteProgress own) throws IOException {
    return ArchiveWriter.resume(directory, numberBefore, own);
  }

  /// Starts the archive of this backup, which [#finish] publishes.
  ///
  /// @param sequence the last commit in the backup
  public ArchiveWriter beginArchive(long sequence, ByteProgress own) {
    Envelope envelope = Envelope.of(FileKind.BACKUP, store, 0, number, 0);
    ArchiveWriter begun =
        ArchiveWriter.ahead(
            directory, new BackupManifest(envelope, sequence, sequence, List.of()), own);
    archive = begun;
    return begun;
  }

  /// Adds a file of the store.
  ///
  /// @param source the store's directory
  /// @throws IOException when either device refuses
  public void add(Path source, FileImage image) throws IOException {
    add(source, image, image.change() == Change.NEVER ? Role.FINISHED : Role.STORE);
  }

  /// Adds a segment of the log that the store does not need.
  ///
  /// @param source the store's directory
  /// @throws IOException when either device refuses
  public void addHistory(Path source, FileImage segment) throws IOException {
    add(source, segment, Role.HISTORY);
  }

  private void add(Path source, FileImage image, Role role) throws IOException {
    @Nullable BackupFile old = before.get(image.name());
    if (role == Role.FINISHED && old != null && isSame(source, image, old)) {
      files.add(old);
      progress.add(image.length());
      return;
    }
    for (int attempt = 1; ; attempt++) {
      List<BackupPart> parts = new ArrayList<>();
      try {
        copy(source, image, old, parts);
        files.add(new BackupFile(image.name(), role, parts));
        return;
      } catch (UploadLostException e) {
        if (attempt == UploadLostException.ATTEMPTS_MAX) {
          throw e;
        }
        written.removeLast();
        progress.add(-parts.stream().mapToLong(BackupPart::length).sum());
      }
    }
  }

  /// Writes the parts of a file that differ from its earlier copy, and adds all parts to a list.
  private void copy(Path source, FileImage image, @Nullable BackupFile old, List<BackupPart> parts)
      throws IOException {
    Data name = new Data(number, files.size());
    try (FileImageReader reader = new FileImageReader(fs, source, image)) {
      for (int length = reader.read(buffer); length > 0; length = reader.read(buffer)) {
        byte[] digest = sha256.of(buffer, length);
        @Nullable BackupPart known = known(old, parts.size(), length, digest);
        parts.add(known == null ? write(name, image, length, digest) : known);
        progress.add(length);
      }
      PendingFile open = data;
      if (open != null) {
        open.commit();
      }
    } finally {
      closeData();
    }
  }

  /**
   * Whether a file that never changes is the one that the backup before has. A store that was
   * restored gives the same names again: so the begin, which says when the file was made, and the
   * end, which checks the rest, are compared.
   */
  private boolean isSame(Path source, FileImage image, BackupFile old) throws IOException {
    if (old.role() != Role.FINISHED || old.length() != image.length() || old.parts().isEmpty()) {
      return false;
    }
    for (BackupPart part : old.parts()) {
      if (!isThere(part)) {
        return false;
      }
    }
    BackupPart last = old.parts().getLast();
    try (StoreFile file = fs.open(source.resolve(image.name()), OpenMode.READ)) {
      return has(file, 0, old.parts().getFirst())
          && has(file, image.length() - last.length(), last);
    }
  }

  private boolean has(StoreFile file, long position, BackupPart part) throws IOException {
    int found = file.read(position, MemorySegment.ofArray(buffer).asSlice(0, part.length()));
    return part.isOf(found, sha256.of(buffer, found));
  }

  /** The same bytes at the same place in the backup before, or null. */
  private @Nullable BackupPart known(@Nullable BackupFile old, int index, int length, byte[] digest)
      throws IOException {
    if (old == null || index >= old.parts().size()) {
      return null;
    }
    BackupPart part = old.parts().get(index);
    return part.isOf(length, digest) && isThere(part) && isWorthKeeping(part.data()) ? part : null;
  }

  /** Data of which little is needed still is left behind, so that it can go with its backups. */
  private boolean isWorthKeeping(Data name) throws IOException {
    return needed.getOrDefault(name, 0L) * 2 >= length(name) - Envelope.SIZE;
  }

  private boolean isThere(BackupPart part) throws IOException {
    return part.offset() + part.length() <= length(part.data());
  }

  /** The length of a file of data, 0 when it is missing or cannot be read. */
  private long length(Data name) throws IOException {
    @Nullable Long known = lengths.get(name);
    if (known == null) {
      try {
        known =
            directory.medium().isReadable(name.toString())
                ? directory.medium().size(name.toString())
                : 0L;
      } catch (NoSuchFileException missing) {
        known = 0L;
      }
      lengths.put(name, known);
    }
    return known;
  }

  private BackupPart write(Data name, FileImage image, int length, byte[] digest)
      throws IOException {
    PendingFile target = data;
    if (target == null) {
      target = directory.medium().create(name.toString(), Envelope.SIZE + image.length());
      data = target;
      written.add(name);
      byte[] head = new byte[Envelope.SIZE];
      Envelope.of(FileKind.BACKUP_DATA, store, number, name.file(), 0).write(head);
      target.write(head);
      dataBytes = head.length;
    }
    long offset = dataBytes;
    target.write(buffer, 0, length);
    dataBytes += length;
    return new BackupPart(number, name.file(), offset, length, digest);
  }

  private void closeData() throws IOException {
    PendingFile open = data;
    data = null;
    if (open != null) {
      open.close();
    }
  }

  /// Reads again what was written, compares it, and makes a backup of all that was added.
  ///
  /// @param sequence the last commit in it
  /// @param historyFrom its log has every commit behind this one
  /// @param madeMillis the moment that it is of
  /// @param now the store, with a history that covers that commit
  /// @throws CorruptionException when the device does not have what was written
  /// @throws IOException when it refuses
  public BackupInfo finish(long sequence, long historyFrom, long madeMillis, BackupSource now)
      throws IOException {
    BackupManifest own = place.own();
    Lineage lineage =
        (own != null
                ? own.lineage()
                : source.fork(number, place.others(), Instant.ofEpochMilli(madeMillis)))
            .withSource(now);
    Envelope envelope = Envelope.of(FileKind.BACKUP, store, 0, number, madeMillis);
    BackupManifest manifest = new BackupManifest(envelope, sequence, historyFrom, files, lineage);
    if (!directory.medium().checksWrites()) {
      readBack(manifest);
    }
    directory.medium().sync();
    directory.publish(manifest);
    finished = true;
    if (archive != null) {
      archive.follow(manifest);
    }
    return manifest.info();
  }

  private void readBack(BackupManifest manifest) throws IOException {
    progress.begin("verify backup", manifest.addedBytes());
    try (PartReader reader = new PartReader(directory, store)) {
      for (BackupFile file : files) {
        for (BackupPart part : file.parts()) {
          if (part.backup() == number) {
            MemorySegment _ = reader.read(part);
            progress.add(part.length());
          }
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      closeData();
      if (!finished) {
        if (archive != null) {
          for (Data name : archive.dataAhead()) {
            if (directory.medium().exists(name.toString())) {
              written.add(name);
            }
          }
        }
        new BackupPruning(directory).undo(number, written);
      }
    }
  }
}
