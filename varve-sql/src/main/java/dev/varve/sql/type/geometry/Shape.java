package dev.varve.sql.type.geometry;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;

/// The structure and coordinates of a geometry. A point or a line has positions; a polygon has its
/// rings as parts, and a collection its members.
///
/// @threads safe; instances are immutable
public final class Shape {
  /// The most collections that can lie inside each other.
  public static final int NESTING_MAX = 32;

  /// The most positions, and the most parts, of one shape.
  public static final int POINTS_MAX = 1_000_000;

  private static final double[] NONE = {};

  private final ShapeKind kind;

  /// Three numbers for each position. `z` is 0 in a flat shape.
  private final double[] xyz;

  private final List<Shape> parts;
  private final int points;
  private final int nodes;
  private final int depth;

  private Shape(ShapeKind kind, double[] xyz, List<Shape> parts) {
    this.kind = kind;
    this.xyz = xyz;
    this.parts = parts;
    long pointCount = xyz.length / 3;
    long nodeCount = 1;
    int deepest = 0;
    for (Shape part : parts) {
      pointCount += part.points;
      nodeCount += part.nodes;
      deepest = Math.max(deepest, part.depth);
    }
    checkSize(Math.max(pointCount, nodeCount - 1));
    points = (int) pointCount;
    nodes = (int) nodeCount;
    depth = checkDepth(deepest + (kind == ShapeKind.GEOMETRYCOLLECTION ? 1 : 0));
  }

  /// Returns a point.
  public static Shape point(double x, double y, double z) {
    return of(ShapeKind.POINT, new double[] {x, y, z});
  }

  /// Returns a point or a line, which takes over the array of `x, y, z` triples.
  public static Shape of(ShapeKind kind, double[] xyz) {
    for (int i = 0; i < xyz.length; i++) {
      if (!Double.isFinite(xyz[i])) {
        throw invalid("a geometry's coordinates must be finite");
      }
      xyz[i] += 0.0;
    }
    if (kind == ShapeKind.POINT && xyz.length > 3) {
      throw invalid("a point has only one position");
    }
    if (kind == ShapeKind.LINESTRING && xyz.length == 3) {
      throw invalid("geometry requires more points: a line has at least 2");
    }
    return new Shape(kind, xyz, List.of());
  }

  /// Returns a polygon of rings, the outer one first, or a collection of members.
  public static Shape of(ShapeKind kind, List<Shape> parts) {
    for (Shape part : parts) {
      if (kind != ShapeKind.GEOMETRYCOLLECTION && part.kind != kind.member()) {
        throw invalid("a " + kind.title() + " cannot contain a " + part.kind.title());
      }
      if (kind == ShapeKind.POLYGON && part.points < 4) {
        throw invalid("geometry requires more points: a ring has at least 4");
      }
      if (kind == ShapeKind.POLYGON && !part.isClosed(false)) {
        throw invalid("geometry contains non-closed rings");
      }
    }
    return new Shape(kind, NONE, List.copyOf(parts));
  }

  /// Returns a shape without positions.
  public static Shape empty(ShapeKind kind) {
    return new Shape(kind, NONE, List.of());
  }

  /// Returns a rectangle, clockwise from its first corner.
  public static Shape rectangle(double x1, double y1, double x2, double y2) {
    double[] ring = {x1, y1, 0, x1, y2, 0, x2, y2, 0, x2, y1, 0, x1, y1, 0};
    return of(ShapeKind.POLYGON, List.of(of(ShapeKind.LINESTRING, ring)));
  }

  static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// Throws if a shape cannot have this many positions or parts.
  public static void checkSize(long count) {
    if (count > POINTS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a geometry can have at most " + POINTS_MAX + " points or parts");
    }
  }

  static int checkDepth(int depth) {
    if (depth > NESTING_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "geometry collections can be nested at most " + NESTING_MAX + " deep");
    }
    return depth;
  }

  /// Returns the kind.
  public ShapeKind kind() {
    return kind;
  }

  /// Returns the rings or members.
  public List<Shape> parts() {
    return parts;
  }

  /// Returns the number of positions, with those of the parts.
  public int points() {
    return points;
  }

  /// Returns the number of shapes in this one, with itself.
  int nodes() {
    return nodes;
  }

  /// Returns whether there are no positions.
  public boolean isEmpty() {
    return points == 0;
  }

  /// Returns whether this is a point or a line.
  boolean isLeaf() {
    return kind == ShapeKind.POINT || kind == ShapeKind.LINESTRING;
  }

  /// Returns a coordinate of a position of a point or a line; the axes are 0 to 2.
  public double at(int position, int axis) {
    return xyz[3 * position + axis];
  }

  /// Returns a position of a line as a point.
  public Shape pointAt(int position) {
    return point(at(position, 0), at(position, 1), at(position, 2));
  }

  /// Returns whether each line ends where it starts.
  public boolean isClosed(boolean withZ) {
    if (!isLeaf()) {
      return !isEmpty() && parts.stream().allMatch(part -> part.isClosed(withZ));
    }
    int axes = withZ ? 3 : 2;
    return points > 0 && Arrays.equals(xyz, 0, axes, xyz, xyz.length - 3, xyz.length - 3 + axes);
  }

  /// Returns 0 for points, 1 for lines and 2 for polygons; for a collection, the highest.
  public int dimension() {
    return kind == ShapeKind.GEOMETRYCOLLECTION
        ? parts.stream().mapToInt(Shape::dimension).max().orElse(0)
        : (kind.code - 1) % 3;
  }

  /// Passes each point, line and polygon, from inside any collections.
  public void forEachSimple(Consumer<Shape> action) {
    if (kind.isCollection()) {
      parts.forEach(part -> part.forEachSimple(action));
    } else {
      action.accept(this);
    }
  }

  /// Returns the least or greatest coordinate on an axis.
  public double extreme(int axis, boolean greatest) {
    double found = greatest ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    for (int i = axis; i < xyz.length; i += 3) {
      found = greatest ? Math.max(found, xyz[i]) : Math.min(found, xyz[i]);
    }
    for (int i = 0; i < parts.size(); i++) {
      double other = parts.get(i).extreme(axis, greatest);
      found = greatest ? Math.max(found, other) : Math.min(found, other);
    }
    return found;
  }

  /// Returns the same structure, with a function applied to a copy of each array of positions.
  public Shape map(UnaryOperator<double[]> change) {
    return isLeaf()
        ? of(kind, change.apply(xyz.clone()))
        : of(kind, parts.stream().map(part -> part.map(change)).toList());
  }

  /// Like [#map], for a function that changes the position at an offset of the array.
  public Shape mapPositions(ObjIntConsumer<double[]> change) {
    return map(
        all -> {
          for (int i = 0; i < all.length; i += 3) {
            WorkMeter.spend(16);
            change.accept(all, i);
          }
          return all;
        });
  }
}
