package dev.varve.sql.type;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The type of a column or expression.
///
/// @param precision digits of a decimal, characters of text, length of bytes or dimensions of a
///   vector; 0 if unconstrained
/// @param scale digits after the point of a decimal that has a precision
public record SqlType(Kind kind, int precision, int scale) {
  /// A type without its modifiers. Numeric and date-time kinds are declared in order of widening.
  public enum Kind {
    /// The type of a bare `NULL` or of a parameter that has no value yet.
    NULL("unknown"),
    BOOLEAN("boolean"),
    SMALLINT("smallint"),
    INTEGER("integer"),
    BIGINT("bigint"),
    DECIMAL("numeric"),
    REAL("real"),
    DOUBLE("double precision"),
    TEXT("text"),
    BYTES("bytea"),
    DATE("date"),
    TIME("time"),
    TIMESTAMP("timestamp"),
    TIMESTAMPTZ("timestamptz"),
    INTERVAL("interval"),
    UUID("uuid"),
    JSON("json"),
    VECTOR("vector"),
    POINT("point");

    private final String sqlName;

    Kind(String sqlName) {
      this.sqlName = sqlName;
    }

    /// Returns the name in SQL.
    public String sqlName() {
      return sqlName;
    }
  }

  /// The array of a [ColumnVector] that holds values of a type.
  public enum Layout {
    LONG,
    DOUBLE,
    OBJECT
  }

  /// The maximum size of one value in bytes.
  public static final int VALUE_BYTES_MAX = 64 << 20;

  /// The maximum number of digits on either side of a decimal's point.
  public static final int DIGITS_MAX = 1000;

  /// The maximum number of dimensions of a vector.
  public static final int DIMENSIONS_MAX = 16_000;

  public static final SqlType NULL = of(Kind.NULL);
  public static final SqlType BOOLEAN = of(Kind.BOOLEAN);
  public static final SqlType SMALLINT = of(Kind.SMALLINT);
  public static final SqlType INTEGER = of(Kind.INTEGER);
  public static final SqlType BIGINT = of(Kind.BIGINT);
  public static final SqlType DECIMAL = of(Kind.DECIMAL);
  public static final SqlType REAL = of(Kind.REAL);
  public static final SqlType DOUBLE = of(Kind.DOUBLE);
  public static final SqlType TEXT = of(Kind.TEXT);
  public static final SqlType BYTES = of(Kind.BYTES);
  public static final SqlType DATE = of(Kind.DATE);
  public static final SqlType TIME = of(Kind.TIME);
  public static final SqlType TIMESTAMP = of(Kind.TIMESTAMP);
  public static final SqlType TIMESTAMPTZ = of(Kind.TIMESTAMPTZ);
  public static final SqlType INTERVAL = of(Kind.INTERVAL);
  public static final SqlType UUID = of(Kind.UUID);
  public static final SqlType JSON = of(Kind.JSON);
  public static final SqlType VECTOR = of(Kind.VECTOR);
  public static final SqlType POINT = of(Kind.POINT);

  private static final Map<String, SqlType> NAMES = new TreeMap<>();

  static {
    alias(BOOLEAN, "bool");
    alias(SMALLINT, "int2", "tinyint");
    alias(INTEGER, "int", "int4");
    alias(BIGINT, "int8", "oid");
    alias(DECIMAL, "decimal", "dec");
    alias(REAL, "float4");
    alias(DOUBLE, "double", "float", "float8");
    alias(
        TEXT,
        "varchar",
        "character varying",
        "char varying",
        "char",
        "character",
        "nvarchar",
        "bpchar",
        "name",
        "string",
        "clob");
    alias(BYTES, "bytes", "blob", "binary", "varbinary");
    alias(DATE);
    alias(TIME, "time without time zone");
    alias(TIMESTAMP, "datetime", "timestamp without time zone");
    alias(TIMESTAMPTZ, "timestamp with time zone");
    alias(INTERVAL);
    alias(UUID);
    alias(JSON, "jsonb");
    alias(VECTOR);
    alias(POINT, "geometry", "geom", "point3d");
  }

  private static void alias(SqlType type, String... names) {
    NAMES.put(type.kind.sqlName, type);
    for (String name : names) {
      NAMES.put(name, type);
    }
  }

  /// Returns the unconstrained type of a kind.
  public static SqlType of(Kind kind) {
    return new SqlType(kind, 0, 0);
  }

  /// Returns `numeric(precision, scale)`.
  public static SqlType decimal(int precision, int scale) {
    return new SqlType(
        Kind.DECIMAL,
        within("precision", precision, 1, DIGITS_MAX),
        within("scale", scale, 0, precision));
  }

