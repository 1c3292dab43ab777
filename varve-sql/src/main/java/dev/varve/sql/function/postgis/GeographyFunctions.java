package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geography.Geography;
import dev.varve.sql.type.geography.SphereOperations;
import dev.varve.sql.type.geography.Spheroid;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.Wkb;
import dev.varve.sql.type.geometry.Wkt;
import org.jspecify.annotations.Nullable;

/// The functions on `geography`. Their bodies are chosen by name, as in [ShapeFunctions].
final class GeographyFunctions {
  /// `G` stands for `geography`. A last `bool` chooses the spheroid or the sphere.
  private static final String DECLARATIONS =
      """
      st_geogfromtext st_geographyfromtext(text) G
      st_geogfromwkb(bytea) G
      geography st_centroid(G) G
      geometry(G) geometry
      st_astext st_asewkt st_asgeojson(G, int?) text
      st_asbinary(G, text?) bytea
      geometrytype(G) text
      st_srid(G) int
      st_setsrid(G, int) G
      st_area st_length st_perimeter(G, bool?) double
      st_distance(G, G, bool?) double
      <-> st_azimuth(G, G) double
      st_dwithin(G, G, double, bool?) bool
      && st_intersects st_covers st_coveredby(G, G) bool
      st_intersection st_closestpoint(G, G) G
      st_project(G, double, double) G
      st_segmentize(G, double) G
      st_buffer(G, double, text?) G
      st_buffer(G, double, int) G\
      """;

  /// An estimate of the heap that an outline needs for each position.
  private static final long WORK_BYTES = 300;

  private GeographyFunctions() {}

  static void addTo(Builtins table) {
    PostgisFunctions.declare(
        table, DECLARATIONS.replace("G", "geography"), GeographyFunctions::apply);
  }

  private static @Nullable Object apply(String name, Arguments a) {
    if (!(a.get(0) instanceof Geography value)) {
      return Geography.of(a.get(0) instanceof byte[] bytes ? Wkb.read(bytes) : Wkt.read(a.text(0)));
    }
    if (a.count() > 1 && a.get(1) instanceof Geography other) {
      a.context().chargeScratch(WORK_BYTES * (value.shape().points() + other.shape().points()));
      return ofPair(name, value, other, a);
    }
    Shape shape = value.shape();
    return switch (name) {
      case "geography" -> value;
      case "geometry" -> value.geometry();
      case "st_setsrid" -> Geography.of(new Geometry(shape, value.geometry().hasZ(), a.integer(1)));
      case "st_area" -> surface(a).area(shape);
      case "st_length" -> surface(a).length(shape, ShapeKind.LINESTRING);
      case "st_perimeter" -> surface(a).length(shape, ShapeKind.POLYGON);
      case "st_project" -> surface(a).project(value, a.number(1), a.number(2));
      case "st_centroid" -> shape.isEmpty() ? value : SphereOperations.centroid(value);
      case "st_segmentize" -> SphereOperations.segmentize(value, a.number(1));
      case "st_buffer" -> {
        a.context().chargeScratch(WORK_BYTES * shape.points());
        yield surface(a).buffer(value, a.number(1), ShapeMeasures.bufferStyle(a));
      }
      default -> ShapeAccessors.apply(name, value.geometry(), a);
    };
  }

  private static Spheroid surface(Arguments a) {
    return Spheroid.of(!(a.get(a.count() - 1) instanceof Boolean flattened) || flattened);
  }

  private static @Nullable Object ofPair(String name, Geography x, Geography y, Arguments a) {
    if (x.shape().isEmpty() || y.shape().isEmpty()) {
      if (name.equals("st_intersection")) {
        return y.shape().isEmpty() ? y : x;
      }
      return a.resultType().equals(SqlType.BOOLEAN) ? false : null;
    }
    return switch (name) {
      case "&&" -> x.bounds().intersects(y.bounds());
      case "<->" -> Spheroid.of(false).distance(x, y);
      case "st_distance" -> surface(a).distance(x, y);
      case "st_dwithin" -> surface(a).isWithin(x, y, a.number(2));
      case "st_azimuth" -> surface(a).azimuth(x.geometry().toPoint(), y.geometry().toPoint());
      case "st_intersects" -> x.intersects(y);
      case "st_covers" -> SphereOperations.covers(x, y);
      case "st_coveredby" -> SphereOperations.covers(y, x);
      case "st_intersection" -> SphereOperations.intersection(x, y);
      case "st_closestpoint" -> SphereOperations.closestPoint(x, y);
      default -> throw new IllegalArgumentException(name);
    };
  }
}
