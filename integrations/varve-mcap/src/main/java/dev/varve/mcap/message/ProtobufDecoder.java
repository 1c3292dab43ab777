package dev.varve.mcap.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.varve.sql.ingest.ByteRange;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.Form;
import dev.varve.sql.ingest.LongArray;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decodes Protobuf messages. A field that can be absent, and is, has no value.
record ProtobufDecoder(Descriptor type) implements Decoder {
  /// Bounds the heap of a parsed message, in which a nested message counts as ten values.
  private static final int VALUES_MAX = 1_000_000;

  private static final int VALUES_PER_MESSAGE = 10;

  @Override
  public Map<Field, Object> decode(Cutter holes) throws DecodeException {
    Map<Field, Object> fields = new LinkedHashMap<>();
    try {
      if (count(CodedInputStream.newInstance(holes.message()), type, 1) > VALUES_MAX) {
        throw new DecodeException("the message has more than " + VALUES_MAX + " values");
      }
      CodedInputStream in = UnsafeByteOperations.unsafeWrap(holes.message()).newCodedInput();
      in.enableAliasing(true);
      Message parsed = DynamicMessage.newBuilder(type).mergeFrom(in).buildPartial();
      flatten(parsed, "", fields, new StringBuilder(), holes);
    } catch (IOException | RuntimeException e) {
      // A descriptor that breaks the rules may fail only when it is used.
      throw new DecodeException("invalid Protobuf: " + e.getMessage());
    }
    return fields;
  }

  /// Counts the values up to the end of a message or group, without building them.
  private static long count(CodedInputStream in, @Nullable Descriptor type, int depth)
      throws IOException, DecodeException {
    if (depth > DEPTH_MAX) {
      throw new DecodeException("the message is nested more than " + DEPTH_MAX + " deep");
    }
    long count = VALUES_PER_MESSAGE;
    for (int tag; (tag = in.readTag()) != 0; count++) {
      FieldDescriptor field =
          type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      Descriptor nested = field != null && isMessage(field) ? field.getMessageType() : null;
      int wire = WireFormat.getTagWireType(tag);
      if (wire == WireFormat.WIRETYPE_END_GROUP) {
        break;
      } else if (wire == WireFormat.WIRETYPE_START_GROUP) {
        count += count(in, nested, depth + 1);
      } else if (wire == WireFormat.WIRETYPE_LENGTH_DELIMITED && nested != null) {
        int outer = in.pushLimit(in.readRawVarint32());
        count += count(in, nested, depth + 1);
        in.popLimit(outer);
      } else {
        int start = in.getTotalBytesRead();
        in.skipField(tag);
        if (field != null && field.isPackable()) {
          count += (in.getTotalBytesRead() - start - 1) / leastBytes(field);
        }
        count += field == null ? VALUES_PER_MESSAGE : 0;
      }
    }
    return count;
  }

  private static int leastBytes(FieldDescriptor field) {
    return switch (field.getLiteType().getWireType()) {
      case WireFormat.WIRETYPE_FIXED32 -> 4;
      case WireFormat.WIRETYPE_FIXED64 -> 8;
      default -> 1;
    };
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
  }

  private static List<FieldDescriptor> present(Message message) {
    return message.getDescriptorForType().getFields().stream()
        .filter(field -> field.isRepeated() || !field.hasPresence() || message.hasField(field))
        .toList();
  }

  /// `json` holds the text of all arrays so far, so that one limit covers the message.
  private static void flatten(
      Message message, String parent, Map<Field, Object> fields, StringBuilder json, Cutter holes)
      throws DecodeException {
    for (FieldDescriptor field : present(message)) {
      String path = parent + "/" + field.getName();
      Object value = message.getField(field);
      if (fields.size() == FIELDS_MAX || path.length() > PATH_LENGTH_MAX) {
        throw new DecodeException("the message exceeds the limit on fields or name length");
      }
      holes.field(path);
      if (value instanceof List<?> list
          && !isMessage(field)
          && form(field) != Form.BYTES
          && list.size() <= LongArray.ELEMENTS_MAX) {
        ArrayValue array = array(field, list, holes);
        fields.put(new Field(path, array.type()), array);
      } else if (field.isRepeated()) {
        int start = json.length();
        append(json, field, value);
        fields.put(new Field(path, SqlType.JSON), new Json(json.substring(start)));
      } else if (value instanceof Message nested) {
        flatten(nested, path, fields, json, holes);
      } else {
        Object scalar =
            value instanceof ByteString bytes
                ? ByteRange.of(bytes.asReadOnlyByteBuffer())
                : scalar(field, value);
        fields.put(new Field(path, sqlType(field)), scalar);
        if (message.hasField(field)) {
          holes.find(form(field), scalar);
        }
      }
    }
  }

