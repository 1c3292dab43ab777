package dev.varve.server.datatype;

import java.util.Arrays;

/// An array of byte strings in its stored form: a tag byte, the count, the end offset of each item,
/// then the items. It is immutable unless it is a [Page].
public sealed class Packed permits Page {
  private static final int HEADER = 5;

  static final Packed EMPTY = new Packed(new byte[HEADER]);

  /// A page's array may be longer than its content.
  byte[] bytes;

  public Packed(byte[] bytes) {
    this(bytes, true);
  }

  public Packed(byte[] bytes, boolean checked) {
    assert !checked || bytes.length == encodedLength(bytes)
        : "an array of " + encodedLength(bytes) + " bytes has " + bytes.length;
    this.bytes = bytes;
  }

  public byte[] bytes() {
    return bytes;
  }

  private static int encodedLength(byte[] bytes) {
    int data = HEADER + Integer.BYTES * Bytes.intAt(bytes, 1);
    return data == HEADER ? data : data + Bytes.intAt(bytes, data - Integer.BYTES);
  }

  public static Packed of(int tag, byte[]... items) {
    int data = HEADER + Integer.BYTES * items.length;
    int length = data;
    for (byte[] item : items) {
      length += item.length;
    }
    byte[] bytes = new byte[length];
    bytes[0] = (byte) tag;
    Bytes.putInt(bytes, 1, items.length);
    for (int i = 0, end = 0; i < items.length; i++) {
      System.arraycopy(items[i], 0, bytes, data + end, items[i].length);
      end += items[i].length;
      Bytes.putInt(bytes, HEADER + Integer.BYTES * i, end);
    }
    return new Packed(bytes);
  }

  int tag() {
    return bytes[0];
  }

  int size() {
    return Bytes.intAt(bytes, 1);
  }

  /// Returns the position of an item in [#bytes]; for index [#size], the length.
  int start(int index) {
    return HEADER + Integer.BYTES * size() + offset(index);
  }

  private int offset(int index) {
    return index == 0 ? 0 : Bytes.intAt(bytes, HEADER + Integer.BYTES * (index - 1));
  }

  public byte[] get(int index) {
    return Arrays.copyOfRange(bytes, start(index), start(index + 1));
  }

  public byte[][] items() {
    byte[][] items = new byte[size()][];
    Arrays.setAll(items, this::get);
    return items;
  }

  public long longAt(int index, int offset) {
    return Bytes.longAt(bytes, start(index) + offset);
  }

  /// Compares an item, without its first `skip` bytes, with `other`.
  int compare(int index, int skip, byte[] other) {
    return Arrays.compareUnsigned(
        bytes, start(index) + skip, start(index + 1), other, 0, other.length);
  }

  /// Returns the first index from `first` on whose item, without its first `skip` bytes, is greater
  /// than `value`, or also equal if `inclusive`. Those items are sorted.
  int search(int first, int skip, byte[] value, boolean inclusive) {
    int data = HEADER + Integer.BYTES * size();
    long head = head(value, 0, value.length);
    int low = first;
    for (int high = size(); low < high; ) {
      int middle = (low + high) >>> 1;
      int from = data + offset(middle) + skip;
      int to = data + offset(middle + 1);
      int order = Long.compareUnsigned(head(bytes, from, to), head);
      if (order == 0) {
        order = Arrays.compareUnsigned(bytes, from, to, value, 0, value.length);
      }
      boolean before = order < (inclusive ? 0 : 1);
      low = before ? middle + 1 : low;
      high = before ? high : middle;
    }
    return low;
  }

  /// Returns the first eight bytes of a range, padded with zeros.
  private static long head(byte[] array, int from, int to) {
    long word =
        from + Long.BYTES <= array.length
            ? Bytes.longAt(array, from)
            : Bytes.longAt(Arrays.copyOfRange(array, from, from + Long.BYTES), 0);
    // Two shifts, because one of 64 bits would have no effect.
    int half = 4 * Math.min(to - from, Long.BYTES);
    return word & ~(-1L >>> half >>> half);
  }

  /// Returns a copy in which `items` replace the items from `from` up to, but excluding, `to`.
  Packed splice(int from, int to, byte[]... items) {
    byte[] copy = new byte[splicedLength(from, to, items)];
    spliceInto(copy, from, to, items);
    return new Packed(copy);
  }

  int splicedLength(int from, int to, byte[][] items) {
    return start(size()) + Integer.BYTES * (items.length - (to - from)) + growth(from, to, items);
  }

  private int growth(int from, int to, byte[][] items) {
    int growth = offset(from) - offset(to);
    for (byte[] item : items) {
      growth += item.length;
    }
    return growth;
  }

  /// Writes the result of [#splice] to `target`, which may be this object's own array.
  void spliceInto(byte[] target, int from, int to, byte[][] items) {
    int added = items.length - (to - from);
    int newSize = size() + added;
    int growth = growth(from, to, items);
    int end = offset(from);
    // Two regions move: the later offsets with the earlier items, and the later items.
    int middle = HEADER + Integer.BYTES * to;
    int middleLength = start(from) - middle;
    int rest = start(to);
    int restLength = start(size()) - rest;
    int shift = Integer.BYTES * added;
    int slot = HEADER + Integer.BYTES * from;
    if (target != bytes) {
      System.arraycopy(bytes, 0, target, 0, slot);
    }
    if (shift <= 0) {
      System.arraycopy(bytes, middle, target, middle + shift, middleLength);
    }
    System.arraycopy(bytes, rest, target, rest + shift + growth, restLength);
    if (shift > 0) {
      System.arraycopy(bytes, middle, target, middle + shift, middleLength);
    }
    Bytes.putInt(target, 1, newSize);
    int data = HEADER + Integer.BYTES * newSize;
    for (byte[] item : items) {
      System.arraycopy(item, 0, target, data + end, item.length);
      end += item.length;
      Bytes.putInt(target, slot, end);
      slot += Integer.BYTES;
    }
    for (; slot < data; slot += Integer.BYTES) {
      Bytes.putInt(target, slot, Bytes.intAt(target, slot) + growth);
    }
  }
}
