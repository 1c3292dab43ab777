package dev.varve.sql.type.geometry;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A value of type `box2d` or `box3d`. The heights of a `box2d` are 0.
///
/// @param srid is kept only by a `box3d`, and is no part of its text
public record Box(Point low, Point high, boolean hasZ, int srid) implements Datum {
  /// Returns the box around a geometry, or null if that is empty.
  public static @Nullable Box around(Geometry value, boolean hasZ) {
    Shape shape = value.shape();
    return shape.isEmpty()
        ? null
        : new Box(
            corner(shape, hasZ, false), corner(shape, hasZ, true), hasZ, hasZ ? value.srid() : 0);
  }

  private static Point corner(Shape shape, boolean hasZ, boolean greatest) {
    return new Point(
        shape.extreme(0, greatest),
        shape.extreme(1, greatest),
        hasZ ? shape.extreme(2, greatest) : 0);
  }

  /// Returns the box with two opposite corners, whose `x, y, z` follow each other.
  public static Box between(double[] corners, boolean hasZ, int srid) {
    return requireNonNull(
        around(new Geometry(Shape.of(ShapeKind.LINESTRING, corners), true, srid), hasZ));
  }

  @Override
  public SqlType type() {
    return hasZ ? BoxType.BOX3D : BoxType.BOX2D;
  }

  /// Returns the box around this one and another.
  public Box union(Box o) {
    return new Box(
        new Point(
            Math.min(low.x(), o.low.x()),
            Math.min(low.y(), o.low.y()),
            Math.min(low.z(), o.low.z())),
        new Point(
            Math.max(high.x(), o.high.x()),
            Math.max(high.y(), o.high.y()),
            Math.max(high.z(), o.high.z())),
        hasZ,
        Math.max(srid, o.srid));
  }

  /// Returns the corners for [#between], moved outwards by a margin.
  public double[] corners(double margin) {
    return new double[] {
      low.x() - margin,
      low.y() - margin,
      low.z() - margin,
      high.x() + margin,
      high.y() + margin,
      high.z() + margin
    };
  }

  /// Returns a point, a line, or a rectangle that rises from its left edge to its right.
  public Geometry toGeometry() {
    Shape shape =
        low.equals(high)
            ? Shape.point(low.x(), low.y(), low.z())
            : low.x() == high.x() || low.y() == high.y()
                ? Shape.of(ShapeKind.LINESTRING, corners(0))
                : Shape.rectangle(low.x(), low.y(), high.x(), high.y())
                    .mapPositions((xyz, i) -> xyz[i + 2] = xyz[i] == low.x() ? low.z() : high.z());
    return new Geometry(shape, hasZ, srid);
  }

  @Override
  public String toString() {
    return (hasZ ? "BOX3D(" : "BOX(") + text(low) + "," + text(high) + ")";
  }

  private String text(Point p) {
    return Wkt.format(p.x(), Wkt.DIGITS)
        + " "
        + Wkt.format(p.y(), Wkt.DIGITS)
        + (hasZ ? " " + Wkt.format(p.z(), Wkt.DIGITS) : "");
  }
}
