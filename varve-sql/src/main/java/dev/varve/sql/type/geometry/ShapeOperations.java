package dev.varve.sql.type.geometry;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.util.GeometryFixer;
import org.locationtech.jts.linearref.LengthIndexedLine;
import org.locationtech.jts.operation.buffer.BufferOp;
import org.locationtech.jts.operation.buffer.BufferParameters;
import org.locationtech.jts.operation.distance.DistanceOp;
import org.locationtech.jts.operation.linemerge.LineMerger;
import org.locationtech.jts.operation.overlayng.OverlayNG;
import org.locationtech.jts.operation.overlayng.OverlayNGRobust;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.simplify.DouglasPeuckerSimplifier;
import org.locationtech.jts.simplify.TopologyPreservingSimplifier;

/// The algorithms of JTS that measure geometries or compute new ones.
public final class ShapeOperations {
  private static final int QUADRANT_SEGMENTS_MAX = 1000;

  private ShapeOperations() {}

  private static org.locationtech.jts.geom.Geometry jts(Geometry value) {
    return Jts.from(value.shape(), value.hasZ());
  }

  private static Geometry map(
      Geometry value, boolean keepsZ, UnaryOperator<org.locationtech.jts.geom.Geometry> algorithm) {
    boolean hasZ = keepsZ && value.hasZ();
    return new Geometry(
        Jts.to(Jts.run(() -> algorithm.apply(jts(value))), hasZ), hasZ, value.srid());
  }

  private static Geometry map(
      Geometry a,
      Geometry b,
      boolean keepsZ,
      BinaryOperator<org.locationtech.jts.geom.Geometry> algorithm) {
    int srid = a.sridWith(b);
    boolean hasZ = keepsZ && (a.hasZ() || b.hasZ());
    return new Geometry(Jts.to(Jts.run(() -> algorithm.apply(jts(a), jts(b))), hasZ), hasZ, srid);
  }

  /// Returns the area of the polygons.
  public static double area(Geometry value) {
    return jts(value).getArea();
  }

  /// Returns the total length of the lines, or of the rings of the polygons.
  public static double length(Geometry value, ShapeKind of) {
    double[] sum = {0};
    value
        .shape()
        .forEachSimple(part -> sum[0] += part.kind() == of ? Jts.from(part, false).getLength() : 0);
    return sum[0];
  }

  /// Returns why a value is invalid and where, or null.
  public static @Nullable String invalidity(Geometry value) {
    IsValidOp check = new IsValidOp(jts(value));
    if (Jts.run(check::isValid)) {
      return null;
    }
    Coordinate at = check.getValidationError().getCoordinate();
    return "%s[%s %s]"
        .formatted(
            check.getValidationError().getMessage(),
            Wkt.format(at.x, Wkt.DIGITS),
            Wkt.format(at.y, Wkt.DIGITS));
  }

  /// Returns whether a value does not cross or touch itself.
  public static boolean isSimple(Geometry value) {
    return Jts.run(() -> jts(value).isSimple());
  }

  /// Applies a function of one geometry by its name in SQL.
  public static Geometry apply(String function, Geometry value) {
    return switch (function) {
      case "st_centroid" -> map(value, false, g -> g.getCentroid());
      case "st_pointonsurface" ->
          map(value, value.shape().dimension() == 1, g -> g.getInteriorPoint());
      case "st_convexhull" -> map(value, true, g -> g.isEmpty() ? g : g.convexHull());
      case "st_linemerge" -> map(value, true, ShapeOperations::mergeLines);
      case "st_boundary" -> value.with(boundary(value.shape(), value.hasZ()));
      case "st_makevalid" -> map(value, true, g -> g.isValid() ? g : GeometryFixer.fix(g));
      case "st_unaryunion" -> map(value, true, g -> g.isEmpty() ? g : OverlayNGRobust.union(g));
      default -> throw new IllegalArgumentException(function);
    };
  }

  private static org.locationtech.jts.geom.Geometry mergeLines(
      org.locationtech.jts.geom.Geometry lines) {
    LineMerger merger = new LineMerger();
    merger.add(lines);
    return lines.isEmpty() ? lines : Jts.FACTORY.buildGeometry(merger.getMergedLineStrings());
  }

