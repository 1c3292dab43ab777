package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.time.DateScanner;
import dev.varve.sql.function.time.DateTemplate;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.jsonpath.JsonPath;
import dev.varve.sql.type.time.Zone;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The `jsonb_path_` functions and the operators `@?` and `@@`.
final class JsonPathFunctions {
  static final Jsonb NO_VARIABLES = JsonbBuilder.object().build();

  /// @param zoned whether times without a zone are in the session's
  record Host(FunctionContext context, boolean zoned) implements JsonPath.Host {
    @Override
    public @Nullable Zone zone() {
      return zoned ? context.zone() : null;
    }

    @Override
    public Temporal parse(String text, String template) {
      return new DateScanner(text, DateTemplate.of(template), context.zone(), true).value();
    }

    @Override
    public void checkCancelled() {
      context.checkCancelled();
    }

    @Override
    public void chargeScratch(long bytes) {
      context.chargeScratch(bytes);
    }
  }

  private final Arguments a;
  private final boolean zoned;
  private final boolean silent;

  private JsonPathFunctions(Arguments a, boolean zoned, boolean silent) {
    this.a = a;
    this.zoned = zoned;
    this.silent = silent;
  }

  static void addTo(Builtins f) {
    f.add("@?(jsonb, jsonpath) bool", a -> new JsonPathFunctions(a, false, true).exists());
    f.add("@@(jsonb, jsonpath) bool", a -> new JsonPathFunctions(a, false, true).match());
    addTo(f, false);
    addTo(f, true, STABLE);
  }

  private static void addTo(Builtins f, boolean zoned, ScalarFunction.Trait... traits) {
    String rest = (zoned ? "_tz" : "") + "(jsonb, jsonpath, jsonb?, bool?) ";
    f.add("jsonb_path_exists" + rest + "bool", a -> of(a, zoned).exists(), traits);
    f.add("jsonb_path_match" + rest + "bool", a -> of(a, zoned).match(), traits);
    f.add("jsonb_path_query_first" + rest + "jsonb", a -> of(a, zoned).first(), traits);
    f.add("jsonb_path_query_array" + rest + "jsonb", a -> of(a, zoned).all().checkDepth(), traits);
    f.add(
        "jsonb_path_query" + rest + "jsonb",
        TableFunction.values(
            a -> JsonFunctions.each(of(a, zoned).all().elements(), Jsonb::detached)),
        traits);
  }

  private static JsonPathFunctions of(Arguments a, boolean zoned) {
    return new JsonPathFunctions(a, zoned, a.count() > 3 && (Boolean) a.get(3));
  }

  /// Returns false if an error was suppressed.
  private boolean select(Predicate<Jsonb> consumer) {
    Jsonb variables = a.count() > 2 ? (Jsonb) a.get(2) : NO_VARIABLES;
    JsonFunctions.expect(Shape.OBJECT, variables);
    SqlException error =
        ((JsonPath) a.get(1))
            .select((Jsonb) a.get(0), variables, new Host(a.context(), zoned), consumer);
    if (error != null && !silent) {
      throw error;
    }
    return error == null;
  }

  /// Returns a consumer that reads all items, for their errors, and keeps the first two.
  static Predicate<Jsonb> firstTwo(List<Jsonb> items) {
    return item -> items.size() == 2 || items.add(item);
  }

  private @Nullable Boolean exists() {
    List<Jsonb> items = new ArrayList<>();
    boolean strict = ((JsonPath) a.get(1)).isStrict();
    return select(firstTwo(items).and(_ -> strict)) ? (Boolean) !items.isEmpty() : null;
  }

  private @Nullable Boolean match() {
    List<Jsonb> items = new ArrayList<>();
    select(firstTwo(items));
    Shape shape = items.size() == 1 ? items.getFirst().shape() : Shape.ARRAY;
    if (shape != Shape.BOOLEAN && shape != Shape.NULL && !silent) {
      throw new SqlException(
          SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "single boolean result is expected");
    }
    return shape == Shape.BOOLEAN ? (Boolean) items.getFirst().isTrue() : null;
  }

  private @Nullable Jsonb first() {
    List<Jsonb> items = new ArrayList<>();
    select(firstTwo(items));
    return items.isEmpty() ? null : items.getFirst().detached();
  }

  private Jsonb all() {
    JsonbBuilder items = JsonbBuilder.array();
    select(appending(items, a.context()));
    return items.build();
  }

  static Predicate<Jsonb> appending(JsonbBuilder items, FunctionContext context) {
    return item -> {
      context.chargeScratch(items.memoryBytes() + 3L * item.byteSize());
      items.add(item);
      return true;
    };
  }
}
