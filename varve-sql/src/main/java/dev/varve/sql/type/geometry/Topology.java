package dev.varve.sql.type.geometry;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.algorithm.RayCrossingCounter;
import org.locationtech.jts.algorithm.locate.IndexedPointInAreaLocator;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Location;
import org.locationtech.jts.operation.distance.DistanceOp;
import org.locationtech.jts.operation.distance.IndexedFacetDistance;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.relateng.TopologyPredicate;

/// Decides how two geometries relate in the plane.
public final class Topology {
  /// A polygon with more positions gets an index of its edges once it is tested a second time.
  private static final int SMALL_POLYGON = 32;

  /// Beyond this many pairs of positions, a distance is found through an index of the edges.
  private static final long PAIRS_MAX = 100_000;

  private static final Object USED_ONCE = new Object();

  private record Area(Envelope bounds, IndexedPointInAreaLocator locator) {}

  private record Areas(List<Area> all) {}

  private Topology() {}

  /// Evaluates a predicate by its name in SQL. The bounds of both values must intersect.
  public static boolean holds(String predicate, Geometry a, Geometry b) {
    boolean pointFirst = a.isPoint() && isAreal(b);
    if (pointFirst || (b.isPoint() && isAreal(a))) {
      int location = pointFirst ? locate(a.shape(), b) : locate(b.shape(), a);
      return switch (predicate) {
        case "st_intersects" -> location != Location.EXTERIOR;
        case "st_touches" -> location == Location.BOUNDARY;
        case "st_within" -> pointFirst && location == Location.INTERIOR;
        case "st_coveredby" -> pointFirst && location != Location.EXTERIOR;
        case "st_contains", "st_containsproperly" -> !pointFirst && location == Location.INTERIOR;
        case "st_covers" -> !pointFirst && location != Location.EXTERIOR;
        default -> false;
      };
    }
    return Jts.run(() -> RelateNG.relate(flat(a), flat(b), named(predicate)));
  }

  private static TopologyPredicate named(String predicate) {
    return switch (predicate) {
      case "st_intersects" -> RelatePredicate.intersects();
      case "st_touches" -> RelatePredicate.touches();
      case "st_within" -> RelatePredicate.within();
      case "st_coveredby" -> RelatePredicate.coveredBy();
      case "st_contains" -> RelatePredicate.contains();
      case "st_containsproperly" -> RelatePredicate.matches("T**FF*FF*");
      case "st_covers" -> RelatePredicate.covers();
      case "st_crosses" -> RelatePredicate.crosses();
      case "st_overlaps" -> RelatePredicate.overlaps();
      case "st_equals" -> RelatePredicate.equalsTopo();
      default -> throw new IllegalArgumentException(predicate);
    };
  }

  /// Returns the DE-9IM matrix.
  public static String matrix(Geometry a, Geometry b) {
    return Jts.run(() -> RelateNG.relate(flat(a), flat(b)).toString());
  }

  /// Returns whether the DE-9IM matrix matches a pattern.
  public static boolean matches(Geometry a, Geometry b, String pattern) {
    if (!pattern.matches("[012TF*]{9}")) {
      throw Shape.invalid("a pattern has nine of the characters 0, 1, 2, T, F and *");
    }
    return Jts.run(() -> RelateNG.relate(flat(a), flat(b)).matches(pattern));
  }

  static double distance(Geometry a, Geometry b) {
    if ((long) a.shape().points() * b.shape().points() <= PAIRS_MAX || a.isPoint() || b.isPoint()) {
      return Jts.run(() -> DistanceOp.distance(flat(a), flat(b)));
    }
    return holds("st_intersects", a, b)
        ? 0
        : Jts.run(() -> IndexedFacetDistance.distance(flat(a), flat(b)));
  }

  /// JTS misjudges the dimension of other empty shapes than points.
  private static org.locationtech.jts.geom.Geometry flat(Geometry value) {
    return value.shape().isEmpty() ? Jts.FACTORY.createPoint() : Jts.from(value.shape(), false);
  }

  private static boolean isAreal(Geometry value) {
    ShapeKind kind = value.shape().kind();
    return kind == ShapeKind.POLYGON || kind == ShapeKind.MULTIPOLYGON;
  }

  /// Both methods count crossings for each polygon, so they agree also on invalid shapes.
  private static int locate(Shape point, Geometry area) {
    Coordinate position = new Coordinate(point.at(0, 0), point.at(0, 1));
    Shape shape = area.shape();
    List<Shape> polygons = shape.kind() == ShapeKind.POLYGON ? List.of(shape) : shape.parts();
    Areas indexed = shape.points() > SMALL_POLYGON ? indexed(area, polygons) : null;
    int found = Location.EXTERIOR;
    for (int i = 0; i < polygons.size() && found != Location.INTERIOR; i++) {
      Area known = indexed == null ? null : indexed.all().get(i);
      if (known == null || known.bounds().covers(position)) {
        int location =
            known == null ? scan(position, polygons.get(i)) : known.locator().locate(position);
        found = location == Location.EXTERIOR ? found : location;
      }
    }
    return found;
  }

  private static @Nullable Areas indexed(Geometry area, List<Shape> polygons) {
    Object state = area.prepared;
    if (state == USED_ONCE) {
      List<Area> all = new ArrayList<>();
      for (Shape polygon : polygons) {
        var converted = Jts.from(polygon, false);
        Envelope bounds = new Envelope();
        converted.apply((org.locationtech.jts.geom.CoordinateFilter) bounds::expandToInclude);
        all.add(new Area(bounds, new IndexedPointInAreaLocator(converted)));
      }
      area.prepared = state = new Areas(all);
    } else if (state == null) {
      area.prepared = USED_ONCE;
    }
    return state instanceof Areas areas ? areas : null;
  }

  private static int scan(Coordinate position, Shape polygon) {
    RayCrossingCounter counter = new RayCrossingCounter(position);
    Coordinate from = new Coordinate();
    Coordinate to = new Coordinate();
    for (Shape ring : polygon.parts()) {
      for (int i = 1; i < ring.points(); i++) {
        from.x = ring.at(i - 1, 0);
        from.y = ring.at(i - 1, 1);
        to.x = ring.at(i, 0);
        to.y = ring.at(i, 1);
        counter.countSegment(from, to);
      }
    }
    return counter.getLocation();
  }
}
