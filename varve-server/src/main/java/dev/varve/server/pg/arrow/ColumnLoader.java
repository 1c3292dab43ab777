package dev.varve.server.pg.arrow;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import java.util.Arrays;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.flatbuf.Type;
import org.jspecify.annotations.Nullable;

/// Converts the values of a field to the type of their column.
final class ColumnLoader {
  /// The first four need no object for a value.
  private enum Conversion {
    INTEGER,
    FLOAT,
    TIMESTAMP,
    NANOSECONDS,
    VECTOR,
    POINT,
    BYTES,
    UUID,
    JSON,
    CAST
  }

  /// The row that is being converted, for the message of an error.
  int row;

  private final SqlType from;
  private final SqlType to;
  private final ExactValues exact;
  private final Conversion conversion;

  ColumnLoader(InputField field, Column column, ExactValues exact) {
    from = field.type;
    to = column.type().base();
    this.exact = exact;
    conversion = field.codes == null ? choose(field) : Conversion.CAST;
    // The cast would take seconds or nanoseconds for microseconds.
    boolean lacksUnit = from.isInteger() && to.isDateTime();
    if (lacksUnit || (conversion == Conversion.CAST && !Casts.canCast(from, to))) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "column %s has the type %s, but the Arrow field %s holds %s"
              .formatted(Names.quote(column.name()), to, Names.quote(field.name), from));
    }
  }

  private Conversion choose(InputField field) {
    boolean time = field.kind == Type.Timestamp;
    InputField element =
        field.isList() && field.children.getFirst().codes == null
            ? field.children.getFirst()
            : null;
    if (from.isInteger()
        && (to.equals(SqlType.BIGINT)
            || to.equals(SqlType.INTEGER)
            || to.equals(SqlType.SMALLINT))) {
      return Conversion.INTEGER;
    } else if (from.isFloat() && to.isFloat()) {
      return Conversion.FLOAT;
    } else if (time && (to.equals(SqlType.TIMESTAMP) || to.equals(SqlType.TIMESTAMPTZ))) {
      return Conversion.TIMESTAMP;
    } else if (time && to.equals(SqlType.BIGINT)) {
      return Conversion.NANOSECONDS;
    } else if (element != null && element.type.isFloat() && to.kind() == SqlType.Kind.VECTOR) {
      return Conversion.VECTOR;
    } else if (element != null && element.type.isNumeric() && to.kind() == SqlType.Kind.POINT) {
      return Conversion.POINT;
    } else if (element != null
        && element.kind == Type.Int
        && element.width == 1
        && to.kind() == SqlType.Kind.BYTES) {
      return Conversion.BYTES;
    } else if (field.kind == Type.FixedSizeBinary && field.width == 16 && to.equals(SqlType.UUID)) {
      return Conversion.UUID;
    }
    return to.isJson() && !from.isString() ? Conversion.JSON : Conversion.CAST;
  }

  /// Returns whether [#copy] applies. Otherwise [#value] does.
  boolean isUnboxed() {
    return conversion.compareTo(Conversion.NANOSECONDS) <= 0;
  }

  /// Fills an empty vector with the rows from `start` on.
  void copy(InputArray array, int start, int count, ColumnVector vector) {
    if (array.validity() != null) {
      for (int i = 0; i < count; i++) {
        vector.nulls[i] = array.isNull(start + i);
        vector.hasNulls |= vector.nulls[i];
      }
    }
    if (conversion == Conversion.FLOAT) {
      copyFloats(array, start, count, vector);
      return;
    }
    for (int i = 0; i < count; i++) {
      row = start + i;
      vector.longs[i] =
          vector.nulls[i]
              ? 0
              : conversion == Conversion.INTEGER
                  ? Casts.checkRange(array.integer(row), to)
                  : conversion == Conversion.TIMESTAMP
                      ? inColumnsZone(array.timestamp(row))
                      : array.nanos(row);
    }
  }

  private long inColumnsZone(long micros) {
    if (from.kind() == to.kind() || !DateTimes.isFinite(micros)) {
      return micros;
    }
    return DateTimes.checked(
        to.kind() == SqlType.Kind.TIMESTAMPTZ
            ? exact.zone().toInstant(micros)
            : exact.zone().toLocal(micros));
  }

  private void copyFloats(InputArray array, int start, int count, ColumnVector vector) {
    boolean narrows = to.kind() == SqlType.Kind.REAL;
    for (int i = 0; i < count; i++) {
      double value = vector.nulls[i] ? 0 : array.real(start + i);
      vector.doubles[i] = narrows ? (float) value : value;
      if ((Double.isInfinite(vector.doubles[i]) && !Double.isInfinite(value))
          || (vector.doubles[i] == 0 && value != 0)) {
        row = start + i;
        throw Casts.outOfRange(to);
      }
    }
  }

  /// Returns one value, and reports its size to `memory` before it is built.
  @Nullable Object value(InputArray array, int at, LongConsumer memory) {
    row = at;
    if (array.isNull(at)) {
      return null;
    }
    Object value =
        switch (conversion) {
          case VECTOR -> vector(array, memory);
          case POINT -> point(array, memory);
          case BYTES -> bytes(array, memory);
          case UUID ->
              new UUID(
                  Long.reverseBytes(array.values().getLong(16 * at)),
                  Long.reverseBytes(array.values().getLong(16 * at + 8)));
          case JSON -> Json.parse(json(array, at, memory));
          default -> array.get(at, memory);
        };
    if (to.definition() instanceof CharType) {
      memory.accept(to.precision());
    }
    return value == null
        ? null
        : exact.convert(
            value, conversion == Conversion.CAST && !from.isString() ? from : SqlType.NULL, to);
  }

  private static String json(InputArray array, int at, LongConsumer memory) {
    if (array.children().isEmpty() || array.isNull(Objects.checkIndex(at, array.length()))) {
      return Json.of(array.get(at, memory)).text();
    }
    memory.accept(Long.BYTES);
    if (array.field().isList()) {
      return IntStream.range(array.start(at), array.start(at) + array.size(at))
          .mapToObj(i -> json(array.children().getFirst(), i, memory))
          .collect(Collectors.joining(",", "[", "]"));
    }
    StringJoiner members = new StringJoiner(",", "{", "}");
    for (InputArray child : array.children()) {
      memory.accept(4L * child.field().name.length());
      members.add(Json.of(child.field().name).text() + ":" + json(child, at, memory));
    }
    return members.toString();
  }

  private float[] vector(InputArray list, LongConsumer memory) {
    InputArray elements = elements(list);
    int start = list.start(row);
    memory.accept(4L * list.size(row));
    return Casts.vector(list.size(row), i -> elements.real(start + i));
  }

  private Point point(InputArray list, LongConsumer memory) {
    int size = list.size(row);
    if (size != 2 && size != 3) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "a point has 2 or 3 coordinates, not " + size);
    }
    InputArray elements = elements(list);
    double[] xyz = new double[3];
    for (int i = 0; i < size; i++) {
      xyz[i] = ((Number) requireNonNull(elements.get(list.start(row) + i, memory))).doubleValue();
    }
    return new Point(xyz[0], xyz[1], xyz[2]);
  }

  private byte[] bytes(InputArray list, LongConsumer memory) {
    memory.accept(list.size(row));
    return Arrays.copyOfRange(elements(list).valueBytes(), list.start(row), list.start(row + 1));
  }

  private InputArray elements(InputArray list) {
    InputArray elements = list.children().getFirst();
    if (elements.validity() != null
        && IntStream.range(list.start(row), list.start(row + 1)).anyMatch(elements::isNull)) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "a " + to.name() + " cannot contain NULL");
    }
    return elements;
  }
}
