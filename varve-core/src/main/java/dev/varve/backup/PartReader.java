package dev.varve.backup;

import dev.varve.format.StoreId;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// Reads parts and checks each; has the file open that it read last.
///
/// @threads one at a time
/// @lifetime until [#close]
final class PartReader implements AutoCloseable {
  private final BackupDirectory directory;
  private final StoreId store;
  private final Sha256 sha256 = new Sha256();
  private final byte[] buffer = new byte[BackupPart.BYTES];
  private BackupFileName.@Nullable Data name;
  private BackupMedium.@Nullable Source file;

  PartReader(BackupDirectory directory, StoreId store) {
    this.directory = directory;
    this.store = store;
  }

  /// Reads a part. Its bytes are there until the next call.
  ///
  /// @throws CorruptionException when they are not those that the manifest means
  /// @throws IOException when the device refuses
  MemorySegment read(BackupPart part) throws IOException {
    BackupMedium.Source open = file;
    if (open == null || !part.data().equals(name)) {
      close();
      open = directory.open(part.data(), store);
      file = open;
      name = part.data();
    }
    MemorySegment bytes = MemorySegment.ofArray(buffer).asSlice(0, part.length());
    int found = open.read(part.offset(), buffer, part.length());
    if (found < part.length()) {
      throw CorruptionException.ofBackup(
          directory.path(part.data()),
          part.offset() + found,
          "more data of a backup",
          "the file's end");
    }
    if (!part.isOf(found, sha256.of(buffer, found))) {
      throw CorruptionException.ofBackup(
          directory.path(part.data()),
          part.offset(),
          found + " bytes as they were written",
          "others");
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    BackupMedium.Source open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}
