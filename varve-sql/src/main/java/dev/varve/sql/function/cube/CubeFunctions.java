package dev.varve.sql.function.cube;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.cube.Cube;
import dev.varve.sql.type.cube.CubeType;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The functions and operators of `cube`.
public final class CubeFunctions {
  private CubeFunctions() {}

  /// Declares the functions.
  public static void addTo(Builtins f) {
    f.add(
        "cube(double, double?) cube",
        a -> Cube.of(1, _ -> a.number(0), _ -> a.number(a.count() - 1)));
    f.add(
        "cube(double[], double[]?) cube",
        a -> new Cube(corner(a.array(0)), corner(a.array(a.count() - 1))));
    f.add(
        "cube(cube, double, double?) cube",
        a ->
            new Cube(
                with(cube(a, 0).first(), a.number(1)),
                with(cube(a, 0).second(), a.number(a.count() - 1))));
    f.add("cube(text) cube", a -> Casts.parse(a.text(0), CubeType.CUBE, a.context()));
    f.add("cube_dim(cube) int", a -> (long) cube(a, 0).dimensions());
    f.add("cube_is_point(cube) bool", a -> cube(a, 0).isPoint());
    f.add("cube_ll_coord(cube, int) double", a -> cube(a, 0).low((int) a.integer(1) - 1));
    f.add("cube_ur_coord(cube, int) double", a -> cube(a, 0).high((int) a.integer(1) - 1));
    f.add("-> cube_coord(cube, int) double", CubeFunctions::coordinate);
    f.add("~> cube_coord_llur(cube, int) double", CubeFunctions::bound);
    f.add(
        "cube_size(cube) double",
        a ->
            IntStream.range(0, cube(a, 0).dimensions())
                .mapToDouble(i -> cube(a, 0).high(i) - cube(a, 0).low(i))
                .reduce((x, y) -> x * y)
                .orElse(0));
    f.add("cube_subset(cube, int[]) cube", CubeFunctions::subset);
    f.add(
        "cube_enlarge(cube, double, int) cube",
        a -> cube(a, 0).enlarged(a.number(1), a.integer(2)));
    f.add(
        "cube_union(cube, cube) cube", a -> combined(cube(a, 0), cube(a, 1), Math::min, Math::max));
    f.add(
        "cube_inter(cube, cube) cube", a -> combined(cube(a, 0), cube(a, 1), Math::max, Math::min));
    f.add("@> cube_contains(cube, cube) bool", a -> contains(cube(a, 0), cube(a, 1)));
    f.add("<@ cube_contained(cube, cube) bool", a -> contains(cube(a, 1), cube(a, 0)));
    f.add(
        "&& cube_overlap(cube, cube) bool",
        a -> cube(a, 0).gaps(cube(a, 1)).allMatch(gap -> gap == 0));
    f.add("<-> cube_distance(cube, cube) double", a -> cube(a, 0).distance(cube(a, 1)));
    f.add(
        "<#> distance_taxicab(cube, cube) double",
        a -> cube(a, 0).gaps(cube(a, 1)).reduce(0, Double::sum));
    f.add(
        "<=> distance_chebyshev(cube, cube) double",
        a -> cube(a, 0).gaps(cube(a, 1)).max().orElse(0));
  }

  private static Cube cube(Arguments a, int index) {
    return (Cube) a.get(index);
  }

  private static List<Double> corner(ArrayValue array) {
    require(!array.elements().contains(null), "cannot work with arrays containing NULLs");
    return array.elements().stream()
        .map(each -> ((Number) requireNonNull(each)).doubleValue())
        .toList();
  }

  private static List<Double> with(List<Double> corner, double last) {
    return Stream.concat(corner.stream(), Stream.of(last)).toList();
  }

  private static double coordinate(Arguments a) {
    Cube cube = cube(a, 0);
    long at = a.integer(1) - 1;
    require(at >= 0 && at < 2L * cube.dimensions(), "cube index is out of bounds");
    return (at < cube.dimensions() ? cube.first() : cube.second())
        .get((int) at % cube.dimensions());
  }

  /// Counts the lower and the upper bound of each dimension in turn. A negative number negates the
  /// result.
  private static double bound(Arguments a) {
    long at = Math.abs(a.integer(1)) - 1;
    require(at >= 0, "zero cube index is not defined");
    return Long.signum(a.integer(1))
        * (at % 2 == 0 ? cube(a, 0).low((int) (at / 2)) : cube(a, 0).high((int) (at / 2)));
  }

  private static Cube subset(Arguments a) {
    Cube cube = cube(a, 0);
    List<Integer> kept = corner(a.array(1)).stream().map(each -> each.intValue() - 1).toList();
    require(
        kept.stream().allMatch(i -> i >= 0 && i < cube.dimensions()),
        "cube index is out of bounds");
    return new Cube(
        kept.stream().map(cube.first()::get).toList(),
        kept.stream().map(cube.second()::get).toList());
  }

  private static Cube combined(
      Cube a, Cube b, DoubleBinaryOperator lower, DoubleBinaryOperator upper) {
    return Cube.of(
        Math.max(a.dimensions(), b.dimensions()),
        i -> lower.applyAsDouble(a.low(i), b.low(i)),
        i -> upper.applyAsDouble(a.high(i), b.high(i)));
  }

  /// As in PostgreSQL, only the dimensions of the inner cube count.
  private static boolean contains(Cube outer, Cube inner) {
    return IntStream.range(0, inner.dimensions())
        .allMatch(i -> outer.low(i) <= inner.low(i) && outer.high(i) >= inner.high(i));
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }
  }
}
