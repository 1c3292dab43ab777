package dev.varve.sql.type.vector;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// pgvector's `sparsevec`, with values of the class [SparseVector]. The stored form is pgvector's
/// binary form, whose third field is 0 and serves as the version.
public final class SparseVectorType extends DataType {
  public static final SqlType SPARSEVEC = new SparseVectorType().type();

  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d+");

  private SparseVectorType() {
    super(new Identity("sparsevec", 16_012, 16_013, -1));
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(VectorType.dimensions(arguments, SparseVector.DIMENSIONS_MAX), 0);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    VectorType.requireDimensions(type, ((SparseVector) value).dimensions());
    return value;
  }

  @Override
  public long size(Object value) {
    return 32 + 8L * ((SparseVector) value).indexes().length;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String bare = text.strip();
    int close = bare.indexOf('}');
    String end = bare.substring(close + 1).strip();
    expect(bare.startsWith("{") && close > 0 && end.startsWith("/"));
    String list = bare.substring(1, close);
    String[] pairs =
        list.isBlank() ? new String[0] : list.split(",", SparseVector.ELEMENTS_MAX + 1);
    SparseVector.checkElements(pairs.length);
    long[] sorted = new long[pairs.length];
    for (int i = 0; i < pairs.length; i++) {
      String[] pair = pairs[i].split(":", 2);
      expect(pair.length == 2);
      float value = (float) NumberText.parseFloat(pair[1], SqlType.REAL);
      if (value == 0 && Double.parseDouble(pair[1]) != 0) {
        throw Casts.outOfRange(type());
      }
      sorted[i] =
          (integer(pair[0]) - 1) << 32 | Integer.toUnsignedLong(Float.floatToIntBits(value));
    }
    Arrays.sort(sorted);
    int[] indexes = new int[sorted.length];
    float[] values = new float[sorted.length];
    for (int i = 0; i < sorted.length; i++) {
      indexes[i] = (int) (sorted[i] >> 32);
      values[i] = Float.intBitsToFloat((int) sorted[i]);
    }
    return new SparseVector(integer(end.substring(1)), indexes, values);
  }

  /// A number outside the valid range stays outside it.
  private static long integer(String text) {
    expect(INTEGER.matcher(text.strip()).matches());
    return (long) Math.clamp(Double.parseDouble(text), 0.0, Integer.MAX_VALUE);
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(sortKey(a), sortKey(b));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(sortKey(value));
  }

  /// Orders as the dense vectors do: an earlier index wins if its value is positive, and loses if
  /// it is negative. The end of the vector comes between the two.
  private static byte[] sortKey(Object value) {
    SparseVector vector = (SparseVector) value;
    ByteBuffer out = ByteBuffer.allocate(9 * vector.indexes().length + 5);
    for (int i = 0; i < vector.indexes().length; i++) {
      int bits = Float.floatToIntBits(vector.values()[i]);
      out.put((byte) (bits < 0 ? 0 : 2));
      out.putInt(bits < 0 ? vector.indexes()[i] : ~vector.indexes()[i])
          .putInt(bits < 0 ? ~bits : bits);
    }
    return out.put((byte) 1).putInt(vector.dimensions()).array();
  }

  @Override
  public byte[] toBytes(Object value) {
    SparseVector vector = (SparseVector) value;
    int count = vector.indexes().length;
    ByteBuffer out = ByteBuffer.allocate(12 + 8 * count);
    out.putInt(vector.dimensions()).putInt(count).putInt(0).asIntBuffer().put(vector.indexes());
    out.position(12 + 4 * count).asFloatBuffer().put(vector.values());
    return out.array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return receive(ByteBuffer.wrap(bytes, offset, length), TypeContext.DEFAULT);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return toBytes(value);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int dimensions = in.getInt();
    int count = in.getInt();
    expect(count >= 0 && in.getInt() == 0);
    SparseVector.checkElements(count);
    int[] indexes = new int[count];
    float[] values = new float[count];
    Arrays.setAll(indexes, _ -> in.getInt());
    for (int i = 0; i < count; i++) {
      values[i] = in.getFloat();
    }
    return new SparseVector(dimensions, indexes, values);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.kind() == SqlType.Kind.VECTOR) {
      return Conversion.implicit((value, _) -> SparseVector.of((float[]) value));
    }
    if (source.isSame(HalfVectorType.HALFVEC)) {
      return Conversion.implicit(
          (value, _) -> SparseVector.of(((HalfVectorType.Halves) value).elements()));
    }
    return source.isArray() && source.element().isNumeric()
        ? Conversion.explicit((value, _) -> of((ArrayValue) value))
        : null;
  }

  private static SparseVector of(ArrayValue array) {
    IntToDoubleFunction element = VectorType.elements(array);
    float[] dense = new float[array.size()];
    for (int i = 0; i < dense.length; i++) {
      dense[i] = (float) element.applyAsDouble(i);
    }
    return SparseVector.of(dense);
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.isSame(HalfVectorType.HALFVEC)) {
      return Conversion.explicit(
          (value, _) -> HalfVectorType.Halves.of(((SparseVector) value).toDense()));
    }
    return target.kind() == SqlType.Kind.VECTOR
        ? Conversion.explicit((value, _) -> ((SparseVector) value).toDense())
        : null;
  }
}
