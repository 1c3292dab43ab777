package dev.varve.sql.function;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The overloads of extensions are always present, and must not take over operators on plain text.
final class UntypedOperandsTest {
  private final Database database = Database.inMemory();
  private final Session session = database.session();

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          '%' || $1 || '%';       text;  a b;      %a b%
          $1 || s;                text;  a;        ax
          s || $1;                text;  a;        xa
          s::varchar || $1;       text;  a;        xa
          $1 || 'b';              text;  a;        ab
          (j -> $1)::text;        text;  a;        "b"
          ($1 -> 'a')::text;      json;  {"a":1};  1
          ('x'::ltree || $1)::text; ltree; a;      x.a
          'a=>b'::hstore -> $1;   text;  a;        b
          """)
  void a_parameter_gets_an_extensions_type_only_beside_a_value_of_it(
      String expression, String type, String value, String expected) {
    session.execute("CREATE EXTENSION ltree").close();
    session.execute("CREATE EXTENSION hstore").close();
    String sql = "SELECT " + expression + " FROM (VALUES ('x', '{\"a\":\"b\"}')) t (s, j)";
    assertEquals(
        type,
        session
            .describe(session.prepare(sql), List.of(SqlType.NULL))
            .parameters()
            .getFirst()
            .toString());
    try (SqlResult result = session.execute(sql, value)) {
      assertEquals(expected, result.next()[0]);
    }
  }
}
