package dev.varve.sql.type.geometry;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A value of type `geometry`.
///
/// A value that was converted from a `point` is *plain*: it keeps that type's text, Java class and
/// distance in three dimensions, and fits any SRID.
///
/// @threads safe; instances are immutable
public final class Geometry implements Datum {
  /// The SRID of longitude and latitude on WGS 84.
  public static final int WGS_84 = 4326;

  private static final int SRID_MAX = 999_999;

  private final Shape shape;
  private final boolean hasZ;
  private final int srid;
  private final boolean plain;
  private @Nullable Bounds bounds;

  /// The state that [Topology] keeps for repeated tests. Its class must not be loaded here.
  volatile @Nullable Object prepared;

  private Geometry(Shape shape, boolean hasZ, int srid, boolean plain) {
    this.shape = shape;
    this.hasZ = hasZ;
    this.srid = srid;
    this.plain = plain;
  }

  /// Creates a value. Without `hasZ`, the shape's `z` must be 0. An SRID below 1 means none.
  public Geometry(Shape shape, boolean hasZ, long srid) {
    this(shape, hasZ, checkSrid(srid), false);
  }

  static int checkSrid(long srid) {
    if (srid > SRID_MAX) {
      throw Shape.invalid("an SRID can be at most " + SRID_MAX + ", not " + srid);
    }
    return (int) Math.max(0, srid);
  }

  /// Returns a geometry as it is, and a [Point] as a plain value.
  public static Geometry of(Object value) {
    return value instanceof Point p
        ? new Geometry(Shape.point(p.x(), p.y(), p.z()), p.z() != 0, 0, true)
        : (Geometry) value;
  }

  @Override
  public SqlType type() {
    return GeometryType.GEOMETRY;
  }

  /// Returns the structure and coordinates.
  public Shape shape() {
    return shape;
  }

  /// Returns whether positions have a height.
  public boolean hasZ() {
    return hasZ;
  }

  /// Returns the identifier of the coordinate system, or 0.
  public int srid() {
    return srid;
  }

  /// Returns whether the value came from a `point`.
  public boolean isPlain() {
    return plain;
  }

  /// Returns whether this is a point that is not empty.
  public boolean isPoint() {
    return shape.kind() == ShapeKind.POINT && !shape.isEmpty();
  }

  /// Returns the value as a `point`, or throws.
  public Point toPoint() {
    if (!isPoint()) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "expected a point, not " + (shape.isEmpty() ? "an empty " : "a ") + shape.kind().title());
    }
    return new Point(shape.at(0, 0), shape.at(0, 1), shape.at(0, 2));
  }

  /// Returns the smallest rectangle around the shape.
  public Bounds bounds() {
    Bounds known = bounds;
    if (known == null) {
      bounds =
          known =
              new Bounds(
                  shape.extreme(0, false),
                  shape.extreme(1, false),
                  shape.extreme(0, true),
                  shape.extreme(1, true));
    }
    return known;
  }

  /// Returns another shape with this value's dimensions and SRID.
  public Geometry with(Shape other) {
    return new Geometry(other, hasZ, srid);
  }

  /// Returns the SRID that this value shares with another, or throws.
  public int sridWith(Geometry other) {
    if (srid != other.srid && !plain && !other.plain) {
      throw Shape.invalid(
              "Operation on mixed SRID geometries (%s, %d) != (%s, %d)"
                  .formatted(shape.kind().title(), srid, other.shape.kind().title(), other.srid))
          .withHint("Give both the same SRID with ST_SetSRID.");
    }
    return Math.max(srid, other.srid);
  }

  /// Returns the shortest distance in the plane, or NaN if a value is empty. Two plain values also
  /// count their heights.
  public double distance(Geometry other) {
    return plain && other.plain ? toPoint().distance(other.toPoint()) : planarDistance(other);
  }

  private double planarDistance(Geometry other) {
    var _ = sridWith(other);
    if (shape.isEmpty() || other.shape.isEmpty()) {
      return Double.NaN;
    }
    double distance;
    if (isPoint() && other.isPoint()) {
      double dx = shape.at(0, 0) - other.shape.at(0, 0);
      double dy = shape.at(0, 1) - other.shape.at(0, 1);
      distance = Math.sqrt(dx * dx + dy * dy);
    } else {
      distance = Topology.distance(this, other);
    }
    // An index searches by bounds, so rounding must not bring shapes nearer than those.
    return Math.max(distance, bounds().gap(other.bounds()));
  }

  /// Returns whether the distance in the plane is at most `reach`.
  public boolean isWithin(Geometry other, double reach) {
    var _ = sridWith(other);
    return bounds().gap(other.bounds()) <= checkReach(reach) && planarDistance(other) <= reach;
  }

  /// Returns the distance of a search, which must not be negative.
  public static double checkReach(double reach) {
    if (reach < 0) {
      throw Shape.invalid("Tolerance cannot be less than zero");
    }
    return reach;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Geometry that
        && plain == that.plain
        && Arrays.equals(Wkb.extended(this), Wkb.extended(that));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(Wkb.extended(this));
  }

  /// Returns extended well-known binary in hexadecimal, or the text of a `point` if plain.
  @Override
  public String toString() {
    return plain
        ? toPoint().toString()
        : HexFormat.of().withUpperCase().formatHex(Wkb.extended(this));
  }
}
