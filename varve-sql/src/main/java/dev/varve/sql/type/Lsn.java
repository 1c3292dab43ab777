package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A position in a log (LSN), which is unsigned.
public record Lsn(long position) implements Datum {
  /// The type `pg_lsn`. Rows hold its text, and applications receive that.
  public static final SqlType TYPE = new Type().type();

  /// Returns the text of a position.
  public static String text(long position) {
    return "%X/%X".formatted(position >>> Integer.SIZE, (int) position);
  }

  /// Returns null for 0, which stands for no position.
  public static @Nullable String textOrNull(long position) {
    return position == 0 ? null : text(position);
  }

  /// Reads a position, or throws. One beyond the range of `long` becomes the greatest.
  public static long parse(String text) {
    long position = ((Lsn) Casts.parse(text, TYPE, TypeContext.DEFAULT)).position;
    return position < 0 ? Long.MAX_VALUE : position;
  }

  /// Rounds a number to a position, or throws.
  public static Lsn of(BigDecimal number) {
    BigInteger whole =
        Decimals.isFinite(number) ? number.setScale(0, RoundingMode.HALF_UP).toBigInteger() : null;
    if (whole == null || whole.signum() < 0 || whole.bitLength() > Long.SIZE) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "pg_lsn out of range");
    }
    return new Lsn(whole.longValue());
  }

  /// Returns the position as a number.
  public BigDecimal number() {
    return new BigDecimal(Long.toUnsignedString(position));
  }

  @Override
  public SqlType type() {
    return TYPE;
  }

  @Override
  public String toString() {
    return text(position);
  }

  private static final class Type extends DataType {
    Type() {
      super(new Identity("pg_lsn", 3220, 3221, Long.BYTES));
    }

    @Override
    public Lsn parse(String text, TypeContext context) {
      int slash = text.indexOf('/');
      expect(slash > 0 && slash < text.length() - 1);
      return new Lsn(
          (long) HexFormat.fromHexDigits(text, 0, slash) << Integer.SIZE
              | Integer.toUnsignedLong(HexFormat.fromHexDigits(text, slash + 1, text.length())));
    }

    @Override
    public Object export(Object value, TypeContext context) {
      return value.toString();
    }

    @Override
    public int compare(Object a, Object b) {
      return Long.compareUnsigned(((Lsn) a).position, ((Lsn) b).position);
    }

    @Override
    public void writeKey(KeyWriter key, Object value) {
      key.writeLong(((Lsn) value).position ^ Long.MIN_VALUE);
    }

    @Override
    public byte[] toBytes(Object value) {
      return ValueCodec.utf8(value.toString());
    }

    @Override
    public Object fromBytes(byte[] bytes, int offset, int length) {
      return parse(new String(bytes, offset, length, UTF_8), TypeContext.DEFAULT);
    }

    @Override
    public byte[] send(Object value, SqlType type, TypeContext context) {
      return ByteBuffer.allocate(Long.BYTES)
          .putLong(parse(value.toString(), context).position)
          .array();
    }

    @Override
    public Object receive(ByteBuffer in, TypeContext context) {
      return new Lsn(in.getLong());
    }
  }
}
