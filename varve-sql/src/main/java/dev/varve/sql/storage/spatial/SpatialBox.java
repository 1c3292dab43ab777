package dev.varve.sql.storage.spatial;

import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.geography.Spheroid;
import dev.varve.sql.type.geometry.Bounds;
import java.util.List;

/// An axis-aligned box that includes its faces.
record SpatialBox(double minX, double minY, double minZ, double maxX, double maxY, double maxZ) {
  private static final double FAR = Double.POSITIVE_INFINITY;
  static final SpatialBox ALL = flat(-FAR, -FAR, FAR, FAR);

  static SpatialBox flat(double minX, double minY, double maxX, double maxY) {
    return new SpatialBox(minX, minY, -FAR, maxX, maxY, FAR);
  }

  /// Encloses a ball, with a margin for rounding and underflow in the computed distance.
  static SpatialBox around(Point centre, double radius) {
    double r = radius * (1 + 1e-12) + 1e-150;
    return new SpatialBox(
        centre.x() - r,
        centre.y() - r,
        centre.z() - r,
        centre.x() + r,
        centre.y() + r,
        centre.z() + r);
  }

  /// Encloses what is within a distance of some bounds in the plane, with the same margin.
  static SpatialBox around(Bounds b, double distance) {
    double r = distance * (1 + 1e-12) + 1e-150;
    return flat(b.minX() - r, b.minY() - r, b.maxX() + r, b.maxY() + r);
  }

  /// Encloses a circle on the Earth, with a margin for rounding.
  static List<SpatialBox> onSphere(Point centre, double metres) {
    return widened(
        new Bounds(centre.x(), centre.y(), centre.x(), centre.y()), metres / Sphere.RADIUS);
  }

  /// Encloses what is within a distance of a geography's bounds, on the sphere or the spheroid.
  static List<SpatialBox> onEarth(Bounds bounds, double metres) {
    return widened(bounds, metres / Spheroid.LEAST_RADIUS);
  }

  private static List<SpatialBox> widened(Bounds b, double radians) {
    double angle = radians * (1 + 1e-6) + 1e-12;
    double south = b.minY() - Math.toDegrees(angle);
    double north = b.maxY() + Math.toDegrees(angle);
    double sine = Math.sin(angle) / Math.cos(Math.toRadians(Math.max(-b.minY(), b.maxY())));
    if (south <= -90 || north >= 90 || sine > 0.999 || b.maxX() - b.minX() >= 180) {
      return List.of(flat(-180, south, 180, north));
    }
    double width = Math.toDegrees(Math.asin(sine));
    double west = b.minX() - width;
    double east = b.maxX() + width;
    return wrapped(west < -180 ? west + 360 : west, south, east > 180 ? east - 360 : east, north);
  }

  /// Splits a box that crosses the antimeridian.
  static List<SpatialBox> wrapped(double west, double south, double east, double north) {
    return west > east
        ? List.of(flat(west, south, 180, north), flat(-180, south, east, north))
        : List.of(flat(west, south, east, north));
  }

  SpatialBox anyHeight() {
    return flat(minX, minY, maxX, maxY);
  }

  boolean contains(double x, double y, double z) {
    return x >= minX && x <= maxX && y >= minY && y <= maxY && z >= minZ && z <= maxZ;
  }

  boolean touches(double west, double south, double east, double north) {
    return west <= maxX && east >= minX && south <= maxY && north >= minY;
  }

  OctreeCell next(OctreeCell from, boolean ignoreZ) {
    return from.nextIn(
        new double[] {minX, minY, ignoreZ ? 0 : minZ},
        new double[] {maxX, maxY, ignoreZ ? 0 : maxZ});
  }
}
