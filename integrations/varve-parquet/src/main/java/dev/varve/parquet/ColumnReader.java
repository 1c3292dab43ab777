package dev.varve.parquet;

import dev.varve.kv.UsageException;
import dev.varve.parquet.Scalars.Decoder;
import dev.varve.parquet.Scalars.Mapping;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.geometry.GeometryType;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Converts one top-level field of a file to the type of a table's column.
final class ColumnReader {
  private final String name;
  private final ExactValues values;
  private final boolean repeated;
  private final BiFunction<Group, Integer, Object> reader;
  private @Nullable String mismatch;

  /// Creates a reader whose values fail if the types do not fit, so that nulls pass.
  ///
  /// @param decodes whether bytes that become text are UTF-8, and not spelled in hexadecimal
  ColumnReader(Type field, String name, SqlType target, ExactValues values, boolean decodes) {
    this.name = name;
    this.values = values;
    repeated = field.isRepetition(Type.Repetition.REPEATED);
    Type element = target.isArray() ? Lists.element(field) : null;
    if (element != null) {
      Decoder each = converter(Lists.mapping(element), target.element(), decodes);
      reader = Lists.reader(field, target.element(), each);
    } else {
      Decoder whole = converter(mapping(field, kindOf(target)), target, decodes);
      reader = (row, position) -> whole.read(row, position, 0);
    }
  }

  /// Creates a reader, or throws if the types do not fit.
  static ColumnReader checked(Type field, String name, SqlType target, ExactValues values) {
    ColumnReader reader = new ColumnReader(field, name, target, values, false);
    if (reader.mismatch != null) {
      throw new UsageException(reader.mismatch);
    }
    return reader;
  }

  private Decoder converter(Mapping from, SqlType to, boolean decodes) {
    if (!Casts.canCast(from.type(), to)) {
      String problem =
          "column %s is %s in the file, which cannot be stored as %s"
              .formatted(name, from.type(), to);
      mismatch = problem;
      return (_, _, _) -> {
        throw new UsageException(problem);
      };
    }
    Decoder decoder = from.decoder();
    if (decodes && from.type().equals(SqlType.BYTES) && to.isString()) {
      return (g, f, i) -> Scalars.text(g.getBinary(f, i));
    }
    SqlType source = from.type().isFloat() ? from.type() : SqlType.NULL;
    return (g, f, i) -> values.convert(plain(decoder.read(g, f, i)), source, to);
  }

  /// Returns a new column's type: the one that an export declared, if the field still fits it.
  static SqlType type(Type field, @Nullable String declared) {
    SqlType wanted = declared == null ? SqlType.NULL : parse(declared);
    SqlType found = mapping(field, kindOf(wanted)).type();
    return found.kind() == kindOf(wanted)
            || (found.kind() == Kind.TEXT
                && (wanted.kind() == Kind.INTERVAL
                    || wanted.kind() == Kind.DECIMAL
                    || wanted.isString()
                    || isGeometry(wanted)))
            || (found.isJson() && wanted.isJson())
        ? wanted
        : found;
  }

  /// A `geometry` also takes a struct of coordinates.
  private static Kind kindOf(SqlType type) {
    return isGeometry(type) ? Kind.POINT : type.kind();
  }

  private static boolean isGeometry(SqlType type) {
    return type.isSame(GeometryType.GEOMETRY);
  }

  private static SqlType parse(String type) {
    String[] parts = type.split("[(,)]");
    try {
      if (parts.length > 1 && parts[0].matches("geometry|geography")) {
        parts[1] = String.valueOf(GeometryType.modifierOf(parts[1]));
      }
      return parts.length == 0
          ? SqlType.NULL
          : SqlType.named(parts[0], Arrays.stream(parts).skip(1).map(Integer::valueOf).toList());
    } catch (SqlException | NumberFormatException _) {
      return SqlType.NULL;
    }
  }

  private static Mapping mapping(Type field, Kind wanted) {
    if (field.isPrimitive() && !field.isRepetition(Type.Repetition.REPEATED)) {
      return Scalars.of(field.asPrimitiveType());
    }
    if (wanted == Kind.VECTOR && Nested.isFloatList(field)) {
      return new Mapping(SqlType.VECTOR, (g, f, i) -> vector(g.getGroup(f, i)));
    }
    if (wanted == Kind.POINT && isPoint(field)) {
      return new Mapping(SqlType.POINT, (g, f, i) -> point(g.getGroup(f, i)));
    }
    Nested.Field nested = Nested.field(field);
    return new Mapping(SqlType.JSON, (g, f, _) -> new Json(nested.json(g, f)));
  }

  private static boolean isPoint(Type field) {
    if (field.isRepetition(Type.Repetition.REPEATED)) {
      return false;
    }
    List<Type> members = field.asGroupType().getFields();
    List<String> names = members.stream().map(Type::getName).toList();
    return (names.equals(List.of("x", "y")) || names.equals(List.of("x", "y", "z")))
        && members.stream()
            .allMatch(member ->
                member.isPrimitive()
                    && !member.isRepetition(Type.Repetition.REPEATED)
                    && member.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.DOUBLE);
  }

  private static Point point(Group struct) {
    double[] at = new double[3];
    for (int i = 0; i < struct.getType().getFieldCount(); i++) {
      at[i] = struct.getFieldRepetitionCount(i) == 0 ? Double.NaN : struct.getDouble(i, 0);
    }
    return new Point(at[0], at[1], at[2]);
  }

  private static float[] vector(Group list) {
    float[] values = Nested.floats(list);
    if (values == null) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "a vector cannot hold a null, a NaN or an infinity");
    }
    return values;
  }

  /// Returns the column's value in a row, or throws a data error that names the column.
  @Nullable Object read(Group row, int field) {
    if (!repeated && row.getFieldRepetitionCount(field) == 0) {
      return null;
    }
    try {
      return reader.apply(row, field);
    } catch (SqlException e) {
      throw named(e);
    }
  }

  SqlException named(SqlException e) {
    return new SqlException(e.state(), "column " + name + ": " + e.reason(), e);
  }

  /// Times keep their nanoseconds here, and JSON is the text of a value of any type.
  private static Object plain(Object decoded) {
    return decoded instanceof Temporal
        ? decoded
        : decoded instanceof Json json ? json.text() : Objects.requireNonNull(Values.of(decoded));
  }
}
