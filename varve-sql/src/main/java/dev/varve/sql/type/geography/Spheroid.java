package dev.varve.sql.type.geography;

import dev.varve.sql.type.Point;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.ShapeOperations;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.locationtech.proj4j.geodesic.Geodesic;
import org.locationtech.proj4j.geodesic.GeodesicData;
import org.locationtech.proj4j.geodesic.GeodesicMask;

/// Measures geographies in metres, on WGS 84 or on the sphere of its mean radius.
///
/// @threads safe; instances are immutable
public final class Spheroid {
  /// No radian of a great circle is shorter than this on either surface, in metres.
  public static final double LEAST_RADIUS = 6_335_439;

  private static final double GREATEST_RADIUS = 6_399_594;
  private static final double MEAN_RADIUS = 6_371_008.771415059;
  private static final Spheroid WGS_84 = new Spheroid(Geodesic.WGS84);
  private static final Spheroid SPHERE = new Spheroid(new Geodesic(MEAN_RADIUS, 0));

  private final Geodesic surface;

  private Spheroid(Geodesic surface) {
    this.surface = surface;
  }

  /// Returns WGS 84, or else the sphere.
  public static Spheroid of(boolean flattened) {
    return flattened ? WGS_84 : SPHERE;
  }

  /// Returns the distance between the positions that are nearest on the sphere, rounded to 10
  /// nanometres. Neither value may be empty.
  public double distance(Geography a, Geography b) {
    return length(a.gap(b));
  }

  /// Returns whether the distance is at most `reach`.
  public boolean isWithin(Geography a, Geography b, double reach) {
    Outline.Gap gap = a.gap(b);
    return (gap.chord() - Outline.TOLERANCE) * LEAST_RADIUS <= Geometry.checkReach(reach)
        && (gap.from().angle(gap.to()) * GREATEST_RADIUS < reach || length(gap) <= reach);
  }

  private double length(Outline.Gap gap) {
    Direction a = gap.from();
    Direction b = gap.to();
    double metres =
        this == SPHERE
            ? a.angle(b) * MEAN_RADIUS
            : surface.Inverse(
                    a.latitude(), a.longitude(), b.latitude(), b.longitude(), GeodesicMask.DISTANCE)
                .s12;
    return gap.isClosed() ? 0 : Math.rint(metres * 1e8) / 1e8;
  }

  /// Returns the total length of the lines, or of the rings of the polygons, with any heights.
  public double length(Shape shape, ShapeKind of) {
    if (shape.kind().isCollection()) {
      return shape.parts().stream().mapToDouble(part -> length(part, of)).sum();
    }
    if (shape.kind() != of) {
      return 0;
    }
    double sum = 0;
    for (Shape line : of == ShapeKind.POLYGON ? shape.parts() : List.of(shape)) {
      for (int i = 1; i < line.points(); i++) {
        sum +=
            Math.hypot(edge(line, i, GeodesicMask.DISTANCE).s12, line.at(i, 2) - line.at(i - 1, 2));
      }
    }
    return sum;
  }

  private GeodesicData edge(Shape line, int end, int wanted) {
    WorkMeter.spend(WorkMeter.ITEM);
    return surface.Inverse(
        line.at(end - 1, 1), line.at(end - 1, 0), line.at(end, 1), line.at(end, 0), wanted);
  }

  /// Returns the area of the polygons.
  public double area(Shape shape) {
    double sum = 0;
    for (int i = 0; i < shape.parts().size(); i++) {
      Shape part = shape.parts().get(i);
      sum += shape.kind().isCollection() ? area(part) : i == 0 ? ringArea(part) : -ringArea(part);
    }
    return sum;
  }

  /// Each edge adds the area between it and the equator. Around a pole, that leaves out the inside
  /// of the ring.
  private double ringArea(Shape ring) {
    double sum = 0;
    double degrees = 0;
    for (int i = 1; i < ring.points(); i++) {
      GeodesicData edge = edge(ring, i, GeodesicMask.AREA | GeodesicMask.LONG_UNROLL);
      sum += edge.S12;
      degrees += edge.lon2 - edge.lon1;
    }
    double whole = surface.EllipsoidArea();
    return Math.abs(Math.IEEEremainder(sum + Math.rint(degrees / 360) * whole / 2, whole));
  }

  /// Returns the heading in radians, clockwise from north, or null between equal points.
  public @Nullable Double azimuth(Point from, Point to) {
    GeodesicData path = surface.Inverse(from.y(), from.x(), to.y(), to.x());
    return path.s12 == 0 ? null : Math.toRadians(path.azi1 < 0 ? path.azi1 + 360 : path.azi1);
  }

  /// Returns the point at a distance and heading from another.
  public Geography project(Geography start, double metres, double azimuth) {
    Point from = start.geometry().toPoint();
    GeodesicData path = surface.Direct(from.y(), from.x(), Math.toDegrees(azimuth), metres);
    return new Geography(start.geometry().with(Shape.point(path.lon2, path.lat2, from.z())));
  }

  /// Returns the points within a distance, on a map that keeps the distances from the centroid.
  public Geography buffer(Geography value, double metres, String style) {
    Direction centre = SphereOperations.centre(value.shape());
    double north = centre.latitude();
    double east = centre.longitude();
    Shape flat =
        value
            .shape()
            .mapPositions(
                (xyz, i) -> {
                  GeodesicData path = surface.Inverse(north, east, xyz[i + 1], xyz[i]);
                  SphereOperations.requireHemisphere(
                      path.s12 + Math.max(0, metres) < LEAST_RADIUS * Math.PI / 2);
                  xyz[i] = path.s12 * Math.sin(Math.toRadians(path.azi1));
                  xyz[i + 1] = path.s12 * Math.cos(Math.toRadians(path.azi1));
                });
    Shape grown = ShapeOperations.buffer(value.geometry().with(flat), metres, style).shape();
    return value.with(
        grown.mapPositions(
            (xyz, i) -> {
              double heading = Math.toDegrees(Math.atan2(xyz[i], xyz[i + 1]));
              GeodesicData path =
                  surface.Direct(north, east, heading, Math.hypot(xyz[i], xyz[i + 1]));
              xyz[i] = path.lon2;
              xyz[i + 1] = path.lat2;
            }));
  }
}
