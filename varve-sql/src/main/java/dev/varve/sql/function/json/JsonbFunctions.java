package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.json.JsonbEdit.Action;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.json.JsonbBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operators and functions that search a `jsonb` document or return a changed copy.
final class JsonbFunctions {
  /// The number of comparisons of array elements above which identical ones are found by hashing.
  private static final long SCAN_MAX = 10_000;

  private JsonbFunctions() {}

  static void addTo(Builtins f) {
    f.add("@> jsonb_contains(jsonb, jsonb) bool", a -> containsAtTop(a, jsonb(a, 0), jsonb(a, 1)));
    f.add("<@ jsonb_contained(jsonb, jsonb) bool", a -> containsAtTop(a, jsonb(a, 1), jsonb(a, 0)));
    f.add("? jsonb_exists(jsonb, text) bool", a -> has(a, Jsonb.of(a.text(1))));
    f.add("?| jsonb_exists_any(jsonb, text[]) bool", a -> keys(a).anyMatch(key -> has(a, key)));
    f.add("?& jsonb_exists_all(jsonb, text[]) bool", a -> keys(a).allMatch(key -> has(a, key)));
    f.add("jsonb_concat(jsonb, jsonb) jsonb", a -> concat(jsonb(a, 0), jsonb(a, 1)));
    f.add("- jsonb_delete(jsonb, text) jsonb", a -> without(a, Set.of(Jsonb.of(a.text(1)))));
    f.add("- jsonb_delete(jsonb, bigint) jsonb", JsonbFunctions::withoutElement);
    f.add(
        "- jsonb_delete(jsonb, text[]) jsonb",
        a -> without(a, keys(a).collect(Collectors.toSet())));
    f.add("#- jsonb_delete_path(jsonb, text[]) jsonb", a -> edit(a, Action.DELETE, Jsonb.NULL));
    f.add("jsonb_set(jsonb, text[], jsonb, bool?) jsonb", a -> set(a, jsonb(a, 2)));
    f.add(
        "jsonb_set_lax(jsonb, text[], jsonb, bool?, text?) jsonb",
        JsonbFunctions::setLax,
        ACCEPTS_NULL);
    f.add(
        "jsonb_insert(jsonb, text[], jsonb, bool?) jsonb",
        a -> edit(a, flag(a, false) ? Action.INSERT_AFTER : Action.INSERT_BEFORE, jsonb(a, 2)));
    f.add("[](jsonb, text) jsonb", JsonFunctions::extract);
    f.add("[](jsonb, bigint) jsonb", JsonFunctions::extract);
    f.add("[]=(jsonb, text[], jsonb) jsonb", JsonbFunctions::assign, ACCEPTS_NULL);
    f.add("jsonb_pretty(jsonb) text", a -> jsonb(a, 0).text(true, a.context()));
  }

  private static Jsonb jsonb(Arguments a, int index) {
    return (Jsonb) a.get(index);
  }

  private static boolean flag(Arguments a, boolean absent) {
    return a.count() > 3 ? (Boolean) a.get(3) : absent;
  }

  private static Stream<Jsonb> keys(Arguments a) {
    return a.array(1).elements().stream()
        .filter(Objects::nonNull)
        .map(key -> Jsonb.of((String) key));
  }

  private static List<Jsonb> asList(Jsonb value) {
    return value.shape() == Shape.ARRAY ? value.elements() : List.of(value);
  }

  private static boolean has(Arguments a, Jsonb key) {
    a.context().checkCancelled();
    return jsonb(a, 0).member(key) != null || asList(jsonb(a, 0)).contains(key);
  }

  /// Only at the top does an array contain a bare scalar.
  private static boolean containsAtTop(Arguments a, Jsonb whole, Jsonb part) {
    return (part.shape().isScalar() && whole.shape() == Shape.ARRAY)
        ? inSomeElement(a, whole, part)
        : contains(a, whole, part);
  }

