package dev.varve.sql.type;

import dev.varve.sql.identity.Identity;

/// `void` and `refcursor`, which routines return. Their values are strings.
public final class RoutineType extends DataType {
  /// The result of a function that returns nothing. Its only value is the empty string.
  public static final SqlType VOID = new RoutineType(new Identity("void", 2278, 0, 4)).type();

  /// The name of a cursor.
  public static final SqlType REFCURSOR =
      new RoutineType(new Identity("refcursor", 1790, 2201, -1)).type();

  private RoutineType(Identity identity) {
    super(identity);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return identity().length() < 0 ? text : "";
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8((String) value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, java.nio.charset.StandardCharsets.UTF_8);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, String.class, 0);
  }
}
