package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No operand that can fail meets a row that a view hides, whichever operator it is under.
final class BarrierTest {
  @AutoClose private final TestDatabase db = new TestDatabase();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# = '1'",
        "'0' < #",
        "# IS NOT NULL",
        "# IN ('1', '2')",
        "s IN (#, '2')",
        "# IS DISTINCT FROM '2'",
        "# = ANY ('{1}')",
        "s = ANY (ARRAY[#])",
        "# LIKE '1%'",
        "# ILIKE '1'",
        "s LIKE #",
        "# NOT LIKE '2'",
        "id < 0 OR # = '1'",
        "s = (SELECT #)",
        "# ~ '1'"
      })
  void a_hidden_row_raises_no_error(String form) {
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, s text);
        INSERT INTO t VALUES (1, '1'), (2, 'secret');
        CREATE VIEW v WITH (security_barrier) AS SELECT * FROM t WHERE (SELECT id) = 1
        """);
    assertEquals("1", db.text("SELECT id FROM v WHERE " + form.replace("#", "s::int::text")));
  }
}