  private static boolean contains(Arguments a, @Nullable Jsonb whole, Jsonb part) {
    if (whole == null || whole.shape() != part.shape() || part.shape().isScalar()) {
      return whole != null && part.compareTo(whole) == 0;
    }
    Set<Jsonb> hashed = null;
    if (whole.shape() == Shape.ARRAY
        && (long) whole.size() * part.size() > SCAN_MAX
        && part.size() > 8) {
      a.context().chargeScratch(80L * whole.size());
      hashed = new HashSet<>(whole.elements());
    }
    for (int i = 0; i < part.size(); i++) {
      a.context().checkCancelled();
      Jsonb wanted = part.value(i);
      boolean found =
          part.shape() == Shape.OBJECT
              ? contains(a, whole.member(part.key(i)), wanted)
              : (hashed != null && hashed.contains(wanted)) || inSomeElement(a, whole, wanted);
      if (!found) {
        return false;
      }
    }
    return true;
  }

  private static boolean inSomeElement(Arguments a, Jsonb array, Jsonb part) {
    for (int i = 0; i < array.size(); i++) {
      if (contains(a, array.value(i), part)) {
        return true;
      }
    }
    return false;
  }

  private static Jsonb concat(Jsonb left, Jsonb right) {
    boolean objects = left.shape() == Shape.OBJECT && right.shape() == Shape.OBJECT;
    JsonbBuilder result = objects ? JsonbBuilder.object() : JsonbBuilder.array();
    for (Jsonb side : List.of(left, right)) {
      if (objects || side.shape() == Shape.ARRAY) {
        result.copy(side, 0, side.size());
      } else {
        result.add(side);
      }
    }
    return result.build().checkDepth();
  }

  private static Jsonb container(Arguments a) {
    if (jsonb(a, 0).shape().isScalar()) {
      throw Builtins.invalid("expected a JSON object or array, found a scalar");
    }
    return jsonb(a, 0);
  }

  private static Jsonb without(Arguments a, Set<Jsonb> keys) {
    Jsonb old = container(a);
    JsonbBuilder result = JsonbBuilder.like(old);
    for (int i = 0; i < old.size(); i++) {
      if (!keys.contains(old.shape() == Shape.OBJECT ? old.key(i) : old.value(i))) {
        result.copy(old, i, i + 1);
      }
    }
    return result.build();
  }

  private static Jsonb withoutElement(Arguments a) {
    Jsonb old = (Jsonb) JsonFunctions.expect(Shape.ARRAY, jsonb(a, 0));
    if (old.element(a.integer(1)) == null) {
      return old;
    }
    int index = Math.floorMod(a.integer(1), old.size());
    return JsonbBuilder.array().copy(old, 0, index).copy(old, index + 1, old.size()).build();
  }

  private static Jsonb set(Arguments a, Jsonb value) {
    return edit(a, flag(a, true) ? Action.SET : Action.REPLACE, value);
  }

  private static @Nullable Jsonb setLax(Arguments a) {
    @Nullable Object[] given = a.values();
    if (given[0] == null || given[1] == null || (a.count() > 3 && given[3] == null)) {
      return null;
    }
    String treatment = a.count() > 4 && given[4] == null ? "" : a.text(4, "use_json_null");
    if (given[2] != null && !treatment.isEmpty()) {
      return set(a, jsonb(a, 2));
    }
    return switch (treatment) {
      case "use_json_null" -> set(a, Jsonb.NULL);
      case "delete_key" -> edit(a, Action.DELETE, Jsonb.NULL);
      case "return_target" -> jsonb(a, 0);
      case "raise_exception" ->
          throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "JSON value must not be null");
      default ->
          throw Builtins.invalid(
              "null_value_treatment must be delete_key, return_target, use_json_null or"
                  + " raise_exception");
    };
  }

  /// A null document starts as an array if the first subscript is a number.
  private static Jsonb assign(Arguments a) {
    List<@Nullable Object> path = a.array(1).elements();
    boolean array = path.getFirst() instanceof String step && JsonFunctions.index(step) != null;
    Jsonb empty = (array ? JsonbBuilder.array() : JsonbBuilder.object()).build();
    Jsonb value = a.values()[2] == null ? Jsonb.NULL : jsonb(a, 2);
    return new JsonbEdit(Action.ASSIGN, path, value, a.context())
        .apply(a.values()[0] == null ? empty : jsonb(a, 0));
  }

  private static Jsonb edit(Arguments a, Action action, Jsonb value) {
    if (a.array(1).dimensions() > 1) {
      throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "a path has only one dimension");
    }
    Jsonb old = container(a);
    return old.size() == 0 && (action == Action.DELETE || action == Action.REPLACE)
        ? old
        : new JsonbEdit(action, a.array(1).elements(), value, a.context()).apply(old);
  }
}
