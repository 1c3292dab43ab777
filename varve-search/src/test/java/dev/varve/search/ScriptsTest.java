package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.type.textsearch.Language;
import dev.varve.testing.Samples;
import java.text.Normalizer;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the analyzers find in each script, with and without an index.
final class ScriptsTest {
  private final Sql sql = new Sql();

  @AfterEach
  void close() {
    sql.close();
  }

  /// Checks a scan, recent rows and indexed rows, with the text in both normal forms.
  private void expect(boolean found, String analyzer, String text, String query) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT)");
    sql.run("ALTER TABLE t ALTER s SET (analyzer = " + analyzer + ")");
    sql.run("INSERT INTO t VALUES (1, ?1), (2, normalize(?1, NFD))", text);
    for (String step :
        List.of("SELECT 1", "CREATE TEXT INDEX i ON t (s)", "UPDATE t SET s = s || ' '")) {
      sql.run(step);
      for (Normalizer.Form form : List.of(Normalizer.Form.NFC, Normalizer.Form.NFD)) {
        assertEquals(
            found ? "1 2" : "",
            sql.run(
                "SELECT id FROM t WHERE MATCH(s) AGAINST(?) ORDER BY id + 0",
                Normalizer.normalize(query, form)),
            step + ", " + form);
      }
    }
    sql.plans("using i", "SELECT id FROM t WHERE MATCH(s) AGAINST(?)", query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          standard | le café ferme | CAFE
          standard | le cafe ferme | café
          standard | sur l'étagère | etagere
          standard | sur l’étagère | l'étagère
          standard | dell'acqua | acqua
          standard | the robot's arm | robot
          standard | die Straße | STRASSE
          standard | İSTANBUL ılık | +istanbul +ilik
          standard | Việt Nam đẹp | +viet +dep
          standard | ＡＢＣ１２ ﬁle | +abc12 +file
          standard | το ποτήρι | ΠΟΤΗΡΙ
          standard | ΟΔΟΣ | οδός
          standard | зелёная кружка | ЗЕЛЕНАЯ
          standard | كِتَاب أحمد ٢٠ | +كتاب +احمد +20
          standard | کتـــاب | كتاب
          standard | שָׁלוֹם | שלום
          standard | मेरी किताब यहाँ | किताब
          standard | แมวนอนบนโต๊ะ | โต๊ะ
          standard | แมวนอนบนโต๊ะ | แมวอยู่ที่ไหน
          standard | ແມວນອນຢູ່ເທິງໂຕະ | ແມວ
          standard | ឆ្មាដេកលើតុ | ឆ្មា
          standard | 서울에서 만나요 | 서울
          standard | iPhone을 샀다 | iphone
          standard | 赤いマグカップ | ﾏｸﾞ
          standard | 我的猫 | 猫在哪里
          standard | the freezer is at -20 | freezer -20
          standard | git push --force | push --force
          english | two cafés | cafe
          ngram | un café noir | CAFÉ
          cjk | がぎ café | +がぎ +cafe
          french | les étagères | l'etagere
          french | ils ont mangé | manger
          german | die Häuser | Haus
          spanish | una canción | canciones
          spanish | una cancion | canción
          russian | зелёные кружки | кружка
          greek | τα ποτήρια | ποτήρι
          arabic | الكتاب | كتاب
          turkish | kitapları | kitap
          finnish | pöydällä | poydalla
          """)
  void finds(String analyzer, String text, String query) {
    expect(true, analyzer, text, query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          standard | мой дом | мои
          standard | काम | कम
          standard | แม่ของฉัน | แมว
          standard | 京都 | 東京
          standard | カップ | コップ
          standard | red mug | mug -red
          french | le chat | le
          """)
  void keeps_apart(String analyzer, String text, String query) {
    expect(false, analyzer, text, query);
  }

  @Test
  void every_language_of_tsvector_is_an_analyzer() {
    for (Language language : Language.ALL.subList(1, Language.ALL.size())) {
      assertEquals(
          "true",
          sql.run(
              "SELECT MATCH('Robotté 7') AGAINST('+robotte +7' WITH (analyzer = %s)) > 0"
                  .formatted(language.name())),
          language.name());
    }
  }

  /// Any text can be stored, searched for and highlighted, and an index finds what a scan finds.
  @ParameterizedTest
  @ValueSource(strings = {"standard", "english", "french", "ngram", "cjk"})
  @Tag("slow")
  void random_texts_and_queries(String analyzer) {
    int[] alphabet =
        "aabbéE1 \"+-*'’~.ßΣςёйкิแมำ가\u1100\u1161東京のカｶﾞー\u0301\u200d\u0640ك\u001e😀𠀀ﷺİ"
            .codePoints()
            .toArray();
    Random random = new Random(Samples.seed());
    IntFunction<String> text =
        most ->
            random
                .ints(random.nextInt(most), 0, alphabet.length)
                .mapToObj(i -> Character.toString(alphabet[i]))
                .collect(Collectors.joining());
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, o INT, s TEXT)");
    sql.load("INSERT INTO t VALUES (?, ?, ?)", 50, i -> new Object[] {i, i % 2, text.apply(40)});
    sql.run("CREATE TEXT INDEX i ON t (s) WITH (tenant = o, analyzer = " + analyzer + ")");
    sql.run("UPDATE t SET s = s || 'ab' WHERE id % 5 = 0");
    List<String> modes =
        List.of("", " IN NATURAL LANGUAGE MODE", analyzer.equals("ngram") ? "" : " WITH (typos)");
    for (int i = 0; i < 90; i++) {
      String query = text.apply(9);
      String against = "AGAINST(?1" + modes.get(i % 3) + ")";
      assertEquals(
          sql.run("SELECT id FROM t WHERE MATCH(s || '') " + against, query),
          sql.run("SELECT id FROM t WHERE MATCH(s) " + against + " ORDER BY id + 0", query),
          query);
      String best =
          "SELECT round(MATCH(s) %1$s::numeric, 4) FROM t WHERE o = 1 ORDER BY %2$s MATCH(s) %1$s"
              + " DESC LIMIT 5";
      assertEquals(
          sql.run(best.formatted(against, "0 +"), query),
          sql.run(best.formatted(against, ""), query),
          query);
      assertEquals(
          "0",
          sql.run(
              "SELECT count(*) FROM t WHERE MATCH(s) %1$s AND HIGHLIGHT(s) %1$s NOT LIKE '%%<b>%%'"
                  .formatted(against),
              query),
          query);
      sql.run("SELECT HIGHLIGHT(s) AGAINST(? WITH (max_words = 2)) FROM t", query);
    }
    sql.verify();
  }
}
