package dev.varve.sql.function;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The arguments of one call, already converted to the function's parameter types.
///
/// @param resultType the type that the function must return
/// @param types the type of each argument, also where the parameter accepts any
public record Arguments(
    FunctionContext context, SqlType resultType, @Nullable Object[] values, List<SqlType> types) {
  /// Creates arguments whose types follow from their values.
  public Arguments(FunctionContext context, SqlType resultType, @Nullable Object[] values) {
    this(context, resultType, values, Arrays.stream(values).map(Values::typeOf).toList());
  }

  /// Returns the number of arguments.
  public int count() {
    return values.length;
  }

  /// Returns an argument that is not null.
  public Object get(int index) {
    return requireNonNull(values[index]);
  }

  /// Returns a text argument.
  public String text(int index) {
    return (String) get(index);
  }

  /// Returns an optional text argument.
  public String text(int index, String absent) {
    return index < values.length ? text(index) : absent;
  }

  /// Returns an integer argument.
  public long integer(int index) {
    return (Long) get(index);
  }

  /// Returns any numeric argument as a double.
  public double number(int index) {
    return ((Number) get(index)).doubleValue();
  }

  /// Returns an array argument.
  public ArrayValue array(int index) {
    return (ArrayValue) get(index);
  }

  /// Returns a vector argument.
  public float[] vector(int index) {
    return (float[]) get(index);
  }

  /// Returns a point argument.
  public Point point(int index) {
    return (Point) get(index);
  }
}
