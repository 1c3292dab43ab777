package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.Comparator;

/// `point`, with values of the class [Point]. Clients know it as `point3d`, because PostgreSQL's
/// `point` has no third coordinate.
final class PointType extends DataType {
  private static final Comparator<Point> ORDER =
      Comparator.comparingDouble(Point::x)
          .thenComparingDouble(Point::y)
          .thenComparingDouble(Point::z);

  PointType() {
    super(Kind.POINT, new Identity("point3d", 16_001, 16_003, 24), "point", "geometry", "geom");
  }

  @Override
  public int compare(Object a, Object b) {
    return ORDER.compare((Point) a, (Point) b);
  }

  @Override
  public Object parse(String text, TypeContext context) {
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
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, Point.class, 76);
  }
}
