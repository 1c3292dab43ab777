package dev.varve.sql.function.postgis;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.geometry.Bounds;
import dev.varve.sql.type.geometry.GeoJson;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeEdits;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.ShapeOperations;
import dev.varve.sql.type.geometry.Wkb;
import dev.varve.sql.type.geometry.Wkt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that build geometries from numbers, text or other geometries.
final class ShapeMakers {
  private ShapeMakers() {}

  static @Nullable Geometry apply(String name, Arguments a) {
    return switch (name) {
      case "st_makepoint" -> point(a, a.count() == 3, 0);
      case "st_point" -> point(a, false, srid(a, 2, 0));
      case "st_pointz" -> point(a, true, srid(a, 3, 0));
      case "st_makeenvelope" ->
          new Geometry(
              Shape.rectangle(a.number(0), a.number(1), a.number(2), a.number(3)),
              false,
              srid(a, 4, 0));
      case "st_makeline", "st_collect", "st_union" -> {
        List<Geometry> values = all(a);
        boolean oneOfPair = a.count() == 2 && values.size() == 1;
        yield oneOfPair ? values.getFirst() : combine(name, values);
      }
      case "st_makepolygon" -> join(ShapeKind.POLYGON, all(a));
      case "st_geomfromtext", "st_geometryfromtext", "st_geomfromewkt" -> text(a, null);
      case "st_pointfromtext" -> text(a, ShapeKind.POINT);
      case "st_linefromtext" -> text(a, ShapeKind.LINESTRING);
      case "st_polygonfromtext" -> text(a, ShapeKind.POLYGON);
      case "st_geomfromgeojson" -> GeoJson.read(a.get(0).toString());
      case "st_geomfromwkb", "st_geomfromewkb" -> withSrid(Wkb.read((byte[]) a.get(0)), a);
      default -> change(name, Geometry.of(a.get(0)), a);
    };
  }

