package dev.varve.sql.type.geometry;

import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `box2d` and `box3d`, with values of the class [Box].
public final class BoxType extends DataType {
  /// A rectangle.
  public static final SqlType BOX2D = new BoxType("box2d", 16_024, false).type();

  /// A box with heights.
  public static final SqlType BOX3D = new BoxType("box3d", 16_026, true).type();

  private final boolean hasZ;

  private BoxType(String name, int oid, boolean hasZ) {
    super(new Identity(name, oid, oid + 1, -1));
    this.hasZ = hasZ;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String start = hasZ ? "BOX3D(" : "BOX(";
    String value = text.strip();
    expect(value.regionMatches(true, 0, start, 0, start.length()));
    try {
      Geometry diagonal = Wkt.read("LINESTRING(" + value.substring(start.length()));
      expect(diagonal.shape().points() == 2 && (hasZ || !diagonal.hasZ()));
      return around(diagonal);
    } catch (SqlException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private Box around(Geometry value) {
    Box box = Box.around(value, hasZ);
    if (box == null) {
      throw Shape.invalid("an empty geometry has no box")
          .withHint("The function " + this + "() returns null for it.");
    }
    return box;
  }

  @Override
  public long memoryBytes(Object value) {
    return 112;
  }

  @Override
  public byte[] toBytes(Object value) {
    Box box = (Box) value;
    return Wkb.extended(
        new Geometry(Shape.of(ShapeKind.LINESTRING, box.corners(0)), hasZ, box.srid()));
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return around(Wkb.read(ByteBuffer.wrap(bytes, offset, length)));
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.definition() instanceof BoxType) {
      return Conversion.explicit((value, _) -> around(((Box) value).toGeometry()));
    }
    return source.isSame(GeometryType.GEOMETRY)
        ? Conversion.explicit((value, _) -> around(Geometry.of(value)))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isSame(GeometryType.GEOMETRY)
        ? Conversion.implicit((value, _) -> ((Box) value).toGeometry())
        : null;
  }
}
