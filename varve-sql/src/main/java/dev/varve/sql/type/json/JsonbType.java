package dev.varve.sql.type.json;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `jsonb`, with values of the class [Jsonb]. Applications receive them as [Json].
///
/// `json` and `jsonb` convert implicitly to each other.
public final class JsonbType extends DataType {
  public static final SqlType JSONB = new JsonbType().type();

  private static final byte WIRE_VERSION = 1;

  private JsonbType() {
    super(new Identity("jsonb", 3802, 3807, -1));
  }

  private static Jsonb jsonb(Object value) {
    return Jsonb.of((JsonValue) value);
  }

  @Override
  public Object export(Object value, TypeContext context) {
    return value instanceof Jsonb ? new Json(text(value, context)) : value;
  }

  @Override
  public Object fit(Object value, SqlType type, boolean explicit, TypeContext context) {
    return jsonb(value);
  }

  @Override
  public int compare(Object a, Object b) {
    return jsonb(a).compareTo(jsonb(b));
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap(JsonbOrder.key(jsonb(value)));
  }

  @Override
  public long memoryBytes(Object value) {
    return 48 + size(value);
  }

  @Override
  public long size(Object value) {
    return value instanceof Jsonb jsonb ? jsonb.byteSize() : Values.size(value);
  }

  @Override
  public Object parse(String text, TypeContext context) {
    if (text.contains("\\u0000") && text.replace("\\\\", "").contains("\\u0000")) {
      Strict.reject(SqlState.UNTRANSLATABLE_CHARACTER, "unsupported Unicode escape sequence");
    }
    context.chargeScratch(4L * text.length());
    return JsonText.toJsonb(text, context);
  }

  @Override
  public String text(Object value, TypeContext context) {
    return value instanceof Jsonb jsonb ? jsonb.text(false, context) : value.toString();
  }

  @Override
  public byte[] toBytes(Object value) {
    return jsonb(value).toStored();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return Jsonb.fromStored(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    for (byte b : JsonbOrder.key(jsonb(value))) {
      key.writeByte(b & 0xff);
    }
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ClientText.send(ValueCodec.utf8((char) WIRE_VERSION + text(value, context)), context);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    expect(in.get() == WIRE_VERSION);
    return super.receive(in, context);
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.kind() == Kind.JSON
        ? Conversion.implicit((value, context) -> parse(value.toString(), context))
        : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    if (target.kind() == Kind.JSON) {
      return Conversion.implicit((value, context) -> new Json(text(value, context)));
    }
    if (target.kind() == Kind.VECTOR) {
      return Conversion.explicit(
          (value, context) -> Casts.parse(value.toString(), target, context));
    }
    return target.isNumeric() || target.kind() == Kind.BOOLEAN
        ? Conversion.explicit((value, _) -> scalar(jsonb(value), target))
        : null;
  }

  private static Object scalar(Jsonb value, SqlType target) {
    if (value.shape() != (target.isNumeric() ? Shape.NUMBER : Shape.BOOLEAN)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "cannot cast jsonb " + value.shape().sqlName() + " to type " + target);
    }
    return target.isNumeric() ? Casts.convert(value.number(), target.base()) : value.isTrue();
  }

  @Override
  public @Nullable SqlType commonWith(SqlType other) {
    return other.kind() == Kind.JSON ? JSONB : null;
  }
}
