package dev.varve.log;

import dev.varve.crypto.FileCipher;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Encrypts the payloads of one lane. The caller's array is left as it is, because the engines read
/// it after the append.
///
/// @threads one at a time
final class RecordEncryptor {
  private static final int BUFFER_BYTES = 32 << 10;

  private final StoreId store;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long segmentNumber;
  private @Nullable FileCipher cipher;

  private RecordEncryptor(StoreId store) {
    this.store = store;
  }

  /// Returns null if the store is not encrypted.
  static @Nullable RecordEncryptor of(StoreId store) {
    return store.cipher().isOn() ? new RecordEncryptor(store) : null;
  }

  /// Returns an array for the record of a payload of `storedLength`, valid until the next call.
  byte[] buffer(int storedLength) {
    int size = Math.toIntExact(RecordHeader.size(storedLength));
    return size <= buffer.length ? buffer : new byte[size];
  }

  /// Encrypts the payload for the end of `segment`. In both arrays it follows the record header.
  void encrypt(
      Segment segment, RecordKind kind, long sequence, byte[] source, int length, byte[] target) {
    SegmentPlace place = segment.place();
    FileCipher own = cipher;
    if (own == null || place.number() != segmentNumber) {
      own =
          Objects.requireNonNull(
              store.cipherFor(FileKind.LOG_SEGMENT, place.lane(), place.number()));
      cipher = own;
      segmentNumber = place.number();
    }
    own.encrypt(
        segment.end(),
        RecordHeader.detail(kind, sequence),
        source,
        RecordHeader.SIZE,
        length,
        target,
        RecordHeader.SIZE);
  }
}
