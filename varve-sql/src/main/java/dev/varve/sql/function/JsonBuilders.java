package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.AggregateFunction.Group;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.RowValue;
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
    JsonFunctions.addBoth(f, "to_JSON(any) JSON", JsonBuilders::convert);
    JsonFunctions.addBoth(
        f, "JSON_build_array(any?) JSON", a -> array(a, 0, false), VARIADIC, ACCEPTS_NULL);
    JsonFunctions.addBoth(
        f, "JSON_build_object(any?) JSON", a -> object(a, 0, false, false), VARIADIC, ACCEPTS_NULL);
    JsonFunctions.addBoth(f, "JSON_object(text[], text[]?) JSON", JsonBuilders::ofTexts);
    for (String suffix : new String[] {"", "_strict", "_unique", "_unique_strict"}) {
      boolean strict = suffix.contains("strict");
      boolean unique = suffix.contains("unique");
      JsonFunctions.addBoth(
          f,
          "JSON_object_agg" + suffix + "(any, any) JSON",
          AggregateFunction.of(group -> members(group, strict, unique)),
          ACCEPTS_NULL);
      if (!unique) {
        JsonFunctions.addBoth(
            f,
            "JSON_agg" + suffix + "(any) JSON",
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
    JsonWriter out = new JsonWriter(a.context()).raw("[");
    String separator = "";
    for (int i = first; i < a.count(); i++) {
      if (!strict || a.values()[i] != null) {
        out.raw(separator).value(a.values()[i], a.types().get(i));
        separator = ", ";
      }
    }
    return out.raw("]").finish(a.resultType());
  }

  /// Like [#array], for alternating keys and values.
  static JsonValue object(Arguments a, int first, boolean strict, boolean unique) {
    if ((a.count() - first) % 2 != 0) {
      throw Builtins.invalid("expected pairs of a key and a value");
    }
    JsonWriter out = new JsonWriter(a.context()).uniqueKeys(unique).raw("{");
    String separator = "";
    for (int i = first; i < a.count(); i += 2) {
      if (a.values()[i] == null && a.resultType().kind() != SqlType.Kind.JSON) {
        throw Builtins.invalid("argument " + (i + 1 - first) + ": key must not be null");
      }
      if (strict && a.values()[i + 1] == null) {
        out.checkKey(a.values()[i], a.types().get(i));
      } else {
        out.raw(separator).key(a.values()[i], a.types().get(i)).raw(" : ");
        out.value(a.values()[i + 1], a.types().get(i + 1));
        separator = ", ";
      }
    }
    return out.raw("}").finish(a.resultType());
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
    JsonWriter out = new JsonWriter(a.context()).raw("{");
    for (int i = 0; i < keys.size(); i += paired ? 2 : 1) {
      out.raw(i == 0 ? "" : ", ").key(keys.get(i), SqlType.TEXT).raw(" : ");
      out.value(values.get(paired ? i + 1 : i), SqlType.TEXT);
    }
    return out.raw("}").finish(a.resultType());
  }

  private static JsonValue elements(Group group, boolean strict) {
    JsonWriter out = new JsonWriter(group.context()).raw("[");
    boolean first = true;
    for (@Nullable Object[] row : group) {
      if (!strict || row[0] != null) {
        boolean large = row[0] instanceof ArrayValue || row[0] instanceof RowValue;
        out.raw(first ? "" : large ? ", \n " : ", ").value(row[0], group.types().getFirst());
        first = false;
      }
    }
    return out.raw("]").finish(group.resultType());
  }

  private static JsonValue members(Group group, boolean strict, boolean unique) {
    JsonWriter out = new JsonWriter(group.context()).uniqueKeys(unique).raw("{ ");
    String separator = "";
    for (@Nullable Object[] row : group) {
      if (row[0] == null && group.resultType().kind() != SqlType.Kind.JSON) {
        throw Builtins.invalid("field name must not be null");
      }
      if (strict && row[1] == null) {
        out.checkKey(row[0], group.types().getFirst());
      } else {
        out.raw(separator).key(row[0], group.types().getFirst()).raw(" : ");
        out.value(row[1], group.types().get(1));
        separator = ", ";
      }
    }
    return out.raw(" }").finish(group.resultType());
  }
}
