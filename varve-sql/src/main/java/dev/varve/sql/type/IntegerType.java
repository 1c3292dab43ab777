package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `smallint`, `integer` and `bigint`, with values of the class `Long`.
final class IntegerType extends LongType {
  IntegerType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    Casts.checkRange((Long) value, type);
    return value;
  }

  @Override
  public long memoryBytes(Object value) {
    return 24;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return NumberText.parseInteger(text, type());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    byte[] wide = ByteBuffer.allocate(Long.BYTES).putLong((Long) value).array();
    return Arrays.copyOfRange(wide, Long.BYTES - identity().length(), Long.BYTES);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return kind() == Kind.BIGINT
        ? in.getLong()
        : kind() == Kind.INTEGER ? in.getInt() : in.getShort();
  }

  @Override
  public Jdbc jdbc() {
    return switch (kind()) {
      case SMALLINT -> new Jdbc(java.sql.Types.SMALLINT, Integer.class, 5);
      case INTEGER -> new Jdbc(java.sql.Types.INTEGER, Integer.class, 10);
      default -> new Jdbc(java.sql.Types.BIGINT, Long.class, 19);
    };
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.kind() == Kind.BOOLEAN) {
      return Conversion.explicit((value, _) -> (Boolean) value ? 1L : 0L);
    }
    return source.isNumeric() ? Conversion.explicit((value, _) -> round(value)) : null;
  }

  private long round(Object value) {
    if (value instanceof Long number) {
      return number;
    }
    if (value instanceof Double d) {
      if (d >= -0x1p63 && d < 0x1p63) {
        return (long) Math.rint(d);
      }
      throw Casts.outOfRange(type());
    }
    if (!Decimals.isFinite((BigDecimal) value)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot convert " + Values.toText(value) + " to " + type());
    }
    try {
      return ((BigDecimal) value).setScale(0, RoundingMode.HALF_UP).longValueExact();
    } catch (ArithmeticException _) {
      throw Casts.outOfRange(type());
    }
  }
}
