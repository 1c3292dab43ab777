package dev.varve.lua.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An immutable string of bytes.
public final class LuaString extends HeapObject implements Comparable<LuaString> {
  /// The heap bytes of an empty string.
  public static final int OVERHEAD = 48;

  private final byte[] bytes;
  private int hash;

  /// Wraps an array that is never modified afterwards. The caller accounts for the memory.
  public LuaString(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Converts text with one character per byte. The caller accounts for the memory.
  public static LuaString of(String text) {
    return new LuaString(text.getBytes(ISO_8859_1));
  }

  /// Copies a range of bytes.
  public static LuaString copyOf(Meter meter, byte[] source, int from, int to) {
    meter.allocate((long) OVERHEAD + to - from);
    return new LuaString(Arrays.copyOfRange(source, from, to));
  }

  /// Returns the content, which must not be modified.
  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return bytes.length;
  }

  @Override
  protected long heapBytes() {
    return (long) OVERHEAD + bytes.length;
  }

  @Override
  public int compareTo(LuaString other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LuaString string && Arrays.equals(bytes, string.bytes);
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      int computed = Arrays.hashCode(bytes);
      hash = computed == 0 ? 1 : computed;
    }
    return hash;
  }

  /// Returns the content with one character per byte.
  @Override
  public String toString() {
    return new String(bytes, ISO_8859_1);
  }
}
