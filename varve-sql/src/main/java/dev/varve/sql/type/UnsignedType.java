package dev.varve.sql.type;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `oid`, `xid` and `cid`: unsigned numbers of 32 bits. They have the kind and the values of
/// `bigint`, so they compare with other integers without a cast.
public final class UnsignedType extends LongType {
  public static final SqlType OID = new UnsignedType("oid", 26, 1028).type();
  public static final SqlType XID = new UnsignedType("xid", 28, 1011).type();
  public static final SqlType CID = new UnsignedType("cid", 29, 1012).type();

  private static final long MAX = 0xffff_ffffL;

  private UnsignedType(String name, int oid, int arrayOid) {
    super(SqlType.Kind.BIGINT, new Identity(name, oid, arrayOid, Integer.BYTES));
  }

  /// A negative `integer` keeps its bits. A transaction id loses its epoch.
  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    long number = (Long) value;
    if (number < Integer.MIN_VALUE || (number > MAX && !(explicit && type.isSame(XID)))) {
      throw Casts.outOfRange(type);
    }
    return number & MAX;
  }

  @Override
  public long memoryBytes(Object value) {
    return 24;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return fit(NumberText.parseInteger(text, type()), type(), false, context);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(((Long) value).intValue()).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return Integer.toUnsignedLong(in.getInt());
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.BIGINT, Long.class, 10);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return SqlType.BIGINT.definition().from(source);
  }
}
