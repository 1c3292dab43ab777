package dev.varve.rigs;

import dev.varve.base.Bytes;
import java.util.List;
import java.util.zip.CRC32C;

/// A field of a file that follows from other bytes of it: their checksum, XORed with what is bound
/// to the place; or the sum of such checksums.
///
/// @param at where it stands
/// @param covers the bytes that it follows from
/// @param isSum whether it has 8 bytes and is the sum of the numbers of 4 bytes that it covers
record Seal(int at, List<Span> covers, boolean isSum) {
  /// Some bytes.
  ///
  /// @param from the first one
  /// @param to the one behind the last
  record Span(int from, int to) {}

  /// A checksum of one range.
  static Seal of(int at, int from, int to) {
    return new Seal(at, List.of(new Span(from, to)), false);
  }

  /// What stands there.
  long read(byte[] bytes) {
    return isSum ? Bytes.getLong(bytes, at) : Bytes.getInt(bytes, at);
  }

  /// Makes the field right again after bytes that it covers were changed in place. Checksums are
  /// linear: what one is XORED with stays, whatever it is.
  ///
  /// @param sound the file before the change
  void renew(byte[] sound, byte[] changed) {
    if (isSum) {
      Bytes.putLong(changed, at, read(sound) - sum(sound) + sum(changed));
    } else {
      Bytes.putInt(changed, at, (int) read(sound) ^ checksum(sound) ^ checksum(changed));
    }
  }

  private long sum(byte[] bytes) {
    long sum = 0;
    for (Span span : covers) {
      sum += Bytes.getInt(bytes, span.from) & 0xFFFF_FFFFL;
    }
    return sum;
  }

  private int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    for (Span span : covers) {
      crc.update(bytes, span.from, span.to - span.from);
    }
    return (int) crc.getValue();
  }
}
