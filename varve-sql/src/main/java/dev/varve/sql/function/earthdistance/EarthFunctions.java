package dev.varve.sql.function.earthdistance;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.cube.Cube;
import java.util.List;

/// The functions of `earthdistance`. A place is a point of three dimensions on a sphere, in metres.
public final class EarthFunctions {
  private static final double RADIUS = 6_378_168;
  private static final double RADIUS_IN_MILES = 3958.747716;

  private EarthFunctions() {}

  /// Declares the functions.
  public static void addTo(Builtins f) {
    f.add("earth() double", _ -> RADIUS);
    f.add("sec_to_gc(double) double", a -> arc(a.number(0)));
    f.add("gc_to_sec(double) double", a -> chord(a.number(0)));
    f.add(
        "ll_to_earth(double, double) cube",
        a -> place(Math.toRadians(a.number(0)), Math.toRadians(a.number(1))));
    f.add(
        "latitude(cube) double",
        a -> Math.toDegrees(StrictMath.asin(Math.clamp(cube(a, 0).low(2) / RADIUS, -1, 1))));
    f.add(
        "longitude(cube) double",
        a -> Math.toDegrees(StrictMath.atan2(cube(a, 0).low(1), cube(a, 0).low(0))));
    f.add("earth_distance(cube, cube) double", a -> arc(cube(a, 0).distance(cube(a, 1))));
    f.add("earth_box(cube, double) cube", a -> cube(a, 0).enlarged(chord(a.number(1)), 3));
    f.add("<@> geo_distance(point, point) double", a -> miles(a.point(0), a.point(1)));
  }

  private static Cube cube(Arguments a, int index) {
    return (Cube) a.get(index);
  }

  /// An index stores the result, so it must be the same on every machine.
  private static Cube place(double latitude, double longitude) {
    double fromAxis = RADIUS * StrictMath.cos(latitude);
    List<Double> point =
        List.of(
            fromAxis * StrictMath.cos(longitude),
            fromAxis * StrictMath.sin(longitude),
            RADIUS * StrictMath.sin(latitude));
    return new Cube(point, point);
  }

  private static double arc(double chord) {
    return 2 * RADIUS * StrictMath.asin(Math.clamp(chord / (2 * RADIUS), 0, 1));
  }

  private static double chord(double arc) {
    return 2 * RADIUS * StrictMath.sin(Math.clamp(arc / (2 * RADIUS), 0, Math.PI / 2));
  }

  /// Applies the haversine formula to points of a longitude and a latitude.
  private static double miles(Point a, Point b) {
    double north = StrictMath.sin(Math.toRadians(a.y() - b.y()) / 2);
    double east = StrictMath.sin(Math.toRadians(a.x() - b.x()) / 2);
    double scale = StrictMath.cos(Math.toRadians(a.y())) * StrictMath.cos(Math.toRadians(b.y()));
    return 2
        * RADIUS_IN_MILES
        * StrictMath.asin(Math.min(1, Math.sqrt(north * north + scale * east * east)));
  }
}
