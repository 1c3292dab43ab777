package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Numbers;
import java.util.List;
import java.util.stream.IntStream;

/// A polygon to search in. Its edges are straight in longitude and latitude.
record GeoPolygon(List<GeoPoint> vertices) {
  /// Parses the number of vertices at `at`, and their coordinates.
  static GeoPolygon parse(Args args, int at) {
    long count = Numbers.parseLong(args.get(at), "invalid number of vertices");
    if (count < 3 || count > (args.size() - at - 1) / 2) {
      throw error("GEOSEARCH BYPOLYGON must have at least 3 vertices");
    }
    return new GeoPolygon(
        IntStream.range(0, (int) count)
            .mapToObj(i -> GeoPoint.parse(args, at + 1 + 2 * i))
            .toList());
  }

  /// Returns the mean of the vertices on the sphere, from which distances are reported.
  GeoPoint center() {
    double x = 0;
    double y = 0;
    double z = 0;
    for (GeoPoint vertex : vertices) {
      double longitude = Math.toRadians(vertex.longitude());
      double latitude = Math.toRadians(vertex.latitude());
      x += Math.cos(latitude) * Math.cos(longitude);
      y += Math.cos(latitude) * Math.sin(longitude);
      z += Math.sin(latitude);
    }
    return new GeoPoint(
        Math.toDegrees(Math.atan2(y, x)),
        Math.clamp(
            Math.toDegrees(Math.atan2(z, Math.hypot(x, y))),
            -GeoPoint.LATITUDE_MAX,
            GeoPoint.LATITUDE_MAX));
  }

  /// Returns a circle around [#center] that contains the polygon.
  GeoShape circle() {
    GeoPoint center = center();
    double east = 0;
    double north = 0;
    for (GeoPoint vertex : vertices) {
      east = Math.max(east, Math.abs(vertex.longitude() - center.longitude()));
      north = Math.max(north, Math.abs(vertex.latitude() - center.latitude()));
    }
    // No point is farther than the way along a parallel and then along a meridian.
    double radius = Math.toRadians(east + north) * GeoPoint.EARTH_RADIUS_METERS;
    return new GeoShape(false, radius, radius, 1);
  }

  /// Counts the edges that a ray to the east crosses.
  boolean contains(GeoPoint point) {
    boolean inside = false;
    GeoPoint from = vertices.getLast();
    for (GeoPoint to : vertices) {
      if ((from.latitude() > point.latitude()) != (to.latitude() > point.latitude())) {
        double share = (point.latitude() - from.latitude()) / (to.latitude() - from.latitude());
        inside ^=
            point.longitude() < from.longitude() + share * (to.longitude() - from.longitude());
      }
      from = to;
    }
    return inside;
  }
}
