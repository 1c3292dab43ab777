package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.vector.VectorType;
import java.math.BigDecimal;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Converts values between types. A value that does not fit is an error. The methods without a
/// [TypeContext] use UTC and the default settings.
public final class Casts {
  private Casts() {}

  /// Returns whether `CAST` converts between two types.
  public static boolean canCast(SqlType from, SqlType to) {
    return from.isSame(to)
        || from.kind() == Kind.NULL
        || to.kind() == Kind.NULL
        || find(from, to) != null;
  }

  /// Returns whether a type declares an implicit cast. [SqlType#common] adds the widening of
  /// numbers and dates.
  public static boolean isImplicit(SqlType from, SqlType to) {
    Conversion conversion = declared(from, to);
    return conversion != null && conversion.implicit();
  }

  private static @Nullable Conversion declared(SqlType from, SqlType to) {
    Conversion conversion = to.definition().from(from);
    return conversion != null ? conversion : from.definition().to(to);
  }

  private static @Nullable Conversion find(SqlType from, SqlType to) {
    Conversion conversion = declared(from, to);
    if (conversion != null) {
      return conversion;
    }
    return from.kind() == Kind.TEXT || to.kind() == Kind.TEXT
        ? Conversion.explicit(
            (value, context) -> parse(from.definition().text(value, context), to, context))
        : null;
  }

  /// Evaluates `CAST(value AS type)`. As the standard requires, `varchar(n)` truncates.
  public static @Nullable Object cast(@Nullable Object value, SqlType type) {
    return value == null ? null : convert(value, SqlType.NULL, type, true, TypeContext.DEFAULT);
  }

  /// Converts a value for a column. Text is never truncated.
  public static @Nullable Object assign(@Nullable Object value, SqlType type) {
    return value == null ? null : convert(value, type);
  }

  /// Converts a value for a column in a session. A domain checks a null too.
  public static @Nullable Object assign(@Nullable Object value, SqlType type, TypeContext context) {
    if (value != null) {
      return convert(value, SqlType.NULL, type, false, context);
    }
    if (type.domain() != null) {
      context.checkDomain(type.domain(), null);
    }
    return null;
  }

  /// Like [#assign(Object, SqlType)], for a value that is not null.
  public static Object convert(Object value, SqlType type) {
    return convert(value, SqlType.NULL, type, false, TypeContext.DEFAULT);
  }

  /// Converts a value, applies the target's modifiers and checks its domain.
  ///
  /// @param from the value's declared type, or [SqlType#NULL] to go by its class
  /// @param explicit whether this is a `CAST`, which may truncate
  public static Object convert(
      Object value, SqlType from, SqlType to, boolean explicit, TypeContext context) {
    Object result = value;
    if (value instanceof Long number && to.isInteger() && from.kind() != Kind.OTHER) {
      if (to.definition() instanceof UnsignedType unsigned) {
        result = unsigned.fit(value, to, explicit, context);
      }
      checkRange(number, to);
    } else if (value instanceof String text && isPlainText(text, from, to)) {
      return text;
    } else if (to.kind() != Kind.NULL && !(value instanceof Double && to.kind() == Kind.DOUBLE)) {
      SqlType source = Values.typeOf(value, from);
      if (!source.isSame(to)) {
        Conversion conversion = find(source, to);
        if (conversion == null) {
          throw new SqlException(
              SqlState.CANNOT_COERCE, "cannot cast type " + source + " to " + to);
        }
        if (!explicit) {
          requireUnchanged(value, source, to);
        }
        result =
            conversion
                .body()
                .apply(
                    value instanceof StreamedBytes ? StreamedBytes.whole(value) : value, context);
      }
      result = to.definition().fit(result, to, explicit, context);
    }
    if (to.domain() != null) {
      context.checkDomain(to.domain(), result);
    }
    return result;
  }

  /// Rejects an assignment that only Varve accepts, if it would change the value.
  private static void requireUnchanged(Object value, SqlType from, SqlType to) {
    boolean changes =
        to.kind() == Kind.BOOLEAN
            ? value instanceof Long number && number != 0 && number != 1
            : to.isInteger()
                && from.isJson()
                && !Values.toText(value).matches("\\s*-?\\d+(\\.0*)?\\s*|[^-\\d].*");
    if (changes) {
      throw new SqlException(
              SqlState.INVALID_TEXT_REPRESENTATION,
              "invalid input syntax for type "
                  + to
                  + ": "
                  + Values.quoteInput(Values.toText(value)))
          .withHint("An explicit cast converts it.");
    }
  }

  /// Returns whether text goes into a text column unchanged, as it does in most inserts.
  private static boolean isPlainText(String text, SqlType from, SqlType to) {
    return from.kind() == Kind.NULL
        && to.definition() == SqlType.TEXT.definition()
        && to.domain() == null
        && (to.precision() == 0 || text.length() <= to.precision());
  }

  /// Reads text as a value of a type, without applying its modifiers.
  public static Object parse(String text, SqlType type, TypeContext context) {
    WorkMeter.spendOn(text);
    try {
      return type.definition().parse(text, type, context);
    } catch (IllegalArgumentException _) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input syntax for type " + type + ": " + Values.quoteInput(text));
    }
  }

  /// Returns the error for a value that exceeds its type's length.
  public static SqlException tooLong(SqlType type) {
    return new SqlException(
        SqlState.STRING_DATA_RIGHT_TRUNCATION,
        "value too long for type " + type.definition().standardName(type));
  }

  /// Returns the error for a number that does not fit its type.
  public static SqlException outOfRange(SqlType type) {
    return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, type + " out of range");
  }

  /// Returns the value if the integer type can hold it.
  public static long checkRange(long value, SqlType type) {
    if ((type.kind() == Kind.INTEGER && value != (int) value)
        || (type.kind() == Kind.SMALLINT && value != (short) value)) {
      throw outOfRange(type);
    }
    return value;
  }

  /// Converts a number to a decimal.
  public static BigDecimal decimal(Number value) {
    if (value instanceof BigDecimal decimal) {
      return decimal;
    }
    return value instanceof Double d ? Decimals.of(d) : BigDecimal.valueOf(value.longValue());
  }

  /// Builds a vector, rejecting NaN, infinity and an unsupported number of dimensions.
  public static float[] vector(int dimensions, IntToDoubleFunction element) {
    float[] vector = VectorType.allocate(dimensions);
    for (int i = 0; i < dimensions; i++) {
      vector[i] = VectorType.element((float) element.applyAsDouble(i));
    }
    return vector;
  }
}
