package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The functions that read JSON objects as rows.
final class JsonRecords {
  private JsonRecords() {}

  static void addTo(Builtins f) {
    JsonFunctions.addBoth(
        f,
        "JSON_populate_record(any, JSON) any",
        a -> a.values()[1] == null ? a.values()[0] : populate(a, (JsonValue) a.get(1)),
        ACCEPTS_NULL);
    f.add("jsonb_populate_record_valid(any, jsonb) bool", JsonRecords::isValid, ACCEPTS_NULL);
    JsonFunctions.addBoth(
        f,
        "JSON_populate_recordset(any, JSON) any",
        TableFunction.values(
            a -> {
              if (a.values()[0] == null && a.types().getFirst().equals(RowType.RECORD)) {
                Strict.reject(
                    SqlState.FEATURE_NOT_SUPPORTED, "could not determine row type for the result");
              }
              return JsonFunctions.each(objects(a), object -> populate(a, object));
            }),
        ACCEPTS_NULL);
    JsonFunctions.addBoth(
        f,
        "JSON_to_record(JSON) record",
        TableFunction.records(
            (a, columns) ->
                JsonFunctions.each(
                    List.of((JsonValue) a.get(0)), object -> row(a, columns, object))));
    JsonFunctions.addBoth(
        f,
        "JSON_to_recordset(JSON) record",
        TableFunction.records(
            (a, columns) -> JsonFunctions.each(objects(a), object -> row(a, columns, object))));
  }

  private static List<? extends JsonValue> objects(Arguments a) {
    return a.values()[a.count() - 1] instanceof JsonValue array
        ? JsonFunctions.expect(Shape.ARRAY, array).elements()
        : List.of();
  }

  private static @Nullable Object[] row(
      Arguments a, List<TableFunction.Field> columns, JsonValue object) {
    JsonFunctions.expect(Shape.OBJECT, object);
    @Nullable Object[] row = new Object[columns.size()];
    for (int i = 0; i < row.length; i++) {
      row[i] =
          convert(object.member(columns.get(i).name()), columns.get(i).type(), null, a.context());
    }
    return row;
  }

  private static @Nullable Object populate(Arguments a, JsonValue object) {
    SqlType type = a.types().getFirst();
    if (!(type.definition() instanceof RowType)) {
      throw new SqlException(SqlState.DATATYPE_MISMATCH, "the first argument must be a row");
    }
    return convert(JsonFunctions.expect(Shape.OBJECT, object), type, a.values()[0], a.context());
  }

  private static boolean isValid(Arguments a) {
    try {
      if (a.values()[1] instanceof JsonValue object) {
        populate(a, object);
      }
      return true;
    } catch (SqlException e) {
      if (!isCausedByData(e)) {
        throw e;
      }
      return false;
    }
  }

  static boolean isCausedByData(SqlException e) {
    return e.state().code().startsWith("22") || e.state().code().startsWith("23");
  }

  /// Converts a JSON value to any type.
  ///
  /// @param base for a row, the values of the fields that the object lacks
  static @Nullable Object convert(
      @Nullable JsonValue json, SqlType type, @Nullable Object base, FunctionContext context) {
    Object value;
    if (json == null || json.shape() == Shape.NULL) {
      value = null;
    } else if (type.isJson()) {
      value = JsonFunctions.part(json);
    } else if (json.shape() != Shape.STRING && type.isArray()) {
      value = array(json, type, context);
    } else if (json.shape() != Shape.STRING && type.definition() instanceof RowType row) {
      value = fields(JsonFunctions.expect(Shape.OBJECT, json), row, (RowValue) base, context);
    } else {
      value = json.unquoted();
    }
    return Casts.assign(value, type, context);
  }

  private static RowValue fields(
      JsonValue object, RowType declared, @Nullable RowValue base, FunctionContext context) {
    RowType type = base == null ? declared : base.definition();
    if (base == null && type.equals(RowType.RECORD.definition())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the row's fields are not known; use a named type, or json_to_record");
    }
    @Nullable Object[] values = new Object[type.fields().size()];
    for (int i = 0; i < values.length; i++) {
      RowType.Field field = type.fields().get(i);
      JsonValue member = object.member(field.name());
      Object old = base == null ? null : base.fields()[i];
      values[i] =
          member == null && base != null ? old : convert(member, field.type(), old, context);
    }
    return new RowValue(type, values);
  }

  /// The first elements decide the dimensions.
  private static ArrayValue array(JsonValue json, SqlType type, FunctionContext context) {
    List<Integer> found = new ArrayList<>();
    for (JsonValue at = json; at != null && at.shape() == Shape.ARRAY; at = at.element(0)) {
      found.add(at.elements().size());
    }
    int[] lengths = found.isEmpty() ? new int[1] : found.stream().mapToInt(n -> n).toArray();
    context.chargeScratch(64L * ArrayValue.count(lengths));
    List<@Nullable Object> elements = new ArrayList<>();
    flatten(json, lengths, 0, each -> elements.add(convert(each, type.element(), null, context)));
    int[] bounds = new int[lengths.length];
    Arrays.fill(bounds, 1);
    return new ArrayValue(type, lengths, bounds, elements.toArray());
  }

  private static void flatten(
      JsonValue json, int[] lengths, int dimension, Consumer<JsonValue> to) {
    if (dimension == lengths.length) {
      to.accept(json);
      return;
    }
    List<? extends JsonValue> elements = json.elements();
    if (json.shape() != Shape.ARRAY || elements.size() != lengths[dimension]) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "expected a JSON array whose sub-arrays have matching dimensions");
    }
    elements.forEach(element -> flatten(element, lengths, dimension + 1, to));
  }
}
