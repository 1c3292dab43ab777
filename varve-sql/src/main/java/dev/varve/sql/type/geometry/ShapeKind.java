package dev.varve.sql.type.geometry;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The kinds of shape, with their codes in well-known binary.
public enum ShapeKind {
  POINT(1, "Point"),
  LINESTRING(2, "LineString"),
  POLYGON(3, "Polygon"),
  MULTIPOINT(4, "MultiPoint"),
  MULTILINESTRING(5, "MultiLineString"),
  MULTIPOLYGON(6, "MultiPolygon"),
  GEOMETRYCOLLECTION(7, "GeometryCollection");

  private static final List<ShapeKind> ALL = List.of(values());

  final int code;
  private final String title;

  ShapeKind(int code, String title) {
    this.code = code;
    this.title = title;
  }

  /// Returns the name in GeoJSON and in type modifiers.
  public String title() {
    return title;
  }

  static @Nullable ShapeKind of(int code) {
    return code >= 1 && code <= ALL.size() ? ALL.get(code - 1) : null;
  }

  /// Returns the simple kind of the dimension 0, 1 or 2.
  public static ShapeKind ofDimension(int dimension) {
    return ALL.get(dimension);
  }

  static @Nullable ShapeKind named(String name) {
    for (ShapeKind kind : ALL) {
      if (kind.title.equalsIgnoreCase(name)) {
        return kind;
      }
    }
    return null;
  }

  /// Returns whether this is a multi form or a collection.
  public boolean isCollection() {
    return code > POLYGON.code;
  }

  /// Returns the multi form of a simple kind, and the general collection for the others.
  public ShapeKind multi() {
    return isCollection() ? GEOMETRYCOLLECTION : ALL.get(code + 2);
  }

  /// Returns the kind of the parts of a polygon or a multi form.
  ShapeKind member() {
    return this == POLYGON ? LINESTRING : ALL.get(code - 4);
  }
}