  private static Object scalar(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
      case INT32, SINT32, SFIXED32 -> ((Integer) value).longValue();
      case UINT64, FIXED64 -> new BigDecimal(Long.toUnsignedString((Long) value));
      case BYTES -> ((ByteString) value).toByteArray();
      case ENUM -> {
        EnumValueDescriptor constant = (EnumValueDescriptor) value;
        yield constant.getIndex() < 0 ? String.valueOf(constant.getNumber()) : constant.getName();
      }
      default -> value;
    };
  }

  private static ArrayValue array(FieldDescriptor field, List<?> list, Cutter holes) {
    Object[] elements = new Object[list.size()];
    for (int i = 0; i < elements.length; i++) {
      Object element = scalar(field, list.get(i));
      elements[i] = element instanceof Float single ? (Object) single.doubleValue() : element;
      holes.find(form(field), element);
    }
    return ArrayValue.of(sqlType(field), elements);
  }

  private static Form form(FieldDescriptor field) {
    return switch (field.getType()) {
      case FLOAT -> Form.FLOAT32;
      case DOUBLE -> Form.FLOAT64;
      case FIXED32, SFIXED32 -> Form.INT32;
      case FIXED64, SFIXED64 -> Form.INT64;
      case STRING -> Form.UTF8;
      case BYTES -> Form.BYTES;
      case ENUM, SINT32, SINT64 -> Form.SKIP;
      default -> Form.VARINT;
    };
  }

  private static SqlType sqlType(FieldDescriptor field) {
    return switch (field.getType()) {
      case BOOL -> SqlType.BOOLEAN;
      case UINT64, FIXED64 -> SqlType.DECIMAL;
      case FLOAT -> SqlType.REAL;
      case DOUBLE -> SqlType.DOUBLE;
      case STRING, ENUM -> SqlType.TEXT;
      case BYTES -> SqlType.BYTES;
      default -> SqlType.BIGINT;
    };
  }

  private static void append(StringBuilder json, FieldDescriptor field, Object value)
      throws DecodeException {
    RosMessage.checkJson(json);
    if (value instanceof List<?> elements) {
      json.append(field.isMapField() ? '{' : '[');
      for (int i = 0; i < elements.size(); i++) {
        json.append(i == 0 ? "" : ",");
        if (field.isMapField()) {
          appendEntry(json, (Message) elements.get(i));
        } else {
          append(json, field, elements.get(i));
        }
      }
      json.append(field.isMapField() ? '}' : ']');
    } else if (value instanceof Message message) {
      json.append('{');
      String separator = "";
      for (FieldDescriptor member : present(message)) {
        Json.appendQuoted(json.append(separator), member.getName()).append(':');
        append(json, member, message.getField(member));
        separator = ",";
      }
      json.append('}');
    } else {
      Object scalar = scalar(field, value);
      RosMessage.appendScalar(
          json,
          scalar instanceof byte[] bytes ? Base64.getEncoder().encodeToString(bytes) : scalar);
    }
  }

  private static void appendEntry(StringBuilder json, Message entry) throws DecodeException {
    FieldDescriptor key = Objects.requireNonNull(entry.getDescriptorForType().findFieldByNumber(1));
    FieldDescriptor value =
        Objects.requireNonNull(entry.getDescriptorForType().findFieldByNumber(2));
    Json.appendQuoted(json, scalar(key, entry.getField(key)).toString()).append(':');
    append(json, value, entry.getField(value));
  }
}
