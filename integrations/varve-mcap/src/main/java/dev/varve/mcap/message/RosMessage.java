package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.RosSchema.Member;
import dev.varve.sql.ingest.ByteRange;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.FieldTypes;
import dev.varve.sql.ingest.Form;
import dev.varve.sql.ingest.LongArray;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes one ROS message. ROS 2 uses plain CDR in either byte order. ROS 1 has the same layout in
/// little-endian order, without a header, padding or string terminators.
final class RosMessage {
  private static final int HEADER_BYTES = 4;
  private static final int JSON_CHARS_MAX = 16 << 20;

  private final RosSchema schema;
  private final ByteBuffer in;
  private final Cutter holes;
  private final Map<Field, Object> fields = new LinkedHashMap<>();

  /// The text of all arrays so far, so that one limit covers the message.
  private final StringBuilder json = new StringBuilder();

  /// An empty type takes no bytes in ROS 1, so the message's size does not bound their number.
  private int emptyLeft = Decoder.FIELDS_MAX;

  /// Reads a part of a message again, without cutting it.
  private RosMessage(RosSchema schema, ByteBuffer in) {
    this.schema = schema;
    this.in = in;
    holes = new Cutter(in, null);
  }

  RosMessage(RosSchema schema, Cutter holes) throws DecodeException {
    ByteBuffer message = holes.message();
    this.holes = holes;
    this.schema = schema;
    if (schema.ros1) {
      in = message.order(ByteOrder.LITTLE_ENDIAN);
      emptyLeft += message.limit();
      return;
    }
    if (message.limit() < HEADER_BYTES || message.get(0) != 0 || (message.get(1) & ~1) != 0) {
      throw new DecodeException("the message is not plain CDR");
    }
    if (message.get(1) == 0) {
      holes.bigEndian();
    }
    in =
        message
            .position(HEADER_BYTES)
            .slice()
            .order(message.get(1) == 0 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
  }

  Map<Field, Object> decode() throws DecodeException {
    flatten(schema.root, "", 1);
    // Up to three bytes of padding may hold anything.
    while (in.remaining() > (schema.ros1 ? 0 : 3)) {
      if (in.get() != 0 || schema.ros1) {
        throw new DecodeException("the message is longer than its definition");
      }
    }
    return fields;
  }

  private void flatten(String type, String parent, int depth) throws DecodeException {
    for (Member member : enter(type, depth)) {
      String path = parent + "/" + member.name();
      if (fields.size() == Decoder.FIELDS_MAX) {
        throw new DecodeException("the message has more than " + Decoder.FIELDS_MAX + " fields");
      }
      if (member.count() != RosSchema.SCALAR) {
        array(member, path, depth);
      } else if (member.type().contains("/")) {
        flatten(member.type(), path, depth + 1);
      } else {
        holes.field(path);
        fields.put(new Field(path, sqlType(member.type())), primitive(member.type()));
      }
    }
  }

  private List<Member> enter(String type, int depth) throws DecodeException {
    if (depth > Decoder.DEPTH_MAX) {
      throw new DecodeException("the message is nested more than " + Decoder.DEPTH_MAX + " deep");
    }
    List<Member> members = schema.members(type);
    if (schema.ros1) {
      if (members.isEmpty() && emptyLeft-- == 0) {
        throw new DecodeException("the message has too many empty parts");
      }
    } else if (members.isEmpty() && depth > 1) {
      // ROS 2 gives an empty type one placeholder byte.
      aligned(1).get();
    } else if (members.isEmpty() && in.remaining() <= 4) {
      in.position(in.limit());
    }
    return members;
  }

  private void array(Member member, String path, int depth) throws DecodeException {
    holes.field(path);
    String type = member.type();
    ByteBuffer start = in.duplicate().order(in.order());
    int count = count(member.count());
    int width = form(type).width;
    Object value;
    if (type.equals("uint8")) {
      value = bytes(count);
    } else if (count > 0
        && count <= LongArray.ELEMENTS_MAX
        && width > 0
        && type.startsWith("float")) {
      value = ArrayValue.ofFloats(sqlType(type), floats(form(type), count));
    } else if (count <= LongArray.ELEMENTS_MAX && !type.contains("/")) {
      Object[] elements = new Object[count];
      for (int i = 0; i < count; i++) {
        elements[i] = primitive(type);
      }
      value = ArrayValue.of(sqlType(type), elements);
    } else if (width > 0) {
      var _ = aligned(width);
      value = new LongArray(bytes((long) count * width), () -> again(start, member));
    } else {
      in.position(start.position());
      value = asJson(member, depth);
    }
    fields.put(new Field(path, FieldTypes.of(value)), value);
  }

  private double[] floats(Form form, int count) throws DecodeException {
    var _ = aligned(form.width);
    require(count * form.width);
    double[] values = new double[count];
    for (int i = 0; i < count; i++) {
      int at = offset();
      values[i] = form == Form.FLOAT32 ? in.getFloat() : in.getDouble();
      holes.cutFloat(at, form, values[i]);
    }
    return values;
  }

  private Json asJson(Member member, int depth) throws DecodeException {
    int start = json.length();
    appendArray(member, depth);
    return new Json(json.substring(start));
  }

  private @Nullable Json again(ByteBuffer start, Member member) {
    try {
      return new RosMessage(schema, start.duplicate().order(start.order())).asJson(member, 1);
    } catch (DecodeException _) {
      return null;
    }
  }

  private void appendArray(Member member, int depth) throws DecodeException {
    int count = count(member.count());
    json.append('[');
    for (int i = 0; i < count; i++) {
      json.append(i == 0 ? "" : ",");
      appendValue(member.type(), depth);
    }
    json.append(']');
  }

  static void checkJson(StringBuilder json) throws DecodeException {
    if (json.length() > JSON_CHARS_MAX) {
      throw new DecodeException("the arrays of the message exceed 16 MiB as JSON");
    }
  }

  static void appendScalar(StringBuilder json, Object value) {
    boolean quoted =
        value instanceof String
            || (value instanceof Number number && !Double.isFinite(number.doubleValue()));
    json.append(quoted ? Json.of(value.toString()) : value);
  }

  private void appendValue(String type, int depth) throws DecodeException {
    checkJson(json);
    if (!type.contains("/")) {
      appendScalar(json, primitive(type));
      return;
    }
    json.append('{');
    String separator = "";
    for (Member member : enter(type, depth + 1)) {
      json.append(separator).append('"').append(member.name()).append("\":");
      separator = ",";
      if (member.count() == RosSchema.SCALAR) {
        appendValue(member.type(), depth + 1);
      } else {
        appendArray(member, depth + 1);
      }
    }
    json.append('}');
  }

  private static SqlType sqlType(String primitive) {
    return switch (primitive) {
      case "bool" -> SqlType.BOOLEAN;
      case "uint64" -> SqlType.DECIMAL;
      case "float32" -> SqlType.REAL;
      case "float64" -> SqlType.DOUBLE;
      case "string" -> SqlType.TEXT;
      default -> SqlType.BIGINT;
    };
  }

  private Object primitive(String type) throws DecodeException {
    if (type.equals("string")) {
      int size = count(RosSchema.SEQUENCE);
      int length = Math.max(0, size - (schema.ros1 ? 0 : 1));
      byte[] bytes = new byte[length];
      in.get(in.position(), bytes);
      String text = new String(bytes, UTF_8);
      holes.cut(offset(), length, Form.UTF8, text);
      in.position(in.position() + size);
      return text;
    }
    Object value = number(type);
    Form form = form(type);
    holes.cut(offset() - form.width, form.width, form, value);
    return value;
  }

  private int offset() {
    return (schema.ros1 ? 0 : HEADER_BYTES) + in.position();
  }

  private static Form form(String type) {
    return switch (type) {
      case "bool", "int8", "uint8" -> Form.INT8;
      case "int16", "uint16" -> Form.INT16;
      case "int32", "uint32" -> Form.INT32;
      case "int64", "uint64" -> Form.INT64;
      case "float32" -> Form.FLOAT32;
      case "float64" -> Form.FLOAT64;
      default -> Form.UTF8;
    };
  }

  private Object number(String type) throws DecodeException {
    return switch (type) {
      case "bool" -> aligned(1).get() != 0;
      case "int8" -> (long) aligned(1).get();
      case "uint8" -> Byte.toUnsignedLong(aligned(1).get());
      case "int16" -> (long) aligned(2).getShort();
      case "uint16" -> Short.toUnsignedLong(aligned(2).getShort());
      case "int32" -> (long) aligned(4).getInt();
      case "uint32" -> Integer.toUnsignedLong(aligned(4).getInt());
      case "int64" -> aligned(8).getLong();
      case "uint64" -> new BigDecimal(Long.toUnsignedString(aligned(8).getLong()));
      case "float32" -> aligned(4).getFloat();
      case "float64" -> aligned(8).getDouble();

      default -> throw new DecodeException("the type " + type + " is not supported");
    };
  }

  private Object bytes(long length) throws DecodeException {
    int size = (int) Math.min(length, Integer.MAX_VALUE);
    require(size);
    Object bytes = ByteRange.of(in.slice(in.position(), size));
    holes.cut(offset(), size, Form.BYTES, bytes);
    in.position(in.position() + size);
    return bytes;
  }

  /// Every element takes at least one byte, which bounds the work for a corrupt count.
  private int count(int declared) throws DecodeException {
    int count = declared == RosSchema.SEQUENCE ? aligned(4).getInt() : declared;
    require(count);
    return count;
  }

  private ByteBuffer aligned(int size) throws DecodeException {
    int padding = schema.ros1 ? 0 : -in.position() & (size - 1);
    require(padding + size);
    return in.position(in.position() + padding);
  }

  private void require(int bytes) throws DecodeException {
    if (bytes < 0 || bytes > in.remaining()) {
      throw new DecodeException("the message is shorter than its definition");
    }
  }
}
