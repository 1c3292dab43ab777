package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `numeric`, with values of the class `BigDecimal`. Up to 18 declared digits are held unboxed.
final class DecimalType extends DataType {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final BigInteger BASE = BigInteger.valueOf(10_000);
  private static final int NEGATIVE = 0x4000;

  DecimalType() {
    super(Kind.DECIMAL, new Identity("numeric", 1700, 1231, -1), "numeric", "decimal", "dec");
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    if (arguments.size() > 2) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "too many modifiers for type numeric");
    }
    return SqlType.decimal(arguments.getFirst(), arguments.size() == 2 ? arguments.get(1) : 0);
  }

  @Override
  public String declaration(SqlType type) {
    return type.precision() == 0
        ? "numeric"
        : "numeric(" + type.precision() + "," + type.scale() + ")";
  }

  @Override
  public int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : (type.precision() << 16 | type.scale()) + Integer.BYTES;
  }

  @Override
  public SqlType withModifier(int modifier) {
    int size = modifier - Integer.BYTES;
    return type().with(size >> 16, size & 0xffff);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    BigDecimal bounded = Casts.bounded((BigDecimal) value);
    if (type.precision() == 0) {
      return bounded;
    }
    BigDecimal rounded = bounded.setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      throw Casts.outOfRange(type);
    }
    return rounded;
  }

  @Override
  public SqlType.Layout layout(SqlType type) {
    return type.precision() > 0 && type.precision() <= 18
        ? SqlType.Layout.LONG
        : SqlType.Layout.OBJECT;
  }

  @Override
  public long toLong(Object value, SqlType type) {
    return ((BigDecimal) value).movePointRight(type.scale()).longValueExact();
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return BigDecimal.valueOf(value, type.scale());
  }

  @Override
  public int compare(Object a, Object b) {
    return ((BigDecimal) a).compareTo((BigDecimal) b);
  }

  @Override
  public Object hashKey(Object value) {
    return ((BigDecimal) value).stripTrailingZeros();
  }

  @Override
  public long memoryBytes(Object value) {
    int digits = ((BigDecimal) value).precision();
    return digits <= 18 ? 40 : 104 + digits / 2;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Casts.bounded(new BigDecimal(number(text.strip())));
  }

  /// Returns the text if it is a decimal number.
  static String number(String text) {
    return matching(NUMBER, text);
  }

  static String matching(Pattern pattern, String text) {
    expect(text.length() <= 3 * SqlType.DIGITS_MAX && pattern.matcher(text).matches());
    return text;
  }

  @Override
  public String text(Object value, TypeContext context) {
    return ((BigDecimal) value).toPlainString();
  }

  @Override
  public byte[] toBytes(Object value) {
    BigDecimal number = (BigDecimal) value;
    byte[] digits = number.unscaledValue().toByteArray();
    return ValueCodec.stored(2 + digits.length)
        .putShort((short) number.scale())
        .put(digits)
        .array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new BigDecimal(
        new BigInteger(bytes, offset + 2, length - 2),
        ValueCodec.stored(bytes, offset, length).getShort());
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeDecimal((BigDecimal) value);
  }

  /// A number is its digits in base 10,000, the exponent of the first, a sign and a scale.
  @Override
  public byte[] send(Object number, SqlType type, TypeContext context) {
    BigDecimal value = (BigDecimal) number;
    int scale = Math.max(0, value.scale());
    int fractionDigits = Math.ceilDiv(scale, 4);
    Deque<Short> digits = new ArrayDeque<>();
    int weight = -fractionDigits - 1;
    for (BigInteger rest =
            value.abs().setScale(4 * fractionDigits, RoundingMode.UNNECESSARY).unscaledValue();
        rest.signum() > 0;
        weight++) {
      BigInteger[] parts = rest.divideAndRemainder(BASE);
      if (!digits.isEmpty() || parts[1].signum() > 0) {
        digits.addFirst(parts[1].shortValue());
      }
      rest = parts[0];
    }
    ByteBuffer out = ByteBuffer.allocate(8 + 2 * digits.size());
    out.putShort((short) digits.size())
        .putShort((short) (digits.isEmpty() ? 0 : weight))
        .putShort((short) (value.signum() < 0 ? NEGATIVE : 0))
        .putShort((short) scale);
    digits.forEach(out::putShort);
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getChar();
    int weight = in.getShort();
    int sign = in.getChar();
    int scale = in.getChar();
    expect(
        (sign == 0 || sign == NEGATIVE)
            && count <= SqlType.DIGITS_MAX
            && Math.abs(weight) <= SqlType.DIGITS_MAX);
    BigInteger digits = BigInteger.ZERO;
    for (int i = 0; i < count; i++) {
      int digit = in.getChar();
      expect(digit < 10_000);
      digits = digits.multiply(BASE).add(BigInteger.valueOf(digit));
    }
    return Casts.bounded(
        new BigDecimal(sign == 0 ? digits : digits.negate(), 4 * (count - 1 - weight))
            .setScale(Math.min(scale, SqlType.DIGITS_MAX), RoundingMode.HALF_UP));
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.NUMERIC, BigDecimal.class, SqlType.DIGITS_MAX);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isNumeric()
        ? Conversion.explicit((value, _) -> Casts.decimal((Number) value))
        : null;
  }
}
