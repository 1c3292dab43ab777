package dev.varve.sql.type.geometry;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads and writes the geometry objects of GeoJSON.
public final class GeoJson {
  /// The default number of digits after the point.
  public static final int DIGITS = 9;

  private static final Pattern EPSG = Pattern.compile("EPSG:(?:[\\d.]*:)?(\\d{1,6})$");

  private boolean hasZ;

  private GeoJson() {}

  /// Reads a geometry. Its SRID is 4326, unless a `crs` member names an EPSG code.
  public static Geometry read(String text) {
    Json json = Json.parse(text);
    GeoJson reader = new GeoJson();
    Shape shape = reader.geometry(json, 0);
    Matcher code = EPSG.matcher(text(member(member(member(json, "crs"), "properties"), "name")));
    return new Geometry(
        shape, reader.hasZ, code.find() ? Integer.parseInt(code.group(1)) : Geometry.WGS_84);
  }

  private static @Nullable Json member(@Nullable Json object, String name) {
    return object != null && object.shape() == Json.Shape.OBJECT ? object.member(name) : null;
  }

  private static String text(@Nullable Json value) {
    return value == null ? "" : String.valueOf(value.unquoted());
  }

  private static SqlException invalid(String reason) {
    return Shape.invalid("invalid GeoJSON geometry: " + reason);
  }

  private static List<Json> elements(@Nullable Json array, String name) {
    if (array == null || array.shape() != Json.Shape.ARRAY) {
      throw invalid("expected an array in '" + name + "'");
    }
    List<Json> elements = array.elements();
    Shape.checkSize(elements.size());
    return elements;
  }

  private Shape geometry(Json object, int depth) {
    var _ = Shape.checkDepth(depth);
    ShapeKind kind = ShapeKind.named(text(member(object, "type")));
    if (kind == null) {
      throw invalid(
          "its 'type' must be Point, LineString, Polygon, a Multi form or GeometryCollection");
    }
    if (kind != ShapeKind.GEOMETRYCOLLECTION) {
      return coordinates(kind, member(object, "coordinates"));
    }
    List<Shape> members = new ArrayList<>();
    for (Json each : elements(member(object, "geometries"), "geometries")) {
      members.add(geometry(each, depth + 1));
    }
    return Shape.of(kind, members);
  }

  private Shape coordinates(ShapeKind kind, @Nullable Json array) {
    List<Json> elements = elements(array, "coordinates");
    if (elements.isEmpty()) {
      return Shape.empty(kind);
    }
    if (kind == ShapeKind.POINT) {
      double[] xyz = new double[3];
      position(elements, xyz, 0);
      return Shape.of(kind, xyz);
    }
    if (kind != ShapeKind.LINESTRING) {
      return Shape.of(kind, elements.stream().map(e -> coordinates(kind.member(), e)).toList());
    }
    double[] xyz = new double[3 * elements.size()];
    for (int i = 0; i < elements.size(); i++) {
      position(elements(elements.get(i), "coordinates"), xyz, 3 * i);
    }
    return Shape.of(kind, xyz);
  }

  private void position(List<Json> numbers, double[] xyz, int offset) {
    if (numbers.size() > 3) {
      throw Wkt.noMeasures();
    }
    hasZ |= numbers.size() == 3;
    for (int i = 0; i < Math.max(2, numbers.size()); i++) {
      if (i >= numbers.size() || numbers.get(i).shape() != Json.Shape.NUMBER) {
        throw invalid("a position is two or three numbers");
      }
      xyz[offset + i] = Double.parseDouble(numbers.get(i).text());
    }
  }

  /// Returns a geometry object. It has a `crs` if the SRID is neither 0 nor 4326.
  public static String write(Geometry value, int digits) {
    return write(value, digits, value.srid() == Geometry.WGS_84 ? 0 : value.srid());
  }

  /// Returns the result of a cast to JSON, which has all digits and any SRID.
  public static String cast(Geometry value) {
    return write(value, Wkt.DIGITS, value.srid());
  }

  /// Like [#write(Geometry, int)], with PostGIS's options: 0 for no `crs`, 2 for one, and 8 for the
  /// default.
  public static String writeWith(Geometry value, int digits, long options) {
    if ((options & ~10) != 0) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "ST_AsGeoJSON supports the options 0, 2 and 8");
    }
    return options == 8
        ? write(value, digits)
        : write(value, digits, options == 0 ? 0 : value.srid());
  }

  private static String write(Geometry value, int digits, int srid) {
    StringBuilder out = new StringBuilder();
    new Writer(out, value.hasZ() ? 3 : 2, digits).geometry(value.shape(), srid);
    return out.toString();
  }

  private record Writer(StringBuilder out, int axes, int digits) {
    void geometry(Shape shape, int srid) {
      out.append("{\"type\":\"").append(shape.kind().title()).append("\",");
      if (srid != 0) {
        out.append("\"crs\":{\"type\":\"name\",\"properties\":{\"name\":\"EPSG:" + srid + "\"}},");
      }
      out.append(
          shape.kind() == ShapeKind.GEOMETRYCOLLECTION ? "\"geometries\":" : "\"coordinates\":");
      array(shape);
      out.append('}');
    }

    private void array(Shape shape) {
      if (shape.kind() == ShapeKind.POINT && !shape.isEmpty()) {
        position(shape, 0);
        return;
      }
      out.append('[');
      for (int i = 0; i < (shape.isLeaf() ? shape.points() : shape.parts().size()); i++) {
        out.append(i > 0 ? "," : "");
        if (shape.isLeaf()) {
          position(shape, i);
        } else if (shape.kind() == ShapeKind.GEOMETRYCOLLECTION) {
          geometry(shape.parts().get(i), 0);
        } else {
          array(shape.parts().get(i));
        }
      }
      out.append(']');
    }

    private void position(Shape shape, int position) {
      for (int axis = 0; axis < axes; axis++) {
        out.append(axis == 0 ? '[' : ',').append(Wkt.format(shape.at(position, axis), digits));
      }
      out.append(']');
    }
  }
}
