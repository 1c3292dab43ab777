package dev.varve.sql.type.jsonpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;

/// `jsonpath`, with values of the class [JsonPath]. The stored form and the wire form are a version
/// byte and the normalized text.
public final class JsonPathType extends DataType {
  public static final SqlType JSONPATH = new JsonPathType().type();

  private static final byte VERSION = 1;
  private static final long BYTES_PER_CHARACTER = 40;

  private JsonPathType() {
    super(new Identity("jsonpath", 4072, 4073, -1));
  }

  @Override
  public long size(Object value) {
    return BYTES_PER_CHARACTER * value.toString().length();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    context.chargeScratch(BYTES_PER_CHARACTER * text.length());
    return JsonPath.parse(text);
  }

  @Override
  public byte[] toBytes(Object value) {
    return ((char) VERSION + value.toString()).getBytes(UTF_8);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    if (length == 0 || bytes[offset] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "a stored jsonpath is not of format version " + VERSION);
    }
    return PathParser.parse(new String(bytes, offset + 1, length - 1, UTF_8), true);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return ClientText.send(toBytes(value), context);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    expect(in.get() == VERSION);
    return super.receive(in, context);
  }
}
