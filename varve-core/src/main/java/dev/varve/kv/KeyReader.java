package dev.varve.kv;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigDecimal;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;

/// Reads the fields that a [KeyWriter] wrote, in the same order and with the same directions. Each
/// read throws [IllegalArgumentException] if the bytes are not a field of that type.
///
/// @threads one at a time
public final class KeyReader {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] bytes;
  private int position;
  private int mask;

  /// Reads `key` from its start, without copying it.
  public KeyReader(byte[] key) {
    this(key, 0);
  }

  /// Reads `key` from `offset`, without copying it.
  public KeyReader(byte[] key, int offset) {
    this.bytes = key;
    this.position = Objects.checkIndex(offset, key.length + 1);
  }

  /// Sets whether the following fields were written in descending order.
  public KeyReader descending(boolean descending) {
    mask = descending ? 0xFF : 0;
    return this;
  }

  /// Returns the offset of the next field.
  public int position() {
    return position;
  }

  /// Returns whether unread bytes remain.
  public boolean hasRemaining() {
    return position < bytes.length;
  }

  /// Reads an unsigned byte.
  public int readByte() {
    require(hasRemaining(), "more bytes");
    return (bytes[position++] ^ mask) & 0xFF;
  }

  /// Reads a boolean.
  public boolean readBoolean() {
    int value = readByte();
    require(value <= 1, "a boolean");
    return value == 1;
  }

  /// Reads a signed 32-bit integer.
  public int readInt() {
    return (int) readUnsigned(Integer.BYTES) ^ Integer.MIN_VALUE;
  }

  /// Reads a signed 64-bit integer.
  public long readLong() {
    return readUnsigned(Long.BYTES) ^ Long.MIN_VALUE;
  }

  /// Reads a float.
  public float readFloat() {
    int bits = readInt();
    return Float.intBitsToFloat(bits < 0 ? bits ^ Integer.MAX_VALUE : bits);
  }

  /// Reads a double.
  public double readDouble() {
    long bits = readLong();
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
  }

  /// Reads a decimal, without trailing zeros.
  public BigDecimal readDecimal() {
    int sign = readByte() - KeyWriter.DECIMAL_ZERO;
    require(Math.abs(sign) <= 1, "the sign of a decimal");
    if (sign == 0) {
      return BigDecimal.ZERO;
    }
    int exponent = sign < 0 ? ~readInt() : readInt();
    int flip = sign < 0 ? 0xFF : 0;
    StringBuilder text = new StringBuilder(sign < 0 ? "-." : ".");
    for (int pair = readByte() ^ flip; pair != 0; pair = readByte() ^ flip) {
      require(pair <= 100, "decimal digits");
      text.append((pair - 1) / 10).append((pair - 1) % 10);
    }
    return new BigDecimal(text + "E" + exponent).stripTrailingZeros();
  }

  /// Reads a UUID.
  public UUID readUuid() {
    return new UUID(readUnsigned(Long.BYTES), readUnsigned(Long.BYTES));
  }

  /// Reads an instant.
  public Instant readInstant() {
    long seconds = readLong();
    int nanos = readInt();
    require(
        seconds >= Instant.MIN.getEpochSecond()
            && seconds <= Instant.MAX.getEpochSecond()
            && nanos >= 0
            && nanos < 1_000_000_000,
        "an instant");
    return Instant.ofEpochSecond(seconds, nanos);
  }

  /// Reads a string.
  public String readString() {
    return Codecs.STRING.decode(readBytes());
  }

  /// Reads a byte string.
  public byte[] readBytes() {
    int start = position;
    int length = 0;
    while (readEscaped() >= 0) {
      length++;
    }
    int end = position;
    position = start;
    byte[] value = new byte[length];
    for (int i = 0; i < length; i++) {
      value[i] = (byte) readEscaped();
    }
    position = end;
    return value;
  }

  /** Returns the next byte of a byte string, or -1 at its end. */
  private int readEscaped() {
    int value = readByte();
    if (value != 0) {
      return value;
    }
    int code = readByte();
    require(code == KeyWriter.TERMINATOR || code == KeyWriter.ESCAPED_ZERO, "an escape code");
    return code == KeyWriter.TERMINATOR ? -1 : 0;
  }

  private long readUnsigned(int count) {
    if (count == Long.BYTES && bytes.length - position >= count) {
      position += count;
      long word = (long) LONG.get(bytes, position - count);
      return mask == 0 ? word : ~word;
    }
    long value = 0;
    for (int i = 0; i < count; i++) {
      value = (value << Byte.SIZE) | readByte();
    }
    return value;
  }

  void require(boolean condition, String expected) {
    if (!condition) {
      throw new IllegalArgumentException(
          "expected "
              + expected
              + " at offset "
              + position
              + " of "
              + bytes.length
              + " bytes; was the data written with another codec?");
    }
  }

  boolean isDescending() {
    return mask != 0;
  }
}
