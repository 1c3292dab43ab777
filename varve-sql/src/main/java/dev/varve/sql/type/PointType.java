package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.GeometryType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `point`, with values of the class [Point]. Clients know it as `point3d`, because PostgreSQL's
/// `point` has no third coordinate.
final class PointType extends DataType {

  PointType() {
    super(Kind.POINT, new Identity("point3d", 16_001, 16_003, 24), "point", "geom");
  }

  @Override
  public int compare(Object a, Object b) {
    Point left = (Point) a;
    Point right = (Point) b;
    int order = Double.compare(left.x(), right.x());
    order = order != 0 ? order : Double.compare(left.y(), right.y());
    return order != 0 ? order : Double.compare(left.z(), right.z());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    if (text.matches("[-+.\\deE\\s]+,[^(]+")) {
      return parse("(" + text + ")", context);
    }
    if (!text.strip().startsWith("(")) {
      expect(text.strip().matches("(?is)(SRID|POINT|0[01]|\\{).*"));
      return ((Geometry) GeometryType.GEOMETRY.definition().parse(text, context)).toPoint();
    }
    double[] numbers = FloatType.parseList(text.strip(), "(", ")");
    expect(numbers.length == 2 || numbers.length == 3);
    return new Point(numbers[0], numbers[1], numbers.length == 3 ? numbers[2] : 0);
  }

  @Override
  public byte[] toBytes(Object value) {
    return write(ValueCodec.stored(24), (Point) value).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return receive(ValueCodec.stored(bytes, offset, length), TypeContext.DEFAULT);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    Point point = (Point) value;
    key.writeDouble(point.x()).writeDouble(point.y()).writeDouble(point.z());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return write(ByteBuffer.allocate(24), (Point) value).array();
  }

  private static ByteBuffer write(ByteBuffer out, Point point) {
    return out.putDouble(point.x()).putDouble(point.y()).putDouble(point.z());
  }

  /// Also reads PostgreSQL's two coordinates.
  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return new Point(in.getDouble(), in.getDouble(), in.hasRemaining() ? in.getDouble() : 0);
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.isSame(GeometryType.GEOMETRY) ? GeometryType.GEOMETRY : null;
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, Point.class, 76);
  }
}
