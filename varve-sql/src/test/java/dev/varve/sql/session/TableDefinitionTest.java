package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.syntax.Parser;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableDefinitionTest {
  private static final String EVERYTHING =
      """
      CREATE TABLE t (
        id bigint GENERATED ALWAYS AS IDENTITY (START 5 INCREMENT 2 CYCLE SEQUENCE NAME ids) PRIMARY KEY,
        plain smallserial, tuned serial, a int CONSTRAINT given NOT NULL DEFAULT 1, b int, s text,
        stored int GENERATED ALWAYS AS (a + 1) STORED, virtual int GENERATED ALWAYS AS (a - 1),
        UNIQUE NULLS NOT DISTINCT (a, b) INCLUDE (s) INITIALLY DEFERRED,
        CHECK (b > 0) NOT ENFORCED,
        FOREIGN KEY (b) REFERENCES t MATCH FULL ON DELETE SET NULL (b) DEFERRABLE);
      ALTER SEQUENCE t_tuned_seq INCREMENT 3;
      ALTER TABLE t ADD CHECK (a < 9) NOT VALID, ADD NOT NULL s NOT VALID;
      CREATE UNIQUE INDEX ON t (lower(s) DESC NULLS LAST, (a * 2)) WHERE b IS NOT NULL
      """;

  private static final List<String> CONDITIONS =
      List.of(
          "a > #",
          "a >= #",
          "a < #",
          "# >= a",
          "a = #",
          "a <> #",
          "a IN (#, #)",
          "a IS NOT NULL",
          "a IS NULL",
          "a > #.5",
          "f",
          "NOT f",
          "f = false",
          "(a < # OR f)",
          "a + b = #",
          "a + b > #",
          "b = #",
          "b <= #");

  @TempDir Path directory;

  private static String show(Database database, String script) {
    Session session = database.session();
    Parser.split(script).forEach(sql -> run(session, sql));
    return run(session, "SHOW CREATE TABLE t");
  }

  @Test
  void definitions_survive_reopening_and_show_create_table_repeats_them() {
    String shown;
    try (Database database = Database.open(directory)) {
      shown = show(database, EVERYTHING);
    }
    for (String clause :
        List.of(
            "(SEQUENCE NAME ids START WITH 5 INCREMENT BY 2 CYCLE)",
            "plain smallserial",
            "INCREMENT BY 3",
            "CONSTRAINT given NOT NULL",
            "VIRTUAL",
            "NULLS NOT DISTINCT (a, b) INCLUDE (s) DEFERRABLE INITIALLY DEFERRED",
            "NOT ENFORCED",
            "MATCH FULL ON DELETE SET NULL (b) DEFERRABLE",
            "NOT NULL s NOT VALID",
            "DESC NULLS LAST, (a * 2)) WHERE")) {
      assertTrue(shown.contains(clause), shown + " lacks " + clause);
    }
    try (Database reopened = Database.open(directory);
        Database copy = Database.inMemory()) {
      assertEquals(shown, show(reopened, ""));
      assertEquals(shown, show(copy, shown));
    }
  }

  @Test
  void errors_show_no_values_to_a_user_who_may_not_read_them() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE TABLE p (id int PRIMARY KEY)
          CREATE TABLE t (id int UNIQUE NOT NULL CHECK (id > 0), secret int REFERENCES p)
          INSERT INTO p VALUES (777)
          INSERT INTO t VALUES (1, 777), (777, 777)
          CREATE ROLE ann
          GRANT UPDATE, INSERT, DELETE ON t, p TO ann
          """);
      Session ann = PrivilegesTest.as(database, "ann");
      List<String> failing =
          List.of(
              "UPDATE t SET id = NULL",
              "UPDATE t SET id = -1",
              "INSERT INTO t VALUES (777)",
              "INSERT INTO t VALUES (2, 7770)",
              "DELETE FROM p");
      for (String sql : failing) {
        assertTrue(outcome(ann, sql).startsWith("!23"), sql);
        assertFalse(outcome(ann, sql).contains("777"), sql);
      }
      run(database.session(), "GRANT SELECT ON t, p TO ann");
      failing.forEach(sql -> assertTrue(outcome(ann, sql).contains("777"), sql));
    }
  }

  private static String condition(Random random) {
    String text = CONDITIONS.get(random.nextInt(CONDITIONS.size()));
    return text.replaceFirst("#", "" + random.nextInt(5)).replace("#", "" + random.nextInt(5));
  }

  @Test
  @Tag("slow")
  void partial_and_expression_indexes_change_no_result() {
    Random random = new Random(1);
    int used = 0;
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE plain AS SELECT g AS id, nullif(g % 6, 5) AS a, nullif(g % 7, 6) AS b,"
              + " nullif(g % 5, 0) > 2 AS f FROM generate_series(1, 210) g");
      run(session, "CREATE TABLE t AS SELECT * FROM plain");
      List<String> keys = List.of("a", "b NULLS FIRST", "(a + b) DESC NULLS LAST", "b DESC, a");
      List<String> orders =
          List.of(
              "", "b NULLS FIRST, ", "b DESC NULLS LAST, ", "a + b DESC NULLS LAST, ", "a + b, ");
      for (int round = 0; round < 40; round++) {
        run(
            session,
            "CREATE INDEX i ON t (" + keys.get(round % 4) + ") WHERE " + condition(random));
        String change = " SET a = b, b = a, f = NOT f WHERE " + condition(random);
        run(session, "UPDATE t" + change);
        run(session, "UPDATE plain" + change);
        for (int i = 0; i < 15; i++) {
          String rest =
              " WHERE "
                  + condition(random)
                  + " AND "
                  + condition(random)
                  + " ORDER BY "
                  + orders.get(i % 5)
                  + "id LIMIT "
                  + (i % 2 == 0 ? 3 : 999);
          assertEquals(
              run(session, "SELECT id FROM plain" + rest),
              run(session, "SELECT id FROM t" + rest),
              rest);
          used += run(session, "EXPLAIN SELECT id FROM t" + rest).contains("using i") ? 1 : 0;
        }
        assertEquals(List.of(), database.verify().problems());
        run(session, "DROP INDEX i");
      }
    }
    assertTrue(used > 40, "plans with the index: " + used);
  }

  @Test
  void a_partial_expression_index_is_built_while_rows_change() {
    try (Database database = Database.inMemory();
        Session builder = database.session();
        Session writer = database.session()) {
      run(builder, "CREATE TABLE t (id int PRIMARY KEY, n int)");
      run(builder, "INSERT INTO t SELECT g, g FROM generate_series(1, 20000) g");
      AtomicBoolean built = new AtomicBoolean();
      Random random = new Random(1);
      CompletableFuture<Void> writes =
          CompletableFuture.runAsync(
              () -> {
                while (!built.get()) {
                  run(writer, "UPDATE t SET n = -n WHERE id = ?", 1 + random.nextInt(20_000));
                }
              },
              Thread.ofPlatform()::start);
      try {
        run(builder, "CREATE UNIQUE INDEX ON t ((n * 2)) WHERE n > 0");
      } finally {
        built.set(true);
      }
      writes.join();
      assertEquals(List.of(), database.verify().problems());
    }
  }
}
