package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL types that clients see or send.
public enum PgType {
  BOOL(16, 1, SqlType.BOOLEAN),
  BYTEA(17, -1, SqlType.BYTES),
  INT8(20, 8, SqlType.BIGINT),
  INT2(21, 2, SqlType.SMALLINT),
  INT4(23, 4, SqlType.INTEGER),
  TEXT(25, -1, SqlType.TEXT),
  JSON(114, -1, SqlType.JSON),
  FLOAT4(700, 4, SqlType.REAL),
  FLOAT8(701, 8, SqlType.DOUBLE),
  DATE(1082, 4, SqlType.DATE),
  TIME(1083, 8, SqlType.TIME),
  TIMESTAMP(1114, 8, SqlType.TIMESTAMP),
  TIMESTAMPTZ(1184, 8, SqlType.TIMESTAMPTZ),
  INTERVAL(1186, 16, SqlType.INTERVAL),
  NUMERIC(1700, -1, SqlType.DECIMAL),
  UUID(2950, 16, SqlType.UUID),
  /// Has pgvector's formats.
  VECTOR(16_000, -1, SqlType.VECTOR),
  /// Results never use PostgreSQL's `point`, which has no third coordinate.
  POINT3D(16_001, 24, SqlType.POINT),
  NAME(19, 64, SqlType.TEXT),
  OID(26, 4, SqlType.BIGINT),
  POINT(600, 16, SqlType.POINT),
  BPCHAR(1042, -1, SqlType.TEXT),
  VARCHAR(1043, -1, SqlType.TEXT),
  JSONB(3802, -1, SqlType.JSON);

  private static final List<PgType> ALL = List.of(values());

  /// A type modifier includes the size of a length field.
  private static final int HEADER = 4;

  private final int oid;
  private final int length;
  private final SqlType.Kind kind;

  PgType(int oid, int length, SqlType type) {
    this.oid = oid;
    this.length = length;
    this.kind = type.kind();
  }

  /// Returns the object identifier.
  public int oid() {
    return oid;
  }

  /// Returns the size of the binary format, or -1 if it varies.
  public int length() {
    return length;
  }

  /// Returns Varve's type.
  public SqlType type() {
    return SqlType.of(kind);
  }

  /// Returns the name in `pg_type`.
  public String typeName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the type with this identifier, or null.
  public static @Nullable PgType find(long oid) {
    for (PgType each : ALL) {
      if (each.oid == oid) {
        return each;
      }
    }
    return null;
  }

  /// Returns the type in which values are sent.
  public static PgType of(SqlType type) {
    if (type.kind() == SqlType.Kind.TEXT && type.precision() > 0) {
      return VARCHAR;
    }
    for (PgType each : ALL) {
      if (each.kind == type.kind()) {
        return each;
      }
    }
    return TEXT;
  }

  /// Returns the type modifier, or -1.
  public static int modifier(SqlType type) {
    return type.precision() == 0
        ? -1
        : switch (type.kind()) {
          case TEXT -> type.precision() + HEADER;
          case DECIMAL -> (type.precision() << 16 | type.scale()) + HEADER;
          case VECTOR -> type.precision();
          default -> -1;
        };
  }

  /// Returns the name as `format_type` writes it.
  public String format(long modifier) {
    String name =
        switch (this) {
          case VARCHAR -> "character varying";
          case TIME, TIMESTAMP -> typeName() + " without time zone";
          case TIMESTAMPTZ -> "timestamp with time zone";
          case NAME, OID, BPCHAR, JSONB -> typeName();
          default -> kind.sqlName();
        };
    long size = modifier - HEADER;
    return modifier < 0
        ? name
        : switch (this) {
          case VARCHAR -> name + "(" + size + ")";
          case NUMERIC -> name + "(" + (size >> 16) + "," + (size & 0xffff) + ")";
          case VECTOR -> name + "(" + modifier + ")";
          default -> name;
        };
  }
}
