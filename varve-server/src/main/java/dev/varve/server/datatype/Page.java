package dev.varve.server.datatype;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A tree's page or a string's chunk, which is changed in place. It copies its bytes before the
/// first change, because a table shares its arrays. Change a stored page through [Parts].
final class Page extends Packed {
  /// The number of a tree's root, which its owner stores.
  static final long ROOT = -1;

  private static final int SPARE_BYTES = 256;
  private static final int LINE_BYTES = 64;

  final long number;
  private int length;
  private boolean shared = true;

  // The rest belongs to the LiveValue in which the page is dirty.

  /// The segment of the log that has the page's first edit.
  long firstSegment;

  int loggedBytes;

  /// The heap that is counted for the page, or 0 unless it is dirty.
  int chargedBytes;

  /// Whether the page has changes that are not logged, so that the command must write it back.
  boolean unlogged;

  /// Set if this object has no content, but stands for the stored page with these edits.
  @Nullable Edits edits;

  @SuppressWarnings("UnusedVariable") // The compiler would drop loads whose results are unused.
  private int prefetched;

  Page(long number, byte[] stored) {
    super(stored, false);
    this.number = number;
    length = stored.length;
  }

  int length() {
    return length;
  }

  boolean isDirty() {
    return chargedBytes > 0;
  }

  /// Loads the page into the processor's cache. A search would wait for one line after the other.
  void prefetch() {
    int sum = 0;
    for (int at = 0; at < Math.min(length, 32 * LINE_BYTES); at += LINE_BYTES) {
      sum += bytes[at];
    }
    prefetched = sum;
  }

  /// Returns the stored form, which later changes leave alone.
  @Override
  public byte[] bytes() {
    if (length < bytes.length) {
      return Arrays.copyOf(bytes, length);
    }
    shared = true;
    return bytes;
  }

  /// Returns to an earlier result of [#bytes].
  void restore(byte[] earlier) {
    bytes = earlier;
    length = earlier.length;
    shared = true;
  }

  /// Like [#splice], in place.
  void replace(int from, int to, byte[]... items) {
    length = splicedLength(from, to, items);
    // A page without a log is usually stored before its next change.
    int spare = shared && loggedBytes == 0 ? 0 : SPARE_BYTES;
    byte[] target = shared || length > bytes.length ? new byte[length + spare] : bytes;
    spliceInto(target, from, to, items);
    if (target != bytes) {
      bytes = target;
      shared = false;
    }
    assert length == start(size()) : "an array of " + start(size()) + " bytes has " + length;
  }

  /// Adds to the number at a position.
  void add(int position, long amount) {
    Bytes.putLong(own(), position, Bytes.longAt(bytes, position) + amount);
  }

  void overwrite(int position, byte[] data) {
    System.arraycopy(data, 0, own(), position, data.length);
  }

  private byte[] own() {
    if (shared) {
      bytes = bytes.clone();
      shared = false;
    }
    return bytes;
  }
}
