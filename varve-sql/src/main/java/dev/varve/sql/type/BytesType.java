package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// `bytea`, with values of the class `byte[]` or [StreamedBytes].
final class BytesType extends DataType {
  /// The heap that a streamed value takes.
  private static final int STREAMED_BYTES = 48;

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
    if (type.precision() > 0 && StreamedBytes.length(value) > type.precision()) {
      throw Casts.tooLong(type);
    }
    return value;
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap(toBytes(value));
  }

  @Override
  public int compare(Object a, Object b) {
    return StreamedBytes.compare(a, b);
  }

  @Override
  public long memoryBytes(Object value) {
    return 24 + size(value);
  }

  @Override
  public long size(Object value) {
    return value instanceof byte[] bytes ? bytes.length : STREAMED_BYTES;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return ByteText.parse(text);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return context.escapesBytes()
        ? ByteText.toEscaped(toBytes(value), true)
        : "\\x" + HexFormat.of().formatHex(toBytes(value));
  }

  @Override
  public byte[] toBytes(Object value) {
    return StreamedBytes.whole(value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return toBytes(value);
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