  private static Geometry change(String name, Geometry value, Arguments a) {
    Shape shape = value.shape();
    return switch (name) {
      case "st_setsrid" -> withSrid(value, a);
      case "st_multi" ->
          shape.kind().isCollection()
              ? value
              : value.with(
                  Shape.of(shape.kind().multi(), shape.isEmpty() ? List.of() : List.of(shape)));
      case "st_force2d" -> new Geometry(shape.map(ShapeMakers::flatten), false, value.srid());
      case "st_force3d" -> new Geometry(shape, true, value.srid());
      case "st_reverse" -> value.with(ShapeEdits.reverse(shape));
      case "st_translate" -> {
        double[] by = {a.number(1), a.number(2), a.count() > 3 && value.hasZ() ? a.number(3) : 0};
        yield value.with(shape.map(xyz -> translate(xyz, by)));
      }
      case "st_envelope" -> shape.isEmpty() ? value : flat(envelope(value.bounds()), value);
      case "st_expand" -> shape.isEmpty() ? value : expand(value, a.number(1));
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static Geometry point(Arguments a, boolean hasZ, long srid) {
    return new Geometry(Shape.point(a.number(0), a.number(1), hasZ ? a.number(2) : 0), hasZ, srid);
  }

  private static long srid(Arguments a, int position, int absent) {
    return a.count() > position ? a.integer(position) : absent;
  }

  private static Geometry withSrid(Geometry value, Arguments a) {
    return new Geometry(value.shape(), value.hasZ(), srid(a, 1, value.srid()));
  }

  private static @Nullable Geometry text(Arguments a, @Nullable ShapeKind only) {
    Geometry value = withSrid(Wkt.read(a.text(0)), a);
    return only == null || only == value.shape().kind() ? value : null;
  }

  /// Returns the arguments and the elements of arrays, without nulls.
  private static List<Geometry> all(Arguments a) {
    return Builtins.present(a)
        .flatMap(v -> v instanceof ArrayValue array ? array.elements().stream() : Stream.of(v))
        .filter(Objects::nonNull)
        .map(Geometry::of)
        .toList();
  }

  /// Evaluates `st_makeline`, `st_collect` or `st_union` on any number of values.
  static @Nullable Geometry combine(String name, List<Geometry> values) {
    if (values.isEmpty()) {
      return null;
    }
    if (name.equals("st_makeline")) {
      return line(values);
    }
    ShapeKind first = values.getFirst().shape().kind();
    boolean alike = values.stream().allMatch(value -> value.shape().kind() == first);
    Geometry all = join(alike ? first.multi() : ShapeKind.GEOMETRYCOLLECTION, values);
    return name.equals("st_union") ? ShapeOperations.apply("st_unaryunion", all) : all;
  }

  private static Geometry join(ShapeKind kind, List<Geometry> parts) {
    return together(Shape.of(kind, parts.stream().map(Geometry::shape).toList()), parts);
  }

  /// Returns a shape with the SRID of its sources, and with heights if any of them has those.
  private static Geometry together(Shape shape, List<Geometry> sources) {
    Geometry first = sources.stream().filter(s -> !s.isPlain()).findFirst().orElse(sources.get(0));
    boolean hasZ = false;
    for (Geometry source : sources) {
      var _ = first.sridWith(source);
      hasZ |= source.hasZ();
    }
    return new Geometry(shape, hasZ, first.srid());
  }

  /// A line that starts where the previous part ends does not repeat that position. One position is
  /// repeated, since a line has at least two.
  private static Geometry line(List<Geometry> values) {
    List<Shape> parts = new ArrayList<>();
    values.forEach(value -> value.shape().forEachSimple(parts::add));
    Shape.checkSize(parts.stream().mapToLong(Shape::points).sum());
    DoubleStream.Builder xyz = DoubleStream.builder();
    double[] last = {};
    for (Shape part : parts) {
      if (part.kind() == ShapeKind.POLYGON) {
        throw Builtins.invalid("a line can be made only of points and lines");
      }
      for (int i = 0; i < part.points(); i++) {
        double[] next = {part.at(i, 0), part.at(i, 1), part.at(i, 2)};
        if (i > 0 || part.kind() == ShapeKind.POINT || !Arrays.equals(last, next)) {
          Arrays.stream(next).forEach(xyz);
        }
        last = next;
      }
    }
    double[] all = xyz.build().toArray();
    if (all.length == 3) {
      all = new double[] {all[0], all[1], all[2], all[0], all[1], all[2]};
    }
    return together(Shape.of(ShapeKind.LINESTRING, all), values);
  }

  private static Geometry flat(Shape shape, Geometry source) {
    return new Geometry(shape, false, source.srid());
  }

  private static Shape envelope(Bounds b) {
    if (b.minX() < b.maxX() && b.minY() < b.maxY()) {
      return Shape.rectangle(b.minX(), b.minY(), b.maxX(), b.maxY());
    }
    return b.minX() == b.maxX() && b.minY() == b.maxY()
        ? Shape.point(b.minX(), b.minY(), 0)
        : Shape.of(
            ShapeKind.LINESTRING, new double[] {b.minX(), b.minY(), 0, b.maxX(), b.maxY(), 0});
  }

  /// With heights, the rectangle rises from its left edge to its right.
  private static Geometry expand(Geometry value, double by) {
    Bounds b = value.bounds();
    return value.with(
        Shape.rectangle(b.minX() - by, b.minY() - by, b.maxX() + by, b.maxY() + by)
            .map(
                xyz -> {
                  if (value.hasZ()) {
                    xyz[2] = xyz[5] = xyz[14] = value.shape().extreme(2, false) - by;
                    xyz[8] = xyz[11] = value.shape().extreme(2, true) + by;
                  }
                  return xyz;
                }));
  }

  private static double[] flatten(double[] xyz) {
    for (int i = 2; i < xyz.length; i += 3) {
      xyz[i] = 0;
    }
    return xyz;
  }

  private static double[] translate(double[] xyz, double[] by) {
    Arrays.setAll(xyz, i -> xyz[i] + by[i % 3]);
    return xyz;
  }
}
