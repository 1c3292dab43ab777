package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.function.FunctionPlugin;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// An application's functions keep working when a release adds built-in ones of the same name.
class OwnFunctionsTest {
  private static ScalarFunction own(SqlType... parameters) {
    return ScalarFunction.of(SqlType.TEXT, List.of(parameters), _ -> "own");
  }

  private record Plugin(String function, ScalarFunction body) implements FunctionPlugin {
    @Override
    public String name() {
      return "example";
    }

    @Override
    public void addFunctions(BiConsumer<String, ScalarFunction> functions) {
      functions.accept(function, body);
    }
  }

  @Test
  void a_plugin_hides_newer_functions_of_every_kind() {
    try (Database database = Database.inMemory()) {
      for (String name :
          List.of(
              "format",
              "mode",
              "unnest",
              "grouping",
              "nextval",
              "int4",
              "normalize",
              "json",
              "json_array",
              "json_serialize",
              "array_agg",
              "generate_series")) {
        database.functions().addPlugin(new Plugin(name, own(SqlType.TEXT)));
        check(database, "SELECT %s('a'), upper(%1$s('b' || 1)) => own,OWN".formatted(name));
      }
      for (String name :
          List.of(
              "corr", "gcd", "overlay", "json_value", "json_query", "json_exists", "json_object")) {
        database.functions().addPlugin(new Plugin(name, own(SqlType.DOUBLE, SqlType.DOUBLE)));
        check(database, "SELECT %s(n, n) FROM (VALUES (1), (2)) t(n) => own;own".formatted(name));
      }
      check(database, "SELECT format('%s', 1), unnest(ARRAY[5]) => 1,5");
    }
  }

  @Test
  void calls_with_syntax_of_their_own_accept_ordinary_arguments() {
    try (Database database = Database.inMemory()) {
      SqlType n = SqlType.INTEGER;
      for (String name : List.of("normalize", "json_object", "json_value", "json")) {
        database.functions().register(name, own(n, n, n, n));
        check(database, "SELECT %s(n, n + 1, 2, 3) FROM (VALUES (1)) t(n) => own".formatted(name));
      }
    }
  }

  @Test
  void an_overload_wins_against_newer_ones_only() {
    try (Database database = Database.inMemory()) {
      FunctionRegistry functions = database.functions();
      functions.register("reverse", own(SqlType.BYTES));
      functions.register("kind", own(SqlType.JSON));
      functions.register("sum", own(SqlType.INTEGER));
      check(database, "SELECT reverse('ab'::bytea), reverse('ab'), sum(1) => own,ba,1");
      check(database, "SELECT kind('1'::jsonb) => own");
      assertThrows(SqlException.class, () -> functions.register("reverse", own(SqlType.BYTES)));
      assertThrows(SqlException.class, () -> functions.register("reverse", own(SqlType.TEXT)));
      assertThrows(SqlException.class, () -> functions.addPlugin(new Plugin("sha256", own())));
      assertThrows(SqlException.class, () -> functions.addPlugin(new Plugin("kind", own())));
    }
  }

  @Test
  void a_built_in_function_does_not_stand_in_for_a_missing_plugin() {
    try (Store store = Varve.inMemory()) {
      try (Database database = Database.on(store)) {
        assertEquals(
            1, database.functions().addPlugin(new Plugin("format", own(SqlType.TEXT))).size());
        check(database, "CREATE VIEW v AS SELECT format('a')\nSELECT * FROM v => own");
      }
      try (Database database = Database.on(store)) {
        check(database, "SELECT * FROM v => !42883 which is not installed");
      }
    }
  }
}
