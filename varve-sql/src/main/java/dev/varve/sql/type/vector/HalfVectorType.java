package dev.varve.sql.type.vector;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// pgvector's `halfvec`, with values of the class [Halves]. It is a `vector` whose elements are
/// stored in 16 bits.
public final class HalfVectorType extends DataType {
  public static final SqlType HALFVEC = new HalfVectorType().type();

  /// A vector in half precision.
  public static final class Halves implements Datum {
    private final float[] elements;

    private Halves(float[] elements) {
      this.elements = elements;
    }

    /// Rounds a vector, or throws if an element is too large.
    public static Halves of(float[] vector) {
      float[] rounded = new float[vector.length];
      for (int i = 0; i < rounded.length; i++) {
        rounded[i] = Float.float16ToFloat(Float.floatToFloat16(vector[i])) + 0f;
        if (Float.isInfinite(rounded[i])) {
          throw new SqlException(
              SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
              "\""
                  + NumberText.ofFloat(vector[i], true, 1)
                  + "\" is out of range for type halfvec");
        }
      }
      return new Halves(rounded);
    }

    /// Returns the elements, which the caller must not change.
    public float[] elements() {
      return elements;
    }

    @Override
    public SqlType type() {
      return HALFVEC;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Halves that && Arrays.equals(elements, that.elements);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(elements);
    }

    @Override
    public String toString() {
      return Values.toText(elements);
    }
  }

  private HalfVectorType() {
    super(new Identity("halfvec", 16_010, 16_011, -1));
  }

  private static DataType full() {
    return SqlType.VECTOR.definition();
  }

  private static float[] elements(Object value) {
    return ((Halves) value).elements;
  }

  @Override
  public SqlType modified(List<Integer> arguments) {
    return type().with(full().modified(arguments).precision(), 0);
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    VectorType.requireDimensions(type, elements(value).length);
    return value;
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compare(elements(a), elements(b));
  }

  @Override
  public long size(Object value) {
    return 4L * elements(value).length;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Halves.of((float[]) full().parse(text, context));
  }

  private static void write(ByteBuffer out, Object value) {
    for (float element : elements(value)) {
      out.putShort(Float.floatToFloat16(element));
    }
  }

  private static Halves read(ByteBuffer in, int dimensions) {
    return new Halves(Casts.vector(dimensions, _ -> Float.float16ToFloat(in.getShort())));
  }

  @Override
  public byte[] toBytes(Object value) {
    byte[] bytes = new byte[2 * elements(value).length];
    write(ValueCodec.stored(bytes, 0, bytes.length), value);
    return bytes;
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return read(ValueCodec.stored(bytes, offset, length), length / 2);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    full().writeKey(key, elements(value));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    int dimensions = elements(value).length;
    ByteBuffer out = ByteBuffer.allocate(4 + 2 * dimensions);
    write(out.putInt(dimensions << 16), value);
    return out.array();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return read(in, in.getInt() >>> 16);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    if (source.kind() == SqlType.Kind.VECTOR) {
      return Conversion.implicit((value, _) -> Halves.of((float[]) value));
    }
    Conversion array = full().from(source);
    return array == null
        ? null
        : Conversion.explicit(
            (value, context) -> Halves.of((float[]) array.body().apply(value, context)));
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.kind() == SqlType.Kind.VECTOR) {
      return Conversion.explicit((value, _) -> elements(value).clone());
    }
    Conversion array = full().to(target);
    return array == null
        ? null
        : Conversion.explicit((value, context) -> array.body().apply(elements(value), context));
  }
}
