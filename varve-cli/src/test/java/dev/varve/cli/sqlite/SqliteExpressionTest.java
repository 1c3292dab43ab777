package dev.varve.cli.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An expression is either left out, or has the values that SQLite gives it.
final class SqliteExpressionTest {
  private static final String COLUMNS =
      "id INTEGER PRIMARY KEY, i INT, r REAL, m NUMERIC, b BOOLEAN, s TEXT, c TEXT COLLATE NOCASE,"
          + " p TEXT COLLATE RTRIM, d DATE, ts DATETIME";
  private static final String ROWS =
      """
      (1, 3, 1.5, 2, 1, 'Ab', 'aB', 'ab ', '2020-01-02', '2020-01-02 00:00:00'),
      (2, -7, -2.0, 0.5, 0, 'é', 'É', 'é', '2019-12-31', '2019-12-31 23:00:00'),
      (3, 0, 0.0, 0, 0, '', '_', ' ', '2020-01-03', '2020-01-03 10:00:00'),
      (4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
      (5, 2, 2.25, 3, 1, '3', 'a%b', 'a\\b', '0999-01-02', '2020-01-02 00:00:01')
      """;

  /// `N` is a number, `T` text and `A` either. Without parentheses, precedence mixes them.
  private static final List<String> NUMBERS =
      split(
          "i;r;m;b;0;2;-3;1.5;NULL;TRUE;0x10;2000000000;(N);(N);N + N;N - N;N * N;N / N;N % N;N &"
              + " N;- N;NOT N;N AND N;N OR N;N = N;N < N;N >= N;T = T;T <> T;T < T;A = A;A IS A;A"
              + " IS NOT A;N IS TRUE;A ISNULL;A NOT NULL;N BETWEEN (N) AND N;T NOT BETWEEN (T) AND"
              + " T;N IN (N, N);T IN (T, T);T NOT IN ('ab', 'É');T LIKE T;T LIKE 'A_';(T LIKE"
              + " 'a!%_' ESCAPE '!');T GLOB '[^A]*b';T GLOB '?';length(A);instr(T,"
              + " T);abs(N);coalesce(N, N);nullif(N, N);iif(N, N, N);CASE T WHEN T THEN N"
              + " END;CAST(N AS INTEGER);CAST(N AS REAL);d >= '2020-01-02';ts >= '2020-01-02';ts >"
              + " '2020-01-02';'2020-01-02' <= ts;date(ts) = d");

  private static final List<String> TEXTS =
      split(
          "s;c;p;'ab';'AB ';'É';'3';\"ab\";(T);T || A;T COLLATE NOCASE;T COLLATE BINARY;T COLLATE"
              + " RTRIM;lower(T);upper(T);trim(T);rtrim(T, T);replace(T, T, 'x');substr(T,"
              + " 2);substr(d, 1, 7);ifnull(T, T);nullif(T, T);typeof(A);CAST(A AS TEXT);CASE WHEN"
              + " N THEN T ELSE T END");
  private static final Pattern HOLE = Pattern.compile("(?<![\\w'^])[NTA](?![\\w'])");

  @TempDir private Path directory;

  private static List<String> split(String forms) {
    return List.of(forms.split(";", -1));
  }

  private static String expression(Random random, String sort, int depth) {
    boolean isText = sort.equals("T") || (sort.equals("A") && random.nextBoolean());
    List<String> forms = isText ? TEXTS : NUMBERS;
    String form = forms.get(random.nextInt(depth > 0 ? forms.size() : isText ? 8 : 12));
    return HOLE.matcher(form)
        .replaceAll(hole ->
            Matcher.quoteReplacement(expression(random, hole.group(), random.nextInt(depth))));
  }

  private static String text(@Nullable Object value) {
    return switch (value) {
      case Number number -> "%.9e".formatted(number.doubleValue() + 0.0);
      case Boolean flag -> text(flag ? 1 : 0);
      case null, default -> value == null ? "NULL" : "'" + value + "'";
    };
  }

  private static List<String> values(Statement sqlite, String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (ResultSet rows = sqlite.executeQuery(query)) {
      while (rows.next()) {
        values.add(text(rows.getObject(1)));
      }
    }
    return values;
  }

