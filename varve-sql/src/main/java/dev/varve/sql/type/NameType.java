package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `name` and `"char"`, the short strings of PostgreSQL's catalogs. Their values are strings, and
/// longer input is cut off.
public final class NameType extends DataType {
  /// At most 63 bytes of UTF-8.
  public static final SqlType NAME =
      new NameType(new Identity("name", 19, 1003, 64), "name").type();

  /// One byte, which is written as an octal escape unless it is ASCII.
  public static final SqlType BYTE =
      new NameType(new Identity("char", 18, 1002, 1), "\"char\"").type();

  private NameType(Identity identity, String name) {
    super(identity, name);
  }

  private boolean isByte() {
    return identity().length() == 1;
  }

  private static String ofByte(int value) {
    return value == 0
        ? ""
        : value > 0 ? Character.toString(value) : "\\" + Integer.toOctalString(value & 0xff);
  }

  private static byte toByte(String text) {
    return text.matches("\\\\[0-3][0-7][0-7]")
        ? (byte) Integer.parseInt(text.substring(1), 8)
        : text.isEmpty() ? 0 : Character.toString(text.codePointAt(0)).getBytes(UTF_8)[0];
  }

  @Override
  public Object parse(String text, TypeContext context) {
    if (isByte()) {
      return ofByte(toByte(text));
    }
    byte[] bytes = text.getBytes(UTF_8);
    int end = Math.min(bytes.length, identity().length() - 1);
    while (end < bytes.length && (bytes[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, UTF_8);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8((String) value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, UTF_8);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return isByte()
        ? new byte[] {toByte((String) value)}
        : ClientText.send(toBytes(value), context);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return isByte() ? ofByte(in.get()) : super.receive(in, context);
  }

  @Override
  public Jdbc jdbc() {
    return isByte()
        ? new Jdbc(java.sql.Types.CHAR, String.class, 1)
        : new Jdbc(java.sql.Types.VARCHAR, String.class, identity().length() - 1);
  }

  @Override
  public Conversion from(SqlType source) {
    if (isByte() && source.isInteger()) {
      return Conversion.explicit(
          (value, _) -> {
            if ((Long) value != ((Long) value).byteValue()) {
              throw Casts.outOfRange(BYTE);
            }
            return ofByte(((Long) value).intValue());
          });
    }
    return TextType.viaText(source, type());
  }

  @Override
  public Conversion to(SqlType target) {
    return isByte() && target.isInteger()
        ? Conversion.explicit((value, _) -> (long) toByte((String) value))
        : TextType.viaText(type(), target);
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.definition() instanceof NameType || other.isSame(CharType.CHAR)
        ? SqlType.TEXT
        : null;
  }
}
