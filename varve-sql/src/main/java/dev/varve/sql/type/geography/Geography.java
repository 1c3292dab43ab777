package dev.varve.sql.type.geography;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.Bounds;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import org.jspecify.annotations.Nullable;

/// A value of type `geography`: a shape of longitudes and latitudes whose edges follow great
/// circles.
///
/// @threads safe; instances are immutable
public final class Geography implements Datum {
  /// A latitude may exceed a pole's by this much, from rounding.
  private static final double SLACK = 1e-10;

  private final Geometry geometry;
  private volatile @Nullable Outline outline;
  private @Nullable Bounds bounds;

  Geography(Geometry valid) {
    geometry = valid;
  }

  /// Converts a geometry, whose SRID is 4326 if it has none. Longitudes wrap around.
  public static Geography of(Geometry value) {
    return new Geography(
        new Geometry(value.shape().map(Geography::wrap), value.hasZ(), checkSrid(value.srid())));
  }

  static int checkSrid(int srid) {
    if (srid == 0 || srid == Geometry.WGS_84) {
      return Geometry.WGS_84;
    }
    if (!CoordinateSystems.isLikeWgs84(srid)) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "a geography needs longitudes and latitudes on the ellipsoid WGS 84 or GRS 80, not"
                  + " SRID "
                  + srid)
          .withHint("Convert the geometry with ST_Transform(value, 4326).");
    }
    return srid;
  }

  private static double[] wrap(double[] xyz) {
    for (int i = 0; i < xyz.length; i += 3) {
      if (Math.abs(xyz[i + 1]) > 90 + SLACK) {
        throw new SqlException(
                SqlState.INVALID_PARAMETER_VALUE,
                "a latitude must be from -90 to 90, not " + xyz[i + 1])
            .withHint("The longitude comes first.");
      }
      xyz[i] =
          Math.abs(xyz[i]) <= 180 + SLACK
              ? Math.clamp(xyz[i], -180, 180)
              : Math.IEEEremainder(xyz[i], 360);
      xyz[i + 1] = Math.clamp(xyz[i + 1], -90, 90);
    }
    return xyz;
  }

  @Override
  public SqlType type() {
    return GeographyType.GEOGRAPHY;
  }

  /// Returns the same coordinates in the plane.
  public Geometry geometry() {
    return geometry;
  }

  /// Returns the structure and coordinates.
  public Shape shape() {
    return geometry.shape();
  }

  /// Returns a shape without heights that has this value's SRID.
  Geography with(Shape flat) {
    return new Geography(new Geometry(flat, false, geometry.srid()));
  }

  private Outline outline() {
    Outline known = outline;
    if (known == null) {
      outline = known = new Outline(shape());
    }
    return known;
  }

  /// Returns the nearest positions on the sphere. Neither value may be empty.
  Outline.Gap gap(Geography other) {
    var _ = geometry.sridWith(other.geometry);
    if (geometry.isPoint() && other.geometry.isPoint()) {
      Direction from = Direction.of(shape(), 0);
      Direction to = Direction.of(other.shape(), 0);
      return new Outline.Gap(from, to, from.chord(to));
    }
    return outline().gap(other.outline());
  }

  /// Returns whether both have a point in common.
  public boolean intersects(Geography other) {
    return !shape().isEmpty() && !other.shape().isEmpty() && gap(other).isClosed();
  }

  /// Returns the longitudes and latitudes that the shape reaches. It has all longitudes if it
  /// crosses the antimeridian or surrounds a pole.
  public Bounds bounds() {
    Bounds known = bounds;
    if (known == null) {
      bounds =
          known =
              shape().isEmpty() || shape().dimension() == 0 ? geometry.bounds() : curvedBounds();
    }
    return known;
  }

  private Bounds curvedBounds() {
    Bounds flat = geometry.bounds();
    boolean around = flat.maxX() - flat.minX() >= 180;
    double[] latitudes = {flat.minY(), flat.maxY()};
    Arc.forEach(
        shape(),
        arc -> {
          latitudes[0] = Math.min(latitudes[0], arc.nearest(Direction.SOUTH).latitude());
          latitudes[1] = Math.max(latitudes[1], arc.nearest(Direction.NORTH).latitude());
        });
    return new Bounds(
        around ? -180 : flat.minX(),
        around && outline().encloses(Direction.SOUTH) ? -90 : latitudes[0],
        around ? 180 : flat.maxX(),
        around && outline().encloses(Direction.NORTH) ? 90 : latitudes[1]);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Geography that && geometry.equals(that.geometry);
  }

  @Override
  public int hashCode() {
    return geometry.hashCode();
  }

  @Override
  public String toString() {
    return geometry.toString();
  }
}
