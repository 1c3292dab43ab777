package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.ShapeOperations;
import dev.varve.sql.type.geometry.Topology;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions that compare or measure geometries, or compute new ones from them.
final class ShapeMeasures {
  /// An estimate of the heap that an algorithm of JTS needs for each position.
  private static final long WORK_BYTES = 200;

  private ShapeMeasures() {}

  static @Nullable Object apply(String name, Geometry value, Arguments a) {
    if (a.count() > 1 && (a.get(1) instanceof Geometry || a.get(1) instanceof Point)) {
      return ofPair(name, value, Geometry.of(a.get(1)), a);
    }
    a.context().chargeScratch(WORK_BYTES * value.shape().points());
    return switch (name) {
      case "st_area" -> ShapeOperations.area(value);
      case "st_length" -> ShapeOperations.length(value, ShapeKind.LINESTRING);
      case "st_perimeter" -> ShapeOperations.length(value, ShapeKind.POLYGON);
      case "st_isvalid" -> ShapeOperations.invalidity(value) == null;
      case "st_isvalidreason" ->
          Objects.requireNonNullElse(ShapeOperations.invalidity(value), "Valid Geometry");
      case "st_issimple" -> ShapeOperations.isSimple(value);
      case "st_buffer" -> ShapeOperations.buffer(value, a.number(1), bufferStyle(a));
      case "st_simplify", "st_simplifypreservetopology" ->
          ShapeOperations.simplify(value, a.number(1), !name.equals("st_simplify"));
      case "st_lineinterpolatepoint" -> ShapeOperations.interpolate(value, a.number(1));
      default -> ShapeOperations.apply(name, value);
    };
  }

  static String bufferStyle(Arguments a) {
    return a.count() > 2 && a.get(2) instanceof Long n ? "quad_segs=" + n : a.text(2, "");
  }

  private static @Nullable Object ofPair(String name, Geometry x, Geometry y, Arguments a) {
    if (name.equals("&&")) {
      return x.bounds().intersects(y.bounds());
    }
    var _ = x.sridWith(y);
    boolean anyEmpty = x.shape().isEmpty() || y.shape().isEmpty();
    return switch (name) {
      case "st_dwithin" -> x.isWithin(y, a.number(2));
      case "<->", "st_distance" -> anyEmpty ? null : (Object) x.distance(y);
      case "st_distancesphere" ->
          anyEmpty ? null : (Object) Sphere.distance(x.toPoint(), y.toPoint());
      case "st_azimuth" -> anyEmpty ? null : azimuth(x.toPoint(), y.toPoint());
      case "st_linelocatepoint" -> ShapeOperations.locate(x, y);
      case "st_relate" ->
          a.count() == 2
              ? Topology.matrix(x, y)
              : (Object) Topology.matches(x, y, TextCase.upper(a.text(2)));
      case "st_disjoint" -> !holds("st_intersects", x, y);
      case "st_equals" -> (x.shape().isEmpty() && y.shape().isEmpty()) || holds(name, x, y);
      case "st_intersection",
          "st_union",
          "st_difference",
          "st_symdifference",
          "st_closestpoint",
          "st_shortestline" -> {
        a.context().chargeScratch(WORK_BYTES * (x.shape().points() + y.shape().points()));
        yield ShapeOperations.apply(name, x, y);
      }
      default -> holds(name, x, y);
    };
  }

  private static boolean holds(String predicate, Geometry x, Geometry y) {
    return x.bounds().intersects(y.bounds()) && Topology.holds(predicate, x, y);
  }

  /// Returns the angle clockwise from north, in radians.
  private static @Nullable Double azimuth(Point from, Point to) {
    double dx = to.x() - from.x();
    double dy = to.y() - from.y();
    return dx == 0 && dy == 0 ? null : (2 * Math.PI + Math.atan2(dx, dy)) % (2 * Math.PI);
  }
}
