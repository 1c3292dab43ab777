package dev.varve.sql.type;

import dev.varve.kv.ByteSlice;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Byte strings that follow each other in one array, such as the keys or the rows of a batch.
///
/// @param offsets where each starts, and after the last where it ends
/// @param owned whether the array is the only string, and is never reused
public record ByteStrings(byte[] bytes, int[] offsets, int count, boolean owned) {
  /// Describes a buffer that may be reused.
  public ByteStrings(byte[] bytes, int[] offsets, int count) {
    this(bytes, offsets, count, false);
  }

  /// Wraps a single one.
  public static ByteStrings of(byte[] only) {
    return new ByteStrings(only, new int[] {0, only.length}, 1, true);
  }

  /// Copies a string of each item.
  public static <T> ByteStrings of(List<T> items, Function<T, byte[]> string) {
    int[] offsets = new int[items.size() + 1];
    for (int i = 0; i < items.size(); i++) {
      offsets[i + 1] = offsets[i] + string.apply(items.get(i)).length;
    }
    byte[] bytes = new byte[offsets[items.size()]];
    for (int i = 0; i < items.size(); i++) {
      System.arraycopy(
          string.apply(items.get(i)), 0, bytes, offsets[i], offsets[i + 1] - offsets[i]);
    }
    return new ByteStrings(bytes, offsets, items.size());
  }

  /// Returns the size of all together.
  public int size() {
    return offsets[count] - offsets[0];
  }

  /// Returns the size of one.
  public int length(int index) {
    return offsets[index + 1] - offsets[index];
  }

  /// Returns one as an array that the caller may keep.
  public byte[] get(int index) {
    return owned ? bytes : Arrays.copyOfRange(bytes, offsets[index], offsets[index + 1]);
  }

  /// Points a slice at one, and returns the slice.
  public ByteSlice view(int index, ByteSlice slice) {
    return slice.wrap(bytes, offsets[index], length(index));
  }
}
