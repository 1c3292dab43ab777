package dev.varve.engine.lsm.blob;

import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import dev.varve.format.FileKind;
import org.jspecify.annotations.Nullable;

/// Encrypts the key and the value of a record as two units, so that each can be read alone. The
/// record's stored length includes the overhead of both.
///
/// @threads as [FileCipher]
record BlobCipher(FileCipher units) {
  static final int OVERHEAD = 2 * FileCipher.OVERHEAD;

  /// Returns the cipher of one file, or null if its store is not encrypted.
  static @Nullable BlobCipher of(StoreCipher store, int envelopeChecksum, long number) {
    FileCipher units = store.forFile(FileKind.BLOB.code(), envelopeChecksum, number);
    return units == null ? null : new BlobCipher(units);
  }

  /// Writes the key's unit to the start of `body`.
  void encryptKey(long offset, long sequence, byte[] key, int from, int length, byte[] body) {
    units.encrypt(offset, sequence, key, from, length, body, 0);
  }

  /// Writes the value's unit to `body`, after the key's.
  void encryptValue(long offset, BlobHeader header, byte[] value, int from, byte[] body) {
    int at = header.keyLength() + FileCipher.OVERHEAD;
    int length = header.storedLength() - OVERHEAD;
    units.encrypt(offset + at, detail(header), value, from, length, body, at);
  }

  /// Returns the key in a unit, or null if it is not authentic.
  byte @Nullable [] key(long offset, BlobHeader header, byte[] unit) {
    return units.decrypt(offset, header.sequence(), unit, 0, unit.length);
  }

  /// Returns the value as it was before encryption, or null if it is not authentic.
  ///
  /// @param stored the record's bytes after header and key
  byte @Nullable [] value(long offset, BlobHeader header, byte[] stored) {
    return units.decrypt(
        offset + header.keyLength() + FileCipher.OVERHEAD,
        detail(header),
        stored,
        FileCipher.OVERHEAD,
        stored.length - FileCipher.OVERHEAD);
  }

  private static long detail(BlobHeader header) {
    return (long) header.valueLength() << 32 | header.codec();
  }
}
