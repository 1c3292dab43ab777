package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;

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
  void char_and_name_convert_as_text_does() {
    check(
        """
        CREATE TABLE t (c CHAR(4), n NAME)
        INSERT INTO t VALUES ('12', '12')
        SELECT c = n, coalesce(c, n), sha256(c) = sha256('12'), mod(n, 5) FROM t => true,12,true,2
        """);
  }
}
