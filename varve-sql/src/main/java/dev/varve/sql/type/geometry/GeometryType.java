package dev.varve.sql.type.geometry;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `geometry`, with values of the class [Geometry]. With modifiers, the precision is 1, plus 1 for
/// heights, plus twice the code of the kind; the scale is the SRID.
public final class GeometryType extends DataType {
  /// The type without modifiers.
  public static final SqlType GEOMETRY = new GeometryType().type();

  /// The first byte of the stored form.
  private static final byte PLAIN = 0;

  private static final byte EXTENDED_WKB = 1;

  private GeometryType() {
    super(new Identity("geometry", 16_020, 16_021, -1));
  }

  /// Returns the first modifier for a word such as `PolygonZ`, or throws.
  public static int modifierOf(String word) {
    String name = word.toLowerCase(Locale.ROOT);
    boolean hasZ = name.endsWith("z");
    name = hasZ ? name.substring(0, name.length() - 1) : name;
    ShapeKind kind = ShapeKind.named(name);
    if (kind == null && !name.equals("geometry")) {
      throw Shape.invalid(
          "invalid geometry type modifier: "
              + word
              + "; use Point, LineString, Polygon, their Multi forms, GeometryCollection or"
              + " Geometry, with or without Z");
    }
    return 1 + (hasZ ? 1 : 0) + 2 * (kind == null ? 0 : kind.code);
  }

  private static @Nullable ShapeKind kindOf(SqlType type) {
    return ShapeKind.of((type.precision() - 1) / 2);
  }

  /// Reverses [#modifierOf] for a type.
  public static String shapeName(SqlType type) {
    ShapeKind kind = kindOf(type);
    return (kind == null ? "Geometry" : kind.title())
        + (type.precision() > 0 && hasZ(type) ? "Z" : "");
  }

  private static boolean hasZ(SqlType type) {
    return type.precision() % 2 == 0;
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    if (arguments.size() > 2) {
      throw Shape.invalid("type geometry takes a kind of shape and an SRID");
    }
    int srid = Geometry.checkSrid(arguments.size() > 1 ? arguments.get(1) : 0);
    return arguments.getFirst() == 1 && srid == 0
        ? type()
        : type().with(arguments.getFirst(), srid);
  }

  @Override
  public String declaration(SqlType type) {
    if (type.precision() == 0) {
      return "geometry";
    }
    return "geometry(" + shapeName(type) + (type.scale() == 0 ? "" : "," + type.scale()) + ")";
  }

  @Override
  public int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : type.scale() << 8 | (type.precision() - 1) << 1;
  }

  @Override
  public SqlType withModifier(int modifier) {
    return type().with(((modifier & 0xFF) >> 1) + 1, modifier >> 8);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    if (type.precision() == 0) {
      return value;
    }
    Geometry given = Geometry.of(value);
    Shape shape = given.shape();
    ShapeKind kind = kindOf(type);
    if (type.scale() != 0 && given.srid() != 0 && given.srid() != type.scale()) {
      throw Shape.invalid(
          "Geometry SRID (%d) does not match column SRID (%d)"
              .formatted(given.srid(), type.scale()));
    }
    if (kind != null && kind != ShapeKind.GEOMETRYCOLLECTION && kind == shape.kind().multi()) {
      shape = Shape.of(kind, shape.isEmpty() ? List.of() : List.of(shape));
    }
    if (kind != null && kind != shape.kind()) {
      throw Shape.invalid(
          "Geometry type (%s) does not match column type (%s)"
              .formatted(shape.kind().title(), kind.title()));
    }
    if (given.hasZ() != hasZ(type) && !(given.isPlain() && hasZ(type))) {
      throw Shape.invalid(
          given.hasZ()
              ? "Geometry has Z dimension but column does not"
              : "Column has Z dimension but geometry does not");
    }
    return new Geometry(shape, hasZ(type), Math.max(type.scale(), given.srid()));
  }

  @Override
  public Object export(Object value, TypeContext context) {
    return value instanceof Geometry geometry && geometry.isPlain() ? geometry.toPoint() : value;
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(key(a), key(b));
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap(key(value));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(key(value));
  }

  /// Points come first, in the order of type `point`.
  private static byte[] key(Object value) {
    Geometry geometry = Geometry.of(value);
    KeyWriter key = new KeyWriter().writeByte(geometry.isPoint() ? 0 : 1);
    for (int axis = 0; geometry.isPoint() && axis < 3; axis++) {
      key.writeDouble(geometry.shape().at(0, axis));
    }
    byte[] start = key.toByteArray();
    byte[] rest = Wkb.extended(geometry);
    return ByteBuffer.allocate(start.length + rest.length).put(start).put(rest).array();
  }

  @Override
  public long size(Object value) {
    Shape shape = Geometry.of(value).shape();
    return 24L * shape.points() + 16L * shape.nodes();
  }

  /// Includes the copy that JTS works on.
  @Override
  public long memoryBytes(Object value) {
    return Geometry.of(value).isPoint() ? 112 : 200 + 5 * size(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String value = text.strip();
    if (value.startsWith("(")) {
      return Geometry.of(SqlType.POINT.definition().parse(value, context));
    }
    if (value.startsWith("{")) {
      return GeoJson.read(value);
    }
    return Wkt.read(value);
  }

  @Override
  public byte[] toBytes(Object value) {
    Geometry geometry = Geometry.of(value);
    byte[] rest =
        geometry.isPlain()
            ? SqlType.POINT.definition().toBytes(geometry.toPoint())
            : Wkb.extended(geometry);
    return ByteBuffer.allocate(1 + rest.length)
        .put(geometry.isPlain() ? PLAIN : EXTENDED_WKB)
        .put(rest)
        .array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return bytes[offset] == PLAIN
        ? Geometry.of(SqlType.POINT.definition().fromBytes(bytes, offset + 1, length - 1))
        : Wkb.read(ByteBuffer.wrap(bytes, offset + 1, length - 1));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Geometry geometry = Geometry.of(value);
    return geometry.isPlain()
        ? SqlType.POINT.definition().send(geometry.toPoint(), SqlType.POINT, context)
        : Wkb.extended(geometry);
  }

  /// Also reads the binary forms of `point`, whose sizes no well-known binary has.
  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    if (in.remaining() == 16 || in.remaining() == 24) {
      return Geometry.of(SqlType.POINT.definition().receive(in, context));
    }
    Geometry value = Wkb.read(in.slice());
    in.position(in.limit());
    return value;
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.kind() == Kind.POINT) {
      return Conversion.implicit((value, _) -> Geometry.of(value));
    }
    if (source.kind() == Kind.BYTES) {
      return Conversion.explicit((value, _) -> Wkb.read((byte[]) value));
    }
    return source.isJson()
        ? Conversion.explicit((value, _) -> GeoJson.read(value.toString()))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.kind() == Kind.POINT) {
      return Conversion.implicit((value, _) -> Geometry.of(value).toPoint());
    }
    if (target.kind() == Kind.BYTES) {
      return Conversion.explicit((value, _) -> Wkb.extended(Geometry.of(value)));
    }
    if (!target.isJson()) {
      return null;
    }
    return Conversion.explicit(
        (value, context) -> {
          String json = GeoJson.cast(Geometry.of(value));
          return target.kind() == Kind.JSON
              ? new Json(json)
              : target.definition().parse(json, context);
        });
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.kind() == Kind.POINT ? type() : null;
  }
}
