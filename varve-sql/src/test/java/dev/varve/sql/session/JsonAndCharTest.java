package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs of release 0.1 receive `jsonb` as `Json`, and `char(n)` as `String`.
class JsonAndCharTest {
  @TempDir Path directory;

  private static List<List<Object>> rows(Session session, String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList();
    }
  }

  @Test
  void values_keep_their_java_classes_and_keys_survive_reopening() {
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      rows(session, "CREATE TABLE t (c char(3) PRIMARY KEY, j jsonb UNIQUE)");
      rows(session, "INSERT INTO t VALUES (?, ?)", "a", Json.parse("{\"b\":1,\"a\":2}"));
    }
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      List<List<Object>> expected = List.of(List.of("a  ", new Json("{\"a\": 2, \"b\": 1}")));
      assertEquals(expected, rows(session, "SELECT * FROM t WHERE c = ?", "a "));
      assertEquals(expected, rows(session, "SELECT * FROM t WHERE j = ?", "{\"a\":2.0,\"b\":1}"));
      assertEquals(expected, rows(session, "SELECT * FROM t WHERE j = ?", expected.get(0).get(1)));
    }
  }

  @Test
  void a_registered_function_receives_the_same_classes() {
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      ScalarFunction.Body name = a -> a.get(0).getClass().getSimpleName();
      database
          .functions()
          .register("of_any", ScalarFunction.of(SqlType.TEXT, List.of(SqlType.NULL), name));
      database
          .functions()
          .register("of_json", ScalarFunction.of(SqlType.TEXT, List.of(SqlType.JSON), name));
      assertEquals(
          List.of(List.of("Json", "Json", "String")),
          rows(session, "SELECT of_any('1'::jsonb), of_json('1'::jsonb), of_any('a'::char(2))"));
    }
  }
}
