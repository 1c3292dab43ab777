package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.Encodings;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.JsonValue.Member;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.jsonpath.JsonPath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The functions to which the parser translates the SQL/JSON syntax.
final class SqlJsonFunctions {
  // The arguments of JSON_VALUE and JSON_QUERY after the document, the path and its variables. Each
  // fallback is a flag that asks for an error, and then a value.
  private static final int FORM = 3;
  private static final int ON_EMPTY = 4;
  private static final int ON_ERROR = 6;

  /// The values of `JSON_EXISTS`'s last argument.
  static final Set<String> EXISTS_ON_ERROR = Set.of("true", "false", "unknown", "error");

  private SqlJsonFunctions() {}

  static void addTo(Builtins f) {
    for (String type : List.of("text", "json", "jsonb", "bytea")) {
      f.add("IS_JSON(" + type + ", text, bool) bool", SqlJsonFunctions::isJson);
      f.add("FORMAT_JSON(" + type + ") json", SqlJsonFunctions::parse);
      f.add("JSON(" + type + ", bool) json", a -> checkKeys(parse(a), (Boolean) a.get(1), a));
    }
    f.add(
        "json_scalar(any) json",
        a ->
            new JsonWriter(a.context()).value(a.get(0), a.types().getFirst()).finish(SqlType.JSON));
    f.add(
        "JSON_OBJECT(bool, bool, any?) json",
        a -> JsonBuilders.object(a, 2, (Boolean) a.get(0), (Boolean) a.get(1)),
        VARIADIC,
        ACCEPTS_NULL);
    f.add(
        "JSON_ARRAY(bool, any?) json",
        a -> JsonBuilders.array(a, 1, (Boolean) a.get(0)),
        VARIADIC,
        ACCEPTS_NULL);
    f.add("JSON_ARRAY(anyarray) json", SqlJsonFunctions::ofRows);
    JsonTable.addTo(f);
    f.add("JSON_EXISTS(jsonb, jsonpath, jsonb, text) bool", SqlJsonFunctions::exists);
    f.add(
        "JSON_VALUE JSON_QUERY(jsonb, jsonpath, jsonb, text, bool, any, bool, any) any",
        a -> a.values()[0] == null || a.values()[1] == null ? null : query(a),
        ACCEPTS_NULL);
  }

  /// Converts the rows of a subquery, which arrive as an array.
  private static @Nullable JsonValue ofRows(Arguments a) {
    ArrayValue rows = a.array(0);
    List<SqlType> types = Collections.nCopies(rows.size(), rows.type().element());
    Arguments elements = new Arguments(a.context(), SqlType.JSON, rows.elements().toArray(), types);
    return rows.size() == 0 ? null : JsonBuilders.array(elements, 0, true);
  }

  private static Json parse(Arguments a) {
    return Json.verbatim(
        a.get(0) instanceof byte[] bytes ? Encodings.decode(bytes, "UTF8") : a.get(0).toString());
  }

  private static boolean isJson(Arguments a) {
    try {
      Shape shape = checkKeys(parse(a), (Boolean) a.get(2), a).shape();
      return a.text(1).equals("value")
          || a.text(1).equals(shape.isScalar() ? "scalar" : shape.sqlName());
    } catch (SqlException e) {
      if (!JsonRecords.isCausedByData(e)) {
        throw e;
      }
      return false;
    }
  }

  private static JsonValue checkKeys(JsonValue value, boolean unique, Arguments a) {
    if (unique && !value.shape().isScalar()) {
      a.context().checkCancelled();
      Set<String> keys = new HashSet<>();
      for (Member member : value.entries()) {
        if (!keys.add(member.key())) {
          throw JsonContainer.duplicate(member.key());
        }
        checkKeys(member.value(), true, a);
      }
      value.elements().forEach(element -> checkKeys(element, true, a));
    }
    return value;
  }

  private static @Nullable SqlException select(Arguments a, Predicate<Jsonb> consumer) {
    JsonPath.Host host = new JsonPathFunctions.Host(a.context(), true);
    return ((JsonPath) a.get(1)).select((Jsonb) a.get(0), (Jsonb) a.get(2), host, consumer);
  }

  static @Nullable Boolean exists(Arguments a) {
    List<Jsonb> items = new ArrayList<>();
    boolean strict = ((JsonPath) a.get(1)).isStrict();
    SqlException error = select(a, JsonPathFunctions.firstTwo(items).and(_ -> strict));
    if (error == null) {
      return !items.isEmpty();
    }
    return switch (a.text(FORM)) {
      case "error" -> throw error;
      case "unknown" -> null;
      default -> a.text(FORM).equals("true");
    };
  }

  static @Nullable Object query(Arguments a) {
    JsonbBuilder found = JsonbBuilder.array();
    SqlException error = select(a, JsonPathFunctions.appending(found, a.context()));
    if (error != null) {
      return fallback(a, ON_ERROR, error);
    }
    Jsonb items = found.build();
    if (items.size() == 0) {
      return fallback(
          a, ON_EMPTY, new SqlException(SqlState.NO_SQL_JSON_ITEM, "the path selects no item"));
    }
    try {
      return convert(a, items);
    } catch (SqlException e) {
      if (!JsonRecords.isCausedByData(e)) {
        throw e;
      }
      return fallback(a, ON_ERROR, e);
    }
  }

  private static @Nullable Object fallback(Arguments a, int clause, SqlException error) {
    if ((Boolean) a.get(clause)) {
      throw error;
    }
    return a.values()[clause + 1];
  }

  private static @Nullable Object convert(Arguments a, Jsonb items) {
    String form = a.text(FORM);
    boolean wraps = form.equals("wrapped") || (form.equals("conditional") && items.size() > 1);
    if (!wraps && items.size() > 1) {
      throw new SqlException(
          SqlState.MORE_THAN_ONE_SQL_JSON_ITEM, "the path selects several items");
    }
    Jsonb item = wraps ? items.checkDepth() : items.value(0).detached();
    SqlType type = a.resultType();
    if (form.equals("scalar")) {
      return Casts.assign(scalar(item, type), type, a.context());
    }
    if (!item.shape().isScalar()) {
      return JsonRecords.convert(item, type, null, a.context());
    }
    boolean unquotes = form.equals("unquoted") && item.shape() == Shape.STRING;
    return Casts.assign(unquotes ? item.string() : item.toString(), type, a.context());
  }

  private static @Nullable Object scalar(Jsonb item, SqlType type) {
    return switch (item.shape()) {
      case ARRAY, OBJECT ->
          throw new SqlException(
              SqlState.SQL_JSON_SCALAR_REQUIRED, "JSON_VALUE needs a scalar item");
      case NULL -> null;
      case BOOLEAN -> type.isJson() ? item : item.isTrue() ? "t" : "f";
      case STRING, NUMBER -> type.isJson() ? item : item.unquoted();
    };
  }
}
