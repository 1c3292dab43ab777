package dev.varve.sql.term;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.cube.Cube;
import dev.varve.sql.type.cube.CubeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `gist_cube_ops`. A point has a term for each of its first three coordinates: the dimension, and
/// then the coordinate's ordered bits, four in a byte, so that a few prefixes cover any range. In a
/// dimension in which a cube has an extent, or which it lacks, the term says only that.
final class CubeTerms implements TermClass {
  private static final Set<String> OPERATORS = Set.of("<@", "@>", "&&", "=");
  private static final int DIMENSIONS = 3;
  private static final int DIGITS = 10;
  private static final int PREFIXES_MAX = 32;
  private static final byte UNBOUNDED = 16;

  @Override
  public @Nullable String name(String method) {
    return method.equals("gist") ? "gist_cube_ops" : null;
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isSame(CubeType.CUBE);
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    Cube cube = (Cube) value;
    for (int i = 0; i < DIMENSIONS; i++) {
      out.accept(
          i < cube.dimensions() && cube.low(i) == cube.high(i)
              ? term(i, leading(cube.low(i), DIGITS), DIGITS)
              : new byte[] {(byte) i, UNBOUNDED});
    }
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return OPERATORS.contains(operator) && accepts(operand);
  }

  /// Each operator implies that the cubes overlap.
  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    Cube cube = (Cube) operand;
    return TermQuery.all(
        IntStream.range(0, Math.min(DIMENSIONS, cube.dimensions()))
            .mapToObj(i -> between(i, cube.low(i), cube.high(i)))
            .toList());
  }

  private static TermQuery between(int dimension, double low, double high) {
    int digits = DIGITS;
    while (leading(high, digits) - leading(low, digits) >= PREFIXES_MAX) {
      digits--;
    }
    List<TermQuery> parts =
        new ArrayList<>(List.of(new TermQuery.Term(new byte[] {(byte) dimension, UNBOUNDED})));
    for (long cell = leading(low, digits); cell <= leading(high, digits); cell++) {
      parts.add(new TermQuery.Prefix(term(dimension, cell, digits)));
    }
    return TermQuery.any(parts);
  }

  private static long leading(double coordinate, int digits) {
    long bits = Double.doubleToLongBits(coordinate + 0.0);
    return (bits ^ (bits >> 63 | Long.MIN_VALUE)) >>> (Long.SIZE - 4 * digits);
  }

  private static byte[] term(int dimension, long cell, int digits) {
    byte[] term = new byte[1 + digits];
    term[0] = (byte) dimension;
    for (int i = 1; i <= digits; i++) {
      term[i] = (byte) (cell >>> (4 * (digits - i)) & 15);
    }
    return term;
  }
}
