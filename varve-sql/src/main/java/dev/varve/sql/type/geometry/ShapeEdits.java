package dev.varve.sql.type.geometry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/// Changes the positions or parts of a shape, without JTS.
public final class ShapeEdits {
  private ShapeEdits() {}

  /// Throws unless a length is positive.
  public static void requirePositive(double length) {
    if (!(length > 0)) {
      throw Shape.invalid("the length must be positive");
    }
  }

  /// Divides each edge into equal pieces of at most a length.
  public static Shape segmentize(Shape shape, double length) {
    requirePositive(length);
    double[] total = {0};
    return shape.map(
        xyz -> {
          DoubleStream.Builder out = DoubleStream.builder();
          for (int i = 0; i < xyz.length; i += 3) {
            int last = Math.max(0, i - 3);
            double pieces =
                Math.ceil(Math.hypot(xyz[i] - xyz[last], xyz[i + 1] - xyz[last + 1]) / length);
            Shape.checkSize((long) (total[0] += pieces));
            for (int piece = 1; piece < pieces; piece++) {
              for (int axis = 0; axis < 3; axis++) {
                out.add(xyz[last + axis] + (xyz[i + axis] - xyz[last + axis]) * piece / pieces);
              }
            }
            out.add(xyz[i]).add(xyz[i + 1]).add(xyz[i + 2]);
          }
          return out.build().toArray();
        });
  }

  /// Rounds positions to a grid, and drops repeated ones and the parts that collapse. A size of 0
  /// leaves its axis alone.
  public static Shape snap(Shape shape, double width, double height) {
    if (shape.isLeaf()) {
      double[] xyz = new double[3 * shape.points()];
      int end = 0;
      for (int i = 0; i < shape.points(); i++) {
        xyz[end] = round(shape.at(i, 0), width);
        xyz[end + 1] = round(shape.at(i, 1), height);
        xyz[end + 2] = shape.at(i, 2);
        end += end > 0 && Arrays.equals(xyz, end - 3, end, xyz, end, end + 3) ? 0 : 3;
      }
      return Shape.of(shape.kind(), Arrays.copyOf(xyz, end == 3 && shape.points() > 1 ? 0 : end));
    }
    boolean rings = shape.kind() == ShapeKind.POLYGON;
    List<Shape> parts = new ArrayList<>();
    for (Shape part : shape.parts()) {
      Shape snapped = snap(part, width, height);
      if (snapped.points() >= (rings ? 4 : 1)) {
        parts.add(snapped);
      } else if (rings && parts.isEmpty()) {
        break;
      }
    }
    return Shape.of(shape.kind(), parts);
  }

  private static double round(double value, double size) {
    return size > 0 ? Math.rint(value / size) * size + 0.0 : value;
  }

  /// Turns the outer rings one way, and the holes the other.
  public static Shape orient(Shape shape, boolean clockwise) {
    List<Shape> parts = new ArrayList<>();
    for (Shape part : shape.parts()) {
      parts.add(
          shape.kind().isCollection()
              ? orient(part, clockwise)
              : isClockwise(part) == (clockwise == parts.isEmpty()) ? part : reverse(part));
    }
    return shape.isLeaf() ? shape : Shape.of(shape.kind(), parts);
  }

  private static boolean isClockwise(Shape ring) {
    double sum = 0;
    for (int i = 1; i < ring.points(); i++) {
      sum +=
          (ring.at(i, 0) - ring.at(i - 1, 0))
              * (ring.at(i, 1) + ring.at(i - 1, 1) - 2 * ring.at(0, 1));
    }
    return sum > 0;
  }

  /// Reverses each line and ring.
  public static Shape reverse(Shape shape) {
    return shape.map(
        xyz -> {
          double[] reversed = new double[xyz.length];
          Arrays.setAll(reversed, i -> xyz[xyz.length - 3 - i + 2 * (i % 3)]);
          return reversed;
        });
  }

  /// Keeps the points, lines or polygons, for the codes 1 to 3; for 0, those of the highest
  /// dimension.
  public static Shape extract(Shape shape, long code) {
    if (code < 0 || code > 3) {
      throw Shape.invalid("the kind must be 1 for points, 2 for lines or 3 for polygons");
    }
    ShapeKind kind = ShapeKind.ofDimension(code == 0 ? shape.dimension() : (int) code - 1);
    if (!shape.kind().isCollection()) {
      return shape.kind() == kind ? shape : Shape.empty(kind);
    }
    List<Shape> parts = new ArrayList<>();
    shape.forEachSimple(parts::add);
    parts.removeIf(part -> part.kind() != kind || part.isEmpty());
    return Shape.of(kind.multi(), parts);
  }

  /// Multiplies `x, y` by a matrix, given by rows, and adds the last two numbers.
  public static Shape affine(Shape shape, double... m) {
    return shape.mapPositions(
        (xyz, i) -> {
          double x = xyz[i];
          xyz[i] = m[0] * x + m[1] * xyz[i + 1] + m[4];
          xyz[i + 1] = m[2] * x + m[3] * xyz[i + 1] + m[5];
        });
  }
}
