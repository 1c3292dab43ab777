package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.SqlType.Kind;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;

/// `interval`, with values of the class [Interval].
final class IntervalType extends DataType {
  private static final Comparator<Interval> ORDER =
      Comparator.comparingLong(Interval::wholeDays).thenComparingLong(Interval::microsOfDay);

  IntervalType() {
    super(Kind.INTERVAL, new Identity("interval", 1186, 1187, 16));
  }

  @Override
  public int compare(Object a, Object b) {
    return ORDER.compare((Interval) a, (Interval) b);
  }

  @Override
  public Object hashKey(Object value) {
    Interval interval = (Interval) value;
    return List.of(interval.wholeDays(), interval.microsOfDay());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Interval.parse(text);
  }

  @Override
  public byte[] toBytes(Object value) {
    Interval i = (Interval) value;
    return ValueCodec.stored(16).putInt(i.months()).putInt(i.days()).putLong(i.micros()).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    ByteBuffer in = ValueCodec.stored(bytes, offset, length);
    return new Interval(in.getInt(), in.getInt(), in.getLong());
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    Interval interval = (Interval) value;
    key.writeLong(interval.wholeDays()).writeLong(interval.microsOfDay());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Interval i = (Interval) value;
    return ByteBuffer.allocate(16).putLong(i.micros()).putInt(i.days()).putInt(i.months()).array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    long micros = in.getLong();
    int days = in.getInt();
    return new Interval(in.getInt(), days, micros);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, Interval.class, 70);
  }
}
