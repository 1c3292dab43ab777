package dev.varve.parquet;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import java.util.function.BiFunction;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.schema.LogicalTypeAnnotation.UnknownLogicalTypeAnnotation;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Reads lists as arrays of one dimension. Elements that are nested themselves are JSON, because an
/// array's rows cannot differ in length.
final class Lists {
  private Lists() {}

  /// Returns the field of a list's elements, or null for any other field.
  static @Nullable Type element(Type field) {
    if (field.isRepetition(Type.Repetition.REPEATED)) {
      return field;
    } else if (field.isPrimitive() || !Nested.isList(field.asGroupType())) {
      return null;
    }
    Type repeated = field.asGroupType().getType(0);
    return Nested.wrapsElements(field.asGroupType()) ? repeated.asGroupType().getType(0) : repeated;
  }

  /// Returns null unless the field is a list.
  static @Nullable SqlType typeOf(Type field) {
    Type element = element(field);
    if (element == null) {
      return null;
    }
    // An empty list has no type of its own. Every other type of element is wider than this one.
    return element.getLogicalTypeAnnotation() instanceof UnknownLogicalTypeAnnotation
        ? SqlType.SMALLINT.array()
        : mapping(element).type().array();
  }

  /// Decodes one occurrence of an element.
  static Scalars.Mapping mapping(Type element) {
    return element.isPrimitive() ? Scalars.of(element.asPrimitiveType()) : Nested.asJson(element);
  }

  /// Returns the reader of a list that is not null.
  ///
  /// @param elements returns an element as a value of `type`
  static BiFunction<Group, Integer, Object> reader(
      Type field, SqlType type, Scalars.Decoder elements) {
    boolean bare = field.isRepetition(Type.Repetition.REPEATED);
    boolean wrapped = !bare && Nested.wrapsElements(field.asGroupType());
    return (row, position) -> {
      Group list = bare ? row : row.getGroup(position, 0);
      int repeated = bare ? position : 0;
      @Nullable Object[] values = new Object[list.getFieldRepetitionCount(repeated)];
      for (int i = 0; i < values.length; i++) {
        if (!wrapped) {
          values[i] = elements.read(list, repeated, i);
        } else if (list.getGroup(0, i).getFieldRepetitionCount(0) > 0) {
          values[i] = elements.read(list.getGroup(0, i), 0, 0);
        }
      }
      return ArrayValue.of(type, values);
    };
  }
}
