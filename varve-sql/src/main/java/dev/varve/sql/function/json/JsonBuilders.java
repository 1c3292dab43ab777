package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Group;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.json.JsonContainer.Form;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The functions and aggregates that make JSON of SQL values.
final class JsonBuilders {
  private JsonBuilders() {}

  static void addTo(Builtins f) {
    f.add("row_to_json(record, bool?) json", JsonBuilders::convert);
    f.add("array_to_json(anyarray, bool?) json", JsonBuilders::convert);
    f.add("to_json(any) json", JsonBuilders::convert);
    f.add(
        "to_jsonb(any) jsonb",
        a -> JsonContainer.toJsonb(a.get(0), a.types().getFirst(), a.context()));
    JsonFunctions.addBoth(
        f, "JSON_build_array(any?) JSON", a -> array(a, 0, false), VARIADIC, ACCEPTS_NULL);
    JsonFunctions.addBoth(
        f, "JSON_build_object(any?) JSON", a -> object(a, 0, false, false), VARIADIC, ACCEPTS_NULL);
    JsonFunctions.addBoth(f, "JSON_object(text[], text[]?) JSON", JsonBuilders::ofTexts);
    addAggregates(f, "json");
    addAggregates(f, "jsonb");
  }

  /// Each type has its own bodies, because a query computes calls with equal bodies only once.
  private static void addAggregates(Builtins f, String type) {
    for (String suffix : new String[] {"", "_strict", "_unique", "_unique_strict"}) {
      boolean strict = suffix.contains("strict");
      boolean unique = suffix.contains("unique");
      f.add(
          type + "_object_agg" + suffix + "(any, any) " + type,
          AggregateFunction.of(group -> members(group, strict, unique)),
          ACCEPTS_NULL);
      if (!unique) {
        f.add(
            type + "_agg" + suffix + "(any) " + type,
            AggregateFunction.of(group -> elements(group, strict)),
            ACCEPTS_NULL);
      }
    }
  }

  private static JsonValue convert(Arguments a) {
    boolean pretty = a.count() > 1 && (Boolean) a.get(1);
    return new JsonWriter(a.context())
        .value(a.get(0), a.types().getFirst(), pretty ? ",\n " : ",")
        .finish(a.resultType());
  }

  /// Builds an array of the arguments from `first` on.
  ///
  /// @param strict whether nulls are left out
  static JsonValue array(Arguments a, int first, boolean strict) {
    JsonContainer out =
        new JsonContainer(a.context(), a.resultType(), Form.ARRAY).skippingNulls(strict);
    for (int i = first; i < a.count(); i++) {
      out.add(a.values()[i], a.types().get(i));
    }
    return out.finish();
  }

  /// Like [#array], for alternating keys and values.
  static JsonValue object(Arguments a, int first, boolean strict, boolean unique) {
    if ((a.count() - first) % 2 != 0) {
      throw Builtins.invalid("expected pairs of a key and a value");
    }
    JsonContainer out =
        new JsonContainer(a.context(), a.resultType(), Form.OBJECT)
            .skippingNulls(strict)
            .withUniqueKeys(unique);
    for (int i = first; i < a.count(); i += 2) {
      out.put(a.values()[i], a.types().get(i), a.values()[i + 1], a.types().get(i + 1));
    }
    return out.finish();
  }

  private static JsonValue ofTexts(Arguments a) {
    boolean paired = a.count() == 1;
    ArrayValue keys = a.array(0);
    ArrayValue values = a.array(a.count() - 1);
    boolean fits =
        paired
            ? keys.dimensions() < 2
                ? keys.size() % 2 == 0
                : keys.dimensions() == 2 && keys.length(1) == 2
            : keys.dimensions() < 2 && values.dimensions() < 2 && keys.size() == values.size();
    if (!fits) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR, "the arrays must have one value for each key");
    }
    JsonContainer out = new JsonContainer(a.context(), a.resultType(), Form.OBJECT);
    for (int i = 0; i < keys.size(); i += paired ? 2 : 1) {
      if (keys.get(i) == null) {
        throw new SqlException(
            SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for object key");
      }
      out.put(keys.get(i), SqlType.TEXT, values.get(paired ? i + 1 : i), SqlType.TEXT);
    }
    return out.finish();
  }

  private static JsonValue elements(Group group, boolean strict) {
    JsonContainer out =
        new JsonContainer(group.context(), group.resultType(), Form.AGGREGATED_ARRAY)
            .skippingNulls(strict);
    for (@Nullable Object[] row : group) {
      out.add(row[0], group.types().getFirst());
    }
    return out.finish();
  }

  private static JsonValue members(Group group, boolean strict, boolean unique) {
    JsonContainer out =
        new JsonContainer(group.context(), group.resultType(), Form.AGGREGATED_OBJECT)
            .skippingNulls(strict)
            .withUniqueKeys(unique);
    for (@Nullable Object[] row : group) {
      out.put(row[0], group.types().getFirst(), row[1], group.types().get(1));
    }
    return out.finish();
  }
}
