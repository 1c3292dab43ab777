package dev.varve.sql.function;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;

/// Exact functions on vectors and points.
final class GeometryFunctions {
  private GeometryFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "vector(double) vector",
        a -> Casts.vector(a.count(), a::number),
        ScalarFunction.Trait.VARIADIC);
    f.add("vector_dims(vector) int", a -> (long) a.vector(0).length);
    f.add("vector_norm(vector) double", a -> Math.sqrt(dot(a.vector(0), a.vector(0))));
    f.add(
        "<-> l2_distance knn_distance(vector, vector) double",
        a -> euclidean(a.vector(0), a.vector(1)));
    f.add("<=> cosine_distance(vector, vector) double", a -> cosine(a.vector(0), a.vector(1)));
    f.add("<#>(vector, vector) double", a -> 0 - dot(a.vector(0), a.vector(1)));
    f.add("inner_product(vector, vector) double", a -> dot(a.vector(0), a.vector(1)));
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

  /// Here and below, two sums let the processor overlap the additions.
  private static double dot(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    int first = a.length % 2;
    double even = first == 0 ? 0 : (double) a[0] * b[0];
    double odd = 0;
    for (int i = first; i < a.length - 1; i += 2) {
      odd += (double) a[i] * b[i];
      even += (double) a[i + 1] * b[i + 1];
    }
    return even + odd;
  }

  private static double euclidean(float[] a, float[] b) {
    Arithmetic.requireSameDimensions(a, b);
    int first = a.length % 2;
    double even = first == 0 ? 0 : squaredDifference(a[0], b[0]);
    double odd = 0;
    for (int i = first; i < a.length - 1; i += 2) {
      odd += squaredDifference(a[i], b[i]);
      even += squaredDifference(a[i + 1], b[i + 1]);
    }
    return Math.sqrt(even + odd);
  }

  private static double squaredDifference(double a, double b) {
    return (a - b) * (a - b);
  }

  private static double cosine(float[] a, float[] b) {
    return 1 - Math.clamp(dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b)), -1.0, 1.0);
  }
}
