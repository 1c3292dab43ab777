package dev.varve.parquet;

import dev.varve.kv.UsageException;
import dev.varve.parquet.Scalars.Decoder;
import dev.varve.parquet.Scalars.Mapping;
import dev.varve.sql.load.FileValues;
import dev.varve.sql.load.Rounding;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.geometry.GeometryType;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Converts one top-level field of a file to the type of a table's column.
final class ColumnReader {
  private final String name;
  private final SqlType target;
  private final boolean round;
  private final boolean repeated;
  private final Decoder decoder;
  private final Consumer<String> notes;
  private boolean warned;

  ColumnReader(Type field, String name, SqlType target, boolean round, Consumer<String> notes) {
    this.notes = notes;
    this.name = name;
    this.target = target;
    this.round = round;
    repeated = field.isRepetition(Type.Repetition.REPEATED);
    Mapping mapping = mapping(field, kindOf(target));
    if (!Casts.canCast(mapping.type(), target)) {
      throw new UsageException(
          "column %s is %s in the file, which cannot be stored as %s"
              .formatted(name, mapping.type(), target));
    }
    decoder = mapping.decoder();
  }

  /// Returns a new column's type: the one that an export declared, if the field still fits it.
  static SqlType type(Type field, @Nullable String declared) {
    SqlType wanted = parse(Objects.requireNonNullElse(declared, ""));
    SqlType found = mapping(field, kindOf(wanted)).type();
    return found.kind() == kindOf(wanted)
            || (found.kind() == Kind.TEXT
                && (wanted.kind() == Kind.INTERVAL || wanted.isString() || isGeometry(wanted)))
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
            .allMatch(
                member ->
                    member.isPrimitive()
                        && !member.isRepetition(Type.Repetition.REPEATED)
                        && member.asPrimitiveType().getPrimitiveTypeName()
                            == PrimitiveTypeName.DOUBLE);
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
      return convert(decoder.read(row, field, 0));
    } catch (SqlException e) {
      throw named(e);
    }
  }

  SqlException named(SqlException e) {
    return new SqlException(e.state(), "column " + name + ": " + e.reason(), e);
  }

  private @Nullable Object convert(Object decoded) {
    if (decoded instanceof Temporal time
        && time.isSupported(ChronoField.NANO_OF_SECOND)
        && time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0
        && !time.equals(Values.of(time))) {
      if (target.kind() == Kind.TEXT) {
        return time.toString();
      }
      requireRounding(time + " has nanoseconds, but " + target + " keeps microseconds");
    }
    Object exact = Objects.requireNonNull(Values.of(decoded));
    if (exact instanceof String || exact instanceof Json) {
      exact = FileValues.parse(exact, target);
    }
    Object stored = FileValues.convert(exact, target);
    if (stored != exact
        && !target.isFloat()
        && SqlType.common(Values.typeOf(exact), target) != null
        && Values.compare(stored, exact) != 0) {
      requireRounding(Values.describe(exact) + " does not fit type " + target);
    }
    if (!warned && !round && losesInformation(exact, stored)) {
      warned = true;
      notes.accept(
          "warning: column %s is %s, so %s is stored as %s"
              .formatted(name, target, Values.describe(exact), Values.toText(stored, target)));
    }
    return stored;
  }

  private boolean losesInformation(Object exact, Object stored) {
    return switch (stored) {
      case Double number ->
          !number.equals(exact) && Rounding.losesDigits(Values.toText(exact), number, target);
      case Boolean _ -> exact instanceof Long number && number != 0 && number != 1;
      case LocalTime _ -> !(exact instanceof LocalTime);
      default -> false;
    };
  }

  private void requireRounding(String problem) {
    if (!round) {
      throw new SqlException(SqlState.DATA_EXCEPTION, problem + "; the round option accepts it");
    }
  }
}
