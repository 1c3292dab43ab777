package dev.varve.sql.type.geography;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.GeometryType;
import dev.varve.sql.type.geometry.Wkb;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `geography`, with values of the class [Geography]. Its modifiers and encodings are those of
/// `geometry`.
public final class GeographyType extends DataType {
  /// The type without modifiers.
  public static final SqlType GEOGRAPHY = new GeographyType().type();

  private GeographyType() {
    super(new Identity("geography", 16_022, 16_023, -1));
  }

  private static DataType flat() {
    return GeometryType.GEOMETRY.definition();
  }

  private static Geometry flat(Object value) {
    return ((Geography) value).geometry();
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type()
        .with(arguments.getFirst(), Geography.checkSrid(flat().modified(arguments).scale()));
  }

  @Override
  public String declaration(SqlType type) {
    return flat().declaration(type).replace("geometry", "geography");
  }

  @Override
  public int modifier(SqlType type) {
    return flat().modifier(type);
  }

  @Override
  public SqlType withModifier(int modifier) {
    SqlType flat = flat().withModifier(modifier);
    return type().with(flat.precision(), flat.scale());
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return type.precision() == 0
        ? value
        : new Geography((Geometry) flat().fit(flat(value), type, explicit, context));
  }

  @Override
  public int compare(Object a, Object b) {
    return flat().compare(flat(a), flat(b));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    flat().writeKey(key, flat(value));
  }

  @Override
  public long size(Object value) {
    return flat().size(flat(value));
  }

  /// Includes the outline.
  @Override
  public long memoryBytes(Object value) {
    return flat(value).isPoint() ? 144 : 400 + 12 * size(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Geography.of((Geometry) flat().parse(text, context));
  }

  @Override
  public byte[] toBytes(Object value) {
    return flat().toBytes(flat(value));
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Geography((Geometry) flat().fromBytes(bytes, offset, length));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return Wkb.extended(flat(value));
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return Geography.of((Geometry) flat().receive(in, context));
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    boolean shape = source.isSame(GeometryType.GEOMETRY);
    if (shape || source.kind() == SqlType.Kind.POINT) {
      return new Conversion(shape, (value, _) -> Geography.of(Geometry.of(value)));
    }
    return source.kind() == SqlType.Kind.BYTES
        ? Conversion.explicit((value, _) -> Geography.of(Wkb.read((byte[]) value)))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.isSame(GeometryType.GEOMETRY)) {
      return Conversion.explicit((value, _) -> flat(value));
    }
    return target.kind() == SqlType.Kind.BYTES
        ? Conversion.explicit((value, _) -> Wkb.extended(flat(value)))
        : null;
  }
}