  /// Returns the part of a line between two fractions of its length.
  public static Geometry substring(Geometry line, double from, double to) {
    requireLine(line);
    if (!(from >= 0 && from <= to && to <= 1)) {
      throw Shape.invalid("the fractions must be between 0 and 1, and in order");
    }
    return from == to
        ? interpolate(line, from)
        : map(
            line,
            true,
            g -> new LengthIndexedLine(g).extractLine(from * g.getLength(), to * g.getLength()));
  }

  private static Shape boundary(Shape shape, boolean hasZ) {
    if (shape.kind() == ShapeKind.GEOMETRYCOLLECTION) {
      return Shape.of(
          shape.kind(), shape.parts().stream().map(part -> boundary(part, hasZ)).toList());
    }
    return shape.dimension() == 0
        ? Shape.empty(shape.kind())
        : Jts.to(Jts.from(shape, hasZ).getBoundary(), hasZ);
  }

  /// Applies a function of two geometries by its name in SQL.
  public static @Nullable Geometry apply(String function, Geometry a, Geometry b) {
    return switch (function) {
      case "st_intersection" -> overlay(a, b, OverlayNG.INTERSECTION);
      case "st_union" -> overlay(a, b, OverlayNG.UNION);
      case "st_difference" -> overlay(a, b, OverlayNG.DIFFERENCE);
      case "st_symdifference" -> overlay(a, b, OverlayNG.SYMDIFFERENCE);
      default ->
          a.shape().isEmpty() || b.shape().isEmpty()
              ? null
              : map(
                  a,
                  b,
                  false,
                  (x, y) -> {
                    Coordinate[] ends = DistanceOp.nearestPoints(x, y);
                    return function.equals("st_closestpoint")
                        ? Jts.FACTORY.createPoint(ends[0])
                        : Jts.FACTORY.createLineString(ends);
                  });
    };
  }

  private static Geometry overlay(Geometry a, Geometry b, int operation) {
    return map(a, b, true, (x, y) -> overlay(x, y, operation));
  }

  /// JTS overlays only shapes of one dimension, so a collection is taken apart.
  private static org.locationtech.jts.geom.Geometry overlay(
      org.locationtech.jts.geom.Geometry a, org.locationtech.jts.geom.Geometry b, int operation) {
    if (a.isEmpty() || b.isEmpty()) {
      return switch (operation) {
        case OverlayNG.INTERSECTION -> b.isEmpty() ? b : a;
        case OverlayNG.DIFFERENCE -> a;
        default -> a.isEmpty() ? b : a;
      };
    }
    if (!isMixed(a) && !isMixed(b)) {
      return OverlayNGRobust.overlay(a, b, operation);
    }
    List<org.locationtech.jts.geom.Geometry> pieces = new ArrayList<>();
    if (operation == OverlayNG.UNION) {
      pieces.addAll(List.of(a, b));
    } else if (operation == OverlayNG.SYMDIFFERENCE) {
      pieces.add(overlay(a, b, OverlayNG.DIFFERENCE));
      pieces.add(overlay(b, a, OverlayNG.DIFFERENCE));
    } else if (isMixed(a)) {
      for (int i = 0; i < a.getNumGeometries(); i++) {
        pieces.add(overlay(a.getGeometryN(i), b, operation));
      }
    } else if (operation == OverlayNG.INTERSECTION) {
      return overlay(b, a, operation);
    } else {
      var rest = a;
      for (int i = 0; i < b.getNumGeometries(); i++) {
        rest = overlay(rest, b.getGeometryN(i), operation);
      }
      return rest;
    }
    return OverlayNGRobust.union(pieces, Jts.FACTORY);
  }

  private static boolean isMixed(org.locationtech.jts.geom.Geometry geometry) {
    return geometry.getGeometryType().equals("GeometryCollection");
  }

