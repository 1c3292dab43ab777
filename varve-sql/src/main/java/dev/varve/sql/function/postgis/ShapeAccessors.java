package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.geometry.GeoJson;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.Wkb;
import dev.varve.sql.type.geometry.Wkt;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions that return the text, the properties and the parts of a geometry.
final class ShapeAccessors {
  private ShapeAccessors() {}

  static @Nullable Object apply(String name, Geometry value, Arguments a) {
    Shape shape = value.shape();
    ShapeKind kind = shape.kind();
    return switch (name) {
      case "st_astext", "st_asewkt" ->
          Wkt.write(value, name.equals("st_asewkt"), digits(a, shape, Wkt.DIGITS));
      case "st_asgeojson" -> GeoJson.write(value, digits(a, shape, GeoJson.DIGITS));
      case "st_asbinary", "st_asewkb" ->
          Wkb.write(value, name.equals("st_asewkb"), byteOrder(a.text(1, "NDR")));
      case "geometrytype" -> kind.name();
      case "st_geometrytype" -> "ST_" + kind.title();
      case "st_srid" -> (long) value.srid();
      case "st_dimension" -> (long) shape.dimension();
      case "st_ndims", "st_coorddim" -> value.hasZ() ? 3L : 2L;
      case "st_npoints" -> (long) shape.points();
      case "st_numpoints" -> kind == ShapeKind.LINESTRING ? (Object) (long) shape.points() : null;
      case "st_numgeometries" -> (long) members(shape).size();
      case "st_numinteriorrings" ->
          kind == ShapeKind.POLYGON ? (Object) Math.max(0L, shape.parts().size() - 1) : null;
      case "st_isempty" -> shape.isEmpty();
      case "st_isclosed" -> shape.isClosed(value.hasZ());
      case "st_x", "st_y", "st_z" -> coordinate(value, name.charAt(3) - 'x');
      case "st_xmin", "st_xmax", "st_ymin", "st_ymax", "st_zmin", "st_zmax" ->
          shape.isEmpty()
              ? null
              : (Object) shape.extreme(name.charAt(3) - 'x', name.endsWith("max"));
      default -> {
        Shape part = part(name, shape, a.count() > 1 ? a.integer(1) : 0);
        yield part == null ? null : value.with(part);
      }
    };
  }

  private static int digits(Arguments a, Shape shape, int absent) {
    a.context().chargeScratch(64L * shape.points());
    return a.count() > 1 ? (int) a.integer(1) : absent;
  }

  private static ByteOrder byteOrder(String name) {
    if (!name.matches("(?i)[NX]DR")) {
      throw Builtins.invalid("the byte order must be NDR or XDR");
    }
    return name.equalsIgnoreCase("XDR") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
  }

  private static @Nullable Double coordinate(Geometry value, int axis) {
    Shape shape = value.shape();
    if (shape.kind() != ShapeKind.POINT) {
      throw Builtins.invalid("expected a point, not a " + shape.kind().title());
    }
    return shape.isEmpty() || (axis == 2 && !value.hasZ() && !value.isPlain())
        ? null
        : shape.at(0, axis);
  }

  private static List<Shape> members(Shape shape) {
    return shape.kind().isCollection() || shape.isEmpty() ? shape.parts() : List.of(shape);
  }

  private static @Nullable Shape part(String name, Shape shape, long number) {
    boolean line = shape.kind() == ShapeKind.LINESTRING;
    boolean polygon = shape.kind() == ShapeKind.POLYGON;
    return switch (name) {
      case "st_startpoint" -> {
        Shape first = shape;
        while (!first.parts().isEmpty()) {
          first = first.parts().getFirst();
        }
        yield position(first, 0);
      }
      case "st_endpoint" -> line ? position(shape, shape.points() - 1) : null;
      case "st_pointn" ->
          line ? position(shape, number < 0 ? shape.points() + number : number - 1) : null;
      case "st_geometryn" -> element(members(shape), number - 1);
      case "st_exteriorring" ->
          !polygon
              ? null
              : shape.isEmpty() ? Shape.empty(ShapeKind.LINESTRING) : shape.parts().getFirst();
      case "st_interiorringn" -> polygon && number > 0 ? element(shape.parts(), number) : null;
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static @Nullable Shape position(Shape line, long index) {
    return index >= 0 && index < line.points() ? line.pointAt((int) index) : null;
  }

  private static @Nullable Shape element(List<Shape> parts, long index) {
    return index >= 0 && index < parts.size() ? parts.get((int) index) : null;
  }
}
