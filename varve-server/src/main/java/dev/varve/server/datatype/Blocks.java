package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The body of a long value that was written whole. Its bytes are in parts, so that the key's type,
/// expiry and length are read and changed without them.
///
/// @param covered the length when the blocks were written
/// @param split whether a partial write followed, which replaces the blocks it touches with chunks
record Blocks(int length, int covered, boolean split) {
  /// Part of the stored format.
  static final int BYTES = 32 << 10;

  private static final int BODY_BYTES = 3 * Long.BYTES;
  private static final byte[] SUFFIX = {0};

  /// Returns the body of a value with parts. A string that never had blocks stores only its length.
  static Blocks of(Entry entry) {
    byte[] record = entry.record();
    int at = entry.bodyOffset();
    int length = (int) Bytes.longAt(record, at);
    return isBody(record.length - at)
        ? new Blocks(length, (int) Bytes.longAt(record, at + 8), Bytes.longAt(record, at + 16) != 0)
        : new Blocks(length, 0, true);
  }

  private static boolean isBody(int bodyBytes) {
    return bodyBytes == BODY_BYTES;
  }

  byte[] encode() {
    return covered == 0 ? Bytes.ofLongs(length) : Bytes.ofLongs(length, covered, split ? 1 : 0);
  }

  /// Returns whether a value of this length belongs in blocks.
  static boolean suit(Storage storage, int length) {
    return storage.tuning.exceeds(Threshold.INLINE_STRING_BYTES, length);
  }

  static int count(int length) {
    return Math.ceilDiv(length, BYTES);
  }

  /// Returns the number of blocks that a new value overwrites or deletes itself, which saves a
  /// cleanup job. Returns 0 if it should get new parts.
  static int reusable(Entry entry, int newLength) {
    if (entry.isInline() || !suit(entry.storage(), newLength)) {
      return 0;
    }
    Blocks old = of(entry);
    return !old.split
            && count(old.length) <= 2 * count(newLength)
            && entry.storage().tuning.allows(Shortcut.REUSED_BLOCKS)
        ? count(old.length)
        : 0;
  }

  /// Writes a value over `reused` blocks, and returns its body.
  ///
  /// @param similar whether to read those blocks, and leave the ones that are equal
  static byte[] write(Entry entry, byte[] value, int reused, boolean similar) {
    Parts parts = entry.parts();
    if (reused == 0) {
      parts.newNumber();
    }
    for (int from = 0; from < value.length; from += BYTES) {
      int to = Math.min(from + BYTES, value.length);
      byte[] old = similar && from / BYTES < reused ? parts.get(from / BYTES, SUFFIX) : null;
      if (old == null || !Arrays.equals(old, 0, old.length, value, from, to)) {
        parts.put(from / BYTES, SUFFIX, Arrays.copyOfRange(value, from, to));
      }
    }
    for (int index = count(value.length); index < reused; index++) {
      delete(parts, index);
    }
    return new Blocks(value.length, value.length, false).encode();
  }

  /// Returns a block, or null if chunks hold its range.
  byte @Nullable [] get(Parts parts, int index) {
    return index < count(covered) ? parts.get(index, SUFFIX) : null;
  }

  /// Returns a range of a value that has no chunks.
  byte[] read(Parts parts, int from, int count) {
    byte[] bytes = new byte[count];
    for (int done = 0; done < count; ) {
      int at = from + done;
      byte[] block = requireNonNull(get(parts, at / BYTES), "missing block");
      int size = Math.min(count - done, block.length - at % BYTES);
      System.arraycopy(block, at % BYTES, bytes, done, size);
      done += size;
    }
    return bytes;
  }

  static void delete(Parts parts, int index) {
    parts.delete(index, SUFFIX);
  }

  /// Returns the bytes of the keys and values of all blocks, if none was split.
  long storedBytes() {
    return length + (long) count(length) * (Parts.PREFIX + SUFFIX.length);
  }
}
