package dev.varve.parquet;

import static java.util.Objects.requireNonNullElse;

import dev.varve.kv.UsageException;
import dev.varve.parquet.Scalars.Decoder;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import java.time.temporal.Temporal;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation.ListLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.MapKeyValueTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.MapLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.VariantLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Reads lists, maps and structs as JSON, and lists of floats as vectors.
final class Nested {
  /// Returns the JSON text of a field, including all its repetitions.
  interface Field {
    String json(Group parent, int field);
  }

  private Nested() {}

  static Field field(Type type) {
    Decoder one = occurrence(type);
    return type.isRepetition(Type.Repetition.REPEATED)
        ? (parent, field) -> join("[", parent, field, one, "]")
        : (parent, field) ->
            parent.getFieldRepetitionCount(field) == 0
                ? "null"
                : one.read(parent, field, 0).toString();
  }

  /// Maps one occurrence of a group.
  static Scalars.Mapping asJson(Type type) {
    Decoder text = occurrence(type);
    return new Scalars.Mapping(SqlType.JSON, (g, f, i) -> new Json(text.read(g, f, i).toString()));
  }

  private static Decoder occurrence(Type type) {
    if (type.isPrimitive()) {
      Decoder scalar = Scalars.of(type.asPrimitiveType()).decoder();
      return (g, f, i) -> json(scalar.read(g, f, i));
    }
    GroupType group = type.asGroupType();
    if (group.getLogicalTypeAnnotation() instanceof VariantLogicalTypeAnnotation) {
      throw new UsageException(
          "the column " + group.getName() + " is a VARIANT; cast it to JSON when writing the file");
    }
    if (isList(group)) {
      Decoder element =
          wrapsElements(group)
              ? child(field(group.getType(0).asGroupType().getType(0)))
              : occurrence(group.getType(0));
      return (g, f, i) -> join("[", g.getGroup(f, i), 0, element, "]");
    }
    if (isMap(group)) {
      Decoder entry = entry(group.getType(0).asGroupType());
      return (g, f, i) -> join("{", g.getGroup(f, i), 0, entry, "}");
    }
    return struct(group);
  }

  private static Decoder child(Field only) {
    return (g, f, i) -> only.json(g.getGroup(f, i), 0);
  }

  private static Decoder entry(GroupType pair) {
    Decoder key = child(field(pair.getType(0)));
    Field value = pair.getFieldCount() > 1 ? field(pair.getType(1)) : (_, _) -> "null";
    return (g, f, i) ->
        Json.of(requireNonNullElse(new Json(key.read(g, f, i).toString()).unquoted(), "null"))
            + ":"
            + value.json(g.getGroup(f, i), 1);
  }

  private static Decoder struct(GroupType type) {
    List<Field> members = type.getFields().stream().map(Nested::field).toList();
    List<String> names = type.getFields().stream().map(t -> Json.of(t.getName()) + ":").toList();
    return (g, f, i) -> {
      StringJoiner text = new StringJoiner(",", "{", "}");
      for (int member = 0; member < members.size(); member++) {
        text.add(names.get(member) + members.get(member).json(g.getGroup(f, i), member));
      }
      return text.toString();
    };
  }

  private static String join(String open, Group parent, int field, Decoder each, String close) {
    StringJoiner text = new StringJoiner(",", open, close);
    IntStream.range(0, parent.getFieldRepetitionCount(field))
        .forEach(i -> text.add(each.read(parent, field, i).toString()));
    return text.toString();
  }

  private static Json json(Object value) {
    return Json.of(
        switch (value) {
          case Float f -> Double.valueOf(f.toString());
          case Temporal time -> time.toString();
          default -> value;
        });
  }

  private static boolean hasOneRepeatedField(GroupType type) {
    return type.getFieldCount() == 1 && type.getType(0).isRepetition(Type.Repetition.REPEATED);
  }

  static boolean isList(GroupType type) {
    return type.getLogicalTypeAnnotation() instanceof ListLogicalTypeAnnotation
        && hasOneRepeatedField(type);
  }

  private static boolean isMap(GroupType type) {
    return (type.getLogicalTypeAnnotation() instanceof MapLogicalTypeAnnotation
            || type.getLogicalTypeAnnotation() instanceof MapKeyValueTypeAnnotation)
        && hasOneRepeatedField(type)
        && !type.getType(0).isPrimitive();
  }

  /// Tells the standard three-level list from the older two-level forms, by the
  /// backward-compatibility rules in parquet-format's LogicalTypes.md.
  static boolean wrapsElements(GroupType list) {
    Type repeated = list.getType(0);
    return !repeated.isPrimitive()
        && repeated.asGroupType().getFieldCount() == 1
        && !hasOneRepeatedField(repeated.asGroupType())
        && !repeated.getName().equals("array")
        && !repeated.getName().equals(list.getName() + "_tuple");
  }

  static boolean isFloatList(Type type) {
    if (type.isPrimitive()
        || type.isRepetition(Type.Repetition.REPEATED)
        || !isList(type.asGroupType())) {
      return false;
    }
    Type repeated = type.asGroupType().getType(0);
    Type element = wrapsElements(type.asGroupType()) ? repeated.asGroupType().getType(0) : repeated;
    return element.isPrimitive()
        && element.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.FLOAT;
  }

  /// Returns the elements of a list of floats, or null if one is null or not finite.
  static float @Nullable [] floats(Group list) {
    boolean wrapped = !list.getType().getType(0).isPrimitive();
    float[] values = new float[list.getFieldRepetitionCount(0)];
    for (int i = 0; i < values.length; i++) {
      if (wrapped && list.getGroup(0, i).getFieldRepetitionCount(0) == 0) {
        return null;
      }
      values[i] = wrapped ? list.getGroup(0, i).getFloat(0, 0) : list.getFloat(0, i);
      if (!Float.isFinite(values[i])) {
        return null;
      }
    }
    return values;
  }
}
