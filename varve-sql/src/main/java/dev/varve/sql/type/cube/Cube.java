package dev.varve.sql.type.cube;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// A box between two opposite corners, or a point if they are equal. It has the coordinate 0 in all
/// further dimensions.
public record Cube(List<Double> first, List<Double> second) implements Datum {
  /// The most dimensions.
  public static final int DIMENSIONS_MAX = 100;

  /// Checks the dimensions.
  public Cube {
    if (first.size() != second.size()) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "the corners of a cube must have the same number of coordinates");
    }
    if (first.size() > DIMENSIONS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a cube cannot have more than " + DIMENSIONS_MAX + " dimensions");
    }
  }

  /// Creates a cube from the coordinates of its corners in each dimension.
  public static Cube of(int dimensions, IntToDoubleFunction first, IntToDoubleFunction second) {
    return new Cube(
        IntStream.range(0, dimensions).mapToDouble(first).boxed().toList(),
        IntStream.range(0, dimensions).mapToDouble(second).boxed().toList());
  }

  /// Returns the number of dimensions.
  public int dimensions() {
    return first.size();
  }

  /// Returns whether the corners are equal.
  public boolean isPoint() {
    return first.equals(second);
  }

  /// Returns the lower bound in a dimension, which counts from 0.
  public double low(int i) {
    return i >= 0 && i < dimensions() ? Math.min(first.get(i), second.get(i)) : 0;
  }

  /// Returns the upper bound in a dimension.
  public double high(int i) {
    return i >= 0 && i < dimensions() ? Math.max(first.get(i), second.get(i)) : 0;
  }

  /// Returns the distance from another cube in each dimension.
  public DoubleStream gaps(Cube other) {
    return IntStream.range(0, Math.max(dimensions(), other.dimensions()))
        .mapToDouble(i -> Math.max(0, Math.max(low(i) - other.high(i), other.low(i) - high(i))));
  }

  /// Returns the Euclidean distance from another cube.
  public double distance(Cube other) {
    return Math.sqrt(gaps(other).reduce(0, (sum, gap) -> sum + gap * gap));
  }

  /// Moves each bound outward, or for a negative radius inward at most to the middle. Only a
  /// positive radius adds dimensions.
  public Cube enlarged(double radius, long dimensions) {
    return of(
        radius > 0 ? Math.clamp(dimensions, dimensions(), DIMENSIONS_MAX) : dimensions(),
        i -> low(i) - radius > high(i) + radius ? (low(i) + high(i)) / 2 : low(i) - radius,
        i -> low(i) - radius > high(i) + radius ? (low(i) + high(i)) / 2 : high(i) + radius);
  }

  @Override
  public SqlType type() {
    return CubeType.CUBE;
  }

  @Override
  public String toString() {
    return isPoint() ? text(first) : text(first) + "," + text(second);
  }

  private static String text(List<Double> corner) {
    return corner.stream().map(Values::toText).collect(Collectors.joining(", ", "(", ")"));
  }
}
