package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Query syntax, analyzers and scores, for recent rows and for rows in Lucene.
class TextTest {
  private static final String FIND = "SELECT id FROM t WHERE MATCH(s) AGAINST(?) ORDER BY id + 0";
  private final Sql sql = new Sql();

  @AfterEach
  void close() {
    sql.close();
  }

  private void create(String analyzer, String... texts) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT)");
    sql.run("CREATE TEXT INDEX i ON t (s) WITH (analyzer = " + analyzer + ")");
    sql.load("INSERT INTO t VALUES (?, ?)", texts.length, i -> new Object[] {i, texts[i]});
  }

  /// Each case is a query, an equals sign and the expected ids.
  private void expect(String... cases) {
    for (int pass = 0; pass < 2; pass++) {
      for (String each : cases) {
        String[] parts = each.split("=", -1);
        assertEquals(parts[1], sql.run(FIND, parts[0]), each);
        assertEquals(
            parts[1], sql.run("SELECT id FROM t WHERE MATCH(s) AGAINST(?) > 0", parts[0]), each);
      }
      sql.optimize("i");
    }
    sql.verify();
  }

  @Test
  void each_schema_has_its_own_index_of_one_name() {
    create("standard", "running");
    sql.run("CREATE SCHEMA other");
    sql.run("CREATE TABLE other.t (id INT PRIMARY KEY, s TEXT)");
    sql.run("CREATE TEXT INDEX i ON other.t (s) WITH (analyzer = english)");
    sql.run("INSERT INTO other.t VALUES (7, 'running')");
    assertEquals("", sql.run(FIND, "runs"));
    assertEquals("7", sql.run("SELECT id FROM other.t WHERE MATCH(s) AGAINST('runs')"));
    assertEquals("7", sql.run("SELECT id FROM other.t WHERE MATCH(s) AGAINST('runs') + 0 > 0"));
  }

  @Test
  void words_phrases_prefixes_and_signs() {
    create("standard", "A red mug", "mug, RED", "blue Café", null, "", "don't e-mail 20.04");
    expect(
        "red blue=0 1 2",
        "\"red mug\"=0",
        "\"red mug=0",
        "+mug blue=0 1",
        "mug -a=1",
        "-red=",
        "MU*=0 1",
        "cafe=2",
        "mugs=",
        "=",
        "*=",
        "+ - \" ( %=",
        "don't=5",
        "+e-mail=5",
        "20.04?=5",
        "x".repeat(3000) + "*=");
    assertEquals("", sql.run(FIND, (Object) null));
    assertEquals("2 3 4 5", sql.run("SELECT id FROM t WHERE NOT MATCH(s, 'red')"));
    assertEquals(
        "0 1 4",
        sql.run("SELECT id FROM t WHERE MATCH_AGAINST(s, 'red') OR id = 4 ORDER BY id + 0"));
    assertEquals("0 1", sql.run("SELECT id FROM t WHERE MATCH(s || '') AGAINST('red')"));
    assertEquals(
        "blue 1 mug 2",
        sql.run(
            "SELECT w, count(*) FROM (VALUES ('blue'), ('mug')) v (w) JOIN t ON MATCH(s) AGAINST(w)"
                + " GROUP BY w ORDER BY w"));
    sql.plans("using i", FIND, "red");
  }

  @Test
  void english_stems_and_skips_stop_words() {
    create("english", "The robot's running", "mugs on the table", "mug table theory");
    expect(
        "robots=0",
        "runs=0",
        "running*=0",
        "the=",
        "the*=2",
        "\"mug on a table\"=1",
        "\"mug table\"=2");
  }

  @Test
  void ngrams_find_substrings_of_any_length() {
    create("ngram", "SN-48213x", "482 213", "x");
    expect("48213=0", "sn-4=0", "3X=0", "x=0 2", "\"2 2\"=1", "21=0 1");
  }

  @Test
  void cjk_finds_words_and_single_characters() {
    create("cjk", "東京都に住む", "京都の赤いマグ", "红色的杯子 ＡＢＣ", "東の京");
    expect("東京=0", "京都=0 1", "\"東京都\"=0", "杯=2", "abc=2", "ﾏｸﾞ=1", "\"杯子 abc\"=2");
  }

  @Test
  void phrases_do_not_span_columns() {
    sql.run("CREATE TABLE t (id INT, a TEXT, b TEXT)");
    sql.run("INSERT INTO t VALUES (1, 'red', 'mug'), (2, NULL, 'red mug')");
    sql.run("CREATE TEXT INDEX i ON t (a, b)");
    String find = "SELECT id FROM t WHERE MATCH(b, a) AGAINST(?) ORDER BY id";
    assertEquals("1 2", sql.run(find, "+red +mug"));
    assertEquals("2", sql.run(find, "\"red mug\""));
    sql.plans("using i", find, "red");
  }

  @Test
  void a_char_column_is_searched_like_text() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s CHAR(9))");
    sql.run("INSERT INTO t VALUES (1, 'red mug'), (2, 'cup')");
    sql.run("CREATE TEXT INDEX i ON t (s)");
    String find = "SELECT id FROM t WHERE MATCH(s) AGAINST(?)";
    assertEquals("1", sql.run(find, "mug"));
    sql.plans("using i", find, "mug");
  }

  @ParameterizedTest
  @ValueSource(strings = {"standard", "english", "ngram", "cjk"})
  @Tag("slow")
  void ranked_searches_equal_a_full_sort(String analyzer) {
    Random random = new Random(1);
    List<String> words =
        List.of("red", "mugs", "mug", "the", "table", "tab", "東京", "京", "robot", "a1");
    Supplier<String> word = () -> words.get(random.nextInt(1 + random.nextInt(words.size())));
    create(
        analyzer,
        Stream.generate(
                () ->
                    Stream.generate(word)
                        .limit(random.nextInt(12))
                        .collect(Collectors.joining(" ")))
            .limit(300)
            .toArray(String[]::new));
    sql.optimize("i");
    sql.run("BEGIN");
    sql.run("UPDATE t SET s = s || ' robot' WHERE id % 7 = 0");
    sql.run("DELETE FROM t WHERE id % 11 = 0");
    String ranked =
        "SELECT id FROM t WHERE id % 3 > 0 AND MATCH(s) AGAINST(?1) ORDER BY MATCH(s) AGAINST(?1)"
            + " DESC, id DESC LIMIT 5 OFFSET 2";
    sql.plans("ranked by i", ranked, "red");
    List<String> forms = List.of("#", "# # #", "+# #", "# -#", "\"# #\" #", "#* #");
    for (int i = 0; i < 60; i++) {
      String query =
          Pattern.compile("#").matcher(forms.get(i % forms.size())).replaceAll(_ -> word.get());
      assertEquals(
          sql.run(ranked.replace(") ORDER BY", ") > 0 ORDER BY 0 +"), query),
          sql.run(ranked, query),
          query);
    }
  }

  @Test
  void scores_do_not_change_when_rows_are_indexed() {
    create("standard", "red mug", "red red box on a shelf", "cup");
    String scores = "SELECT MATCH(s) AGAINST('red mug') FROM t";
    String recent = sql.run(scores);
    sql.optimize("i");
    assertEquals(recent, sql.run(scores));
  }

  @Test
  void bad_input_is_rejected() {
    create("standard", "red");
    sql.rejects("one of standard, english", "CREATE TEXT INDEX ON t (s) WITH (analyzer = klingon)");
    sql.rejects("no option", "CREATE TEXT INDEX ON t (s) WITH (metric = l2)");
    sql.rejects("needs text columns", "CREATE TEXT INDEX ON t (id)");
    sql.rejects("at most 500 terms", FIND, "a ".repeat(501));
    sql.rejects("expected MATCH", "SELECT MATCH(s) FROM t");
    sql.rejects("no text or vector index", "SELECT optimize_index('t_pkey')");
    sql.rejects("at least 1", "SELECT rrf(0)");
    assertEquals(
        "",
        sql.run(
            FIND,
            IntStream.range(0, 500).mapToObj(i -> "w" + i + "*").collect(Collectors.joining(" "))));
  }
}
