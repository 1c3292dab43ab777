package dev.varve.sql.type.range;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Members;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.WorkMeter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The sets of ranges of one [RangeType], with values of the class [Multirange].
public final class MultirangeType extends DataType {
  private static final long RANGE_BYTES = 160;

  private final RangeType range;

  MultirangeType(Identity identity, RangeType range) {
    super(identity);
    this.range = range;
  }

  /// Returns the type of the ranges.
  public RangeType range() {
    return range;
  }

  /// Returns the union of ranges.
  public Multirange of(Collection<Range> ranges) {
    List<Range> sorted = new ArrayList<>(ranges);
    sorted.removeIf(Range::isEmpty);
    sorted.sort(Comparator.comparing(Range::from));
    List<Range> joined = new ArrayList<>();
    for (Range next : sorted) {
      WorkMeter.spend(WorkMeter.ITEM);
      if (joined.isEmpty() || joined.getLast().to().compareTo(next.from()) < 0) {
        joined.add(next);
      } else if (joined.getLast().to().compareTo(next.to()) < 0) {
        joined.add(range.between(joined.removeLast().from(), next.to()));
      }
    }
    return new Multirange(this, joined);
  }

  private static List<Range> ranges(Object value) {
    return ((Multirange) value).ranges();
  }

  @Override
  public int compare(Object a, Object b) {
    List<Range> x = ranges(a);
    List<Range> y = ranges(b);
    for (int i = 0; i < Math.min(x.size(), y.size()); i++) {
      int order = range.compare(x.get(i), y.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(x.size(), y.size());
  }

  @Override
  public Object hashKey(Object value) {
    return ranges(value).stream().map(range::hashKey).toList();
  }

  @Override
  public long size(Object value) {
    long size = 64;
    for (Range each : ranges(value)) {
      size += range.size(each);
    }
    return size;
  }

  @Override
  public Object parse(String given, TypeContext context) {
    String text = given.strip();
    expect(text.startsWith("{") && text.endsWith("}"));
    List<Range> ranges = new ArrayList<>();
    int last = text.length() - 1;
    for (int at = skipSpace(text, 1); at < last; ) {
      if (!ranges.isEmpty()) {
        expect(text.charAt(at) == ',');
        at = skipSpace(text, at + 1);
      }
      int end =
          text.regionMatches(true, at, "empty", 0, 5) ? at + 5 : RangeType.endOfRange(text, at);
      ranges.add((Range) range.parse(text.substring(at, end), context));
      context.chargeScratch(RANGE_BYTES * ranges.size());
      at = skipSpace(text, end);
    }
    return of(ranges);
  }

  private static int skipSpace(String text, int from) {
    int at = from;
    while (Members.isSpace(text.charAt(at))) {
      at++;
    }
    return at;
  }

  @Override
  public String text(Object value, TypeContext context) {
    StringJoiner out = new StringJoiner(",", "{", "}");
    ranges(value).forEach(each -> out.add(range.text(each, context)));
    return out.toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(Members.VERSION);
    ranges(value).forEach(each -> Members.store(out, range.type(), each));
    return out.toByteArray();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    ByteBuffer in = Members.open(bytes, offset, length);
    List<Range> ranges = new ArrayList<>();
    while (in.hasRemaining()) {
      ranges.add((Range) requireNonNull(Members.load(in, range.type())));
    }
    return new Multirange(this, ranges);
  }

  /// The key of a range that is not empty starts with a byte above 0.
  @Override
  public void writeKey(KeyWriter key, Object value) {
    ranges(value).forEach(each -> range.writeKey(key, each));
    key.writeByte(0);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Members.sendInt(out, ranges(value).size());
    ranges(value).forEach(each -> Members.send(out, range.type(), each, context));
    return out.toByteArray();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getInt();
    expect(count >= 0);
    List<Range> ranges = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Object next = Members.receive(in, range.type(), context);
      expect(next != null);
      ranges.add((Range) requireNonNull(next));
      context.chargeScratch(RANGE_BYTES * ranges.size());
    }
    return of(ranges);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isSame(range.type())
        ? Conversion.explicit((value, _) -> of(List.of((Range) value)))
        : null;
  }
}
