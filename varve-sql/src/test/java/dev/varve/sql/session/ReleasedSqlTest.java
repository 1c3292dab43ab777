package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;

import dev.varve.kv.Store;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// SQL that release 0.1.1 accepted, and that PostgreSQL rejects.
class ReleasedSqlTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"symmetric", "asymmetric", "variadic", "over", "collate", "merge", "tablesample"})
  void a_new_keyword_is_still_a_name(String word) {
    check(
        """
        CREATE TABLE @ (@ INT)
        INSERT INTO @ VALUES (2)
        SELECT abs(@ + 1), abs(@.@), abs(@::int), 2 BETWEEN @ AND @ * 2, '2' LIKE @::text FROM @ => 3,2,2,true,true
        SELECT * FROM generate_series(1, 2) @ WHERE @ > 1 => 2
        """
            .replace("@", word));
  }

  @Test
  void a_rounded_integer_fits_where_an_integer_is_needed() {
    check(
        """
        CREATE TABLE t AS SELECT 3 AS n
        SELECT substr('abcd', floor(n / 2) + 1), repeat('x', ceil(n)), round(n, 0) & 1 FROM t => bcd,xxx,1
        SELECT date '2026-01-01' + sign(n) * 2, floor(n) / 2 FROM t => 2026-01-03,1.5
        SELECT repeat('x', floor(n / 2.0::float)) FROM t => !42883
        """);
  }

  /// Release 0.1.1 wrote the records for the view `v (a, j, c, f)` as `SELECT ARRAY[1, 2],
  /// '[1]'::jsonb, 'q'::char(3), floor(3)`, and `w` as `SELECT substr('abcd', f) FROM v`.
  @Test
  void a_released_view_keeps_its_column_types() throws IOException {
    try (Store store = ReleasedRecords.store("released-views.hex");
        Database database = Database.on(store)) {
      String queries =
          """
          SELECT a, c, pg_typeof(j), pg_typeof(f) FROM v => [1,2],q,json,integer
          SELECT * FROM w => cd
          """;
      check(database, queries + "CREATE TABLE t (n INT)\n" + queries);
    }
  }

  @Test
  void char_and_name_convert_as_text_does() {
    check(
        """
        CREATE TABLE t (c CHAR(4), n NAME)
        INSERT INTO t VALUES ('12', '12')
        SELECT c = n, coalesce(c, n), sha256(c) = sha256('12'), mod(n, 5) FROM t => true,12,true,2
        """);
  }
}
