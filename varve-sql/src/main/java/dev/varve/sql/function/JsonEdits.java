package dev.varve.sql.function;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The functions of PostgreSQL's `jsonb` that search a document or return a changed copy.
final class JsonEdits {
  private static final int PATH_MAX = 500;
  private static final Pattern STEP =
      Pattern.compile("\\G\\s*+(?:\"([^\"]*+)\"\\s*+|([^,\"{}]++))(?:,(?!$)|$)");

  private JsonEdits() {}

  static void addTo(Builtins f) {
    f.add("#>(json, text) json", JsonEdits::follow);
    f.add(
        "#>>(json, text) text",
        a -> Optional.ofNullable(follow(a)).map(Json::unquoted).orElse(null));
    f.add("@> jsonb_contains(json, json) bool", a -> containsAtTop(a, json(a, 0), json(a, 1)));
    f.add("<@(json, json) bool", a -> containsAtTop(a, json(a, 1), json(a, 0)));
    f.add(
        "jsonb_exists(json, text) bool",
        a ->
            json(a, 0).member(a.text(1)) != null
                || asList(json(a, 0)).contains(Json.of(a.text(1))));
    f.add("jsonb_concat(json, json) json", a -> concat(a, json(a, 0), json(a, 1)));
    f.add("jsonb_delete(json, any) json", a -> delete(json(a, 0), a.get(1)));
    f.add(
        "jsonb_set(json, text, json, bool?) json",
        a -> {
          boolean create = a.count() < 4 || (Boolean) a.get(3);
          return checked(a, set(container(json(a, 0)), steps(a.text(1)), json(a, 2), create));
        });
  }

  private static Json json(Arguments a, int index) {
    return (Json) a.get(index);
  }

  private static boolean isObject(Json json) {
    return json.text().startsWith("{");
  }

  private static boolean isArray(Json json) {
    return json.text().startsWith("[");
  }

  private static Json container(Json json) {
    if (!isObject(json) && !isArray(json)) {
      throw Builtins.invalid("expected a JSON object or array");
    }
    return json;
  }

  private static List<Json> asList(Json json) {
    return new ArrayList<>(isArray(json) ? json.elements() : List.of(json));
  }

  private static Json array(List<Json> elements) {
    return new Json(elements.stream().map(Json::text).collect(Collectors.joining(",", "[", "]")));
  }

  private static Json object(Map<String, Json> members) {
    return new Json(
        members.entrySet().stream()
            .map(member -> Json.of(member.getKey()) + ":" + member.getValue())
            .collect(Collectors.joining(",", "{", "}")));
  }

  /// Applies the limits of size and nesting to a result that can exceed its arguments.
  private static Json checked(Arguments a, Json json) {
    Builtins.checkSize(a, json.text().length());
    return Json.parse(json.text());
  }

  /// Parses a path such as `{tags,0}`.
  private static List<String> steps(String path) {
    List<String> steps = new ArrayList<>();
    if (path.length() > 1 && path.startsWith("{") && path.endsWith("}")) {
      String inner = path.substring(1, path.length() - 1).strip();
      int end = 0;
      for (Matcher step = STEP.matcher(inner); steps.size() < PATH_MAX && step.find(); ) {
        steps.add(step.group(1) != null ? step.group(1) : step.group(2).strip());
        end = step.end();
      }
      if (end == inner.length()) {
        return steps;
      }
    }
    throw Builtins.invalid("expected a path such as '{tags,0}', not " + Values.describe(path));
  }

  private static @Nullable Long index(String step) {
    return step.matches("-?\\d{1,10}") ? Long.valueOf(step) : null;
  }

  private static @Nullable Json follow(Arguments a) {
    Json json = json(a, 0);
    for (String step : steps(a.text(1))) {
      Long index = index(step);
      json =
          isArray(json) && index != null
              ? JsonFunctions.element(json.elements(), index)
              : json.member(step);
      if (json == null) {
        return null;
      }
    }
    return json;
  }

  /// Only at the top does an array contain a bare scalar.
  private static boolean containsAtTop(Arguments a, Json whole, Json part) {
    return contains(a, whole, isArray(whole) && !isObject(part) ? array(asList(part)) : part);
  }

  private static boolean contains(Arguments a, @Nullable Json whole, Json part) {
    a.context().checkCancelled();
    if (whole == null || isObject(whole) != isObject(part) || isArray(whole) != isArray(part)) {
      return false;
    }
    if (isObject(whole)) {
      Map<String, Json> members = whole.members();
      return part.members().entrySet().stream()
          .allMatch(wanted -> contains(a, members.get(wanted.getKey()), wanted.getValue()));
    }
    if (isArray(whole)) {
      List<Json> elements = whole.elements();
      return part.elements().stream()
          .allMatch(wanted -> elements.stream().anyMatch(each -> contains(a, each, wanted)));
    }
    return whole.equals(part) || (isNumber(whole) && isNumber(part) && isSameNumber(whole, part));
  }

  private static boolean isNumber(Json json) {
    return "-0123456789".indexOf(json.text().charAt(0)) >= 0;
  }

  private static boolean isSameNumber(Json x, Json y) {
    try {
      return new BigDecimal(x.text()).compareTo(new BigDecimal(y.text())) == 0;
    } catch (NumberFormatException _) {
      // The exponent is too large, and the texts differ.
      return false;
    }
  }

  private static Json concat(Arguments a, Json left, Json right) {
    if (isObject(left) && isObject(right)) {
      Map<String, Json> members = left.members();
      members.putAll(right.members());
      return checked(a, object(members));
    }
    List<Json> elements = asList(left);
    elements.addAll(asList(right));
    return checked(a, array(elements));
  }

  private static Json delete(Json json, Object key) {
    if (isObject(container(json)) && key instanceof String name) {
      Map<String, Json> members = json.members();
      members.remove(name);
      return object(members);
    }
    List<Json> elements = asList(json);
    if (key instanceof String) {
      elements.removeIf(Json.of(key)::equals);
    } else if (!(key instanceof Long index && isArray(json))) {
      throw Builtins.invalid("expected a key as text, or an array's index as an integer");
    } else if (JsonFunctions.element(elements, index) != null) {
      elements.remove(Math.floorMod(index, elements.size()));
    }
    return array(elements);
  }

  /// Only the last step of a path is created.
  private static Json set(Json json, List<String> path, Json value, boolean create) {
    if (path.isEmpty() || !(isObject(json) || isArray(json))) {
      return json;
    }
    List<String> rest = path.subList(1, path.size());
    if (isObject(json)) {
      Map<String, Json> members = json.members();
      Json old = members.get(path.getFirst());
      if (old != null || (create && rest.isEmpty())) {
        members.put(
            path.getFirst(), old == null || rest.isEmpty() ? value : set(old, rest, value, create));
      }
      return object(members);
    }
    Long index = index(path.getFirst());
    if (index == null) {
      throw Builtins.invalid(Values.describe(path.getFirst()) + " is not an array's index");
    }
    List<Json> elements = asList(json);
    Json old = JsonFunctions.element(elements, index);
    if (old != null) {
      elements.set(
          Math.floorMod(index, elements.size()),
          rest.isEmpty() ? value : set(old, rest, value, create));
    } else if (create && rest.isEmpty()) {
      elements.add(index < 0 ? 0 : elements.size(), value);
    }
    return array(elements);
  }
}
