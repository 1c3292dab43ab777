package dev.varve.engine.lsm.sstable;

import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import dev.varve.filter.KeyHash;
import dev.varve.format.FileKind;
import org.jspecify.annotations.Nullable;

/// What stands behind the payload of each block of one file, and binds it to its place.
///
/// In an encrypted store the payload is encrypted after compression and before it is sealed.
///
/// @threads [#write] one at a time; otherwise safe
final class BlockSeal {
  /// Codec, length and checksum.
  static final int BYTES = 9;

  private final long fileKey;
  private final @Nullable FileCipher cipher;

  /// @param seed the file's
  /// @param envelopeChecksum the checksum of the file's envelope
  BlockSeal(long seed, int envelopeChecksum, StoreCipher store) {
    this.fileKey = KeyHash.mix(seed ^ (envelopeChecksum & 0xFFFF_FFFFL));
    this.cipher = store.forFile(FileKind.SSTABLE.code(), 0, fileKey);
  }

  /// Returns how many bytes follow a payload in the file: the seal and any encryption overhead.
  int storedBytes() {
    return cipher == null ? BYTES : BYTES + FileCipher.OVERHEAD;
  }

  boolean isEncrypted() {
    return cipher != null;
  }

  /// Decrypts the block of `size` bytes at `at` to the start of `target`. Returns whether it is
  /// authentic.
  boolean decrypt(BlockType type, long offset, byte[] array, int at, int size, byte[] target) {
    int end = at + size - BYTES;
    return cipher != null
        && cipher.decrypt(
            offset,
            detail(type, array[end], Bytes.getInt(array, end + 1)),
            array,
            at,
            size - BYTES,
            target,
            0);
  }

  private static long detail(BlockType type, int codec, int plainLength) {
    return (long) plainLength << 32 | (codec & 0xFF) << 8 | type.code;
  }

  /// The checksum of a block whose payload, codec and length are the `length` bytes from `from`.
  int checksum(byte[] array, int from, int length, BlockType type, long offset) {
    return Checksum.of(array, from, length) ^ mask(type, offset);
  }

  /// What binds the checksum of a block to its type and place.
  int mask(BlockType type, long offset) {
    return (int) KeyHash.mix(fileKey + 8 * offset + type.code);
  }

  /// Makes a block of the payload from `from` to `payloadEnd`; it takes [#storedBytes] more.
  void write(
      byte[] array,
      int from,
      int payloadEnd,
      int codec,
      int plainLength,
      BlockType type,
      long offset) {
    if (cipher != null) {
      cipher.encrypt(
          offset, detail(type, codec, plainLength), array, from, payloadEnd - from, array, from);
    }
    int to = payloadEnd + storedBytes() - BYTES;
    array[to] = (byte) codec;
    Bytes.putInt(array, to + 1, plainLength);
    Bytes.putInt(array, to + 5, checksum(array, from, to + 5 - from, type, offset));
  }
}