  /// Resolves a type name and the numbers in its parentheses.
  public static SqlType named(String name, List<Integer> arguments) {
    SqlType type = NAMES.get(name.toLowerCase(Locale.ROOT));
    if (type == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "type " + Names.quote(name) + " does not exist" + Names.suggest(name, NAMES.keySet()));
    }
    if (arguments.isEmpty()) {
      return type;
    }
    if (arguments.size() > (type.kind == Kind.DECIMAL ? 2 : 1)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "too many modifiers for type " + name);
    }
    int first = arguments.getFirst();
    return switch (type.kind) {
      case DECIMAL -> decimal(first, arguments.size() == 2 ? arguments.get(1) : 0);
      case TEXT, BYTES -> new SqlType(type.kind, within("length", first, 1, VALUE_BYTES_MAX), 0);
      case VECTOR -> new SqlType(type.kind, within("dimensions", first, 1, DIMENSIONS_MAX), 0);
      case DOUBLE -> within("precision", first, 1, 53) <= 24 ? REAL : DOUBLE;
      case TIME, TIMESTAMP, TIMESTAMPTZ -> {
        within("precision", first, 0, 6);
        yield type;
      }
      default ->
          throw new SqlException(SqlState.SYNTAX_ERROR, "type " + name + " takes no modifier");
    };
  }

  private static int within(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          what + " must be between " + min + " and " + max + ", not " + value);
    }
    return value;
  }

  /// Returns the type to which both convert implicitly, or null if there is none.
  public static @Nullable SqlType common(SqlType a, SqlType b) {
    if (a.equals(b) || b.kind == Kind.NULL) {
      return a;
    }
    if (a.kind == Kind.NULL) {
      return b;
    }
    if (a.kind == b.kind) {
      return of(a.kind);
    }
    if ((a.isNumeric() && b.isNumeric()) || (a.isDateTime() && b.isDateTime())) {
      Kind wider = a.kind.compareTo(b.kind) > 0 ? a.kind : b.kind;
      return wider == Kind.REAL ? DOUBLE : of(wider);
    }
    return null;
  }

  /// Returns whether this is `smallint`, `integer` or `bigint`.
  public boolean isInteger() {
    return kind == Kind.INTEGER || kind == Kind.BIGINT || kind == Kind.SMALLINT;
  }

  /// Returns whether this is `real` or `double precision`.
  public boolean isFloat() {
    return kind == Kind.DOUBLE || kind == Kind.REAL;
  }

  /// Returns whether this is an integer, float or decimal type.
  public boolean isNumeric() {
    return isInteger() || isFloat() || kind == Kind.DECIMAL;
  }

  /// Returns whether this is a date or a timestamp.
  public boolean isDateTime() {
    return kind == Kind.DATE || kind == Kind.TIMESTAMP || kind == Kind.TIMESTAMPTZ;
  }

  /// Returns how values are held unboxed.
  public Layout layout() {
    return switch (kind) {
      case BOOLEAN, SMALLINT, INTEGER, BIGINT, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> Layout.LONG;
      case DECIMAL -> precision > 0 && precision <= 18 ? Layout.LONG : Layout.OBJECT;
      case REAL, DOUBLE -> Layout.DOUBLE;
      default -> Layout.OBJECT;
    };
  }

  /// Unboxes a value of a type with [Layout#LONG]. The result preserves order.
  public long toLong(Object value) {
    return switch (kind) {
      case BOOLEAN -> (Boolean) value ? 1 : 0;
      case DECIMAL -> ((BigDecimal) value).movePointRight(scale).longValueExact();
      case DATE -> ((LocalDate) value).toEpochDay();
      case TIME -> ((LocalTime) value).toNanoOfDay() / 1000;
      case TIMESTAMP, TIMESTAMPTZ -> DateTimes.micros(value);
      default -> (Long) value;
    };
  }

  /// Reverses [#toLong].
  public Object fromLong(long value) {
    return switch (kind) {
      case BOOLEAN -> value != 0;
      case DECIMAL -> BigDecimal.valueOf(value, scale);
      case DATE -> LocalDate.ofEpochDay(value);
      case TIME -> LocalTime.ofNanoOfDay(value * 1000);
      case TIMESTAMP -> DateTimes.timestamp(value);
      case TIMESTAMPTZ -> DateTimes.timestamp(value).toInstant(ZoneOffset.UTC);
      default -> value;
    };
  }

  /// Returns the name without modifiers.
  public String name() {
    return kind == Kind.TEXT && precision > 0 ? "varchar" : kind.sqlName;
  }

  @Override
  public String toString() {
    return precision == 0
        ? name()
        : name() + "(" + precision + (kind == Kind.DECIMAL ? "," + scale : "") + ")";
  }
}
