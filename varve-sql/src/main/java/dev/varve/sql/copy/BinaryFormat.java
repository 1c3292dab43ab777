package dev.varve.sql.copy;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TypeContext;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;

/// Converts values from and to PostgreSQL's binary format.
public final class BinaryFormat {
  private BinaryFormat() {}

  /// Encodes a value of exactly this type.
  public static byte[] encode(Object value, SqlType type, TypeContext context) {
    return type.definition().send(value, type, context);
  }

  /// Decodes a value, without applying the modifiers of its type.
  public static Object decode(
      byte[] bytes, int offset, int length, PgType type, TypeContext context) {
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
    try {
      if (type.length() < 0 || type.length() == length || hasOtherLengths(type.type())) {
        Object value = read(in, type, context);
        if (!in.hasRemaining()) {
          return value instanceof String text ? Strict.withoutZero(text) : value;
        }
      }
      throw invalid(type);
    } catch (BufferUnderflowException
        | IllegalArgumentException
        | ArithmeticException
        | DateTimeException _) {
      throw invalid(type);
    }
  }

  /// Names and enums have a fixed length in the catalog, but travel as text. A point may lack its
  /// height.
  private static boolean hasOtherLengths(SqlType type) {
    return type.definition() instanceof EnumType
        || type.kind() == SqlType.Kind.POINT
        || type.definition().identity().name().equals("name");
  }

  private static Object read(ByteBuffer in, PgType type, TypeContext context) {

    if (type.type().equals(SqlType.JSON) && type.typeName().equals("jsonb") && in.get() != 1) {
      throw invalid(type);
    }
    return type.type().definition().receive(in, context);
  }

  private static SqlException invalid(PgType type) {
    return new SqlException(
        SqlState.INVALID_BINARY_REPRESENTATION,
        "invalid or unsupported binary value of type " + type.typeName());
  }
}
