package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;

/// `uuid`, with values of the class `UUID`.
final class UuidType extends DataType {
  UuidType() {
    super(Kind.UUID, new Identity("uuid", 2950, 2951, 16));
  }

  @Override
  public int compare(Object a, Object b) {
    UUID x = (UUID) a;
    UUID y = (UUID) b;
    int high = Long.compareUnsigned(x.getMostSignificantBits(), y.getMostSignificantBits());
    return high != 0
        ? high
        : Long.compareUnsigned(x.getLeastSignificantBits(), y.getLeastSignificantBits());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String hex = text.strip().replace("-", "");
    if (hex.startsWith("{") && hex.endsWith("}")) {
      hex = hex.substring(1, hex.length() - 1);
    }
    expect(hex.length() == 32);
    expect(isCanonical(text) || !Strict.isOn() || text.matches("\\{?(\\w{4}-?){7}\\w{4}}?"));
    return new UUID(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }

  @Override
  public byte[] toBytes(Object value) {
    return write(ValueCodec.stored(16), (UUID) value).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return receive(ValueCodec.stored(bytes, offset, length), TypeContext.DEFAULT);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeUuid((UUID) value);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return write(ByteBuffer.allocate(16), (UUID) value).array();
  }

  private static ByteBuffer write(ByteBuffer out, UUID id) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return new UUID(in.getLong(), in.getLong());
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, UUID.class, 36);
  }

  private static boolean isCanonical(String text) {
    return text.length() == 36
        && text.charAt(8) == '-'
        && text.charAt(13) == '-'
        && text.charAt(18) == '-'
        && text.charAt(23) == '-';
  }
}
