package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.setting.Notice;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplacedFunctionTest {
  @Test
  void an_overload_cannot_change_a_stored_expression() {
    Scripts.check(
        """
        CREATE FUNCTION f(bigint) RETURNS text IMMUTABLE RETURN 'first'
        CREATE TABLE t (n int, d text DEFAULT f(1::bigint))
        CREATE INDEX i ON t (f(n))
        INSERT INTO t VALUES (1)
        CREATE FUNCTION f(int) RETURNS text IMMUTABLE RETURN 'second' => !42725 would change
        CREATE FUNCTION f(bigint, int DEFAULT 0) RETURNS text RETURN 'second' => !42725
        CREATE FUNCTION g(int) RETURNS text IMMUTABLE RETURN 'second'
        ALTER FUNCTION g RENAME TO f => !42725
        ALTER FUNCTION f RENAME TO g => !42725
        CREATE FUNCTION f(text) RETURNS text RETURN 'unrelated'
        CREATE OR REPLACE FUNCTION f(bigint) RETURNS text IMMUTABLE RETURN 'first'
        CREATE SCHEMA other
        CREATE FUNCTION other.f(int) RETURNS text RETURN 'unrelated'
        ALTER FUNCTION other.f SET SCHEMA public => !42725
        DROP INDEX i
        ALTER FUNCTION g RENAME TO f
        INSERT INTO t VALUES (2) RETURNING d => first
        """);
  }

  @Test
  void a_new_body_names_the_indexes_to_rebuild() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String define = "CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE RETURN $1 + ";
      run(session, define + 1);
      Scripts.check(
          database,
          """
          CREATE FUNCTION g(int) RETURNS int IMMUTABLE RETURN f($1)
          CREATE TABLE t (n int DEFAULT f(0))
          CREATE INDEX plain ON t ((n + 1))
          CREATE INDEX direct ON t (f(n))
          CREATE INDEX indirect ON t (n) WHERE g(n) = 2
          INSERT INTO t VALUES (1)
          """);
      run(session, define + 1);
      assertEquals(List.of(), session.takeNotices());
      run(session, define + 2);
      assertEquals(
          List.of("direct", "indirect"),
          session.takeNotices().stream()
              .map(Notice::message)
              .map(m -> m.split("\"", -1)[1])
              .toList());
      Scripts.check(database, "REINDEX TABLE t\nSELECT n FROM t WHERE f(n) = 3 => 1");
    }
  }
}
