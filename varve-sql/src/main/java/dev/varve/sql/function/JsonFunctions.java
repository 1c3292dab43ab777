package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Functions that build and take apart JSON documents.
final class JsonFunctions {
  private JsonFunctions() {}

  static void addTo(Builtins f) {
    f.add("-> json_extract_path jsonb_extract_path(json, any) json", JsonFunctions::path, VARIADIC);
    f.add(
        "->> json_extract_path_text jsonb_extract_path_text(json, any) text",
        a -> Optional.ofNullable(path(a)).map(Json::unquoted).orElse(null),
        VARIADIC);
    f.add("json_typeof jsonb_typeof(json) text", JsonFunctions::typeOf);
    f.add("json_array_length jsonb_array_length(json) int", JsonFunctions::length);
    f.add("to_json to_jsonb(any) json", a -> Json.of(a.get(0)));
    f.add(
        "json_build_array jsonb_build_array(any?) json",
        a -> build(a, false),
        VARIADIC,
        ACCEPTS_NULL);
    f.add(
        "json_build_object jsonb_build_object(any?) json",
        a -> build(a, true),
        VARIADIC,
        ACCEPTS_NULL);
    JsonEdits.addTo(f);
  }

  private static @Nullable Json path(Arguments a) {
    Json json = (Json) a.get(0);
    for (int i = 1; i < a.count() && json != null; i++) {
      json =
          a.get(i) instanceof Long index
              ? element(json.elements(), index)
              : json.member(Values.toText(a.get(i)));
    }
    return json;
  }

  static @Nullable Json element(List<Json> elements, long index) {
    return index >= -elements.size() && index < elements.size()
        ? elements.get(Math.floorMod(index, elements.size()))
        : null;
  }

  private static String typeOf(Arguments a) {
    return switch (a.get(0).toString().charAt(0)) {
      case '{' -> "object";
      case '[' -> "array";
      case '"' -> "string";
      case 't', 'f' -> "boolean";
      case 'n' -> "null";
      default -> "number";
    };
  }

  private static long length(Arguments a) {
    if (!typeOf(a).equals("array")) {
      throw Builtins.invalid("expected a JSON array, found " + typeOf(a));
    }
    return ((Json) a.get(0)).elements().size();
  }

  private static Json build(Arguments a, boolean object) {
    StringJoiner text = object ? new StringJoiner(",", "{", "}") : new StringJoiner(",", "[", "]");
    for (int i = 0; i < a.count(); i++) {
      if (object && (a.values()[i] == null || i + 1 == a.count())) {
        throw Builtins.invalid("expected pairs of a key that is not null and a value");
      }
      String key = object ? Json.of(Values.toText(a.get(i++))) + ":" : "";
      Builtins.checkSize(a, text.add(key + Json.of(a.values()[i])).length());
    }
    return Json.parse(text.toString());
  }
}
