package dev.varve.kv;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigDecimal;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Arrays;
import java.util.UUID;

/// Builds a key from fields so that the byte order of keys is the order of their fields, first
/// field first. [KeyReader] reads the fields back.
///
/// No field's encoding is a prefix of another value's, so [KeyRange#prefix] of the leading fields
/// selects exactly the keys with those fields. `docs/format/codecs.md` describes the bytes.
///
/// @threads one at a time
public final class KeyWriter {
  static final int TERMINATOR = 0x01;
  static final int ESCAPED_ZERO = 0xFF;
  static final int DECIMAL_ZERO = 2;

  private static final VarHandle BIG_ENDIAN =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = new byte[32];
  private int size;
  private int mask;

  /// Creates an empty key.
  public KeyWriter() {}

  /// Sets whether the following fields sort in descending order.
  public KeyWriter descending(boolean descending) {
    mask = descending ? 0xFF : 0;
    return this;
  }

  /// Appends the low eight bits, ordered as unsigned. Useful for tags and null markers.
  public KeyWriter writeByte(int value) {
    if (size == bytes.length) {
      bytes = Arrays.copyOf(bytes, size + (size >> 1));
    }
    bytes[size++] = (byte) (value ^ mask);
    return this;
  }

  /// Appends a boolean; false sorts first.
  public KeyWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  /// Appends a signed 32-bit integer.
  public KeyWriter writeInt(int value) {
    return writeUnsigned(value ^ Integer.MIN_VALUE, Integer.SIZE);
  }

  /// Appends a signed 64-bit integer.
  public KeyWriter writeLong(long value) {
    return writeUnsigned(value ^ Long.MIN_VALUE, Long.SIZE);
  }

  /// Appends a float, ordered as by [Float#compare].
  public KeyWriter writeFloat(float value) {
    int bits = Float.floatToIntBits(value);
    return writeInt(bits < 0 ? bits ^ Integer.MAX_VALUE : bits);
  }

  /// Appends a double, ordered as by [Double#compare]: -0.0 before 0.0, and NaN last.
  public KeyWriter writeDouble(double value) {
    long bits = Double.doubleToLongBits(value);
    return writeLong(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
  }

  /// Appends a decimal in numeric order. The scale is not stored: 1.50 and 1.5 are the same key.
  public KeyWriter writeDecimal(BigDecimal value) {
    writeByte(DECIMAL_ZERO + value.signum());
    if (value.signum() == 0) {
      return this;
    }
    String digits = value.stripTrailingZeros().unscaledValue().abs().toString();
    int exponent = Math.subtractExact(value.precision(), value.scale());
    int flip = value.signum() < 0 ? -1 : 0;
    writeInt(exponent ^ flip);
    for (int i = 0; i < digits.length(); i += 2) {
      int low = i + 1 < digits.length() ? digits.charAt(i + 1) - '0' : 0;
      writeByte(((digits.charAt(i) - '0') * 10 + low + 1) ^ flip);
    }
    return writeByte(flip);
  }

  /// Appends a UUID, ordered as its text. [UUID#compareTo] differs: it compares signed halves.
  public KeyWriter writeUuid(UUID value) {
    writeUnsigned(value.getMostSignificantBits(), Long.SIZE);
    return writeUnsigned(value.getLeastSignificantBits(), Long.SIZE);
  }

  /// Appends an instant with nanosecond precision.
  public KeyWriter writeInstant(Instant value) {
    return writeLong(value.getEpochSecond()).writeInt(value.getNano());
  }

  /// Appends a string, ordered by Unicode code point.
  ///
  /// @throws IllegalArgumentException if it contains an unpaired surrogate
  public KeyWriter writeString(String value) {
    return writeBytes(Codecs.STRING.encode(value));
  }

  /// Appends a byte string, in unsigned lexicographic order.
  public KeyWriter writeBytes(byte[] value) {
    for (byte each : value) {
      writeByte(each);
      if (each == 0) {
        writeByte(ESCAPED_ZERO);
      }
    }
    return writeByte(0).writeByte(TERMINATOR);
  }

  /// Returns a copy of the key.
  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /// Returns the number of bytes written.
  public int size() {
    return size;
  }

  /// Empties the key and resets the order to ascending.
  public KeyWriter clear() {
    size = 0;
    return descending(false);
  }

  private KeyWriter writeUnsigned(long value, int bits) {
    if (size + Long.BYTES > bytes.length) {
      bytes = Arrays.copyOf(bytes, size + (size >> 1) + Long.BYTES);
    }
    BIG_ENDIAN.set(bytes, size, (mask == 0 ? value : ~value) << (Long.SIZE - bits));
    size += bits / Byte.SIZE;
    return this;
  }

  boolean isDescending() {
    return mask != 0;
  }
}
