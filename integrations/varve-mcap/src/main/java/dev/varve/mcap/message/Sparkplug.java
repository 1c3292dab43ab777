package dev.varve.mcap.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.FieldTypes;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes the Sparkplug B payloads of one edge node or device. Each metric is a field. A birth
/// message gives the names and types for which later ones have only an alias.
///
/// @threads one at a time
public final class Sparkplug implements Decoder {
  // The field numbers of Payload and of Metric.
  private static final int TIMESTAMP = 1;
  private static final int METRICS = 2;
  private static final int SEQUENCE = 3;
  private static final int NAME = 1;
  private static final int ALIAS = 2;
  private static final int DATA_TYPE = 4;
  private static final int INT_VALUE = 10;
  private static final int LONG_VALUE = 11;
  private static final int FLOAT_VALUE = 12;
  private static final int DOUBLE_VALUE = 13;
  private static final int BOOLEAN_VALUE = 14;
  private static final int STRING_VALUE = 15;
  private static final int BYTES_VALUE = 16;
  private static final int DATA_SET_VALUE = 17;
  private static final int TEMPLATE_VALUE = 18;

  private final Map<Long, String> names = new HashMap<>();
  private final Map<String, Long> types = new HashMap<>();

  /// Returns the number of metrics that are remembered.
  public int size() {
    return names.size() + types.size();
  }

  @Override
  public Map<Field, Object> decode(Cutter holes) throws DecodeException {
    Map<Field, Object> fields = new LinkedHashMap<>();
    try {
      UnknownFieldSet payload = UnknownFieldSet.parseFrom(holes.bytes());
      put(fields, "timestamp", number(payload, TIMESTAMP));
      put(fields, "seq", number(payload, SEQUENCE));
      addMetrics(payload, "", fields, 1);
    } catch (InvalidProtocolBufferException e) {
      throw new DecodeException("invalid Sparkplug B: " + e.getMessage());
    }
    return fields;
  }

  /// A template has its metrics under the same number as a payload.
  private void addMetrics(
      UnknownFieldSet owner, String parent, Map<Field, Object> fields, int depth)
      throws InvalidProtocolBufferException, DecodeException {
    for (ByteString bytes : owner.getField(METRICS).getLengthDelimitedList()) {
      UnknownFieldSet metric = UnknownFieldSet.parseFrom(bytes);
      ByteString name = bytes(metric, NAME);
      Long alias = number(metric, ALIAS);
      String path =
          name != null
              ? parent + "/" + name.toStringUtf8().replace('\0', ' ')
              : names.getOrDefault(alias, parent + "/alias " + alias);
      if (depth > DEPTH_MAX || fields.size() >= FIELDS_MAX || path.length() > PATH_LENGTH_MAX) {
        throw new DecodeException(
            "the message exceeds the limit on nesting, fields or name length");
      }
      Long type = number(metric, DATA_TYPE);
      if (name != null && alias != null && names.size() < FIELDS_MAX) {
        names.put(alias, path);
      }
      if (type != null && types.size() < FIELDS_MAX) {
        types.put(path, type);
      }
      ByteString template = bytes(metric, TEMPLATE_VALUE);
      if (template != null) {
        addMetrics(UnknownFieldSet.parseFrom(template), path, fields, depth + 1);
      } else {
        put(
            fields,
            path,
            value(metric, (type != null ? type : types.getOrDefault(path, 0L)).intValue()));
      }
    }
  }

  private static @Nullable Object value(UnknownFieldSet metric, int type) {
    Long bits = number(metric, metric.hasField(INT_VALUE) ? INT_VALUE : LONG_VALUE);
    if (bits != null) {
      // The types 1 to 4 are Int8 to Int64, and 5 to 8 are unsigned.
      return switch (type) {
        case 1 -> (long) bits.byteValue();
        case 2 -> (long) bits.shortValue();
        case 3 -> (long) bits.intValue();
        case 8 -> new BigDecimal(Long.toUnsignedString(bits));
        default -> bits;
      };
    }
    Integer single = last(metric.getField(FLOAT_VALUE).getFixed32List());
    Long wide = last(metric.getField(DOUBLE_VALUE).getFixed64List());
    Long flag = number(metric, BOOLEAN_VALUE);
    ByteString text = bytes(metric, STRING_VALUE);
    ByteString other = bytes(metric, metric.hasField(BYTES_VALUE) ? BYTES_VALUE : DATA_SET_VALUE);
    if (single != null) {
      return Float.intBitsToFloat(single);
    } else if (wide != null) {
      return Double.longBitsToDouble(wide);
    } else if (flag != null) {
      return flag != 0;
    }
    return text != null ? text.toStringUtf8() : other != null ? other.toByteArray() : null;
  }

  private static void put(Map<Field, Object> fields, String path, @Nullable Object value) {
    if (value != null) {
      fields.put(new Field(path, FieldTypes.of(value)), value);
    }
  }

  private static @Nullable Long number(UnknownFieldSet message, int field) {
    return last(message.getField(field).getVarintList());
  }

  private static @Nullable ByteString bytes(UnknownFieldSet message, int field) {
    return last(message.getField(field).getLengthDelimitedList());
  }

  private static <T> @Nullable T last(List<T> values) {
    return values.isEmpty() ? null : values.getLast();
  }
}
