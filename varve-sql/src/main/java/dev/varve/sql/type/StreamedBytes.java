package dev.varve.sql.type;

import java.util.Arrays;
import java.util.function.Consumer;

/// A `bytea` value that is read from disk a piece at a time. It stands in for a `byte[]` only where
/// its reader has asked for that. The static methods take either form.
///
/// @threads safe
/// @lifetime that of its statement or portal
public abstract class StreamedBytes {
  /// The size of each piece but the last. It is part of the stored format. Each piece costs its
  /// B+Tree some memory, so they are large, and this size leaves space for the headers of their
  /// slabs.
  public static final int PIECE_BYTES = 1023 << 10;

  private final int length;

  protected StreamedBytes(int length) {
    this.length = length;
  }

  /// Returns a range that lies within one piece, in an array that the caller must not change.
  protected abstract byte[] read(int from, int count);

  /// Returns the number of bytes of a value.
  public static int length(Object value) {
    return value instanceof StreamedBytes streamed ? streamed.length : ((byte[]) value).length;
  }

  /// Returns a copy of a range of a value.
  public static byte[] range(Object value, int from, int count) {
    if (!(value instanceof StreamedBytes streamed)) {
      return Arrays.copyOfRange((byte[]) value, from, from + count);
    }
    byte[] copy = new byte[count];
    for (int done = 0; done < count; ) {
      int part = Math.min(count - done, PIECE_BYTES - (from + done) % PIECE_BYTES);
      System.arraycopy(streamed.read(from + done, part), 0, copy, done, part);
      done += part;
    }
    return copy;
  }

  /// Returns all of a value. An array is not copied.
  public static byte[] whole(Object value) {
    return value instanceof byte[] bytes ? bytes : range(value, 0, length(value));
  }

  /// Returns the number of pieces of a value.
  public static int pieces(Object value) {
    return Math.ceilDiv(length(value), PIECE_BYTES);
  }

  /// Returns one piece of a value, which the caller must not change.
  public static byte[] piece(Object value, int index) {
    int from = index * PIECE_BYTES;
    int count = Math.min(PIECE_BYTES, length(value) - from);
    return value instanceof StreamedBytes streamed
        ? streamed.read(from, count)
        : range(value, from, count);
  }

  /// Passes on a value's bytes in order. An array is passed as it is.
  public static void forEach(Object value, Consumer<byte[]> action) {
    if (value instanceof byte[] bytes) {
      action.accept(bytes);
      return;
    }
    for (int i = 0; i < pieces(value); i++) {
      WorkMeter.spend(PIECE_BYTES);
      action.accept(piece(value, i));
    }
  }

  /// Compares two values, and reads only as far as they agree.
  static int compare(Object a, Object b) {
    if (a instanceof byte[] x && b instanceof byte[] y) {
      return Arrays.compareUnsigned(x, y);
    }
    for (int i = 0; i < Math.min(pieces(a), pieces(b)); i++) {
      WorkMeter.spend(PIECE_BYTES);
      int order = Arrays.compareUnsigned(piece(a, i), piece(b, i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(length(a), length(b));
  }
}
