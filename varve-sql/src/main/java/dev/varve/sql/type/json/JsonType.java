package dev.varve.sql.type.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// `json`, with values of the class [Json], which keep their text and compare by its compact form.
public final class JsonType extends DataType {
  public JsonType() {
    super(Kind.JSON, new Identity("json", 114, 199, -1), "json");
  }

  @Override
  public int compare(Object a, Object b) {
    return Values.compareText(((Json) a).compact(), ((Json) b).compact());
  }

  @Override
  public Object hashKey(Object value) {
    return ((Json) value).compact();
  }

  @Override
  public long memoryBytes(Object value) {
    return 16 + Values.memoryBytes(((Json) value).text());
  }

  @Override
  public long size(Object value) {
    return Values.size(((Json) value).text());
  }

  @Override
  public Object parse(String text, TypeContext context) {
    return Json.verbatim(text);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8(((Json) value).text());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new Json(new String(bytes, offset, length, UTF_8));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(ValueCodec.utf8(((Json) value).compact()));
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isNumeric() || target.kind() == Kind.BOOLEAN || target.kind() == Kind.VECTOR
        ? Conversion.explicit((value, context) -> Casts.parse(value.toString(), target, context))
        : null;
  }
}
