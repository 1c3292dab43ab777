package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;

/// A type whose values are held, ordered and stored as a `long`.
public abstract class LongType extends DataType {
  /// Creates a type of [Kind#OTHER].
  protected LongType(Identity identity, String... names) {
    super(identity, names);
  }

  public LongType(Kind kind, Identity identity, String... names) {
    super(kind, identity, names);
  }

  @Override
  public final SqlType.Layout layout(SqlType type) {
    return SqlType.Layout.LONG;
  }

  @Override
  public int compare(Object a, Object b) {
    return Long.compare(toLong(a, type()), toLong(b, type()));
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.stored(Long.BYTES).putLong(toLong(value, type())).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return fromLong(ValueCodec.stored(bytes, offset, length).getLong(), type());
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeLong(toLong(value, type()));
  }
}
