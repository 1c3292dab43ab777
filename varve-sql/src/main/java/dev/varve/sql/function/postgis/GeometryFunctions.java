package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;

/// Exact functions on points.
final class GeometryFunctions {
  private GeometryFunctions() {}

  static void addTo(Builtins f) {
    f.add("point point3d(double, double, double?) point", a -> point(a, 0));
    f.add("st_x(point) double", a -> a.point(0).x());
    f.add("st_y(point) double", a -> a.point(0).y());
    f.add("st_z(point) double", a -> a.point(0).z());
    f.add(
        "<-> st_distance st_distance_3d(point, point) double",
        a -> a.point(0).distance(a.point(1)));
    f.add(
        "st_distance st_distance_3d(point, double, double, double?) double",
        a -> a.point(0).distance(point(a, 1)));
    f.add(
        "st_radius_3d(point, double, double, double, double) bool",
        a -> a.point(0).distance(point(a, 1)) <= a.number(4));
    f.add("st_within(point, double, double, double, double) bool", a -> inBox(a, 2));
    f.add(
        "st_within_3d(point, double, double, double, double, double, double) bool",
        a -> inBox(a, 3));
    f.add(
        "within_radius(point, point, double) bool",
        a ->
            Math.hypot(a.point(0).x() - a.point(1).x(), a.point(0).y() - a.point(1).y())
                <= a.number(2));
    f.add(
        "st_ontopof(point, point) bool",
        a -> Math.abs(a.point(0).x() - a.point(1).x()) < 1 && a.point(0).y() > a.point(1).y());
    addSphere(f);
  }

  private static void addSphere(Builtins f) {
    f.add("st_distance_sphere(point, point) double", a -> Sphere.distance(a.point(0), a.point(1)));
    f.add(
        "st_distance_sphere(point, double, double) double",
        a -> Sphere.distance(a.point(0), flat(a, 1)));
    f.add(
        "st_radius_sphere(point, point, double) bool",
        a -> Sphere.distance(a.point(0), a.point(1)) <= a.number(2));
    f.add(
        "st_radius_sphere(point, double, double, double) bool",
        a -> Sphere.distance(a.point(0), flat(a, 1)) <= a.number(3));
    f.add(
        "st_within_sphere(point, double, double, double, double) bool",
        a -> Sphere.within(a.point(0), flat(a, 1), flat(a, 3)));
  }

  private static Point flat(Arguments a, int first) {
    return new Point(a.number(first), a.number(first + 1), 0);
  }

  private static Point point(Arguments a, int first) {
    return new Point(
        a.number(first), a.number(first + 1), a.count() > first + 2 ? a.number(first + 2) : 0);
  }

  private static boolean inBox(Arguments a, int dimensions) {
    double[] at = {a.point(0).x(), a.point(0).y(), a.point(0).z()};
    boolean inside = true;
    for (int i = 0; i < dimensions; i++) {
      inside &= at[i] >= a.number(1 + i) && at[i] <= a.number(1 + dimensions + i);
    }
    return inside;
  }
}
