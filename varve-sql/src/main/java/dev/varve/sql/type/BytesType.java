package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// `bytea`, with values of the class `byte[]`.
final class BytesType extends DataType {
  BytesType() {
    super(
        Kind.BYTES,
        new Identity("bytea", 17, 1001, -1),
        "bytea",
        "bytes",
        "blob",
        "binary",
        "varbinary");
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(onlyModifier(arguments, "length", 1, SqlType.VALUE_BYTES_MAX), 0);
  }

  @Override
  public int modifier(SqlType type) {
    return -1;
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    if (type.precision() > 0 && size(value) > type.precision()) {
      throw Casts.tooLong(type);
    }
    return value;
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap((byte[]) value);
  }

  @Override
  public long memoryBytes(Object value) {
    return 24 + size(value);
  }

  @Override
  public long size(Object value) {
    return ((byte[]) value).length;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return ByteText.parse(text);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return context.escapesBytes()
        ? ByteText.toEscaped((byte[]) value, true)
        : "\\x" + HexFormat.of().formatHex((byte[]) value);
  }

  @Override
  public byte[] toBytes(Object value) {
    return (byte[]) value;
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return (byte[]) value;
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.VARBINARY, byte[].class, SqlType.VALUE_BYTES_MAX);
  }
}
