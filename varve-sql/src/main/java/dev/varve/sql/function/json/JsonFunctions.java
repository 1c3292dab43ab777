package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.JsonValue.Member;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The operators and functions that take `json` and `jsonb` documents apart.
public final class JsonFunctions {
  private static final Pattern INDEX = Pattern.compile("\\s*[-+]?\\d{1,10}");

  private JsonFunctions() {}

  static void addTo(Builtins f) {
    addBoth(f, "->(JSON, any) JSON", a -> part(child(json(a), a.get(1))));
    addBoth(f, "->>(JSON, any) text", a -> text(child(json(a), a.get(1))));
    addBoth(f, "#>(JSON, text[]) JSON", a -> part(follow(json(a), a.array(1).elements())));
    addBoth(f, "#>>(JSON, text[]) text", a -> text(follow(json(a), a.array(1).elements())));
    addBoth(f, "JSON_extract_path(JSON, any?) JSON", JsonFunctions::extract, VARIADIC);
    addBoth(f, "JSON_extract_path_text(JSON, any?) text", a -> text(extract(a)), VARIADIC);
    addBoth(f, "JSON_typeof(JSON) text", a -> json(a).shape().sqlName());
    addBoth(f, "JSON_array_length(JSON) int", a -> (long) elements(a).size());
    addBoth(f, "JSON_strip_nulls(JSON, bool?) JSON", JsonFunctions::stripNulls);
    addBoth(
        f, "JSON_object_keys(JSON) text", TableFunction.values(a -> each(members(a), Member::key)));
    for (String type : List.of("json", "jsonb")) {
      addSets(f, type, "", type, JsonFunctions::part);
      addSets(f, type, "_text", "text", JsonFunctions::text);
    }
    JsonBuilders.addTo(f);
    JsonRecords.addTo(f);
    JsonbFunctions.addTo(f);
    JsonPathFunctions.addTo(f);
    SqlJsonFunctions.addTo(f);
  }

  /// Adds a function once with `json` and once with `jsonb` in place of `JSON`.
  static void addBoth(
      Builtins f, String declaration, ScalarFunction.Body body, ScalarFunction.Trait... traits) {
    f.add(declaration.replace("JSON", "json"), body, traits);
    f.add(declaration.replace("JSON", "jsonb"), body, traits);
  }

  private static void addSets(
      Builtins f,
      String type,
      String suffix,
      String result,
      Function<JsonValue, @Nullable Object> value) {
    String signature = suffix + "(" + type + ") " + result;
    f.add(
        type + "_array_elements" + signature,
        TableFunction.values("value " + result, a -> each(elements(a), value)));
    f.add(
        type + "_each" + signature,
        TableFunction.rows(
            "key text, value " + result,
            a -> each(members(a), m -> new @Nullable Object[] {m.key(), value.apply(m.value())})));
  }

  /// Converts the items as they are read.
  static <T> Iterator<?> each(List<? extends T> items, Function<T, ? extends @Nullable Object> to) {
    return items.stream().map(to).iterator();
  }

  private static JsonValue json(Arguments a) {
    return (JsonValue) a.get(0);
  }

  static JsonValue expect(Shape shape, JsonValue value) {
    if (value.shape() != shape) {
      throw Builtins.invalid(
          "expected a JSON " + shape.sqlName() + ", found " + value.shape().sqlName());
    }
    return value;
  }

  private static List<? extends JsonValue> elements(Arguments a) {
    return expect(Shape.ARRAY, json(a)).elements();
  }

  private static List<Member> members(Arguments a) {
    return expect(Shape.OBJECT, json(a)).entries();
  }

  static @Nullable JsonValue part(@Nullable JsonValue value) {
    return value instanceof Jsonb jsonb ? jsonb.detached() : value;
  }

  private static @Nullable String text(@Nullable JsonValue value) {
    return value == null ? null : value.unquoted();
  }

  /// Returns the member or element that `->` selects, or null.
  public static @Nullable JsonValue child(JsonValue value, Object key) {
    if (!(key instanceof Long index)) {
      return value.member(Values.toText(key));
    }
    // PostgreSQL stores a scalar as an array of one element, and `->` shows that.
    boolean itself =
        value instanceof Jsonb && value.shape().isScalar() && (index == 0 || index == -1);
    return itself ? value : value.element(index);
  }

  /// Reads a step of a path as the index of an element, or returns null.
  static @Nullable Integer index(String step) {
    long index = INDEX.matcher(step).matches() ? Long.parseLong(step.strip()) : Long.MAX_VALUE;
    return index == (int) index ? (Integer) (int) index : null;
  }

  /// Follows the path that the arguments after the first form.
  static @Nullable JsonValue extract(Arguments a) {
    return part(follow(json(a), Arrays.asList(a.values()).subList(1, a.count())));
  }

  private static @Nullable JsonValue follow(JsonValue start, List<@Nullable Object> path) {
    JsonValue value = start;
    for (Object step : path) {
      if (step == null || value == null) {
        return null;
      }
      String key = Values.toText(step);
      Integer index = value.shape() == Shape.ARRAY ? index(key) : null;
      value = index != null ? value.element(index) : value.member(key);
    }
    return value;
  }

  private static JsonValue stripNulls(Arguments a) {
    JsonWriter out = new JsonWriter(a.context());
    strip(json(a), a.count() > 1 && (Boolean) a.get(1), out);
    return out.finish(a.resultType());
  }

  private static void strip(JsonValue value, boolean inArrays, JsonWriter out) {
    if (value.shape().isScalar()) {
      out.raw(
          value.shape() == Shape.STRING
              ? Json.of(value.unquoted()).text()
              : value.toString().strip());
      return;
    }
    boolean array = value.shape() == Shape.ARRAY;
    String separator = "";
    out.raw(array ? "[" : "{");
    for (JsonValue element : value.elements()) {
      if (!inArrays || element.shape() != Shape.NULL) {
        strip(element, inArrays, out.raw(separator));
        separator = ",";
      }
    }
    for (Member member : value.entries()) {
      if (member.value().shape() != Shape.NULL) {
        strip(member.value(), inArrays, out.raw(separator + Json.of(member.key()) + ":"));
        separator = ",";
      }
    }
    out.raw(array ? "]" : "}");
  }
}
