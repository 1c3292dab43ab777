package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts an application's Java arrays to SQL arrays.
public final class JavaArrays {
  private static final Map<Class<?>, SqlType> ELEMENTS =
      Map.ofEntries(
          Map.entry(boolean.class, SqlType.BOOLEAN),
          Map.entry(Boolean.class, SqlType.BOOLEAN),
          Map.entry(short.class, SqlType.SMALLINT),
          Map.entry(Short.class, SqlType.SMALLINT),
          Map.entry(int.class, SqlType.INTEGER),
          Map.entry(Integer.class, SqlType.INTEGER),
          Map.entry(long.class, SqlType.BIGINT),
          Map.entry(Long.class, SqlType.BIGINT),
          Map.entry(float.class, SqlType.REAL),
          Map.entry(Float.class, SqlType.REAL),
          Map.entry(double.class, SqlType.DOUBLE),
          Map.entry(Double.class, SqlType.DOUBLE),
          Map.entry(BigDecimal.class, SqlType.DECIMAL),
          Map.entry(byte[].class, SqlType.BYTES),
          Map.entry(LocalDate.class, SqlType.DATE),
          Map.entry(LocalDateTime.class, SqlType.TIMESTAMP),
          Map.entry(Instant.class, SqlType.TIMESTAMPTZ),
          Map.entry(UUID.class, SqlType.UUID));

  private JavaArrays() {}

  /// Copies a Java array, which may be nested.
  ///
  /// @param element the elements' type, or null to go by their class
  public static ArrayValue toValue(Object array, @Nullable SqlType element) {
    return toValue(array, element, Values::of);
  }

  /// Like [#toValue(Object, SqlType)], with a function that converts each element to a value.
  public static ArrayValue toValue(
      Object array, @Nullable SqlType element, Function<Object, @Nullable Object> converter) {
    List<Integer> shape = new ArrayList<>();
    for (Object level = array; isArray(level); ) {
      shape.add(java.lang.reflect.Array.getLength(level));
      ArrayValue.checkDimensions(shape.size());
      level = shape.getLast() == 0 ? null : java.lang.reflect.Array.get(level, 0);
    }
    int[] lengths = shape.stream().mapToInt(Integer::intValue).toArray();
    List<@Nullable Object> values = new ArrayList<>(ArrayValue.count(lengths));
    flatten(array, lengths, 0, values, converter);
    SqlType type = element != null ? element : elementType(array.getClass(), values);
    values.replaceAll(value -> Casts.assign(value, type));
    int[] lowerBounds = new int[lengths.length];
    Arrays.fill(lowerBounds, 1);
    return new ArrayValue(type.array(), lengths, lowerBounds, values.toArray());
  }

  private static boolean isArray(@Nullable Object value) {
    return value != null && value.getClass().isArray() && !(value instanceof byte[]);
  }

  private static void flatten(
      @Nullable Object level,
      int[] lengths,
      int depth,
      List<@Nullable Object> values,
      Function<Object, @Nullable Object> converter) {
    if (depth == lengths.length && !isArray(level)) {
      values.add(level == null ? null : converter.apply(level));
      return;
    }
    if (depth == lengths.length
        || !isArray(level)
        || java.lang.reflect.Array.getLength(level) != lengths[depth]) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR, "the sub-arrays of an array must have equal lengths");
    }
    for (int i = 0; i < lengths[depth]; i++) {
      flatten(java.lang.reflect.Array.get(level, i), lengths, depth + 1, values, converter);
    }
  }

  private static SqlType elementType(Class<?> arrayClass, List<@Nullable Object> values) {
    Class<?> component = arrayClass;
    while (component.isArray() && component != byte[].class) {
      component = component.getComponentType();
    }
    SqlType type = ELEMENTS.getOrDefault(component, SqlType.NULL);
    if (type.kind() != Kind.NULL) {
      return type;
    }
    for (Object value : values) {
      type = SqlType.common(type, Values.typeOf(value));
      if (type == null) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH, "the elements of an array must have a common type");
      }
    }
    return type.kind() == Kind.NULL ? SqlType.TEXT : type;
  }
}
