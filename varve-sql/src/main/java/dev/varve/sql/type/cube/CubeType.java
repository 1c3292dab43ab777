package dev.varve.sql.type.cube;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// `cube`. Its binary form is the number of dimensions, with the highest bit set for a point, and
/// then the coordinates. The stored form has a version before that.
public final class CubeType extends DataType {
  public static final SqlType CUBE = new CubeType().type();

  private static final byte VERSION = 1;
  private static final int POINT = 1 << 31;
  private static final Pattern CORNERS =
      Pattern.compile("(\\[\\s*+)?\\(([^()]*+)\\)(?:\\s*+,\\s*+\\(([^()]*+)\\)\\s*+(])?)?");

  private CubeType() {
    super(new Identity("cube", 16_120, 16_121, -1));
  }

  @Override
  public Object parse(String text, TypeContext context) {
    Matcher corners = CORNERS.matcher(text.strip());
    boolean enclosed = corners.matches();
    expect(enclosed ? (corners.group(1) == null) == (corners.group(4) == null) : !text.isBlank());
    List<Double> first = corner(enclosed ? corners.group(2) : text);
    List<Double> second = enclosed && corners.group(3) != null ? corner(corners.group(3)) : first;
    expect(first.size() == second.size());
    return new Cube(first, second);
  }

  private static List<Double> corner(String text) {
    return text.isBlank()
        ? List.of()
        : Stream.of(text.split(",", Cube.DIMENSIONS_MAX))
            .map(each -> NumberText.parseFloat(each, SqlType.DOUBLE))
            .toList();
  }

  /// Cubes of one dimension sort by their lower bounds, and then by their upper ones.
  private static byte[] sortKey(Cube cube) {
    KeyWriter key = new KeyWriter();
    for (int i = 0; i < 2 * cube.dimensions(); i++) {
      SqlType.DOUBLE
          .definition()
          .writeKey(key, i < cube.dimensions() ? cube.low(i) : cube.high(i - cube.dimensions()));
    }
    return key.toByteArray();
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(sortKey((Cube) a), sortKey((Cube) b));
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap(sortKey((Cube) value));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(sortKey((Cube) value));
  }

  @Override
  public long size(Object value) {
    return 96 + 48L * ((Cube) value).dimensions();
  }

  @Override
  public byte[] toBytes(Object value) {
    byte[] body = send(value, CUBE, TypeContext.DEFAULT);
    return ByteBuffer.allocate(1 + body.length).put(VERSION).put(body).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    if (bytes[offset] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "expected cube format " + VERSION + ", found " + bytes[offset]);
    }
    return receive(ByteBuffer.wrap(bytes, offset + 1, length - 1), TypeContext.DEFAULT);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Cube cube = (Cube) value;
    ByteBuffer out =
        ByteBuffer.allocate(
                Integer.BYTES + Double.BYTES * cube.dimensions() * (cube.isPoint() ? 1 : 2))
            .putInt(cube.dimensions() | (cube.isPoint() ? POINT : 0));
    cube.first().forEach(out::putDouble);
    if (!cube.isPoint()) {
      cube.second().forEach(out::putDouble);
    }
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int header = in.getInt();
    expect((header & ~POINT) <= Cube.DIMENSIONS_MAX);
    List<Double> first = Stream.generate(in::getDouble).limit(header & ~POINT).toList();
    return new Cube(
        first, header < 0 ? first : Stream.generate(in::getDouble).limit(header).toList());
  }
}
