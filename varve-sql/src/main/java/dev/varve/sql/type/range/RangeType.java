package dev.varve.sql.type.range;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Members;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ranges of one type of values, with values of the class [Range].
public final class RangeType extends DataType {
  /// The built-in range types.
  public static final List<RangeType> ALL =
      List.of(
          new RangeType("int4range", 3904, 4451, 6150, SqlType.INTEGER),
          new RangeType("numrange", 3906, 4532, 6151, SqlType.DECIMAL),
          new RangeType("tsrange", 3908, 4533, 6152, SqlType.TIMESTAMP),
          new RangeType("tstzrange", 3910, 4534, 6153, SqlType.TIMESTAMPTZ),
          new RangeType("daterange", 3912, 4535, 6155, SqlType.DATE),
          new RangeType("int8range", 3926, 4536, 6157, SqlType.BIGINT));

  // The flags of PostgreSQL's binary form, which the stored form has too.
  private static final int EMPTY = 1;
  private static final int LOWER_INCLUDED = 2;
  private static final int UPPER_INCLUDED = 4;
  private static final int NO_LOWER = 8;
  private static final int NO_UPPER = 16;

  private final SqlType element;
  private final boolean canonical;
  private final MultirangeType multirange;

  private RangeType(String name, int oid, int multiOid, int multiArrayOid, SqlType element) {
    this(
        new Identity(name, oid, oid + 1, -1),
        new Identity(name.replace("range", "multirange"), multiOid, multiArrayOid, -1),
        element,
        true);
  }

  /// Creates a range type and its multirange type.
  ///
  /// @param canonical whether ranges of integers and dates take the form `[)`
  public RangeType(Identity identity, Identity ofMultirange, SqlType element, boolean canonical) {
    super(identity);
    this.element = element;
    this.canonical = canonical;
    multirange = new MultirangeType(ofMultirange, this);
  }

  /// Returns the range type of a range or multirange type, or null for any other.
  public static @Nullable RangeType of(SqlType type) {
    return type.definition() instanceof MultirangeType multi
        ? multi.range()
        : type.definition() instanceof RangeType range ? range : null;
  }

  /// Returns the type of the sets of these ranges.
  public MultirangeType multirange() {
    return multirange;
  }

  /// Returns a range that has one value, and is not in the canonical form.
  public Range only(Object value) {
    return between(new Range.End(value, false), new Range.End(value, true));
  }

  /// Returns the type of the limits.
  public SqlType element() {
    return element;
  }

  /// Returns the range between two ends, which is empty unless they ascend.
  public Range between(Range.End lower, Range.End upper) {
    return lower.compareTo(upper) < 0 ? new Range(this, lower, upper) : empty();
  }

  /// Returns the empty range.
  public Range empty() {
    return new Range(this, null, null);
  }

