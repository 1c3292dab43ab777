package dev.varve.sql.function.postgis;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geography.CoordinateSystems;
import dev.varve.sql.type.geography.Geography;
import dev.varve.sql.type.geography.Reprojection;
import dev.varve.sql.type.geography.Spheroid;
import dev.varve.sql.type.geometry.GeoJson;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.GeometryType;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeEdits;
import dev.varve.sql.type.geometry.ShapeOperations;
import dev.varve.sql.type.geometry.Wkb;
import dev.varve.sql.type.geometry.Wkt;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// PostGIS's functions for map tools: versions, type modifiers, coordinate systems, boxes and
/// edits.
final class PostgisFunctions {
  private static final String METADATA =
      """
      postgis_version postgis_lib_version postgis_full_version() text
      postgis_typmod_srid postgis_typmod_dims(int) int
      postgis_typmod_type(int) text
      _postgis_is_epsg(int) bool\
      """;

  /// `G` stands for `geometry`.
  private static final String BOXES =
      """
      box2d(G) box2d
      box3d(G) box3d
      st_makebox2d(G, G) box2d
      st_3dmakebox(G, G) box3d
      st_expand(box2d, double) box2d
      st_expand(box3d, double) box3d
      st_tileenvelope(int, int, int) G
      st_geohash(G, int?) text\
      """;

  private static final String SHAPES =
      """
      geometry st_flipcoordinates st_linemerge st_force3dz(G) G
      st_forcerhr st_forcepolygoncw st_forcepolygonccw(G) G
      st_transform(G, int) G
      st_transform(G, text, text?) G
      st_transform(G, text, int) G
      st_collectionextract(G, int?) G
      st_segmentize st_rotate(G, double) G
      st_snaptogrid(G, double, double?) G
      st_scale st_linesubstring(G, double, double) G
      st_affine(G, double, double, double, double, double, double) G
      st_asgeojson(G, int, int) text
      st_distancespheroid(G, G) double
      st_zmflag(G) smallint
      st_nrings(G) int
      st_iscollection st_hasz(G) bool\
      """;

  private static final long TEXTS_BYTES = 6 << 20;

  /// The body of several functions.
  interface Family {
    @Nullable Object apply(String name, Arguments a);
  }

  private record Call(Family family, String name) implements ScalarFunction.Body {
    @Override
    public @Nullable Object apply(Arguments a) {
      try {
        return family.apply(name, a);
      } catch (NoClassDefFoundError _) {
        throw CoordinateSystems.missingLibrary();
      }
    }
  }

  private PostgisFunctions() {}

  /// Adds the names of each line.
  static void declare(Builtins table, String declarations, Family family) {
    for (String line : declarations.split("\n", -1)) {
      int open = line.indexOf('(');
      for (String name : line.substring(0, open).split(" ", -1)) {
        table.add(name + line.substring(open), new Call(family, name));
      }
    }
  }

  static void addTo(Builtins table) {
    declare(table, METADATA, PostgisFunctions::metadata);
    declare(table, BOXES.replace("G", "geometry"), ShapeBoxes::apply);
    declare(table, SHAPES.replace("G", "geometry"), PostgisFunctions::ofShape);
    table.add("geomfromewkt(text) geometry", a -> Wkt.read(a.text(0)));
    table.add("geomfromewkb(bytea) geometry", a -> Wkb.read((byte[]) a.get(0)));
    table.add(
        "st_extent(geometry) box2d", AggregateFunction.folding(() -> new ShapeBoxes.Extent(false)));
    table.add(
        "st_3dextent(geometry) box3d",
        AggregateFunction.folding(() -> new ShapeBoxes.Extent(true)));
    for (String name : List.of("st_dump", "st_dumppoints", "st_dumprings")) {
      table.add(
          name + "(geometry) text",
          TableFunction.rows("path int[], geom geometry", a -> ShapeDump.rows(name, a)));
    }
    table.add(
        "_postgis_epsg() text",
        TableFunction.rows("srid int, srtext text, proj4text text", PostgisFunctions::systems));
  }

  /// Without the data set the extension can still be installed.
  private static Iterator<?> systems(Arguments a) {
    if (!CoordinateSystems.isAvailable()) {
      a.context()
          .notice(
              Notice.warning(
                  SqlState.WARNING,
                  "spatial_ref_sys is empty, because the jar proj4j-epsg is missing"));
      return Collections.emptyIterator();
    }
    a.context().chargeScratch(TEXTS_BYTES);
    Map<Integer, String> texts = CoordinateSystems.readTexts();
    return CoordinateSystems.all().entrySet().stream()
        .map(each ->
            Arrays.<@Nullable Object>asList(
                    (long) each.getKey(), texts.get(each.getKey()), each.getValue())
                .toArray())
        .iterator();
  }

