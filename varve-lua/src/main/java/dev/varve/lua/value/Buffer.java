package dev.varve.lua.value;

import java.util.Arrays;

/// Builds a string in metered memory.
public final class Buffer extends HeapObject {
  /// The longest string.
  public static final int BYTES_MAX = 1 << 30;

  private final Meter meter;
  private byte[] bytes = new byte[64];
  private int length;

  public Buffer(Meter meter) {
    this.meter = meter;
  }

  /// Returns `length` if a string can be that long.
  public static int checkLength(long length) {
    if (length > BYTES_MAX) {
      throw LuaError.of("string length overflow");
    }
    return (int) length;
  }

  public int length() {
    return length;
  }

  private void reserve(int more) {
    if (more > bytes.length - length) {
      int needed = checkLength((long) length + more);
      int capacity = (int) Math.min(BYTES_MAX, Math.max(needed, 2L * bytes.length));
      meter.allocate((long) capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, capacity);
    }
  }

  /// Appends the low byte of `value`.
  public Buffer add(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  public Buffer add(byte[] source, int from, int to) {
    reserve(to - from);
    System.arraycopy(source, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  public Buffer add(LuaString string) {
    return add(string.bytes(), 0, string.length());
  }

  /// Appends text with one character per byte.
  public Buffer add(String text) {
    reserve(text.length());
    for (int i = 0; i < text.length(); i++) {
      bytes[length++] = (byte) text.charAt(i);
    }
    return this;
  }

  /// Appends the low `width` bytes of `value`, the most significant first.
  public Buffer addBigEndian(long value, int width) {
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      add((int) (value >> shift));
    }
    return this;
  }

  public LuaString build() {
    return LuaString.copyOf(meter, bytes, 0, length);
  }

  @Override
  protected long heapBytes() {
    return bytes.length;
  }
}
