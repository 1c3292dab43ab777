package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.textsearch.TsQuery;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Properties of full-text search and trigrams on random input. The scripts hold fixed cases.
class TextSearchTest {
  private final Random random = new Random(3);
  private final Database database = Database.inMemory();
  private final Session session = database.session();

  @AfterEach
  void close() {
    session.close();
    database.close();
  }

  private List<List<Object>> rows(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList();
    }
  }

  private String text(int most, String pieces) {
    String[] all = pieces.split("¦", -1);
    return random
        .ints(random.nextInt(most + 1), 0, all.length)
        .mapToObj(i -> all[i])
        .collect(Collectors.joining());
  }

  private String query(int depth) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return List.of("ice", "icy", "ic:*", "silt", "clay:A", "sand", "the").get(random.nextInt(7));
    }
    String operator = List.of("&", "|", "<->", "<2>", "& !", "| !", "<-> !").get(random.nextInt(7));
    return "(" + query(depth - 1) + operator + query(depth - 1) + ")";
  }

  @Test
  @Tag("slow")
  void indexes_find_the_rows_of_a_scan() {
    rows("CREATE TABLE plain (id INT PRIMARY KEY, body TEXT)");
    for (int i = 0; i < 100; i++) {
      rows("INSERT INTO plain VALUES (?, ?)", i, text(7, "ice ¦icy ¦Silt ¦clay¦SÄND ¦the ¦-¦%"));
    }
    rows("CREATE TABLE indexed AS TABLE plain");
    rows("CREATE INDEX ON indexed USING gin (to_tsvector('english', body))");
    rows("CREATE INDEX ON indexed USING gist (body gist_trgm_ops)");
    for (int i = 0; i < 40; i++) {
      compare("to_tsvector('english', body) @@ to_tsquery('english', ?)", query(3));
      String pattern = text(5, "%¦%¦%¦_¦ice¦lay¦sänd¦Silt¦ ¦\\%¦-");
      compare("body LIKE ?", pattern);
      compare("body ILIKE ?", pattern);
      for (String kind : List.of("", "word_", "strict_word_")) {
        rows("SET pg_trgm." + kind + "similarity_threshold = " + random.nextInt(11) / 10.0);
      }
      for (String condition : List.of("body % ?", "? <% body", "body %>> ?", "body = ?")) {
        compare(condition, text(3, "ice ¦icey¦silt ¦clays¦sänd ¦-"));
      }
    }
    assertEquals(List.of(), database.verify().problems());
  }

  private void compare(String condition, String operand) {
    String sql = "SELECT id FROM indexed WHERE " + condition + " ORDER BY id";
    assertTrue(rows("EXPLAIN " + sql, operand).toString().contains("_idx"), condition);
    assertEquals(
        rows(sql.replace("indexed", "plain"), operand), rows(sql, operand), condition + operand);
  }

  @Test
  void values_survive_their_text_and_binary_forms_and_other_input_is_rejected() {
    fuzz("tsvector", "a¦bé¦ ¦ ¦:1¦:20A¦,3c¦'¦\\¦:");
    fuzz("tsquery", "a¦a¦bé¦ ¦&b¦|c¦<->d¦<3>e¦!¦(¦)¦:*¦:AB¦'¦\\¦<");
    fuzz("sparsevec", "{¦{1:2¦{3:-1¦,2:0.5¦,¦:¦}/3¦}/3¦9");
    fuzz("halfvec", "[¦[1¦[-0.1¦,2e3¦,¦]¦]¦9");
  }

  private void fuzz(String name, String pieces) {
    SqlType type = SqlType.named(name, List.of());
    DataType form = type.definition();
    for (int i = 0; i < 2000; i++) {
      Object value;
      try {
        value = Casts.convert(text(5, pieces), type);
      } catch (SqlException _) {
        continue;
      }
      byte[] stored = form.toBytes(value);
      byte[] sent = form.send(value, type, TypeContext.DEFAULT);
      assertEquals(value, Casts.convert(value.toString(), type));
      assertEquals(value, form.fromBytes(stored, 0, stored.length));
      assertEquals(value, form.receive(ByteBuffer.wrap(sent), TypeContext.DEFAULT));
      sent[random.nextInt(sent.length)] = (byte) random.nextInt();
      try {
        value = form.receive(ByteBuffer.wrap(sent), TypeContext.DEFAULT);
      } catch (SqlException | IllegalArgumentException | BufferUnderflowException _) {
        continue;
      }
      assertEquals(value, Casts.convert(value.toString(), type));
    }
  }

  @Test
  void any_text_can_be_searched_and_highlighted() {
    String pieces = "ice¦é¦𝒳¦7¦e¦.¦-¦_¦@¦/¦:¦~¦ ¦ ¦<¦>¦&¦;¦\"¦'¦\\¦org¦ or ¦<!--¦\u0301";
    for (int i = 0; i < 500; i++) {
      String text = text(20, pieces);
      assertEquals(
          List.of(List.of(text, true)),
          rows(
              """
              SELECT ts_headline($1, websearch_to_tsquery($2), 'HighlightAll=on, StartSel="", StopSel=""'),
                ts_headline($1, plainto_tsquery($2), 'MaxFragments=2, MinWords=1, MaxWords=2') IS NOT NULL
                AND (to_tsvector($1) @@ phraseto_tsquery($1) OR length(to_tsvector($1)) = 0)
              """,
              text,
              text(6, pieces)));
    }
  }

  @Test
  void large_queries_work_up_to_their_limit() {
    String deep = "repeat('a <-> ', " + TsQuery.DEPTH_MAX + ") || 'a'";
    assertEquals(
        List.of(List.of(false, 0.0, "<b>a</b>", true)),
        rows(
            "SELECT v @@ q, ts_rank_cd(v, q), ts_headline('simple', 'a', q), q::text::tsquery ="
                + " ts_rewrite(q, 'b', 'c') FROM to_tsvector('simple', 'a a') v,"
                + " to_tsquery('simple', "
                + deep
                + ") q"));
    for (String tooLarge :
        List.of(deep + " || '<-> a'", "repeat('(', 200000)", "repeat('!', 5000) || 'a'")) {
      assertEquals(
          SqlState.STATEMENT_TOO_COMPLEX,
          assertThrows(SqlException.class, () -> rows("SELECT (" + tooLarge + ")::tsquery"))
              .state());
    }
  }
}
