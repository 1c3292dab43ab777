package dev.varve.sql.function;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The arguments of one call, already converted to the function's parameter types.
///
/// @param resultType the type that the function must return
public record Arguments(FunctionContext context, SqlType resultType, @Nullable Object[] values) {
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

  /// Returns a vector argument.
  public float[] vector(int index) {
    return (float[]) get(index);
  }

  /// Returns a point argument.
  public Point point(int index) {
    return (Point) get(index);
  }
}
