package dev.varve.sql.type;

import dev.varve.sql.type.json.JsonType;
import dev.varve.sql.type.json.JsonbType;
import dev.varve.sql.type.time.DateType;
import dev.varve.sql.type.time.IntervalType;
import dev.varve.sql.type.time.TimeType;
import dev.varve.sql.type.time.TimestampType;
import dev.varve.sql.type.vector.VectorType;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The type of a column or expression.
///
/// @param precision digits of a decimal, characters of text, length of bytes or dimensions of a
///   vector; 0 if unconstrained
/// @param scale digits after the point of a decimal, or of the seconds of a time, timestamp or
///   interval, that has a precision
/// @param definition the behaviour of the values
/// @param domain if not null, the other components describe its base type
public record SqlType(
    Kind kind, int precision, int scale, DataType definition, @Nullable DomainType domain) {
  /// A type without its modifiers. Numeric and date-time kinds are declared in order of widening.
  public enum Kind {
    /// The type of a bare `NULL` or of a parameter that has no value yet.
    NULL,
    BOOLEAN,
    SMALLINT,
    INTEGER,
    BIGINT,
    DECIMAL,
    REAL,
    DOUBLE,
    TEXT,
    BYTES,
    DATE,
    TIME,
    TIMESTAMP,
    TIMESTAMPTZ,
    INTERVAL,
    UUID,
    JSON,
    VECTOR,
    POINT,
    /// Any type that has no constant here, such as an array. [SqlType#name] tells them apart.
    OTHER
  }

  /// The array of a [ColumnVector] that holds values of a type.
  public enum Layout {
    LONG,
    DOUBLE,
    OBJECT
  }

  /// The maximum size of one value in bytes.
  public static final int VALUE_BYTES_MAX = 64 << 20;

  /// The maximum precision and scale that a decimal column can declare.
  public static final int DIGITS_MAX = 1000;

  /// The maximum number of dimensions of a vector.
  public static final int DIMENSIONS_MAX = 16_000;

  /// The most arrays and rows that can lie inside each other.
  public static final int NESTING_MAX = 16;

  public static final SqlType NULL =
      new TextType(Kind.NULL, new DataType.Identity("unknown", 705, 0, -1)).type();
  public static final SqlType BOOLEAN = new BooleanType().type();
  public static final SqlType SMALLINT =
      new IntegerType(
              Kind.SMALLINT, new DataType.Identity("int2", 21, 1005, 2), "smallint", "tinyint")
          .type();
  public static final SqlType INTEGER =
      new IntegerType(Kind.INTEGER, new DataType.Identity("int4", 23, 1007, 4), "integer", "int")
          .type();
  public static final SqlType BIGINT =
      new IntegerType(Kind.BIGINT, new DataType.Identity("int8", 20, 1016, 8), "bigint").type();
  public static final SqlType DECIMAL = new DecimalType().type();
  public static final SqlType REAL =
      new FloatType(Kind.REAL, new DataType.Identity("float4", 700, 1021, 4), "real").type();
  public static final SqlType DOUBLE =
      new FloatType(
              Kind.DOUBLE,
              new DataType.Identity("float8", 701, 1022, 8),
              "double precision",
              "double",
              "float")
          .type();
  public static final SqlType TEXT =
      new TextType(
              Kind.TEXT,
              new DataType.Identity("text", 25, 1009, -1),
              "text",
              "varchar",
              "character varying",
              "char varying",
              "nvarchar",
              "string",
              "clob")
          .type();

  /// `varchar` without a length. It is `text` under another name, which the scale marks.
  public static final SqlType VARCHAR = TEXT.with(0, 1);

  public static final SqlType BYTES = new BytesType().type();
  public static final SqlType DATE = new DateType().type();
  public static final SqlType TIME = new TimeType().type();
  public static final SqlType TIMESTAMP =
      new TimestampType(
              Kind.TIMESTAMP,
              new DataType.Identity("timestamp", 1114, 1115, 8),
              "timestamp",
              "datetime",
              "timestamp without time zone")
          .type();
  public static final SqlType TIMESTAMPTZ =
      new TimestampType(
              Kind.TIMESTAMPTZ,
              new DataType.Identity("timestamptz", 1184, 1185, 8),
              "timestamptz",
              "timestamp with time zone")
          .type();
  public static final SqlType INTERVAL = new IntervalType().type();
  public static final SqlType UUID = new UuidType().type();
  public static final SqlType JSON = new JsonType().type();

  /// `json` for the structs, maps and inner lists of a file, which the scale marks. It takes no
  /// position as a subscript, because the file's outer lists count from 1 and JSON from 0.
  public static final SqlType NESTED_JSON = JSON.with(0, 1);

  public static final SqlType VECTOR = new VectorType().type();
  public static final SqlType POINT = new PointType().type();

  private static final List<SqlType> BY_KIND =
      List.of(
          NULL,
          BOOLEAN,
          SMALLINT,
          INTEGER,
          BIGINT,
          DECIMAL,
          REAL,
          DOUBLE,
          TEXT,
          BYTES,
          DATE,
          TIME,
          TIMESTAMP,
          TIMESTAMPTZ,
          INTERVAL,
          UUID,
          JSON,
          VECTOR,
          POINT);

  /// Creates a type of a kind other than [Kind#OTHER].
  public SqlType(Kind kind, int precision, int scale) {
    this(kind, precision, scale, of(kind).definition, null);
  }

  /// Returns the unconstrained type of a kind. For [Kind#OTHER] that is `text`, which can hold the
  /// values of any type.
  @SuppressWarnings("EnumOrdinal")
  public static SqlType of(Kind kind) {
    return kind == Kind.OTHER ? TEXT : BY_KIND.get(kind.ordinal());
  }

  /// Returns `numeric(precision, scale)`.
  public static SqlType decimal(int precision, int scale) {
    return new SqlType(
        Kind.DECIMAL,
        within("precision", precision, 1, DIGITS_MAX),
        within("scale", scale, -DIGITS_MAX, DIGITS_MAX));
  }

  /// Resolves a type name and the numbers in its parentheses.
  public static SqlType named(String name, List<Integer> arguments) {
    SqlType type = Types.find(TextCase.lower(name));
    if (type == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "type " + Names.quote(name) + " does not exist" + Names.suggest(name, Types.names()));
    }
    return arguments.isEmpty() ? type : type.definition.modified(arguments);
  }

  /// Returns the same type with other modifiers, which are not checked.
  public SqlType with(int newPrecision, int newScale) {
    return new SqlType(kind, newPrecision, newScale, definition, null);
  }

  /// Returns the type without modifiers or domain.
  public SqlType unconstrained() {
    return definition.type();
  }

  /// Returns the base type of a domain, and any other type as it is.
  public SqlType base() {
    return domain == null ? this : with(precision, scale);
  }

  /// Returns whether the types differ at most in their modifiers and domains.
  public boolean isSame(SqlType other) {
    return definition == other.definition || definition.equals(other.definition);
  }

  /// Returns the type of arrays of this type. An array of arrays has the same type, with one more
  /// dimension in its values.
  public SqlType array() {
    if (domain != null) {
      return new ArrayType(this).type();
    }
    if (isArray()) {
      return this;
    }
    SqlType array = (kind == Kind.NULL ? TEXT : this).definition.array().type();
    return precision == 0 && scale == 0 ? array : array.with(precision, scale);
  }

  /// Returns whether this is an array type.
  public boolean isArray() {
    return definition instanceof ArrayType;
  }

  /// Returns the element type of an array type.
  public SqlType element() {
    SqlType element = ((ArrayType) definition).element();
    return precision == 0 && scale == 0 ? element : element.with(precision, scale);
  }

  public static int within(String what, int value, int min, int max) {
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
    if (a.isSame(b)) {
      return a.unconstrained();
    }
    if ((a.isNumeric() && b.isNumeric()) || (a.isDateTime() && b.isDateTime())) {
      Kind wider = a.kind.compareTo(b.kind) > 0 ? a.kind : b.kind;
      return wider == Kind.REAL ? DOUBLE : of(wider);
    }
    SqlType third =
        b.definition instanceof CollatedType
            ? b.definition.commonWith(a)
            : a.definition.commonWith(b);
    if (third != null) {
      return third;
    }
    return Casts.isImplicit(a, b)
        ? b.unconstrained()
        : Casts.isImplicit(b, a) ? a.unconstrained() : null;
  }

  /// Like [#common], for alternatives such as those of `CASE`: a `real` with an exact number stays
  /// a `real`, and of `char(n)` and `text` the first decides.
  public static @Nullable SqlType unified(SqlType a, SqlType b) {
    if ((a.isSame(CharType.CHAR) && b.kind == Kind.TEXT)
        || (a.kind == Kind.TEXT && b.isSame(CharType.CHAR))) {
      return a.unconstrained();
    }
    SqlType common = common(a, b);
    if (a.isInteger() && b.isInteger() && (a.kind == Kind.BIGINT) != (b.kind == Kind.BIGINT)) {
      // An `oid` with a smaller integer stays one.
      return (a.kind == Kind.BIGINT ? a : b).unconstrained();
    }
    return common != null
            && common.kind == Kind.DOUBLE
            && a.kind != Kind.DOUBLE
            && b.kind != Kind.DOUBLE
        ? REAL
        : common;
  }

  /// Returns whether this is `smallint`, `integer` or `bigint`.
  public boolean isInteger() {
    return kind == Kind.INTEGER || kind == Kind.BIGINT || kind == Kind.SMALLINT;
  }

  /// Returns whether this is `text`, `varchar`, `char` or `name`.
  public boolean isString() {
    return kind == Kind.TEXT
        || definition instanceof CharType
        || definition instanceof NameType
        || definition instanceof CitextType
        || definition instanceof CollatedType;
  }

  /// Returns whether this is `json` or `jsonb`.
  public boolean isJson() {
    return kind == Kind.JSON || definition instanceof JsonbType;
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
    // Rows are encoded and decoded by this, so the common types skip the virtual call.
    return isInteger() ? Layout.LONG : kind == Kind.TEXT ? Layout.OBJECT : definition.layout(this);
  }

  /// Unboxes a value of a type with [Layout#LONG]. The result preserves order.
  public long toLong(Object value) {
    return value instanceof Long number ? number : definition.toLong(value, this);
  }

  /// Reverses [#toLong].
  public Object fromLong(long value) {
    return isInteger() ? (Object) value : definition.fromLong(value, this);
  }

  /// Returns the name without modifiers that PostgreSQL's messages have.
  public String standardName() {
    return domain != null
        ? domain.name()
        : definition.standardName(this).replaceFirst("\\(.*\\)", "");
  }

  /// Returns the name without modifiers.
  public String name() {
    return domain != null ? domain.name() : definition.name(this);
  }

  @Override
  public String toString() {
    return domain != null ? domain.name() : definition.declaration(this);
  }
}
