package dev.varve.sql.type.hstore;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `hstore`, with values of the class [Hstore]. JDBC applications use a `Map`.
public final class HstoreType extends DataType {
  /// The type.
  public static final SqlType HSTORE = new HstoreType().type();

  private HstoreType() {
    super(new Identity("hstore", 16_110, 16_111, -1));
  }

  /// Converts text that alternates keys and values, in one dimension or in rows of two.
  public static Hstore fromArray(ArrayValue array, TypeContext context) {
    if (array.size() % 2 != 0
        || array.dimensions() > 2
        || (array.dimensions() == 2 && array.length(1) != 2)) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "the array must have an even number of elements, or two columns");
    }
    Hstore.Builder pairs = new Hstore.Builder(context);
    for (int i = 0; i < array.size(); i += 2) {
      pairs.put((String) array.get(i), (String) array.get(i + 1));
    }
    return pairs.build();
  }

  @Override
  public int compare(Object a, Object b) {
    return ((Hstore) a).compareTo((Hstore) b);
  }

  @Override
  public long size(Object value) {
    return 72L + toBytes(value).length;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return HstoreText.parse(text, context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    context.chargeScratch(4 * size(value));
    return value.toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    return ((Hstore) value).bytes();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Hstore(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    ((Hstore) value).writeKey(key);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    Hstore pairs = (Hstore) value;
    ByteArrayOutputStream out = new ByteArrayOutputStream(pairs.bytes().length);
    ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
    out.writeBytes(number.putInt(0, pairs.size()).array());
    for (int i = 0; i < 2 * pairs.size(); i++) {
      byte[] field = pairs.field(i);
      byte[] sent = field == null ? new byte[0] : ClientText.send(field, context);
      out.writeBytes(number.putInt(0, field == null ? -1 : sent.length).array());
      out.writeBytes(sent);
    }
    return out.toByteArray();
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getInt();
    expect(count >= 0);
    Hstore.Builder pairs = new Hstore.Builder(context);
    for (int i = 0; i < count; i++) {
      pairs.put(field(in, context), field(in, context));
    }
    return pairs.build();
  }

  private static @Nullable String field(ByteBuffer in, TypeContext context) {
    int length = in.getInt();
    if (length < 0) {
      return null;
    }
    expect(length <= in.remaining());
    ByteBuffer text = in.slice(in.position(), length);
    in.position(in.position() + length);
    return ClientText.receive(text, context);
  }

  @Override
  public Jdbc jdbc() {
    return new Jdbc(java.sql.Types.OTHER, Map.class, SqlType.VALUE_BYTES_MAX);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isArray() && source.element().kind() == SqlType.Kind.TEXT
        ? Conversion.explicit((value, context) -> fromArray((ArrayValue) value, context))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isJson()
        ? Conversion.explicit(
            (value, context) ->
                Casts.parse(HstoreText.json((Hstore) value, false, context), target, context))
        : null;
  }
}
