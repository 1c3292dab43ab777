package dev.varve.engine.lsm.blob;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/// A cursor's read-ahead in blob files. A flush writes values in key order, so a scan often needs
/// the next record of the same file.
///
/// @threads one at a time
@NullMarked
public final class BlobWindow {
  static final int BYTES_MAX = 64 << 10;

  /// A scan is short, and worth caching, up to this many values.
  private static final int SHORT_SCAN = 128;

  private byte[] bytes = {};
  private long file = -1;
  private long begin;
  private long end;
  private long next;
  private long reads;

  boolean isShortScan() {
    return reads <= SHORT_SCAN;
  }

  byte[] array() {
    return bytes;
  }

  /// Returns the position of a record of up to [#BYTES_MAX] in the [#array].
  int read(BlobSource source, long offset, int length) throws IOException {
    boolean same = file == source.number();
    if (!same || offset < begin || offset + length > end) {
      long ahead =
          same && offset == next ? Math.clamp(4 * (end - begin), length, BYTES_MAX) : length;
      int count = (int) Math.min(ahead, source.end() - offset);
      bytes = bytes.length < count ? new byte[count] : bytes;
      file = -1;
      source.read(offset, bytes, 0, count);
      file = source.number();
      begin = offset;
      end = offset + count;
    }
    next = offset + length;
    reads++;
    return (int) (offset - begin);
  }
}
