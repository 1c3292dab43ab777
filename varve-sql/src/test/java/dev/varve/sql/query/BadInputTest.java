package dev.varve.sql.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Mutated and oversized statements must end in a result or an ordinary SQL error.
@Tag("slow")
final class BadInputTest {
  private static final int ROUNDS = Integer.getInteger("varve.fuzz", Samples.size(8_000, 20_000));

  @Test
  void mutated_statements_cause_no_internal_error() throws IOException {
    List<String> corpus = new ArrayList<>();
    for (String script : List.of("queries", "changes", "errors")) {
      ScriptTest.lines(script).forEach(line -> corpus.add(ScriptTest.parts(line)[0]));
    }
    List<String> words = corpus.stream().flatMap(sql -> tokens(sql).stream()).toList();
    Random random = new Random(1);
    Map<String, String> failures = new TreeMap<>();
    int succeeded = 0;
    try (TestDatabase db = new TestDatabase()) {
      for (String script : List.of("queries", "changes")) {
        ScriptTest.lines(script).stream()
            .filter(line -> ScriptTest.parts(line).length == 1)
            .forEach(db::run);
      }
      for (int i = 0; i < ROUNDS; i++) {
        String sql = mutate(tokens(corpus.get(random.nextInt(corpus.size()))), words, random);
        try {
          attempt(db, sql);
          succeeded++;
        } catch (RuntimeException e) {
          if (!(e instanceof SqlException error)
              || error.state() == SqlState.INTERNAL_ERROR
              || error.position() > sql.length()) {
            failures.putIfAbsent(e.toString(), sql + "\n");
          }
        }
      }
    }
    assertEquals(Map.of(), failures);
    assertTrue(succeeded > ROUNDS / 50);
  }

