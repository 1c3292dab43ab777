package dev.varve.sql.function.postgis;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Group;
import dev.varve.sql.function.AggregateFunction.Reduction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares the functions on `geometry`, with PostGIS's names. Their bodies are chosen by name when
/// they run, so that declaring them loads no geometry code.
final class ShapeFunctions {
  /// `g` stands for `geometry`. Each name has its own body.
  private static final String MAKERS =
      """
      st_makepoint(double, double, double?) g
      st_point(double, double, int?) g
      st_pointz(double, double, double, int?) g
      st_makeenvelope(double, double, double, double, int?) g
      st_makeline st_collect(g, g) g
      st_makeline st_collect st_union(g[]) g
      st_makepolygon(g, g[]?) g
      st_geomfromtext st_geometryfromtext st_pointfromtext(text, int?) g
      st_linefromtext st_polygonfromtext(text, int?) g
      st_geomfromewkt st_geomfromgeojson(text) g
      st_geomfromgeojson(json) g
      st_geomfromwkb(bytea, int?) g
      st_geomfromewkb(bytea) g
      st_setsrid(g, int) g
      st_multi st_force2d st_force3d st_reverse st_envelope(g) g
      st_expand(g, double) g
      st_translate(g, double, double, double?) g\
      """;

  private static final String ACCESSORS =
      """
      st_astext st_asewkt st_asgeojson(g, int?) text
      st_asbinary st_asewkb(g, text?) bytea
      geometrytype st_geometrytype(g) text
      st_srid st_dimension st_ndims st_coorddim st_npoints st_numpoints(g) int
      st_numgeometries st_numinteriorrings(g) int
      st_isempty st_isclosed(g) bool
      st_x st_y st_z st_xmin st_xmax st_ymin st_ymax st_zmin st_zmax(g) double
      st_startpoint st_endpoint st_exteriorring(g) g
      st_pointn st_geometryn st_interiorringn(g, int) g\
      """;

  /// A point with a geometry must not be taken for two points, so those pairs are declared too.
  private static final String MEASURES =
      """
      st_intersects st_disjoint st_contains st_containsproperly st_within st_covers(g, g) bool
      st_coveredby st_touches st_crosses st_overlaps st_equals(g, g) bool
      st_dwithin(g, g, double) bool
      st_relate(g, g) text
      st_relate(g, g, text) bool
      <-> st_distance(g, g) double
      <-> st_distance(g, point) double
      <-> st_distance(point, g) double
      st_distancesphere st_azimuth st_linelocatepoint(g, g) double
      st_area st_length st_perimeter(g) double
      st_isvalid st_issimple(g) bool
      st_isvalidreason(g) text
      st_centroid st_pointonsurface st_convexhull st_boundary st_makevalid st_unaryunion(g) g
      st_intersection st_union st_difference st_symdifference(g, g) g
      st_closestpoint st_shortestline(g, g) g
      st_buffer(g, double, text?) g
      st_buffer(g, double, int) g
      st_simplify st_simplifypreservetopology st_lineinterpolatepoint(g, double) g\
      """;

  private enum Family {
    MAKER,
    ACCESSOR,
    MEASURE
  }

  private record Call(Family family, String name) implements ScalarFunction.Body {
    @Override
    public @Nullable Object apply(Arguments a) {
      return switch (family) {
        case MAKER -> ShapeMakers.apply(name, a);
        case ACCESSOR -> ShapeAccessors.apply(name, Geometry.of(a.get(0)), a);
        case MEASURE -> ShapeMeasures.apply(name, Geometry.of(a.get(0)), a);
      };
    }
  }

  private record Gather(String name) implements Reduction {
    @Override
    public @Nullable Object apply(Group group) {
      List<Geometry> values = new ArrayList<>();
      for (@Nullable Object[] row : group) {
        if (row[0] instanceof Geometry value) {
          values.add(value);
          Shape.checkSize(values.size());
        }
      }
      return ShapeMakers.combine(name, values);
    }
  }

  private ShapeFunctions() {}

  /// Comes before the functions on points, so that a quoted literal is read as a geometry.
  static void addTo(Builtins table) {
    for (String name : List.of("st_makeline", "st_collect", "st_union")) {
      table.add(name + "(geometry) geometry", AggregateFunction.of(new Gather(name)));
    }
    add(table, Family.MAKER, MAKERS);
    add(table, Family.ACCESSOR, ACCESSORS);
    add(table, Family.MEASURE, MEASURES);
  }

  /// Comes after the other overloads of `&&`, which keep the operands of unknown type.
  static void addOverlap(Builtins table) {
    add(table, Family.MEASURE, "&&(g, g) bool");
  }

  private static void add(Builtins table, Family family, String declarations) {
    for (String line : declarations.split("\n", -1)) {
      int open = line.indexOf('(');
      String signature = line.substring(open).replace("(g", "(geometry").replace(" g", " geometry");
      for (String name : line.substring(0, open).split(" ", -1)) {
        boolean takesNull = name.equals("st_collect") && signature.contains(",");
        if (takesNull) {
          table.add(name + signature, new Call(family, name), ScalarFunction.Trait.ACCEPTS_NULL);
        } else {
          table.add(name + signature, new Call(family, name));
        }
      }
    }
  }
}
