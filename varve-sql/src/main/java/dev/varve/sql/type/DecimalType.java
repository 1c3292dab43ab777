package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.time.DateTimeText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `numeric`, with values of the class `BigDecimal`. Up to 18 declared digits are held unboxed.
final class DecimalType extends DataType {
  // The signs of the binary form.
  private static final int NEGATIVE = 0x4000;
  private static final int NAN = 0xc000;
  private static final int INFINITY = 0xd000;
  private static final int MINUS_INFINITY = 0xf000;

  /// The stored scale of NaN and the infinities, which are told apart by their digits.
  private static final short STORED_SPECIAL = Short.MIN_VALUE;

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
    return type.precision() == 0
        ? -1
        : (type.precision() << 16 | (type.scale() & 0x7ff)) + Integer.BYTES;
  }

  @Override
  public SqlType withModifier(int modifier) {
    int size = modifier - Integer.BYTES;
    return type().with(size >> 16, ((size & 0x7ff) ^ 0x400) - 0x400);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    BigDecimal bounded = Decimals.bounded((BigDecimal) value);
    return type.precision() == 0 ? bounded : Decimals.fit(bounded, type.precision(), type.scale());
  }

  @Override
  public SqlType.Layout layout(SqlType type) {
    return type.precision() > 0 && type.precision() <= 18 && type.scale() >= 0 && type.scale() <= 18
        ? SqlType.Layout.LONG
        : SqlType.Layout.OBJECT;
  }

  @Override
  public long toLong(Object value, SqlType type) {
    BigDecimal number = (BigDecimal) value;
    return Decimals.isFinite(number)
        ? number.movePointRight(type.scale()).longValueExact()
        : Decimals.UNBOXED_NAN;
  }

  @Override
  public Object fromLong(long value, SqlType type) {
    return value == Decimals.UNBOXED_NAN ? Decimals.NAN : BigDecimal.valueOf(value, type.scale());
  }

  @Override
  public int compare(Object a, Object b) {
    return ((BigDecimal) a).compareTo((BigDecimal) b);
  }

  @Override
  public Object hashKey(Object value) {
    return Decimals.trim((BigDecimal) value);
  }

  @Override
  public long memoryBytes(Object value) {
    int digits = ((BigDecimal) value).precision();
    return digits <= 18 ? Decimals.SHORT_BYTES : 104 + digits / 2;
  }

  @Override
  public long size(Object value) {
    return Decimals.isLong(value) ? ((BigDecimal) value).precision() / 2 : 0;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return NumberText.parseDecimal(text);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return Decimals.toText((BigDecimal) value);
  }

  @Override
  public byte[] toBytes(Object value) {
    BigDecimal number = (BigDecimal) value;
    byte[] digits = number.unscaledValue().toByteArray();
    short scale = Decimals.isFinite(number) ? (short) number.scale() : STORED_SPECIAL;
    return ValueCodec.stored(2 + digits.length).putShort(scale).put(digits).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    short scale = ValueCodec.stored(bytes, offset, length).getShort();
    return new BigDecimal(
        new BigInteger(bytes, offset + 2, length - 2),
        scale == STORED_SPECIAL ? Decimals.NAN.scale() : scale);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    BigDecimal number = (BigDecimal) value;
    if (Decimals.isLong(number)) {
      // Dividing away the zeros one by one would take seconds.
      String digits = number.unscaledValue().toString();
      int end = digits.length();
      while (digits.charAt(end - 1) == '0') {
        end--;
      }
      number =
          new BigDecimal(
              new BigInteger(digits.substring(0, end)), number.scale() - (digits.length() - end));
    }
    key.writeDecimal(number);
  }

  /// A number is its digits in base 10,000, the exponent of the first, a sign and a scale.
  @Override
  public byte[] send(Object number, SqlType type, TypeContext context) {
    BigDecimal value = (BigDecimal) number;
    if (!Decimals.isFinite(value)) {
      int sign = Decimals.isNaN(value) ? NAN : value.signum() > 0 ? INFINITY : MINUS_INFINITY;
      return ByteBuffer.allocate(8).putInt(0).putShort((short) sign).array();
    }
    int fractionGroups = Math.ceilDiv(value.scale(), 4);
    String digits = value.abs().movePointRight(4 * fractionGroups).toBigInteger().toString();
    digits = "0".repeat(Math.floorMod(-digits.length(), 4)) + digits;
    int count = digits.length() / 4;
    while (count > 0 && digits.startsWith("0000", 4 * count - 4)) {
      count--;
    }
    ByteBuffer out = ByteBuffer.allocate(8 + 2 * count);
    out.putShort((short) count)
        .putShort((short) Decimals.group(value))
        .putShort((short) (value.signum() < 0 ? NEGATIVE : 0))
        .putShort((short) value.scale());
    for (int i = 0; i < count; i++) {
      out.putShort((short) Integer.parseInt(digits, 4 * i, 4 * i + 4, 10));
    }
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getChar();
    int weight = in.getShort();
    int sign = in.getChar();
    int scale = in.getChar();
    if (sign == NAN || sign == INFINITY || sign == MINUS_INFINITY) {
      return sign == NAN
          ? Decimals.NAN
          : sign == INFINITY ? Decimals.INFINITY : Decimals.MINUS_INFINITY;
    }
    expect((sign == 0 || sign == NEGATIVE) && scale <= Decimals.SCALE_MAX);
    BigDecimal digits = count <= 4 ? fewGroups(in, count) : manyGroups(in, count);
    BigDecimal value =
        (sign == 0 ? digits : digits.negate()).scaleByPowerOfTen(4 * (weight + 1 - count));
    return Decimals.bounded(value.setScale(scale, RoundingMode.HALF_UP));
  }

  private static BigDecimal fewGroups(ByteBuffer in, int count) {
    long digits = 0;
    for (int i = 0; i < count; i++) {
      digits = 10_000 * digits + group(in);
    }
    return BigDecimal.valueOf(digits);
  }

  private static BigDecimal manyGroups(ByteBuffer in, int count) {
    StringBuilder digits = new StringBuilder();
    for (int i = 0; i < count; i++) {
      DateTimeText.pad(digits, group(in), 4);
    }
    return new BigDecimal(digits.toString());
  }

  private static int group(ByteBuffer in) {
    int group = in.getChar();
    expect(group < 10_000);
    return group;
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.NUMERIC, BigDecimal.class, SqlType.DIGITS_MAX);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.isFloat()) {
      int digits = source.kind() == Kind.REAL ? 6 : 15;
      return Conversion.explicit((value, _) -> Decimals.of((Double) value, digits));
    }
    return source.isNumeric()
        ? Conversion.explicit((value, _) -> Casts.decimal((Number) value))
        : null;
  }
}
