package dev.varve.sql.type.vector;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// `vector`, with values of the class `float[]` and pgvector's formats.
public final class VectorType extends DataType {
  public VectorType() {
    super(Kind.VECTOR, new Identity("vector", 16_000, 16_002, -1));
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(dimensions(arguments, SqlType.DIMENSIONS_MAX), 0);
  }

  static int dimensions(List<Integer> arguments, int max) {
    if (arguments.size() > 1) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "a vector type has one modifier");
    }
    return SqlType.within("dimensions", arguments.getFirst(), 1, max);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    requireDimensions(type, ((float[]) value).length);
    return value;
  }

  static void requireDimensions(SqlType type, int length) {
    if (type.precision() > 0 && length != type.precision()) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "expected " + type.precision() + " dimensions, not " + length);
    }
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compare((float[]) a, (float[]) b);
  }

  @Override
  public Object hashKey(Object value) {
    return FloatBuffer.wrap((float[]) value);
  }

  @Override
  public long memoryBytes(Object value) {
    return 24 + 4L * ((float[]) value).length;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    String list = text.strip();
    expect(list.startsWith("[") && list.endsWith("]"));
    return VectorText.parse(list);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return VectorText.format((float[]) value);
  }

  @Override
  public byte[] toBytes(Object value) {
    float[] vector = (float[]) value;
    byte[] bytes = new byte[4 * vector.length];
    ValueCodec.stored(bytes, 0, bytes.length).asFloatBuffer().put(vector);
    return bytes;
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    float[] vector = new float[length / 4];
    ValueCodec.stored(bytes, offset, length).asFloatBuffer().get(vector);
    return vector;
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    for (float element : (float[]) value) {
      key.writeByte(1).writeFloat(element);
    }
    key.writeByte(0);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    float[] vector = (float[]) value;
    ByteBuffer out = ByteBuffer.allocate(4 + 4 * vector.length);
    out.putInt(vector.length << 16).asFloatBuffer().put(vector);
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    float[] vector = allocate(in.getInt() >>> 16);
    in.asFloatBuffer().get(vector);
    in.position(in.position() + 4 * vector.length);
    // Without a branch for each element, the loop is vectorized. A NaN stays the largest.
    float largest = 0;
    for (int i = 0; i < vector.length; i++) {
      vector[i] += 0f;
      largest = Math.max(largest, Math.abs(vector[i]));
    }
    for (int i = 0; i < vector.length && !Float.isFinite(largest); i++) {
      vector[i] = element(vector[i]);
    }
    return vector;
  }

  public static float[] allocate(int dimensions) {
    if (dimensions < 1 || dimensions > SqlType.DIMENSIONS_MAX) {
      throw new SqlException(
          dimensions < 1 ? SqlState.DATA_EXCEPTION : SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a vector has 1 to " + SqlType.DIMENSIONS_MAX + " dimensions, not " + dimensions);
    }
    return new float[dimensions];
  }

  /// Rejects NaN and infinity, and drops the sign of a zero.
  public static float element(float value) {
    if (!Float.isFinite(value)) {
      throw new SqlException(SqlState.DATA_EXCEPTION, "a vector cannot contain " + value);
    }
    return value + 0f;
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, float[].class, SqlType.DIMENSIONS_MAX);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isArray()
            && (source.element().isNumeric() || source.element().kind() == Kind.TEXT)
        ? Conversion.implicit(
            (value, _) -> Casts.vector(((ArrayValue) value).size(), elements((ArrayValue) value)))
        : null;
  }

  static IntToDoubleFunction elements(ArrayValue array) {
    if (array.dimensions() > 1) {
      throw new SqlException(SqlState.DATA_EXCEPTION, "a vector needs an array of one dimension");
    }
    return i -> {
      if (Casts.assign(array.get(i), SqlType.DOUBLE) instanceof Double number) {
        return number;
      }
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "a vector cannot contain NULL");
    };
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (!target.isArray() || !target.element().isNumeric()) {
      return null;
    }
    SqlType element = target.element().unconstrained();
    return Conversion.explicit(
        (value, context) -> {
          float[] vector = (float[]) value;
          @Nullable Object[] elements = new Object[vector.length];
          Arrays.setAll(
              elements,
              i -> Casts.convert((double) vector[i], SqlType.REAL, element, false, context));
          return ArrayValue.of(element, elements);
        });
  }
}
