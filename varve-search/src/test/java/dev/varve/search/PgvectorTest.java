package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// pgvector's index methods, operator classes and settings.
class PgvectorTest {
  private final Random random = new Random(5);
  private final Sql sql = new Sql();

  @AfterEach
  void close() {
    sql.close();
  }

  private void load(int rows, int dimensions, IntFunction<float[]> vector) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, owner INT, v VECTOR(" + dimensions + "))");
    sql.load(
        "INSERT INTO t VALUES (?, ?, ?)", rows, i -> new Object[] {i, i % 50, vector.apply(i)});
  }

  @Test
  void an_index_calls_the_functions_of_its_own_database() {
    sql.run("CREATE DATABASE shop");
    sql.run("USE shop");
    sql.run("CREATE FUNCTION f(int) RETURNS vector IMMUTABLE RETURN ARRAY[$1, 1]::vector");
    sql.run("CREATE TABLE t AS SELECT generate_series(1, 20) id");
    sql.run("CREATE INDEX i ON t USING hnsw ((f(id)::vector(2)) vector_l2_ops)");
    sql.run("INSERT INTO t VALUES (30)");
    var _ = sql.optimize("i");
    assertEquals("30", sql.run("SELECT id FROM t ORDER BY f(id)::vector(2) <-> '[31,1]' LIMIT 1"));
    assertEquals(List.of(), sql.database().verify().problems());
  }

  /// Returns the share of the exact query's distances that the index finds.
  private double recall(String from, String distance, Supplier<Object> target) {
    String query = "SELECT " + distance + " AS d FROM " + from + " ORDER BY d LIMIT 10";
    sql.plans("ranked by i", query, target.get());
    int hits = 0;
    for (int i = 0; i < 5; i++) {
      Object value = target.get();
      List<Object> exact =
          new ArrayList<>(sql.rows(query.replace(distance, "0 + (" + distance + ")"), value));
      assertEquals(10, exact.size());
      for (Object found : sql.rows(query, value)) {
        hits += exact.remove(found) ? 1 : 0;
      }
    }
    return hits / 50.0;
  }

  private void assertRecall(String from, String distance, Supplier<Object> target) {
    double recall = recall(from, distance, target);
    assertTrue(recall >= 0.95, from + " " + distance + ": " + recall);
  }

  @ParameterizedTest
  @CsvSource({
    "hnsw, v, vector_l1_ops, <+> ?",
    "ivfflat, v, vector_cosine_ops, <=> ?",
    "hnsw, (v::halfvec(32)), halfvec_ip_ops, <#> ?::vector::halfvec",
    "hnsw, (v::sparsevec(32)), sparsevec_l2_ops, <-> ?::vector::sparsevec",
    "hnsw, (binary_quantize(v)::bit(32)), bit_hamming_ops, <~> binary_quantize(?::vector)",
    "hnsw, (binary_quantize(v)::bit(32)), bit_jaccard_ops, <%> binary_quantize(?::vector)"
  })
  @Tag("slow")
  void operator_classes_rank_stored_and_changed_rows(
      String method, String key, String name, String distance) {
    load(
        method.equals("hnsw") && name.matches(".*(l1|hamming).*") ? 800 : 200,
        32,
        _ -> Datasets.gaussian(random, 32));
    String options = method.equals("hnsw") ? " WITH (ef_construction='32')" : "";
    sql.run("CREATE INDEX i ON t USING " + method + " (" + key + " " + name + ")" + options);
    sql.run("UPDATE t SET v = (SELECT v FROM t o WHERE o.id = t.id + 1) * v WHERE owner = 3");
    sql.run("DELETE FROM t WHERE owner = 4");
    assertRecall("t", key + " " + distance, () -> Datasets.gaussian(random, 32));
    assertTrue(
        sql.run("SELECT pg_get_indexdef('i'::regclass)")
            .matches(".* USING " + method + " .*" + name + "\\).*"));
    sql.verify();
  }

  private String sparse() {
    return random
        .ints(0, 40)
        .distinct()
        .limit(12)
        .mapToObj(i -> (1 + i * 20_000_000) + ":" + random.nextFloat())
        .collect(Collectors.joining(",", "{", "}/1000000000"));
  }

  @ParameterizedTest
  @CsvSource({"l2, <->", "ip, <#>", "cosine, <=>", "l1, <+>"})
  @Tag("slow")
  void long_sparse_vectors_are_indexed_by_their_elements(String metric, String operator) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, v SPARSEVEC(1000000000))");
    sql.load(
        "INSERT INTO t VALUES (?, ?)",
        metric.equals("ip") ? 700 : 100,
        i -> new Object[] {i, sparse()});
    sql.run(
        "CREATE INDEX i ON t USING hnsw (v sparsevec_"
            + metric
            + "_ops) WITH (ef_construction = 40)");
    assertRecall("t", "v " + operator + " ?", this::sparse);
    sql.rejects(
        "at most 1000 non-zero",
        "INSERT INTO t SELECT -1, '{' || string_agg(i || ':1', ',') || '}/1000000000' FROM"
            + " generate_series(1, 1001) i");
  }

  @Test
  void a_partial_index_serves_only_its_rows() {
    load(600, 8, _ -> Datasets.gaussian(random, 8));
    sql.run("ALTER TABLE t ALTER v TYPE vector");
    sql.run("INSERT INTO t VALUES (-1, 99, '[1,2]')");
    sql.run("CREATE INDEX i ON t USING hnsw ((v::vector(8)) vector_l2_ops) WHERE owner < 40");
    sql.run("UPDATE t SET owner = 49 - owner WHERE id BETWEEN 0 AND 99");
    assertRecall("t WHERE owner < 40", "v::vector(8) <-> ?", () -> Datasets.gaussian(random, 8));
    assertFalse(
        sql.run(
                "EXPLAIN SELECT id FROM t WHERE owner < 45 ORDER BY v::vector(8) <-> ? LIMIT 1",
                new float[8])
            .contains("ranked"));
    sql.rejects("expected 8 dimensions", "UPDATE t SET owner = 1 WHERE id = -1");
    sql.verify();
    sql.run("REINDEX INDEX i");
    sql.optimize("i");
    sql.verify();
  }

  @Test
  void joins_and_subqueries_use_the_index() {
    load(600, 8, _ -> Datasets.gaussian(random, 8));
    sql.run("CREATE INDEX i ON t USING hnsw (v vector_l2_ops) WITH (ef_construction = 40)");
    sql.run("CREATE TABLE owner (id INT PRIMARY KEY, active BOOL)");
    sql.run("INSERT INTO owner SELECT i, i % 3 = 0 FROM generate_series(0, 39) i");
    sql.run("CREATE TABLE label AS SELECT i % 20 AS owner FROM generate_series(1, 50) i");
    sql.run("CREATE VIEW active AS SELECT t.v FROM owner o JOIN t ON t.owner = o.id WHERE active");
    Supplier<Object> target = () -> Datasets.gaussian(random, 8);
    for (String from :
        List.of(
            "t JOIN owner o ON o.id = t.owner",
            "owner o, t WHERE o.id = t.owner AND active AND t.id > 100",
            "t LEFT JOIN owner o ON o.id = t.owner AND t.id > 300",
            "t LEFT JOIN owner o ON o.id = t.owner WHERE o.id IS NULL",
            "t JOIN label USING (owner) JOIN owner o ON o.id = label.owner",
            "t, LATERAL (SELECT 1 FROM label WHERE label.owner = t.owner LIMIT 2) l",
            "t WHERE EXISTS (SELECT 1 FROM owner o WHERE o.id = t.owner AND active)",
            "active")) {
      assertRecall(from, "v <-> ?", target);
    }
    assertRecall("t, (SELECT ?::vector AS q) p", "v <-> q", target);
    assertRecall("t", "v <-> (SELECT v FROM t WHERE id = ?)", () -> random.nextInt(600));
    String lateral =
        "SELECT n.id FROM t q, LATERAL (SELECT id FROM t ORDER BY v <-> q.v LIMIT 1) n WHERE q.id <"
            + " 4 ORDER BY q.id";
    sql.plans("ranked by i", lateral);
    assertEquals("0 1 2 3", sql.run(lateral));
    assertFalse(
        sql.run(
                "EXPLAIN SELECT 1 FROM owner o LEFT JOIN t ON o.id = t.id ORDER BY v <-> ? LIMIT 1",
                new float[8])
            .contains("ranked"));
  }

  @ParameterizedTest
  @CsvSource({"none, true", "int8, false"})
  @Tag("slow")
  void repeated_vectors_cost_no_recall(String quantization, boolean all) {
    List<float[]> distinct =
        Stream.generate(() -> Datasets.gaussian(random, 16)).limit(2000).toList();
    load(2000, 16, i -> all ? distinct.get(i % 200) : i < 400 ? new float[16] : distinct.get(i));
    sql.run(
        "CREATE VECTOR INDEX i ON t (v) WITH (ef_construction = 40, quantization = "
            + quantization
            + ")");
    double recall = recall("t", "v <-> ?", () -> Datasets.gaussian(random, 16));
    assertTrue(recall >= 0.98, "recall " + recall);
  }

  @Test
  @Tag("soak")
  void merges_keep_the_rows_among_a_repeated_placeholder_reachable() {
    load(0, 16, _ -> new float[0]);
    sql.run("CREATE INDEX i ON t USING hnsw (v vector_cosine_ops) WITH (ef_construction = 40)");
    float[] placeholder = Datasets.gaussian(random, 16);
    for (int first = 0; first < 3000; first += 1000) {
      int offset = first;
      sql.load(
          "INSERT INTO t VALUES (?, 0, ?)",
          1000,
          i ->
              new Object[] {offset + i, i % 10 == 9 ? Datasets.gaussian(random, 16) : placeholder});
      sql.optimize("i");
    }
    assertRecall("t", "v <=> ?", () -> Datasets.gaussian(random, 16));
  }

  @Test
  void settings_trade_recall_for_work() {
    load(2000, 48, _ -> Datasets.gaussian(random, 48));
    Supplier<Object> target = () -> Datasets.gaussian(random, 48);
    sql.run("CREATE INDEX i ON t USING hnsw (v vector_l2_ops) WITH (m = 4, ef_construction = 16)");
    sql.run("SET hnsw.ef_search = 1");
    double narrow = recall("t", "v <-> ?", target);
    sql.run("SET hnsw.ef_search = 1000");
    assertTrue(narrow < 0.7 && recall("t", "v <-> ?", target) > 0.9, "recall " + narrow);
    sql.run("DROP INDEX i");
    sql.run("DELETE FROM t WHERE id >= 300");
    sql.run("CREATE INDEX i ON t USING ivfflat (v) WITH (lists = 7)");
    sql.run("SET ivfflat.probes = 7");
    assertEquals(1, recall("t", "v <-> ?", target));
  }

  @Test
  void invalid_definitions_are_rejected() {
    sql.run("CREATE TABLE t (v VECTOR(3), free VECTOR, b BIT(3))");
    sql.rejects("does not accept", "CREATE INDEX ON t USING hnsw (v halfvec_l2_ops)");
    sql.rejects("does not exist", "CREATE INDEX ON t USING hnsw (v vector_l3_ops)");
    sql.rejects("fixed number", "CREATE INDEX ON t USING hnsw (free vector_l2_ops)");
    sql.rejects("fixed number", "CREATE INDEX ON t USING hnsw (b)");
    sql.rejects("no option", "CREATE INDEX ON t USING hnsw (v vector_l2_ops) WITH (lists = 1)");
    sql.rejects("lists must be", "CREATE INDEX ON t USING ivfflat (v) WITH (lists = 0)");
    sql.rejects(
        "quantization",
        "CREATE INDEX ON t USING hnsw (v vector_l1_ops) WITH (quantization = int8)");
  }
}
