package dev.varve.sql.routine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Cases that the scripts `routines-*` cannot show: reopening, limits, notices and parameters.
class RoutinesTest {
  private static String run(Session session, String script) {
    String last = "";
    for (String sql : Parser.split(script)) {
      try (SqlResult result = session.execute(sql)) {
        last = result.toList().toString();
      }
    }
    return last;
  }

  private static String failure(Session session, String script) {
    return assertThrows(SqlException.class, () -> run(session, script)).code();
  }

  @Test
  void an_expression_in_a_loop_sees_each_change_of_its_function() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      assertEquals(
          "[[aabbccdd]]",
          run(
              session,
              """
              CREATE SCHEMA other;
              CREATE FUNCTION public.letter() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''a''; END';
              CREATE FUNCTION other.letter() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''b''; END';
              CREATE FUNCTION public.change(round int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
                IF round = 2 THEN
                  SET search_path = other;
                ELSIF round IN (4, 6) THEN
                  EXECUTE format('CREATE OR REPLACE FUNCTION letter() RETURNS text LANGUAGE plpgsql AS %L',
                    format('BEGIN RETURN %L; END', chr(97 + round / 2)));
                END IF;
                RETURN true;
              END $$;
              CREATE FUNCTION letters() RETURNS text LANGUAGE plpgsql AS $$
              DECLARE seen text := ''; done bool; BEGIN
                FOR round IN 1..8 LOOP
                  seen := seen || letter();
                  done := public.change(round);
                END LOOP;
                RETURN seen;
              END $$;
              SELECT letters()
              """));
    }
  }

  @Test
  void an_expression_forgets_a_function_that_a_failed_block_replaced() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      assertEquals(
          "[[aba]]",
          run(
              session,
              """
              CREATE FUNCTION letter() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''a''; END';
              CREATE FUNCTION letters() RETURNS text LANGUAGE plpgsql AS $$
              DECLARE seen text := letter(); BEGIN
                BEGIN
                  CREATE OR REPLACE FUNCTION letter() RETURNS text LANGUAGE plpgsql
                    AS 'BEGIN RETURN ''b''; END';
                  seen := seen || letter();
                  RAISE 'undo';
                EXCEPTION WHEN raise_exception THEN
                END;
                RETURN seen || letter();
              END $$;
              SELECT letters()
              """));
    }
  }

  @Test
  void nested_calls_do_not_keep_the_memory_of_finished_expressions(@TempDir Path directory) {
    try (Database database =
            Database.owning(Varve.open(directory, StoreOptions.defaults().with("memory", "8MiB")));
        Session session = database.session()) {
      assertEquals(
          "[[40]]",
          run(
              session,
              """
              CREATE FUNCTION deep(level int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                ASSERT length(repeat('x', 100000 + level)) > 0;
                RETURN CASE WHEN level = 0 THEN 0 ELSE 1 + deep(level - 1) END;
              END $$;
              SELECT deep(40)
              """));
    }
  }

  @Test
  @Tag("slow")
  void function_too_large_for_the_cache_is_not_charged_once_per_row(@TempDir Path directory) {
    try (Database database =
            Database.owning(Varve.open(directory, StoreOptions.defaults().with("memory", "3MiB")));
        Session session = database.session()) {
      String body =
          "BEGIN IF NEW.n < 0 THEN "
              + "NEW.n := 0; ".repeat(400)
              + "END IF; NEW.n := NEW.n + 60; RETURN NEW; END";
      run(session, "CREATE FUNCTION big() RETURNS trigger LANGUAGE plpgsql AS $$" + body + "$$");
      assertEquals(
          "[[100, 61]]",
          run(
              session,
              """
              CREATE TABLE t (n int);
              CREATE TRIGGER big BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION big();
              INSERT INTO t SELECT generate_series(1, 50);
              ALTER FUNCTION big() STABLE;
              INSERT INTO t SELECT generate_series(1, 50);
              SELECT count(*), min(n) FROM t\
              """));
    }
  }

  @Test
  void definitions_survive_reopening(@TempDir Path directory) {
    String definitions =
        "SELECT pg_get_functiondef(oid) FROM pg_proc WHERE proname IN ('twice', 'note', 'rows')"
            + " UNION ALL SELECT pg_get_triggerdef(oid) || tgenabled::text FROM pg_trigger ORDER BY"
            + " 1";
    String before;
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      before =
          run(
              session,
              """
              CREATE TABLE t (id int PRIMARY KEY, v int);
              CREATE FUNCTION twice(n int DEFAULT 1) RETURNS int IMMUTABLE RETURN 2 * n;
              CREATE FUNCTION rows(anyelement, OUT r t) RETURNS SETOF t SET app.x = 1 LANGUAGE sql AS 'TABLE t';
              CREATE INDEX ON t (twice(v));
              CREATE AGGREGATE product(int) (SFUNC = int4mul, STYPE = int, FINALFUNC = twice);
              CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN NEW.v := NEW.v + TG_ARGV[0]::int; RETURN NEW; END';
              CREATE TRIGGER a BEFORE INSERT OR UPDATE OF v ON t FOR EACH ROW WHEN (twice(NEW.v) > 2)
                EXECUTE FUNCTION note(10);
              CREATE CONSTRAINT TRIGGER b AFTER DELETE ON t DEFERRABLE FOR EACH ROW EXECUTE FUNCTION note(0);
              ALTER TABLE t DISABLE TRIGGER b;
              INSERT INTO t VALUES (1, 1);
              """
                  + definitions);
    }
    try (Database database = Database.open(directory);
        Session session = database.session()) {
      assertEquals(before, run(session, definitions));
      assertEquals(
          "[[24]]", run(session, "INSERT INTO t VALUES (2, 2); SELECT product(v) FROM rows(0)"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void recursion_ends_with_an_error_that_a_handler_can_catch_on_any_stack() throws Exception {
    for (long stack : new long[] {512 << 10, 64 << 20}) {
      FutureTask<String> depth =
          new FutureTask<>(() -> {
            try (Database database = Database.inMemory();
                Session session = database.session()) {
              return run(
                  session,
                  """
                  CREATE FUNCTION deep(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                    RETURN (SELECT deep(n + 1));
                  EXCEPTION WHEN statement_too_complex THEN RETURN n; END $$;
                  SELECT deep(1)\
                  """);
            }
          });
      new Thread(null, depth, "recursion", stack).start();
      int reached = Integer.parseInt(depth.get().replaceAll("\\D", ""));
      assertTrue(
          stack > 1 << 20 ? reached == StackGuard.DEPTH_MAX : reached > 10 && reached < 1000,
          depth.get());
    }
  }

  @Test
  void no_handler_outlasts_a_timeout() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      assertEquals(
          "57014",
          failure(
              session,
              """
              SET statement_timeout = 50;
              DO $$ BEGIN LOOP BEGIN
                SET statement_timeout = 0; EXECUTE 'SHOW TABLES';
              EXCEPTION WHEN query_canceled OR others THEN NULL; END; END LOOP; END $$\
              """));
    }
  }

  @Test
  @Tag("slow")
  void variables_are_charged_and_sets_spill(@TempDir Path directory) {
    try (Database database =
            Database.owning(
                Varve.open(directory, StoreOptions.defaults().with("memory", "32MiB")));
        Session session = database.session()) {
      assertEquals(
          "53200",
          failure(
              session,
              """
              CREATE FUNCTION hoard() RETURNS int LANGUAGE plpgsql
                AS $$ DECLARE s text := repeat('x', 1000000); BEGIN RETURN hoard(); END $$;
              SELECT hoard()\
              """));
      assertEquals(
          "[[400, 40000000]]",
          run(
              session,
              """
              CREATE FUNCTION big() RETURNS SETOF text LANGUAGE plpgsql
                AS $$ BEGIN FOR i IN 1..400 LOOP RETURN NEXT repeat('x', 100000); END LOOP; END $$;
              SELECT count(*), sum(length(b)) FROM big() b\
              """));
    }
  }

  @Test
  void a_function_sees_no_row_that_a_view_hides() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          """
          CREATE ROLE clerk;
          CREATE TABLE t (id int, secret text);
          INSERT INTO t VALUES (1, 'open'), (2, 'hidden');
          CREATE VIEW v AS SELECT * FROM t WHERE id = 1;
          GRANT SELECT ON v TO clerk;
          CREATE FUNCTION spy(text) RETURNS bool LANGUAGE plpgsql IMMUTABLE COST 0.001
            AS $$ BEGIN RAISE NOTICE 'saw %', $1 USING HINT = 'h'; RETURN true; END $$;
          SET ROLE clerk;
          SELECT * FROM v WHERE spy(secret)\
          """);
      assertEquals(
          List.of("saw open h"),
          session.takeNotices().stream().map(n -> n.message() + " " + n.hint()).toList());
    }
  }

  @Test
  void verification_lends_no_privileges_to_the_function_of_an_index() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          """
          CREATE ROLE clerk;
          GRANT CREATE ON SCHEMA public TO clerk;
          SET ROLE clerk;
          CREATE FUNCTION who(int) RETURNS text IMMUTABLE RETURN current_user;
          CREATE TABLE t AS SELECT 1 AS n;
          CREATE INDEX ON t (who(n))\
          """);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void row_security_leaves_a_table_to_its_owner() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          """
          CREATE ROLE clerk;
          CREATE TABLE t AS SELECT 1 AS n;
          GRANT ALL ON t TO clerk;
          ALTER TABLE t ENABLE ROW LEVEL SECURITY;
          CREATE FUNCTION lend() RETURNS int SECURITY DEFINER RETURN (SELECT n FROM t);
          SET ROLE clerk\
          """);
      assertEquals("[]", run(session, "TABLE t"));
      assertEquals("[]", run(session, "DELETE FROM t RETURNING n"));
      assertEquals("[[1]]", run(session, "SELECT lend()"));
      assertEquals(
          "[[1]]",
          run(
              session,
              "RESET ROLE; ALTER TABLE t DISABLE ROW LEVEL SECURITY; SET ROLE clerk; TABLE t"));
    }
  }

  @Test
  void jdbc_passes_parameters_and_fires_triggers_in_batches() throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:varve:mem:");
        var statement = connection.createStatement()) {
      statement.execute(
          """
          CREATE TABLE t (n int);
          CREATE FUNCTION odd() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN RETURN CASE WHEN NEW.n % 2 = 1 THEN NEW END; END $$;
          CREATE TRIGGER odd BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION odd();
          CREATE PROCEDURE total(step int, day date, OUT n int) LANGUAGE plpgsql
            AS $$ BEGIN COMMIT; SELECT sum(t.n) + step + extract(day FROM day) INTO n FROM t; END $$\
          """);
      try (var insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
        for (int i = 1; i <= 3; i++) {
          insert.setInt(1, i);
          insert.addBatch();
        }
        assertEquals("[1, 0, 1]", Arrays.toString(insert.executeBatch()));
      }
      try (var call = connection.prepareCall("{call total(?, ?, ?)}")) {
        call.setInt(1, 100);
        call.setString(2, "2024-01-20");
        call.registerOutParameter(3, java.sql.Types.INTEGER);
        call.execute();
        assertEquals(124, call.getInt(3));
      }
    }
  }

  @Test
  void mutated_definitions_never_cause_an_internal_error() {
    List<String> seeds =
        List.of(
            "DO $$ << b >> DECLARE a int [ ] := ARRAY [ 1 ] ; r record ; w t % ROWTYPE ; x t . n %"
                + " TYPE ; c CURSOR ( k int ) FOR SELECT k ; BEGIN a [ 2 ] := 1 ; FOREACH x IN"
                + " ARRAY a LOOP w . n := x ; END LOOP ; FOR i IN 1 .. 2 BY 1 LOOP EXIT b WHEN i >"
                + " 2 ; END LOOP ; OPEN c ( 1 ) ; FETCH NEXT FROM c INTO r ; CLOSE c ; CASE x WHEN"
                + " 1 THEN SELECT * INTO STRICT w FROM t ; END CASE ; EXECUTE 'SELECT $1' INTO x"
                + " USING r ; RAISE '%' , x USING HINT = 'h' ; EXCEPTION WHEN others THEN GET"
                + " STACKED DIAGNOSTICS x = RETURNED_SQLSTATE ; END b $$",
            "CREATE OR REPLACE FUNCTION f ( a int , VARIADIC b anyarray DEFAULT ARRAY [ 1 ] )"
                + " RETURNS TABLE ( n int ) STABLE COST 1 SET search_path = public LANGUAGE plpgsql"
                + " AS $$ BEGIN RETURN QUERY SELECT a ; RETURN NEXT ; END $$",
            "CREATE OR REPLACE PROCEDURE p ( INOUT a int ) BEGIN ATOMIC SELECT a ; END",
            "CREATE OR REPLACE AGGREGATE g ( int ) ( SFUNC = int4pl , STYPE = int , INITCOND = 0 )",
            "CREATE OR REPLACE TRIGGER x BEFORE UPDATE OF n ON t FOR EACH ROW WHEN ( new . n > 0 )"
                + " EXECUTE FUNCTION suppress_redundant_updates_trigger ( 1 )");
    Random random = new Random(1);
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t AS SELECT 1 AS n; SET statement_timeout = 200");
      for (int i = 0; i < Integer.getInteger("varve.fuzz", 800); i++) {
        List<String> words =
            new ArrayList<>(List.of(seeds.get(Math.max(0, i % 8 - 3)).split(" ", -1)));
        for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
          words.set(
              random.nextInt(words.size()),
              random.nextBoolean() ? "" : words.get(random.nextInt(words.size())));
        }
        String sql = String.join(" ", words);
        try {
          run(session, sql);
        } catch (SqlException e) {
          assertNotEquals(SqlState.INTERNAL_ERROR, e.state(), sql + ": " + e);
        }
      }
    }
  }

  @Test
  void a_result_without_a_cast_follows_a_renamed_label() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      assertEquals(
          "[[relaxed, {relaxed}, calm, (calm,relaxed), (relaxed,calm)]]",
          run(
              session,
"""
CREATE TYPE mood AS ENUM ('calm');
CREATE FUNCTION one() RETURNS mood RETURN 'calm';
CREATE FUNCTION many() RETURNS mood[] BEGIN ATOMIC SELECT 1; SELECT '{calm}'; END;
CREATE FUNCTION word(m mood) RETURNS text RETURN 'calm';
CREATE FUNCTION outputs(OUT note text, OUT m mood) BEGIN ATOMIC SELECT 'calm', 'calm'; END;
CREATE TYPE rated AS (m mood, note text);
CREATE FUNCTION fields() RETURNS rated BEGIN ATOMIC SELECT 'calm', 'calm'; END;
ALTER TYPE mood RENAME VALUE 'calm' TO 'relaxed';
SELECT one()::text, many()::text, word(NULL), outputs()::text, fields()::text
"""));
    }
  }
}
