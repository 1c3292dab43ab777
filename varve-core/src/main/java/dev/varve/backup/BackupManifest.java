package dev.varve.backup;

import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.StoreFileName;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.upgrade.BackupLineages;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a backup has; `docs/format/backup.md` has the bytes.
///
/// @param envelope whose it is, which one, and when it was made
/// @param sequence the last commit in it
/// @param historyFrom its log has every commit behind this one, so that a store can be restored to
///   each; `sequence` where it has no more than it needs
/// @param files all that a store as of that commit needs, and the log before it
record BackupManifest(
    Envelope envelope, long sequence, long historyFrom, List<BackupFile> files, Lineage lineage) {
  /// The envelope's scope in the manifest of an archive, which lists only log segments.
  static final long ARCHIVE = 1;

  private static final int PART_BYTES = 8 + 4 + 8 + 4 + Sha256.BYTES;

  BackupManifest {
    files = List.copyOf(files);
  }

  BackupManifest(Envelope envelope, long sequence, long historyFrom, List<BackupFile> files) {
    this(envelope, sequence, historyFrom, files, Lineage.first(envelope.store()));
  }

  long number() {
    return envelope.number();
  }

  boolean isArchive() {
    return envelope.scope() == ARCHIVE;
  }

  BackupFileName name() {
    return isArchive()
        ? new BackupFileName.Archive(number())
        : new BackupFileName.Manifest(number());
  }

  /// How long its files are together.
  long bytes() {
    return files.stream().mapToLong(BackupFile::length).sum();
  }

  /// How much of that was not in an earlier backup.
  long addedBytes() {
    return files.stream()
        .flatMap(file -> file.parts().stream())
        .filter(part -> part.backup() == number())
        .mapToLong(BackupPart::length)
        .sum();
  }

  /// What people are told of it.
  BackupInfo info() {
    return new BackupInfo(
        number(),
        Instant.ofEpochMilli(envelope.createdMillis()),
        sequence,
        historyFrom,
        files.size(),
        bytes(),
        addedBytes());
  }

  byte[] encode() {
    byte[] origin = lineage.encode();
    int size = Envelope.SIZE + 8 + 8 + 4 + origin.length + Sha256.BYTES;
    for (BackupFile file : files) {
      size += 4 + file.name().length() + 1 + 4 + file.parts().size() * PART_BYTES;
    }
    ByteBuffer target = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    byte[] head = new byte[Envelope.SIZE];
    envelope.write(head);
    target.put(head).putLong(sequence).putLong(historyFrom).putInt(files.size());
    for (BackupFile file : files) {
      target.putInt(file.name().length()).put(file.name().getBytes(StandardCharsets.US_ASCII));
      target.put((byte) file.role().code()).putInt(file.parts().size());
      for (BackupPart part : file.parts()) {
        target.putLong(part.backup()).putInt(part.file()).putLong(part.offset());
        target.putInt(part.length()).put(part.digest());
      }
    }
    target.put(origin);
    return target.put(new Sha256().of(target.array(), target.position())).array();
  }

  /// Reads the manifest of a backup, or with the scope [#ARCHIVE] that of an archive.
  ///
  /// @throws CorruptionException if it is corrupt, or names a file outside the store's directory or
  ///   the backups'
  /// @throws dev.varve.kv.FormatException if a newer Varve wrote it
  static BackupManifest decode(Path path, byte[] bytes, long scope, long number) {
    Envelope envelope = envelope(path, bytes, FileKind.BACKUP, scope, number);
    int end = bytes.length - Sha256.BYTES;
    if (end < Envelope.SIZE
        || !Arrays.equals(
            new Sha256().of(bytes, end), Arrays.copyOfRange(bytes, end, bytes.length))) {
      throw CorruptionException.ofBackup(
          path, Math.max(0, end), "the SHA-256 of the preceding bytes", "another");
    }
    ByteBuffer source = ByteBuffer.wrap(bytes, 0, end).order(ByteOrder.LITTLE_ENDIAN);
    try {
      BackupManifest manifest = read(source.position(Envelope.SIZE), envelope);
      if (source.hasRemaining()) {
        throw new IllegalArgumentException(source.remaining() + " more bytes");
      }
      return manifest;
    } catch (BufferUnderflowException e) {
      throw CorruptionException.ofBackup(path, source.position(), "more bytes", "the end");
    } catch (IllegalArgumentException e) {
      throw CorruptionException.ofBackup(
          path, source.position(), "files of a store", String.valueOf(e.getMessage()));
    }
  }

  /// Reads the envelope of a file of backups.
  ///
  /// @throws CorruptionException when it is damaged, or of another file
  static Envelope envelope(Path path, byte[] bytes, FileKind kind, long scope, long number) {
    try {
      Envelope found =
          Envelope.read(path, Arrays.copyOf(bytes, Math.min(bytes.length, Envelope.SIZE)));
      return found.require(path, kind, found.store(), scope, number);
    } catch (CorruptionException e) {
      throw CorruptionException.ofBackup(path, e.offset(), e.expected(), e.found());
    }
  }

  private static BackupManifest read(ByteBuffer source, Envelope envelope) {
    long sequence = source.getLong();
    long historyFrom = source.getLong();
    if (historyFrom < 0 || historyFrom > sequence) {
      throw new IllegalArgumentException("commits from " + historyFrom + " to " + sequence);
    }
    List<BackupFile> files = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (int left = count(source, 9); left > 0; left--) {
      BackupFile file = readFile(source, envelope.number());
      if (!names.add(file.name())) {
        throw new IllegalArgumentException(file.name() + " twice");
      }
      if (envelope.scope() == ARCHIVE && file.parts().isEmpty()) {
        throw new IllegalArgumentException("an empty " + file.name());
      }
      files.add(file);
    }
    if (envelope.scope() != ARCHIVE && !names.contains(StoreFileName.CATALOG)) {
      throw new IllegalArgumentException("no catalog");
    }
    Lineage lineage = Lineage.read(BackupLineages.of(envelope, source));
    return new BackupManifest(envelope, sequence, historyFrom, files, lineage);
  }

  /** How many there are of what takes at least so many bytes. */
  private static int count(ByteBuffer source, int bytesEach) {
    int count = source.getInt();
    if (count < 0 || count > source.remaining() / bytesEach) {
      throw new IllegalArgumentException("a count of " + count);
    }
    return count;
  }

  private static BackupFile readFile(ByteBuffer source, long number) {
    byte[] text = new byte[count(source, 1)];
    source.get(text);
    String name = new String(text, StandardCharsets.US_ASCII);
    switch (StoreFileName.parse(name)) {
      case StoreFileName.Lock _, StoreFileName.Temporary _, StoreFileName.Foreign _ ->
          throw new IllegalArgumentException("'" + name + "', which is no file's name in a store");
      case StoreFileName.Catalog _,
          StoreFileName.DataKey _,
          StoreFileName.Segment _,
          StoreFileName.Snapshot _,
          StoreFileName.Sstable _,
          StoreFileName.Blob _,
          StoreFileName.Manifest _,
          StoreFileName.Heap _,
          StoreFileName.HeapMap _ -> {}
    }
    int code = source.get();
    BackupFile.@Nullable Role role = BackupFile.Role.ofCode(code);
    if (role == null) {
      throw new IllegalArgumentException("a file of role " + code);
    }
    List<BackupPart> parts = new ArrayList<>();
    for (int left = count(source, PART_BYTES); left > 0; left--) {
      parts.add(readPart(source, number));
    }
    return new BackupFile(name, role, parts);
  }

  private static BackupPart readPart(ByteBuffer source, long number) {
    long backup = source.getLong();
    int file = source.getInt();
    long offset = source.getLong();
    int length = source.getInt();
    byte[] digest = new byte[Sha256.BYTES];
    source.get(digest);
    if (backup < 1
        || backup > number
        || file < 0
        || offset < Envelope.SIZE
        || length < 1
        || length > BackupPart.BYTES) {
      throw new IllegalArgumentException(
          "a part of " + length + " bytes at " + offset + " of file " + file + " of " + backup);
    }
    return new BackupPart(backup, file, offset, length, digest);
  }
}
