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

  /// The state under which a [LiveValue] last tracked this object. It may have been stored since.
  LiveValue.@Nullable Dirty dirty;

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

  /// Loads the page into the processor's cache. A search would wait for one line after the other.
  void prefetch() {
    int sum = dirty == null ? 0 : dirty.touch();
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

  /// Like [#splice], in place.
  void replace(int from, int to, byte[]... items) {
    length = splicedLength(from, to, items);
    // Most pages that are changed once are not changed again before they are stored.
    byte[] target =
        shared ? new byte[length] : length > bytes.length ? new byte[length + SPARE_BYTES] : bytes;
    spliceInto(target, from, to, items);
    bytes = target;
    shared = false;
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