  /// Returns a range from its limits, of which a null stands for none.
  public Range of(
      @Nullable Object lower,
      @Nullable Object upper,
      boolean lowerIncluded,
      boolean upperIncluded) {
    if (lower != null && upper != null && Values.compare(lower, upper) > 0) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION,
          "range lower bound must be less than or equal to range upper bound");
    }
    Range.End from = new Range.End(lower, lower != null && !lowerIncluded);
    Range.End to = new Range.End(upper, upper == null || upperIncluded);
    return from.compareTo(to) < 0 ? between(canonical(from), canonical(to)) : empty();
  }

  /// Among integers and dates, the position after a value is the one before the next.
  private Range.End canonical(Range.End end) {
    Object value = end.value();
    boolean discrete =
        value instanceof Long
            || (value instanceof LocalDate day
                && !day.equals(LocalDate.MIN)
                && !day.equals(LocalDate.MAX));
    return canonical && value != null && discrete && end.after()
        ? new Range.End(Arithmetic.apply('+', value, 1L, element), false)
        : end;
  }

  @Override
  public int compare(Object a, Object b) {
    Range x = (Range) a;
    Range y = (Range) b;
    if (x.isEmpty() || y.isEmpty()) {
      return Boolean.compare(y.isEmpty(), x.isEmpty());
    }
    int order = x.from().compareTo(y.from());
    return order != 0 ? order : x.to().compareTo(y.to());
  }

  @Override
  public Object hashKey(Object value) {
    KeyWriter key = new KeyWriter();
    writeKey(key, value);
    return ByteBuffer.wrap(key.toByteArray());
  }

  @Override
  public long size(Object value) {
    Range range = (Range) value;
    return range.isEmpty()
        ? 48
        : 48 + Values.memoryBytes(range.from().value()) + Values.memoryBytes(range.to().value());
  }

  private static List<Object> limits(Range range) {
    return range.isEmpty()
        ? List.of()
        : Stream.of(range.from().value(), range.to().value()).filter(Objects::nonNull).toList();
  }

  @Override
  public Object parse(String given, TypeContext context) {
    String text = given.strip();
    if (text.equalsIgnoreCase("empty")) {
      return empty();
    }
    expect(text.startsWith("[") || text.startsWith("("));
    StringBuilder lower = new StringBuilder();
    StringBuilder upper = new StringBuilder();
    int comma = scan(text, 1, lower);
    expect(text.charAt(comma) == ',');
    int end = scan(text, comma + 1, upper);
    expect(end == text.length() - 1 && text.charAt(end) != ',');
    return of(
        comma == 1 ? null : Casts.convert(lower.toString(), SqlType.TEXT, element, false, context),
        end == comma + 1
            ? null
            : Casts.convert(upper.toString(), SqlType.TEXT, element, false, context),
        text.startsWith("["),
        text.endsWith("]"));
  }

  /// Returns the position after the range that starts at a position.
  static int endOfRange(String text, int start) {
    int comma = scan(text, start, new StringBuilder());
    return scan(text, comma + 1, new StringBuilder()) + 1;
  }

  /// Reads a limit without its quotes and escapes, and returns the position of the sign after it.
  private static int scan(String text, int start, StringBuilder out) {
    boolean quoted = false;
    for (int at = start; ; at++) {
      expect(at < text.length());
      char c = text.charAt(at);
      if (!quoted && ",)]".indexOf(c) >= 0) {
        return at;
      }
      if (c == '\\' || (quoted && text.startsWith("\"\"", at))) {
        expect(++at < text.length());
        out.append(text.charAt(at));
      } else if (c == '"') {
        quoted = !quoted;
      } else {
        out.append(c);
      }
    }
  }

  @Override
  public String text(Object value, TypeContext context) {
    Range range = (Range) value;
    return range.isEmpty()
        ? "empty"
        : (range.includesLower() ? "[" : "(")
            + limit(range.from(), context)
            + ","
            + limit(range.to(), context)
            + (range.includesUpper() ? "]" : ")");
  }

  private String limit(Range.End end, TypeContext context) {
    Object value = end.value();
    String text = value == null ? "" : element.definition().output(value, context);
    boolean plain =
        value == null
            || (!text.isEmpty()
                && text.chars()
                    .noneMatch(c -> "\"\\()[],".indexOf(c) >= 0 || Members.isSpace((char) c)));
    return plain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"';
  }

  private static int flags(Range range) {
    return range.isEmpty()
        ? EMPTY
        : (range.includesLower() ? LOWER_INCLUDED : 0)
            | (range.includesUpper() ? UPPER_INCLUDED : 0)
            | (range.from().value() == null ? NO_LOWER : 0)
            | (range.to().value() == null ? NO_UPPER : 0);
  }

  private Range read(int flags, Supplier<@Nullable Object> limit) {
    return (flags & EMPTY) != 0
        ? empty()
        : of(
            (flags & NO_LOWER) != 0 ? null : limit.get(),
            (flags & NO_UPPER) != 0 ? null : limit.get(),
            (flags & LOWER_INCLUDED) != 0,
            (flags & UPPER_INCLUDED) != 0);
  }

  @Override
  public byte[] toBytes(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(Members.VERSION);
    out.write(flags((Range) value));
    limits((Range) value).forEach(limit -> Members.store(out, element, limit));
    return out.toByteArray();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    ByteBuffer in = Members.open(bytes, offset, length);
    return read(in.get(), () -> Members.load(in, element));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    Range range = (Range) value;
    if (range.isEmpty()) {
      key.writeByte(0);
      return;
    }
    for (Range.End end : List.of(range.from(), range.to())) {
      Object limit = end.value();
      key.writeByte(limit != null ? 2 : end.after() ? 3 : 1);
      if (limit != null) {
        element.definition().writeKey(key, limit);
        key.writeByte(end.after() ? 1 : 0);
      }
    }
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(flags((Range) value));
    limits((Range) value).forEach(limit -> Members.send(out, element, limit, context));
    return out.toByteArray();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return read(in.get(), () -> Members.receive(in, element, context));
  }
}