  @Test
  @Tag("slow")
  void random_views_and_formulas_agree_with_sqlite() throws SQLException {
    for (int seed = 0; seed < Samples.size(2, 40); seed++) {
      Path file = directory.resolve(seed + ".db");
      Map<String, String> expressions = new LinkedHashMap<>();
      Map<String, List<String>> expected = new LinkedHashMap<>();
      Random random = new Random(seed);
      try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
          Statement sqlite = connection.createStatement()) {
        sqlite.executeUpdate(
            "PRAGMA synchronous = OFF; CREATE TABLE t ("
                + COLUMNS
                + "); INSERT INTO t VALUES "
                + ROWS);
        for (int i = 0; i < 100; i++) {
          String name = "x" + i;
          String sql = expression(random, "A", 3);
          sqlite.executeUpdate(
              i % 5 > 0
                  ? "CREATE VIEW %s AS SELECT id, %s AS v FROM t".formatted(name, sql)
                  : "CREATE TABLE %1$s (%2$s, v AS (%3$s)); INSERT INTO %1$s SELECT * FROM t"
                      .formatted(name, COLUMNS, sql));
          expressions.put(name, sql);
          expected.put(name, values(sqlite, "SELECT v FROM " + name + " ORDER BY id"));
        }
      }
      compare(file, expressions, expected);
    }
  }

  private static void compare(
      Path file, Map<String, String> expressions, Map<String, List<String>> expected) {
    try (Loads loads = new Loads()) {
      Ran ran = loads.run("import", file.toString(), "--skip-unsupported");
      List<String> losses = ran.err().lines().filter(line -> line.startsWith("left out")).toList();
      assertTrue(
          losses.size() < 40
              && losses.stream().allMatch(line -> line.endsWith("has no exact equivalent")),
          losses::toString);
      assertFalse(ran.code() > 1, ran::toString);
      try (Database database = Database.on(loads.store);
          Session session = database.session()) {
        expected.forEach((name, values) -> {
          if (ran.err().contains("the view " + name + ":")
              || ran.err().contains("the formula of " + name + ".")) {
            return;
          }
          try (SqlResult rows = session.execute("SELECT v FROM " + name + " ORDER BY id")) {
            assertEquals(
                values,
                rows.toList().stream().map(row -> text(row.getFirst())).toList(),
                expressions.get(name));
          } catch (SqlException e) {
            // SQLite continues an integer that overflows as a real.
            assertEquals("22003", e.code(), expressions.get(name) + ": " + e);
          }
        });
      }
    }
  }

  @Test
  void scrambled_and_deep_expressions_are_only_left_out() {
    SqliteExpression.Scope scope =
        (_, name, _) -> name.equals("i") ? SqliteTerm.of("i", SqliteTerm.Sort.INTEGER) : null;
    for (String deep :
        List.of(
            "(".repeat(900) + "1" + ")".repeat(900),
            "NOT ".repeat(9000) + "1",
            "- ".repeat(9000) + "i",
            "1" + " BETWEEN 1 AND 2".repeat(50))) {
      assertThrows(
          SqlException.class, () -> SqliteExpression.translate(SqliteToken.split(deep), scope, 0));
    }
    List<String> words =
        split(
            String.join(";", NUMBERS).replace(' ', ';')
                + ";SELECT;FROM;t;*;,;.;AS;ORDER BY;JOIN;'a';x;COLLATE");
    for (int seed = 0; seed < Samples.size(500, 50_000); seed++) {
      String sql =
          new Random(seed)
              .ints(1 + seed % 7, 0, words.size())
              .mapToObj(words::get)
              .collect(Collectors.joining(" "))
              .replaceAll("\\b[NTA]\\b", "i");
      SqliteView.Relation table =
          new SqliteView.Relation(
              "t", new LinkedHashMap<>(Map.of("i", SqliteTerm.of("i", SqliteTerm.Sort.INTEGER))));
      try {
        var _ =
            SqliteView.translate(
                new SqliteObject(
                    "v",
                    "view",
                    "v",
                    "CREATE VIEW v AS SELECT " + sql + (seed % 2 == 0 ? " FROM t" : "")),
                List.of("a"),
                Map.of("t", table));
      } catch (SqlException e) {
        assertEquals("0A000", e.code(), sql);
      }
    }
  }
}
