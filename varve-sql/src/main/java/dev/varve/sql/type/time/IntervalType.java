package dev.varve.sql.type.time;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `interval`, with values of the class [Interval]. With modifiers, the [SqlType]'s precision is
/// the mask of its [IntervalFields], and its scale is the decimal places of the seconds, or -1.
public final class IntervalType extends DataType {

  public IntervalType() {
    super(Kind.INTERVAL, new Identity("interval", 1186, 1187, 16));
  }

  /// The arguments are the decimal places or -1, and optionally the mask of the fields.
  @Override
  public SqlType modified(List<Integer> arguments) {
    boolean hasFields = arguments.size() == 2;
    int digits =
        onlyModifier(
            hasFields ? arguments.subList(0, 1) : arguments,
            "precision",
            hasFields ? -1 : 0,
            Integer.MAX_VALUE);
    return type()
        .with(IntervalFields.ofMask(hasFields ? arguments.get(1) : 0).mask(), Math.min(digits, 6));
  }

  @Override
  public String declaration(SqlType type) {
    String places = type.precision() == 0 || type.scale() < 0 ? "" : "(" + type.scale() + ")";
    return ("interval " + IntervalFields.ofMask(type.precision()).sql()).strip() + places;
  }

  @Override
  public int modifier(SqlType type) {
    return type.precision() == 0 ? -1 : type.precision() << 16 | (type.scale() & 0xffff);
  }

  @Override
  public SqlType withModifier(int modifier) {
    return type().with(modifier >> 16, (short) modifier);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return type.precision() == 0
        ? value
        : IntervalFields.ofMask(type.precision())
            .restrict((Interval) value, type.scale() < 0 ? 6 : type.scale());
  }

  @Override
  public int compare(Object a, Object b) {
    Interval left = (Interval) a;
    Interval right = (Interval) b;
    int order = Long.compare(left.wholeDays(), right.wholeDays());
    return order != 0 ? order : Long.compare(left.microsOfDay(), right.microsOfDay());
  }

  @Override
  public Object hashKey(Object value) {
    Interval interval = (Interval) value;
    return List.of(interval.wholeDays(), interval.microsOfDay());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return IntervalParser.parse(text, IntervalFields.ALL, context);
  }

  @Override
  public Object parse(String text, SqlType type, TypeContext context) {
    return IntervalParser.parse(text, IntervalFields.ofMask(type.precision()), context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return context.intervalStyle().format((Interval) value);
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

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.kind() == Kind.TIME
        ? Conversion.implicit((value, _) -> new Interval(0, 0, SqlType.TIME.toLong(value)))
        : null;
  }
}
