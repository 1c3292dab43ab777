package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A transaction id with its epoch, which is unsigned.
public record FullXid(long id) implements Datum {
  /// The type `xid8`. It converts to `bigint` implicitly, and applications receive a number.
  public static final SqlType TYPE = new Type().type();

  @Override
  public SqlType type() {
    return TYPE;
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(id);
  }

  /// Returns the id, or the greatest `long` for one beyond that.
  public long saturated() {
    return id < 0 ? Long.MAX_VALUE : id;
  }

  private static final class Type extends DataType {
    Type() {
      super(new Identity("xid8", 5069, 271, Long.BYTES));
    }

    private static long id(Object value) {
      return value instanceof FullXid own ? own.id : ((Number) value).longValue();
    }

    @Override
    public Object parse(String text, TypeContext context) {
      String digits = text.strip();
      return new FullXid(
          digits.matches("\\d{19,20}")
              ? Long.parseUnsignedLong(digits)
              : NumberText.parseInteger(text, SqlType.BIGINT));
    }

    @Override
    public Object export(Object value, TypeContext context) {
      return id(value) < 0 ? new BigDecimal(value.toString()) : (Object) id(value);
    }

    @Override
    public Jdbc jdbc() {
      return SqlType.BIGINT.definition().jdbc();
    }

    @Override
    public int compare(Object a, Object b) {
      return Long.compareUnsigned(id(a), id(b));
    }

    @Override
    public void writeKey(KeyWriter key, Object value) {
      key.writeLong(id(value) ^ Long.MIN_VALUE);
    }

    @Override
    public byte[] toBytes(Object value) {
      return ByteBuffer.allocate(Long.BYTES).putLong(id(value)).array();
    }

    @Override
    public Object fromBytes(byte[] bytes, int offset, int length) {
      return new FullXid(ByteBuffer.wrap(bytes, offset, length).getLong());
    }

    @Override
    public byte[] send(Object value, SqlType type, TypeContext context) {
      return toBytes(value);
    }

    @Override
    public Object receive(ByteBuffer in, TypeContext context) {
      return new FullXid(in.getLong());
    }

    @Override
    public @Nullable SqlType commonWith(SqlType other) {
      return other.isInteger() ? SqlType.BIGINT : null;
    }

    @Override
    public @Nullable Conversion from(SqlType source) {
      return source.isInteger() ? Conversion.explicit((value, _) -> new FullXid(id(value))) : null;
    }

    @Override
    public @Nullable Conversion to(SqlType target) {
      if (target.isSame(UnsignedType.XID)) {
        return Conversion.explicit((value, _) -> id(value) & 0xFFFF_FFFFL);
      }
      return target.isNumeric()
          ? new Conversion(
              target.isSame(SqlType.BIGINT) || !target.isInteger(),
              (value, context) -> Casts.convert(export(value, context), target))
          : null;
    }
  }
}