  /// Runs a script, and mutations of each statement in the state that the statement would meet.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "aggregates",
        "changes",
        "constraints",
        "grouping-sets",
        "indexes",
        "merge",
        "publications",
        "schemas",
        "select",
        "sequences",
        "small-extensions",
        "strict",
        "table-functions",
        "tables",
        "temporary",
        "tool-queries",
        "user-operators",
        "user-types",
        "views",
        "with"
      })
  void mutated_scripts_cause_no_internal_error(String script) throws IOException {
    String text;
    try (InputStream in =
        requireNonNull(getClass().getResourceAsStream("../scripts/" + script + ".sql"))) {
      text = new String(in.readAllBytes(), UTF_8);
    }
    Random random = new Random(1);
    Map<String, String> failures = new TreeMap<>();
    for (String section : text.split("(?m)^## .*", -1)) {
      List<String> statements =
          section
              .lines()
              .filter(line -> line.matches("(?!BEGIN|COMMIT|ROLLBACK)[A-Z].* => .*"))
              .map(line -> line.substring(0, line.lastIndexOf(" => ")))
              .toList();
      List<String> words = statements.stream().flatMap(sql -> tokens(sql).stream()).toList();
      try (TestDatabase db = new TestDatabase()) {
        for (String original : statements) {
          for (int i = ROUNDS / 800; i >= 0; i--) {
            String sql = i == 0 ? original : mutate(tokens(original), words, random);
            try {
              if (i == 0) {
                db.rows(sql);
              } else {
                attempt(db, sql);
              }
            } catch (RuntimeException e) {
              if (!(e instanceof SqlException error) || error.state() == SqlState.INTERNAL_ERROR) {
                failures.putIfAbsent(e.toString(), sql + "\n");
              }
            }
          }
        }
      }
    }
    assertEquals(Map.of(), failures);
  }

  /// These statements need the state of a transaction or a routine, so their mutations also run.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "PREPARE TRANSACTION 'new'",
        "COMMIT PREPARED 'held'",
        "ROLLBACK PREPARED 'held'",
        "CREATE EVENT TRIGGER other ON sql_drop WHEN tag IN ('DROP TABLE', 'DROP VIEW') EXECUTE"
            + " FUNCTION public.f()",
        "ALTER EVENT TRIGGER known ENABLE REPLICA",
        "ALTER EVENT TRIGGER known RENAME TO other",
        "ALTER EVENT TRIGGER known OWNER TO CURRENT_USER",
        "DROP EVENT TRIGGER IF EXISTS other, known CASCADE"
      })
  void mutated_commands_cause_no_internal_error(String original) {
    List<String> words =
        tokens(
            original + " '' E'\\0' U&'\\D800' $$x$$ $1 AND ALWAYS a.b.c '" + "x".repeat(300) + "'");
    Random random = new Random(1);
    try (TestDatabase db = new TestDatabase()) {
      db.run("CREATE FUNCTION f() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'");
      db.run("CREATE EVENT TRIGGER known ON sql_drop EXECUTE FUNCTION f()");
      for (int i = 0; i < ROUNDS / 50; i++) {
        String sql = i == 0 ? original : mutate(tokens(original), words, random);
        db.run("BEGIN");
        if (original.contains("PREPARED")) {
          db.run("PREPARE TRANSACTION 'held'");
        }
        try {
          db.rows(sql);
        } catch (SqlException e) {
          assertTrue(
              i > 0 && e.state() != SqlState.INTERNAL_ERROR && e.position() <= sql.length(),
              sql + ": " + e);
        }
        db.run("ROLLBACK");
        if (!db.rows("TABLE pg_prepared_xacts").isEmpty()) {
          db.run(
              "ROLLBACK PREPARED " + db.text("SELECT quote_literal(gid) FROM pg_prepared_xacts"));
        }
      }
    }
  }

  private static List<String> tokens(String sql) {
    return new ArrayList<>(List.of(sql.split(" +|(?=[(),])|(?<=\\()", -1)));
  }

  private static String mutate(List<String> tokens, List<String> words, Random random) {
    int at = random.nextInt(tokens.size());
    switch (random.nextInt(9)) {
      case 0 -> tokens.remove(at);
      case 1 -> tokens.subList(at, tokens.size()).clear();
      case 2 ->
          tokens.set(
              at, tokens.get(at) + (char) random.nextInt(random.nextBoolean() ? 128 : 65_536));
      case 3 -> tokens.add(at, words.get(random.nextInt(words.size())));
      case 4, 5 ->
          tokens.set(
              at,
              List.of(
                      "NULL",
                      "'1'",
                      "1.5",
                      "-1",
                      "1e300",
                      "9223372036854775807",
                      "true",
                      "count(*)",
                      "(SELECT id)",
                      "now()",
                      "rank() OVER ()")
                  .get(random.nextInt(11)));
      default -> tokens.set(at, words.get(random.nextInt(words.size())));
    }
    return String.join(" ", tokens);
  }

  /// A statement that might not end is only planned, and DDL is only parsed.
  private static void attempt(TestDatabase db, String sql) {
    Statement statement = Parser.parse(sql).statement();
    if (statement instanceof Query || statement instanceof Statement.Dml) {
      db.session.begin();
      try {
        db.rows(
            sql.contains("RECURSIVE") || sql.contains("generate_series") ? "EXPLAIN " + sql : sql);
      } catch (SqlException e) {
        throw new SqlException(e.state(), e.reason());
      } finally {
        db.session.rollback();
      }
    }
  }

  @Test
  void statements_past_a_limit_are_rejected() {
    int n = 20_000;
    List<String> statements =
        List.of(
            "SELECT " + "(".repeat(n),
            "SELECT " + "NOT ".repeat(n),
            "SELECT " + "- ".repeat(n),
            "SELECT 1" + "+1".repeat(n),
            "SELECT 1" + "::int".repeat(n),
            "SELECT 1" + " UNION SELECT 1".repeat(n),
            "SELECT * FROM " + "(".repeat(n),
            "SELECT * FROM t" + " JOIN t".repeat(n),
            "SELECT * FROM t" + ", t".repeat(n),
            "(".repeat(n),
            "WITH a AS (".repeat(n),
            "SELECT " + "abs(".repeat(n),
            "SELECT " + "[".repeat(n),
            "SELECT " + "CASE ".repeat(n),
            "SELECT 1" + ",1".repeat(n),
            "SELECT " + "x".repeat(n),
            "SELECT $65536",
            "SELECT " + "(".repeat(40) + "true" + " BETWEEN false AND true)".repeat(40),
            "SELECT (".repeat(70) + "1" + ")".repeat(70),
            "SELECT 1" + " ".repeat(Parser.MAX_LENGTH));
    try (TestDatabase db = new TestDatabase()) {
      for (String sql : statements) {
        SqlException e = assertThrows(SqlException.class, () -> db.rows(sql));
        assertTrue(e.state().code().startsWith("54"), e::getMessage);
      }
    }
  }

  @Test
  void large_statements_within_the_limits_run() {
    try (TestDatabase db = new TestDatabase()) {
      db.run("CREATE TABLE t (id INT PRIMARY KEY)");
      assertEquals("count 5000", db.text("INSERT INTO t VALUES " + repeated(5000, "(#)", ",")));
      assertEquals(
          "5000", db.text("SELECT count(*) FROM t WHERE " + repeated(10_000, "id = #", " OR ")));
      assertEquals(
          "0",
          db.text("SELECT count(*) FROM t WHERE id NOT IN (" + repeated(10_000, "#", ",") + ")"));
      assertEquals("491", db.text("SELECT 1" + "+1".repeat(490)));
      assertEquals("1", db.text("SELECT " + "abs(".repeat(190) + "1" + ")".repeat(190)));
      assertEquals(
          "1", db.text("SELECT id FROM t WHERE id IN (".repeat(60) + "1" + ")".repeat(60)));
      assertEquals(490, db.rows(repeated(490, "SELECT #", " UNION ")).size());
      assertEquals(
          "1",
          db.text(
              "SELECT count(*) FROM t "
                  + repeated(80, "JOIN t t# ON t#.id = t.id", " ")
                  + " WHERE t.id = 1"));
    }
  }

  private static String repeated(int count, String template, String separator) {
    return IntStream.range(0, count)
        .mapToObj(i -> template.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(separator));
  }
}
