package dev.varve.sql.type;

/// Measures points whose `x` is a longitude and whose `y` is a latitude, in degrees.
public final class Sphere {
  /// The Earth's mean radius in metres.
  public static final double RADIUS = 6_371_008.8;

  private Sphere() {}

  /// Returns the point, or fails if it is not a longitude and a latitude.
  public static Point checked(Point point) {
    if (Math.abs(point.x()) > 180 || Math.abs(point.y()) > 90) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "expected a longitude from -180 to 180, then a latitude from -90 to 90, found " + point);
    }
    return point;
  }

  /// Returns the great-circle distance in metres.
  public static double distance(Point a, Point b) {
    double north = sine((checked(a).y() - checked(b).y()) / 2);
    double apart = Math.abs(a.x() - b.x());
    double east = sine(Math.min(apart, 360 - apart) / 2);
    // Sines of the distance to the pole are exactly zero there, unlike cosines of the latitude.
    double haversine =
        north * north + sine(90 - Math.abs(a.y())) * sine(90 - Math.abs(b.y())) * east * east;
    return 2 * RADIUS * Math.asin(Math.sqrt(Math.min(1, haversine)));
  }

  /// Returns whether a point is in a box, which crosses the antimeridian if `west > east`.
  public static boolean within(Point point, Point southWest, Point northEast) {
    boolean afterWest = checked(point).x() >= checked(southWest).x();
    boolean beforeEast = point.x() <= checked(northEast).x();
    return point.y() >= southWest.y()
        && point.y() <= northEast.y()
        && (southWest.x() > northEast.x() ? afterWest || beforeEast : afterWest && beforeEast);
  }

  private static double sine(double degrees) {
    return Math.sin(Math.toRadians(degrees));
  }
}