  /// Returns the points within a distance of a value.
  ///
  /// @param style settings such as `quad_segs=4 endcap=flat`
  public static Geometry buffer(Geometry value, double distance, String style) {
    BufferParameters parameters = new BufferParameters();
    for (String setting : style.strip().split("\\s+", -1)) {
      set(parameters, setting);
    }
    if (!Double.isFinite(distance)) {
      throw Shape.invalid("a buffer's distance must be finite");
    }
    Shape.checkSize(4L * parameters.getQuadrantSegments() * value.shape().nodes());
    return map(value, false, g -> BufferOp.bufferOp(g, distance, parameters));
  }

  private static void set(BufferParameters parameters, String setting) {
    String argument = setting.substring(setting.indexOf('=') + 1);
    switch (setting) {
      case "" -> {}
      case "endcap=round" -> parameters.setEndCapStyle(BufferParameters.CAP_ROUND);
      case "endcap=flat", "endcap=butt" -> parameters.setEndCapStyle(BufferParameters.CAP_FLAT);
      case "endcap=square" -> parameters.setEndCapStyle(BufferParameters.CAP_SQUARE);
      case "join=round" -> parameters.setJoinStyle(BufferParameters.JOIN_ROUND);
      case "join=mitre", "join=miter" -> parameters.setJoinStyle(BufferParameters.JOIN_MITRE);
      case "join=bevel" -> parameters.setJoinStyle(BufferParameters.JOIN_BEVEL);
      default -> {
        if (setting.matches("mit(re|er)_limit=\\d{1,9}(\\.\\d+)?")) {
          parameters.setMitreLimit(Double.parseDouble(argument));
        } else if (setting.matches("quad_segs=[1-9]\\d{0,3}")
            && Integer.parseInt(argument) <= QUADRANT_SEGMENTS_MAX) {
          parameters.setQuadrantSegments(Integer.parseInt(argument));
        } else {
          throw Shape.invalid(
              "invalid buffer setting '"
                  + setting
                  + "'; use quad_segs=1..1000, endcap=round|flat|square, join=round|mitre|bevel or"
                  + " mitre_limit");
        }
      }
    }
  }

  /// Removes the positions that lie within a tolerance of the simplified shape. Returns null if
  /// nothing remains.
  public static @Nullable Geometry simplify(Geometry value, double tolerance, boolean keepValid) {
    Geometry result =
        map(
            value,
            true,
            g -> {
              if (keepValid) {
                return TopologyPreservingSimplifier.simplify(g, tolerance);
              }
              DouglasPeuckerSimplifier simplifier = new DouglasPeuckerSimplifier(g);
              simplifier.setDistanceTolerance(tolerance);
              simplifier.setEnsureValid(false);
              return simplifier.getResultGeometry();
            });
    Shape shape = result.shape();
    if (shape.isEmpty()) {
      return value.shape().isEmpty() ? value : null;
    }
    boolean lostMulti = value.shape().kind().isCollection() && !shape.kind().isCollection();
    return lostMulti ? result.with(Shape.of(shape.kind().multi(), List.of(shape))) : result;
  }

  /// Returns the point at a fraction of a line's length.
  public static Geometry interpolate(Geometry line, double fraction) {
    requireLine(line);
    if (!(fraction >= 0 && fraction <= 1)) {
      throw Shape.invalid("the fraction must be between 0 and 1");
    }
    return map(
        line,
        true,
        g ->
            Jts.FACTORY.createPoint(
                new LengthIndexedLine(g).extractPoint(fraction * g.getLength())));
  }

  /// Returns the fraction of a line's length at which it is nearest to a point.
  public static double locate(Geometry line, Geometry point) {
    requireLine(line);
    var _ = line.sridWith(point);
    var path = jts(line);
    Coordinate position = new Coordinate(point.toPoint().x(), point.toPoint().y());
    double length = path.getLength();
    return length == 0 ? 0 : new LengthIndexedLine(path).project(position) / length;
  }

  private static void requireLine(Geometry value) {
    if (value.shape().kind() != ShapeKind.LINESTRING || value.shape().isEmpty()) {
      throw Shape.invalid("expected a LineString that is not empty");
    }
  }
}
