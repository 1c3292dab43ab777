package dev.varve.format;

import dev.varve.fs.AtomicFile;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The `DATAKEY` file of an encrypted store. Nothing can be read without it, so it holds two copies
/// of the [WrappedKey], in different disk blocks.
///
/// @threads stateless
public final class DataKeyFile {
  private static final int SECOND_COPY = 4096;

  /// The length of the file.
  public static final int SIZE = SECOND_COPY + WrappedKey.SIZE;

  private DataKeyFile() {}

  /// Returns the content for a store whose data key is known.
  public static byte[] encode(StoreId store, EncryptionKey master, long createdMillis) {
    Envelope envelope = Envelope.of(FileKind.DATA_KEY, store, 0, 0, createdMillis);
    return twice(WrappedKey.encode(envelope, master));
  }

  private static byte[] twice(byte[] first) {
    byte[] bytes = new byte[SIZE];
    System.arraycopy(first, 0, bytes, 0, WrappedKey.SIZE);
    System.arraycopy(first, 0, bytes, SECOND_COPY, WrappedKey.SIZE);
    return bytes;
  }

  /// Creates or replaces the file atomically and durably.
  ///
  /// @throws IOException if an I/O error occurs; the old or the new file is in place
  public static void write(FileSystem fs, Path directory, byte[] content) throws IOException {
    Path path = directory.resolve(StoreFileName.DATA_KEY);
    Path temporary = directory.resolve(StoreFileName.DATA_KEY + StoreFileName.TEMPORARY_SUFFIX);
    try (AtomicFile file = AtomicFile.begin(fs, path, temporary)) {
      file.append(content, 0, content.length);
      file.commit();
    }
  }

  /// Returns the unchecked content, cut off one byte after the valid length.
  ///
  /// @throws CorruptionException if the file is missing
  /// @throws IOException if an I/O error occurs
  public static byte[] bytes(FileSystem fs, Path path) throws IOException {
    try (StoreFile file = fs.open(path, OpenMode.READ)) {
      byte[] bytes = new byte[SIZE + 1];
      return Arrays.copyOf(bytes, file.read(0, MemorySegment.ofArray(bytes)));
    } catch (NoSuchFileException e) {
      throw missing(path);
    }
  }

  /// Returns the error for an encrypted store without this file.
  public static CorruptionException missing(Path path) {
    return new CorruptionException(path, 0, "the data key of an encrypted store", "no file");
  }

  /// Decodes the content and checks all of it.
  ///
  /// @throws CorruptionException if any byte is corrupt
  public static WrappedKey decode(Path path, byte[] bytes) {
    WrappedKey key = WrappedKey.decode(path, bytes, FileKind.DATA_KEY);
    int difference = Arrays.mismatch(bytes, twice(bytes));
    if (difference >= 0) {
      throw new CorruptionException(
          path, difference, "two equal copies of the data key", "a difference");
    }
    return key;
  }

  /// Returns the first valid copy, or null if the file is missing or has none.
  ///
  /// @throws IOException if an I/O error occurs
  public static @Nullable WrappedKey anyCopy(FileSystem fs, Path path) throws IOException {
    if (!fs.exists(path) || fs.isDirectory(path)) {
      return null;
    }
    byte[] bytes = bytes(fs, path);
    for (int at = 0; at < bytes.length; at += SECOND_COPY) {
      try {
        byte[] copy = Arrays.copyOfRange(bytes, at, at + WrappedKey.SIZE);
        return WrappedKey.decode(path, copy, FileKind.DATA_KEY);
      } catch (CorruptionException _) {
        // The other copy may be valid.
      }
    }
    return null;
  }
}
