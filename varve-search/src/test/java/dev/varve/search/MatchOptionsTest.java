package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where a call's analyzer comes from, and the options of a call.
final class MatchOptionsTest {
  private final Sql sql = new Sql();

  @BeforeEach
  void create() {
    for (String table : List.of("a", "b")) {
      sql.run("CREATE TABLE " + table + " (id INT PRIMARY KEY, s TEXT, plain TEXT, j JSONB)");
      sql.run("CREATE TEXT INDEX %1$s_s ON %1$s (s) WITH (analyzer = english)".formatted(table));
      sql.run("INSERT INTO " + table + " VALUES (1, 'two mugs', 'mugs'), (2, 'a door', 'door')");
    }
  }

  @AfterEach
  void close() {
    sql.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          (SELECT id, s FROM a UNION ALL SELECT id, s FROM b) x | s | 1 1
          (SELECT id, s FROM a UNION SELECT id, s FROM b) x | s | 1
          (SELECT id, s FROM a INTERSECT SELECT id, s FROM b) x | s | 1
          (SELECT id, string_agg(s, ' ') AS s FROM a GROUP BY id) x | s | 1
          (SELECT id, unnest(string_to_array(s, ' ')) AS s FROM a) x | s | 1
          (SELECT id, s FROM a GROUP BY ROLLUP (id, s)) x | s | 1
          (WITH w AS (SELECT * FROM a) SELECT q.* FROM w JOIN w q USING (id)) x | s | 1
          (WITH RECURSIVE w AS (SELECT id, s FROM a UNION SELECT * FROM w) SELECT * FROM w) x | s | 1
          a, unnest(string_to_array(s, ' ')) word | word | 1
          a FULL JOIN (SELECT s FROM b) y USING (s) | s | 1
          a | coalesce(s, '') | 1
          a | concat(upper(s), ' ', id) | 1
          a | CASE WHEN plain <> '' THEN s END | 1
          a | (SELECT s FROM b WHERE b.id = a.id) | 1
          """)
  void an_analyzer_follows_its_column(String from, String text, String ids) {
    assertEquals(
        ids, sql.run("SELECT id FROM %s WHERE MATCH(%s) AGAINST('mug')".formatted(from, text)));
  }

  @Test
  void an_index_serves_unions_and_defaults() {
    sql.plans(
        "using b_s",
        "SELECT id FROM (SELECT * FROM a UNION ALL SELECT * FROM b) x WHERE MATCH(s)"
            + " AGAINST('mug')");
    sql.plans("using a_s", "SELECT id FROM a WHERE MATCH(coalesce(s, '')) AGAINST('mug')");
  }

  @Test
  void columns_with_different_analyzers_need_one_in_the_call() {
    String both = "SELECT id FROM a WHERE MATCH(s, plain) AGAINST('mug'%s)";
    sql.rejects("differ in their analyzers", both.formatted(""));
    assertEquals("1", sql.run(both.formatted(" WITH (analyzer = 'english')")));
    assertEquals("", sql.run(both.formatted(" WITH (analyzer = 'standard')")));
    assertEquals(
        "", sql.run("SELECT id FROM a WHERE MATCH(s) AGAINST('mug' WITH (analyzer = standard))"));
  }

  @Test
  void an_index_on_columns_with_different_analyzers_serves_its_own() {
    String both = "SELECT id FROM a WHERE MATCH(s, plain) AGAINST('oo')";
    sql.run("CREATE TEXT INDEX pair ON a (s, plain) WITH (analyzer = ngram)");
    assertEquals("2", sql.run(both));
    sql.run("DROP INDEX pair");
    sql.rejects("differ in their analyzers", both);
  }

  @Test
  void a_column_keeps_its_analyzer_without_its_index() {
    String find = "SELECT id FROM a WHERE MATCH(s) AGAINST('mug')";
    sql.run("DROP INDEX a_s");
    assertEquals("1", sql.run(find));
    assertTrue(sql.run("SHOW CREATE TABLE a").contains("SET (analyzer='english')"));
    sql.run("CREATE TEXT INDEX again ON a (s)");
    sql.plans("using again", find);
    sql.run("CREATE TEXT INDEX second ON a (s) WITH (analyzer = standard)");
    assertEquals("1", sql.run(find));
    sql.run("DROP INDEX second, again");
    sql.run("CREATE TEXT INDEX other ON a (s) WITH (analyzer = standard)");
    assertEquals("", sql.run(find));
    sql.run("ALTER TABLE a ALTER s SET (analyzer = english)");
    assertEquals("1", sql.run(find));
    assertEquals(
        "{analyzer='english'}",
        sql.run(
            "SELECT attoptions::text FROM pg_attribute WHERE attrelid = 'a'::regclass AND attname ="
                + " 's'"));
    sql.run("ALTER TABLE a ALTER s RESET (analyzer)");
    assertEquals("", sql.run(find));
  }

  @Test
  void natural_language_has_no_operators_and_no_limit() {
    String find =
        "SELECT id FROM a WHERE MATCH(s) AGAINST(? IN NATURAL LANGUAGE MODE) ORDER BY id + 0";
    assertEquals("1 2", sql.run(find, "+nothing -mug \"door"));
    assertEquals("", sql.run(find, "mu*"));
    sql.optimize("a_s");
    String many =
        IntStream.range(0, 4000).mapToObj(i -> "word" + i).collect(Collectors.joining(" "));
    assertEquals("2", sql.run(find, many + " doors"));
    assertEquals(
        "2",
        sql.run(
            "SELECT id FROM a ORDER BY MATCH(s) AGAINST(? IN NATURAL LANGUAGE MODE) DESC LIMIT 1",
            many + " doors"));
    assertEquals(
        "", sql.run("SELECT id FROM a WHERE MATCH(s) AGAINST('-mug door -door' IN BOOLEAN MODE)"));
  }

  @Test
  void typos_match_but_rank_below_the_word() {
    sql.run("INSERT INTO a VALUES (3, 'a doro'), (4, 'the refrigerator 1234'), (5, 'a door')");
    String find =
        "SELECT id FROM a WHERE MATCH(s) AGAINST(?1 WITH (typos)) ORDER BY MATCH(s) AGAINST(?1 WITH"
            + " (typos)) DESC, id LIMIT 5";
    for (int pass = 0; pass < 2; pass++) {
      assertEquals("2 5 3", sql.run(find, "door"));
      assertEquals("4", sql.run(find, "+refirgerator"));
      assertEquals("", sql.run(find, "1235 \"refirgerator\""));
      assertEquals("3", sql.run(find, "door -door"));
      sql.optimize("a_s");
    }
  }

  @Test
  void a_weight_counts_a_column_several_times() {
    sql.run("CREATE TABLE w (id INT PRIMARY KEY, title TEXT, body TEXT)");
    sql.run("INSERT INTO w VALUES (1, 'door', 'mug mug'), (2, 'mug', 'door door')");
    sql.run("CREATE TEXT INDEX ON w (title, body) WITH (weights = '3, 1')");
    for (String order :
        List.of("MATCH(title, body)", "MATCH(body, title)", "0 + MATCH(body, title)")) {
      assertEquals(
          "2 1", sql.run("SELECT id FROM w ORDER BY " + order + " AGAINST('mug') DESC LIMIT 2"));
    }
    sql.verify();
  }

  @Test
  void json_values_and_fields_are_searched() {
    sql.run(
        "UPDATE a SET j = ?::jsonb WHERE id = 1",
        "{\"tags\": [\"red\", \"mug\"], \"n\": 42, \"title\": \"blue cups\"}");
    String whole = "SELECT id FROM a WHERE MATCH(j) AGAINST(?)";
    String field =
        "SELECT id FROM a WHERE MATCH(j ->> 'title') AGAINST(?1) ORDER BY MATCH(j ->> 'title')"
            + " AGAINST(?1) DESC LIMIT 3";
    for (int pass = 0; pass < 2; pass++) {
      assertEquals("1", sql.run(whole, "+red +42 +\"blue cups\""));
      assertEquals("", sql.run(whole, "tags \"red mug\""));
      assertEquals("1", sql.run(field, "cups"));
      assertEquals("", sql.run(field, "red"));
      sql.run("CREATE TEXT INDEX IF NOT EXISTS whole ON a (j)");
      sql.run("CREATE TEXT INDEX IF NOT EXISTS field ON a ((j ->> 'title'))");
    }
    sql.plans("using whole", whole, "red");
    sql.plans("ranked by field", field, "red");
    sql.run("UPDATE a SET j = '{\"title\": \"red\"}'");
    assertEquals("1 2", sql.run(field, "red"));
    sql.verify();
  }

  @Test
  void highlights_mark_what_matches() {
    sql.run(
        "UPDATE a SET s = 'One red Mug, and far from it by the door two blue mugs stand on a"
            + " shelf.'");
    String mark = "SELECT HIGHLIGHT(s) AGAINST(?%s) FROM a LIMIT 1";
    assertEquals(
        "One <b>red Mug</b>, and far from it by the door two blue mugs stand on a <b>shelf</b>.",
        sql.run(mark.formatted(""), "\"red mugs\" she* -door"));
    assertEquals(
        "…two [blue] [mugs] stand…",
        sql.run(
            mark.formatted(" WITH (max_words = 4, start_sel = '[', stop_sel = ']', typos)"),
            "bleu mug"));
    assertEquals("One red…", sql.run(mark.formatted(" WITH (max_words = 2)"), "cup"));
    assertEquals("null", sql.run(mark.formatted(""), (Object) null));
    sql.run(
        "CREATE VIEW marked AS SELECT HIGHLIGHT(plain) AGAINST('door' IN NATURAL LANGUAGE MODE)"
            + " FROM a");
    assertEquals("mugs <b>door</b>", sql.run("SELECT * FROM marked"));
    assertTrue(sql.run("SELECT pg_get_viewdef('marked')").contains("IN NATURAL LANGUAGE MODE"));
    sql.run("CREATE FUNCTION highlight(t TEXT) RETURNS TEXT LANGUAGE sql RETURN t || '!'");
    assertEquals("a!", sql.run("SELECT highlight('a')"));
  }

  @Test
  void bad_options_are_rejected() {
    String find = "SELECT MATCH(s) AGAINST('x' %s) FROM a";
    sql.rejects("no option \"max_words\"", find.formatted("WITH (max_words = 1)"));
    sql.rejects("given twice", find.formatted("WITH (typos, typos)"));
    sql.rejects("boolean", find.formatted("WITH (typos = 'perhaps')"));
    sql.rejects("one of standard", find.formatted("WITH (analyzer = klingon)"));
    sql.rejects("cannot tolerate typos", find.formatted("WITH (analyzer = ngram, typos)"));
    sql.rejects("whole number", "SELECT HIGHLIGHT(s) AGAINST('x' WITH (max_words = -1)) FROM a");
    sql.rejects("one of standard", "ALTER TABLE a ALTER s SET (analyzer = klingon)");
    sql.rejects("text or JSON column", "ALTER TABLE a ALTER id SET (analyzer = english)");
    sql.rejects("each of the 1 columns", "CREATE TEXT INDEX ON a (s) WITH (weights = '1, 2')");
    sql.rejects("from 1 to 10", "CREATE TEXT INDEX ON a (s) WITH (weights = '0.5')");
    sql.rejects("cannot be partial", "CREATE TEXT INDEX ON a (s) WHERE id > 1");
  }
}
