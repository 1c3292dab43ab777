package dev.varve.sql.type.json;

import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;

/// The order of `jsonb` values, with a key for indexes and hash tables that agrees with it.
///
/// Values are ordered by their [Shape], containers next by their size, and then by their contents.
/// As in PostgreSQL, an empty array that is the whole value comes before everything.
public final class JsonbOrder {
  private JsonbOrder() {}

  public static int compare(Jsonb a, Jsonb b) {
    return isEmptyArray(a) || isEmptyArray(b)
        ? Boolean.compare(isEmptyArray(b), isEmptyArray(a))
        : compareParts(a, b);
  }

  private static boolean isEmptyArray(Jsonb value) {
    return value.shape() == Shape.ARRAY && value.size() == 0;
  }

  private static int compareParts(Jsonb a, Jsonb b) {
    if (a.shape() != b.shape()) {
      return a.shape().compareTo(b.shape());
    }
    if (a.shape().isScalar()) {
      return a.shape() == Shape.NUMBER
          ? a.number().compareTo(b.number())
          : Jsonb.compareBytes(a, b);
    }
    int order = Integer.compare(a.children(), b.children());
    for (int i = 0; order == 0 && i < a.children(); i++) {
      order = compareParts(a.child(i), b.child(i));
    }
    return order;
  }

  /// Returns bytes whose unsigned order is that of the values. No key is a prefix of another.
  public static byte[] key(Jsonb value) {
    if (isEmptyArray(value)) {
      return new byte[] {0};
    }
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    write(value, key);
    return key.toByteArray();
  }

  private static void write(Jsonb value, ByteArrayOutputStream key) {
    switch (value.shape()) {
      case NULL -> key.write(1);
      case STRING -> {
        key.write(2);
        for (int i = value.start + 1; i < value.end; i++) {
          // UTF-8 has no byte 0xff, so adding one frees zero to end the string.
          key.write(value.bytes[i] + 1);
        }
        key.write(0);
      }
      case NUMBER -> writeNumber(value.number().stripTrailingZeros(), key);
      case BOOLEAN -> key.write(value.isTrue() ? 7 : 6);
      case ARRAY, OBJECT -> {
        key.write(value.shape() == Shape.ARRAY ? 8 : 9);
        writeInt(value.size(), key);
        for (int i = 0; i < value.children(); i++) {
          write(value.child(i), key);
        }
      }
    }
  }

  private static void writeNumber(BigDecimal number, ByteArrayOutputStream key) {
    key.write(4 + number.signum());
    if (number.signum() != 0) {
      int flip = number.signum() < 0 ? -1 : 0;
      writeInt((number.precision() - number.scale()) ^ Integer.MIN_VALUE ^ flip, key);
      number.unscaledValue().abs().toString().chars().forEach(digit -> key.write(digit ^ flip));
      key.write(flip);
    }
  }

  private static void writeInt(int value, ByteArrayOutputStream key) {
    for (int shift = 24; shift >= 0; shift -= 8) {
      key.write(value >> shift);
    }
  }
}
