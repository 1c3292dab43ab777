package dev.varve.kv;

import java.util.Arrays;

/// A key and its value. The caller owns the arrays.
public record Entry(byte[] key, byte[] value) {
  @Override
  public boolean equals(Object other) {
    return other instanceof Entry(byte[] otherKey, byte[] otherValue)
        && Arrays.equals(key, otherKey)
        && Arrays.equals(value, otherValue);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
  }

  /// Returns only the lengths, to keep keys and values out of logs.
  @Override
  public String toString() {
    return "Entry[key=" + key.length + " B, value=" + value.length + " B]";
  }
}
