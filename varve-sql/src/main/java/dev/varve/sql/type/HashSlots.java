package dev.varve.sql.type;

import java.math.BigDecimal;
import java.util.zip.CRC32C;

/// Maps the values of a distribution column to the slots of a cluster. Rows are placed by this, so
/// the results must never change.
public final class HashSlots {
  /// The number of slots.
  public static final int COUNT = 16_384;

  private HashSlots() {}

  /// Returns whether values of a type have slots.
  public static boolean accepts(SqlType type) {
    return isExact(type)
        || type.isDateTime()
        || type.isSame(CharType.CHAR)
        || type.isSame(SqlType.TEXT)
        || type.isSame(SqlType.UUID)
        || type.isSame(SqlType.BYTES);
  }

  /// Returns whether equal values of two types have the same slot.
  public static boolean agree(SqlType a, SqlType b) {
    return accepts(a) && (a.isSame(b) || (isExact(a) && isExact(b)));
  }

  private static boolean isExact(SqlType type) {
    return type.isInteger() || type.kind() == SqlType.Kind.DECIMAL;
  }

  /// Returns the slot of a value.
  public static int of(Object value) {
    SqlType type = Values.typeOf(value);
    if (!accepts(type)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "values of type " + type + " have no slot");
    }
    if (value instanceof BigDecimal number) {
      return of(canonical(number));
    }
    if (type.isSame(CharType.CHAR)) {
      return of(Values.hashKey(value));
    }
    CRC32C crc = new CRC32C();
    crc.update(
        type.layout() == SqlType.Layout.LONG
            ? ValueCodec.stored(Long.BYTES).putLong(type.toLong(value)).array()
            : ValueCodec.toBytes(value));
    // A CRC is linear, so its low bits alone would spread some series of keys unevenly.
    return (int) ((crc.getValue() * 0x9E3779B97F4A7C15L) >>> 50);
  }

  /// Returns the same integer or text for equal numbers of any scale.
  private static Object canonical(BigDecimal number) {
    if (!Decimals.isFinite(number)) {
      return Values.toText(number);
    }
    BigDecimal least = number.stripTrailingZeros();
    boolean fits =
        least.scale() <= 0
            && least.precision() - least.scale() <= 19
            && least.toBigInteger().bitLength() < Long.SIZE;
    return fits ? (Object) least.longValue() : least.unscaledValue() + "e" + -least.scale();
  }
}
