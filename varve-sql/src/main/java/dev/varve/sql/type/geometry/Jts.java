package dev.varve.sql.type.geometry;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LineString;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Point;
import org.locationtech.jts.geom.Polygon;

/// Converts between [Shape] and the classes of JTS.
final class Jts {
  static final GeometryFactory FACTORY = new GeometryFactory(new MeteredCoordinate.Precision());

  private Jts() {}

  static Geometry from(Shape shape, boolean hasZ) {
    List<Shape> parts = shape.parts();
    return switch (shape.kind()) {
      case POINT ->
          shape.isEmpty() ? FACTORY.createPoint() : FACTORY.createPoint(positions(shape, hasZ)[0]);
      case LINESTRING -> FACTORY.createLineString(positions(shape, hasZ));
      case POLYGON ->
          parts.isEmpty()
              ? FACTORY.createPolygon()
              : FACTORY.createPolygon(
                  ring(parts.getFirst(), hasZ),
                  parts.stream().skip(1).map(r -> ring(r, hasZ)).toArray(LinearRing[]::new));
      case MULTIPOINT -> FACTORY.createMultiPoint(members(parts, hasZ, new Point[0]));
      case MULTILINESTRING ->
          FACTORY.createMultiLineString(members(parts, hasZ, new LineString[0]));
      case MULTIPOLYGON -> FACTORY.createMultiPolygon(members(parts, hasZ, new Polygon[0]));
      case GEOMETRYCOLLECTION ->
          FACTORY.createGeometryCollection(members(parts, hasZ, new Geometry[0]));
    };
  }

  private static <T extends Geometry> T[] members(List<Shape> parts, boolean hasZ, T[] type) {
    return parts.stream().map(part -> from(part, hasZ)).toList().toArray(type);
  }

  private static LinearRing ring(Shape line, boolean hasZ) {
    return FACTORY.createLinearRing(positions(line, hasZ));
  }

  private static Coordinate[] positions(Shape line, boolean hasZ) {
    Coordinate[] positions = new Coordinate[line.points()];
    for (int i = 0; i < positions.length; i++) {
      positions[i] =
          new MeteredCoordinate(line.at(i, 0), line.at(i, 1), hasZ ? line.at(i, 2) : Double.NaN);
    }
    return positions;
  }

  /// Heights that JTS leaves unknown become 0.
  static Shape to(Geometry geometry, boolean hasZ) {
    if (geometry instanceof Point || geometry instanceof LineString) {
      Coordinate[] positions = geometry.getCoordinates();
      double[] xyz = new double[3 * positions.length];
      for (int i = 0; i < positions.length; i++) {
        xyz[3 * i] = positions[i].x;
        xyz[3 * i + 1] = positions[i].y;
        xyz[3 * i + 2] = hasZ && !Double.isNaN(positions[i].getZ()) ? positions[i].getZ() : 0;
      }
      return Shape.of(geometry instanceof Point ? ShapeKind.POINT : ShapeKind.LINESTRING, xyz);
    }
    List<Shape> parts = new ArrayList<>();
    if (geometry instanceof Polygon polygon) {
      for (int i = -1; !polygon.isEmpty() && i < polygon.getNumInteriorRing(); i++) {
        parts.add(to(i < 0 ? polygon.getExteriorRing() : polygon.getInteriorRingN(i), hasZ));
      }
    } else {
      for (int i = 0; i < geometry.getNumGeometries(); i++) {
        parts.add(to(geometry.getGeometryN(i), hasZ));
      }
    }
    return Shape.of(requireNonNull(ShapeKind.named(geometry.getGeometryType())), parts);
  }

  /// Runs an algorithm, which may fail on an invalid shape.
  static <T> T run(Supplier<T> algorithm) {
    try {
      return algorithm.get();
    } catch (SqlException e) {
      throw e;
    } catch (RuntimeException e) {
      WorkMeter.check();
      throw new SqlException(
              SqlState.DATA_EXCEPTION, "the geometry operation failed: " + e.getMessage(), e)
          .withHint("ST_IsValidReason finds invalid shapes, and ST_MakeValid repairs them.");
    }
  }
}
