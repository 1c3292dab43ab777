package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `real` and `double precision`, with values of the class `Double`.
final class FloatType extends DataType {
  FloatType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    if (kind() == Kind.REAL) {
      return super.modified(arguments);
    }
    return onlyModifier(arguments, "precision", 1, 53) <= 24 ? SqlType.REAL : SqlType.DOUBLE;
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return round((Number) value);
  }

  @Override
  public SqlType.Layout layout(SqlType type) {
    return SqlType.Layout.DOUBLE;
  }

  @Override
  public int compare(Object a, Object b) {
    return Values.compareDoubles((Double) a, (Double) b);
  }

  @Override
  public Object hashKey(Object value) {
    return (Double) value + 0.0;
  }

  @Override
  public long memoryBytes(Object value) {
    return 24;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return NumberText.parseFloat(text, type());
  }

  /// Reads numbers that are separated by commas and enclosed in brackets.
  static double[] parseList(String text, String open, String close) {
    expect(text.startsWith(open) && text.endsWith(close));
    return Arrays.stream(
            text.substring(1, text.length() - 1).split(",", SqlType.DIMENSIONS_MAX + 1))
        .mapToDouble(part -> NumberText.parseFloat(part, SqlType.DOUBLE))
        .toArray();
  }

  @Override
  public String text(Object value, TypeContext context) {
    return NumberText.ofFloat((Double) value, kind() == Kind.REAL, context.extraFloatDigits());
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.stored(Double.BYTES).putDouble((Double) value).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return ValueCodec.stored(bytes, offset, length).getDouble();
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeDouble((Double) value + 0.0);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    ByteBuffer out = ByteBuffer.allocate(identity().length());
    Double number = (Double) value;
    return (kind() == Kind.REAL ? out.putFloat(number.floatValue()) : out.putDouble(number))
        .array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return kind() == Kind.REAL ? in.getFloat() : in.getDouble();
  }

  @Override
  public Jdbc jdbc() {
    return kind() == Kind.REAL
        ? new Jdbc(java.sql.Types.REAL, Float.class, 9)
        : new Jdbc(java.sql.Types.DOUBLE, Double.class, 17);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isNumeric() ? Conversion.explicit((value, _) -> round((Number) value)) : null;
  }

  private double round(Number value) {
    if (value instanceof BigDecimal decimal && !Decimals.isFinite(decimal)) {
      return Decimals.toDouble(decimal);
    }
    double result = kind() == Kind.REAL ? value.floatValue() : value.doubleValue();
    if (Double.isInfinite(result) && !(value instanceof Double d && d.isInfinite())) {
      throw Casts.outOfRange(type());
    }
    return result != 0
        ? result
        : Arithmetic.unlessUnderflow(
            result,
            value instanceof BigDecimal decimal ? decimal.signum() == 0 : value.doubleValue() == 0);
  }
}
