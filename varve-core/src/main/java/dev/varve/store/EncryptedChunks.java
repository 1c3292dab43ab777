package dev.varve.store;

import dev.varve.crypto.FileCipher;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// The content of an encrypted spill file: units of equal size, addressed by plaintext position.
///
/// @threads one at a time
final class EncryptedChunks {
  /// Authenticated with each unit in place of a file kind; spill files have no envelope.
  static final int KIND = 255;

  private final StoreFile file;
  private final FileCipher cipher;
  private final byte[] unit;
  private final byte[] plain;

  /** The chunk that {@code plain} holds. */
  private long loaded = -1;

  EncryptedChunks(StoreFile file, FileCipher cipher, int chunkBytes) {
    this.file = file;
    this.cipher = cipher;
    this.unit = new byte[chunkBytes + FileCipher.OVERHEAD];
    this.plain = new byte[chunkBytes];
  }

  /// Writes the whole chunk that starts at `position`.
  ///
  /// @throws IOException if an I/O error occurs
  void write(long position, byte[] chunk) throws IOException {
    long offset = position / plain.length * unit.length;
    cipher.encrypt(offset, 0, chunk, 0, plain.length, unit, 0);
    file.write(offset, MemorySegment.ofArray(unit));
  }

  /// Reads from `position` up to the end of its chunk at most; returns the number of bytes.
  ///
  /// @throws CorruptionException if the chunk is not authentic
  /// @throws IOException if an I/O error occurs
  int read(long position, byte[] target, int at, int length) throws IOException {
    long chunk = position / plain.length;
    if (chunk != loaded) {
      loaded = -1;
      long offset = chunk * unit.length;
      file.readFully(offset, MemorySegment.ofArray(unit));
      if (!cipher.decrypt(offset, 0, unit, 0, unit.length, plain, 0)) {
        throw CorruptionException.notAuthentic(file.path(), offset);
      }
      loaded = chunk;
    }
    int from = (int) (position % plain.length);
    int count = Math.min(length, plain.length - from);
    System.arraycopy(plain, from, target, at, count);
    return count;
  }
}