  private static @Nullable Object metadata(String name, Arguments a) {
    String version = ExtensionKind.POSTGIS.version();
    int number = a.count() == 0 ? -1 : (int) a.integer(0);
    SqlType type =
        number < 0
            ? GeometryType.GEOMETRY
            : GeometryType.GEOMETRY.definition().withModifier(number);
    return switch (name) {
      case "postgis_lib_version" -> version;
      // Clients read these flags as the presence of the predicates and of ST_Transform.
      case "postgis_version" ->
          version.substring(0, version.lastIndexOf('.')) + " USE_GEOS=1 USE_PROJ=1 USE_STATS=1";
      case "postgis_full_version" -> "POSTGIS=\"" + version + " Varve\" [EXTENSION]";
      case "postgis_typmod_srid" -> (long) type.scale();
      case "postgis_typmod_type" -> GeometryType.shapeName(type);
      case "postgis_typmod_dims" ->
          number < 0 ? null : (Object) (GeometryType.shapeName(type).endsWith("Z") ? 3L : 2L);
      default -> CoordinateSystems.isAvailable() && CoordinateSystems.all().containsKey(number);
    };
  }

  private static @Nullable Object ofShape(String name, Arguments a) {
    Geometry value = Geometry.of(a.get(0));
    Shape shape = value.shape();
    a.context().chargeScratch(200L * shape.points());
    return switch (name) {
      case "geometry" -> value;
      case "st_transform" -> transform(value, a);
      case "st_force3dz" -> new Geometry(shape, true, value.srid());
      case "st_linemerge" -> ShapeOperations.apply(name, value);
      case "st_linesubstring" -> ShapeOperations.substring(value, a.number(1), a.number(2));
      case "st_asgeojson" -> GeoJson.writeWith(value, (int) a.integer(1), a.integer(2));
      case "st_distancespheroid" -> {
        Geography other = Geography.of(Geometry.of(a.get(1)));
        yield shape.isEmpty() || other.shape().isEmpty()
            ? null
            : (Object) Spheroid.of(true).distance(Geography.of(value), other);
      }
      case "st_zmflag" -> value.hasZ() ? 2L : 0L;
      case "st_hasz" -> value.hasZ();
      case "st_iscollection" -> shape.kind().isCollection();
      case "st_nrings" -> rings(shape);
      default -> value.with(edit(name, shape, a));
    };
  }

  private static long rings(Shape shape) {
    return shape.kind().isCollection()
        ? shape.parts().stream().mapToLong(PostgisFunctions::rings).sum()
        : shape.parts().size();
  }

  private static Shape edit(String name, Shape shape, Arguments a) {
    double[] n = IntStream.range(1, a.count()).mapToDouble(a::number).toArray();
    return switch (name) {
      case "st_flipcoordinates" -> ShapeEdits.affine(shape, 0, 1, 1, 0, 0, 0);
      case "st_scale" -> ShapeEdits.affine(shape, n[0], 0, 0, n[1], 0, 0);
      case "st_rotate" ->
          ShapeEdits.affine(
              shape, Math.cos(n[0]), -Math.sin(n[0]), Math.sin(n[0]), Math.cos(n[0]), 0, 0);
      case "st_affine" -> ShapeEdits.affine(shape, n);
      case "st_collectionextract" -> ShapeEdits.extract(shape, n.length == 0 ? 0 : a.integer(1));
      case "st_segmentize" -> ShapeEdits.segmentize(shape, n[0]);
      case "st_snaptogrid" -> ShapeEdits.snap(shape, n[0], n[n.length - 1]);
      default -> ShapeEdits.orient(shape, !name.equals("st_forcepolygonccw"));
    };
  }

  private static Geometry transform(Geometry value, Arguments a) {
    Object from = a.count() == 3 ? a.get(1) : (Object) (long) value.srid();
    Object to = a.get(a.count() - 1);
    return from.equals(to) && value.srid() != 0
        ? value
        : Reprojection.apply(
            value, definition(from), definition(to), to instanceof Long srid ? srid : 0);
  }

  /// Returns the PROJ string for an SRID, for `EPSG:code`, or for itself.
  private static String definition(Object system) {
    if (system instanceof Long srid) {
      return CoordinateSystems.definition(srid.intValue());
    }
    String text = (String) system;
    return text.matches("(?i)EPSG:\\d{1,6}")
        ? definition(Long.valueOf(text.substring("EPSG:".length())))
        : text;
  }
}
