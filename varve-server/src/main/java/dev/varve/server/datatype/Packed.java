package dev.varve.server.datatype;

import java.util.Arrays;
import java.util.List;

/// An immutable array of byte strings in its stored form: a tag byte, the count, the end offset of
/// each item, then the items.
record Packed(byte[] bytes) {
  private static final int HEADER = 5;

  static final Packed EMPTY = new Packed(new byte[HEADER]);

  Packed {
    assert bytes.length == encodedLength(bytes)
        : "an array of " + encodedLength(bytes) + " bytes has " + bytes.length;
  }

  private static int encodedLength(byte[] bytes) {
    int data = HEADER + Integer.BYTES * Bytes.intAt(bytes, 1);
    return data == HEADER ? data : data + Bytes.intAt(bytes, data - Integer.BYTES);
  }

  static Packed of(int tag, byte[]... items) {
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

  byte[] get(int index) {
    return Arrays.copyOfRange(bytes, start(index), start(index + 1));
  }

  byte[][] items() {
    byte[][] items = new byte[size()][];
    Arrays.setAll(items, this::get);
    return items;
  }

  long longAt(int index, int offset) {
    return Bytes.longAt(bytes, start(index) + offset);
  }

  /// Compares an item, without its first `skip` bytes, with `other`.
  int compare(int index, int skip, byte[] other) {
    return Arrays.compareUnsigned(
        bytes, start(index) + skip, start(index + 1), other, 0, other.length);
  }

  /// Returns a copy with one number inside an item replaced.
  Packed withLong(int index, int offset, long value) {
    byte[] copy = bytes.clone();
    Bytes.putLong(copy, start(index) + offset, value);
    return new Packed(copy);
  }

  /// Returns a copy with several items inserted and removed.
  ///
  /// @param places in ascending order of position: for each of `items` the index before which it is
  ///   inserted, or the complement of its index if it is removed
  Packed edit(int[] places, List<byte[]> items) {
    int newSize = size();
    int length = offset(newSize);
    for (int i = 0; i < places.length; i++) {
      newSize += places[i] < 0 ? -1 : 1;
      length += places[i] < 0 ? -items.get(i).length : items.get(i).length;
    }
    int data = HEADER + Integer.BYTES * newSize;
    byte[] copy = new byte[data + length];
    copy[0] = bytes[0];
    Bytes.putInt(copy, 1, newSize);
    int slot = HEADER;
    int end = 0;
    int next = 0;
    for (int i = 0; i <= places.length; i++) {
      int stop = i == places.length ? size() : places[i] < 0 ? ~places[i] : places[i];
      int shift = end - offset(next);
      System.arraycopy(bytes, start(next), copy, data + end, offset(stop) - offset(next));
      end = offset(stop) + shift;
      for (; next < stop; next++, slot += Integer.BYTES) {
        Bytes.putInt(copy, slot, offset(next + 1) + shift);
      }
      if (i < places.length && places[i] < 0) {
        next++;
      } else if (i < places.length) {
        byte[] item = items.get(i);
        System.arraycopy(item, 0, copy, data + end, item.length);
        end += item.length;
        Bytes.putInt(copy, slot, end);
        slot += Integer.BYTES;
      }
    }
    return new Packed(copy);
  }

  /// Returns a copy in which `items` replace the items from `from` up to, but excluding, `to`.
  Packed splice(int from, int to, byte[]... items) {
    int oldSize = size();
    int newSize = oldSize - (to - from) + items.length;
    int growth = offset(from) - offset(to);
    for (byte[] item : items) {
      growth += item.length;
    }
    int data = HEADER + Integer.BYTES * newSize;
    byte[] copy = new byte[data + offset(oldSize) + growth];
    int slot = HEADER + Integer.BYTES * from;
    int end = offset(from);
    System.arraycopy(bytes, 0, copy, 0, slot);
    Bytes.putInt(copy, 1, newSize);
    System.arraycopy(bytes, start(0), copy, data, end);
    for (byte[] item : items) {
      System.arraycopy(item, 0, copy, data + end, item.length);
      end += item.length;
      Bytes.putInt(copy, slot, end);
      slot += Integer.BYTES;
    }
    System.arraycopy(bytes, start(to), copy, data + end, bytes.length - start(to));
    for (int i = to; i < oldSize; i++, slot += Integer.BYTES) {
      Bytes.putInt(copy, slot, offset(i + 1) + growth);
    }
    return new Packed(copy);
  }
}
