package dev.varve.server.datatype;

import dev.varve.kv.Varints;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A growing sequence of changes to pages, in the stored form of a [ChangeLog]. The methods that
/// record a change return its length.
final class Edits {
  private static final int STORED = 0;
  private static final int REPLACED = 1;
  private static final int ADDED = 2;
  private static final int OVERWRITTEN = 3;
  private static final int KIND_BITS = 2;
  private static final int NUMBER_BYTES_MAX = 10;
  private static final int CAPACITY_MIN = 64;

  private byte[] bytes = Bytes.EMPTY;
  private int length;

  /// Returns an empty sequence that is likely to have enough capacity if it grows like this one.
  Edits emptyLike() {
    Edits empty = new Edits();
    empty.bytes = new byte[Math.min(bytes.length, 1024)];
    return empty;
  }

  int length() {
    return length;
  }

  /// Returns an array that starts with the edits. Appending leaves them alone.
  byte[] array() {
    return bytes;
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes, length);
  }

  /// Records that a page was written or deleted, which ends the effect of its earlier edits.
  void stored(long page) {
    number((page << KIND_BITS) | STORED);
  }

  /// Records [Page#replace].
  int replaced(long page, int from, int to, byte[][] items) {
    int start = length;
    numbers((page << KIND_BITS) | REPLACED, from, to - from);
    number(items.length);
    for (byte[] item : items) {
      string(item);
    }
    return length - start;
  }

  /// Records [Page#add].
  int added(long page, int position, long amount) {
    int start = length;
    numbers((page << KIND_BITS) | ADDED, position, Varints.zigzag(amount));
    return length - start;
  }

  /// Records [Page#overwrite].
  int overwritten(long page, int position, byte[] data) {
    int start = length;
    number((page << KIND_BITS) | OVERWRITTEN);
    number(position);
    string(data);
    return length - start;
  }

  /// Appends edits that are already encoded.
  void append(ByteBuffer edits) {
    int count = edits.remaining();
    reserve(count);
    edits.get(edits.position(), bytes, length, count);
    length += count;
  }

  private void string(byte[] data) {
    number(data.length);
    reserve(data.length);
    System.arraycopy(data, 0, bytes, length, data.length);
    length += data.length;
  }

  private void number(long value) {
    reserve(NUMBER_BYTES_MAX);
    length = Varints.write(bytes, length, value);
  }

  private void numbers(long first, long second, long third) {
    reserve(3 * NUMBER_BYTES_MAX);
    length =
        Varints.write(
            bytes, Varints.write(bytes, Varints.write(bytes, length, first), second), third);
  }

  private void reserve(int count) {
    if (length + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length + count, Math.max(CAPACITY_MIN, 2 * length)));
    }
  }

  /// Decodes edits one after another.
  static final class Reader {
    private static final byte[][] NO_ITEMS = {};

    private final ByteBuffer in;
    private int start;
    private long page;
    private int kind;
    private int position;
    private long amount;
    private byte[][] items = NO_ITEMS;

    Reader(ByteBuffer edits) {
      in = edits.duplicate();
    }

    /// Moves to the next edit and returns whether there is one.
    boolean next() {
      if (!in.hasRemaining()) {
        return false;
      }
      start = in.position();
      long head = number();
      page = head >>> KIND_BITS;
      kind = (int) head & ((1 << KIND_BITS) - 1);
      position = kind == STORED ? 0 : (int) number();
      amount = kind == REPLACED || kind == ADDED ? number() : 0;
      int count = kind == REPLACED ? count() : kind == OVERWRITTEN ? 1 : 0;
      items = count == 0 ? NO_ITEMS : new byte[count][];
      for (int i = 0; i < count; i++) {
        items[i] = new byte[count()];
        in.get(items[i]);
      }
      return true;
    }

    long page() {
      return page;
    }

    /// Returns whether the edit is one of [Edits#stored].
    boolean isStored() {
      return kind == STORED;
    }

    ByteBuffer encoded() {
      return in.slice(start, in.position() - start);
    }

    void applyTo(Page target) {
      switch (kind) {
        case REPLACED -> target.replace(position, position + (int) amount, items);
        case ADDED -> target.add(position, Varints.unzigzag(amount));
        case OVERWRITTEN -> target.overwrite(position, items[0]);
        default -> throw corrupt();
      }
    }

    private int count() {
      long count = number();
      if (count < 0 || count > in.remaining()) {
        throw corrupt();
      }
      return (int) count;
    }

    private long number() {
      try {
        return Varints.get(in);
      } catch (BufferUnderflowException _) {
        throw corrupt();
      }
    }

    private IllegalStateException corrupt() {
      return new IllegalStateException("a value's change log has an invalid edit at byte " + start);
    }
  }
}
