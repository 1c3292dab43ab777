package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Advice;
import dev.varve.kv.Store;
import dev.varve.search.extension.SimdAdvice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nearest-neighbour queries, compared with exact sorts.
class VectorTest {
  private final Sql sql = new Sql();
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    sql.close();
  }

  private void create(int rows, int dimensions, String options) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, tag INT, v VECTOR(" + dimensions + "))");
    sql.load(
        "INSERT INTO t VALUES (?, ?, ?)",
        rows,
        i -> new Object[] {i, i % 100, Datasets.gaussian(random, dimensions)});
    sql.run("CREATE VECTOR INDEX i ON t (v) WITH (" + options + ")");
  }

  @ParameterizedTest
  @CsvSource({
    "l2, <->, none",
    "cosine, <=>, none",
    "dot, <#>, none",
    "l2, <->, int8",
    "cosine, <=>, int8",
    "dot, <#>, int8"
  })
  @Tag("slow")
  void filters_leave_k_rows(String metric, String operator, String quantization) {
    create(
        1500, 8, "ef_construction = 40, metric = " + metric + ", quantization = " + quantization);
    sql.run("CREATE INDEX tags ON t (tag)");
    for (String filter :
        List.of(
            "true",
            "tag < 30",
            "tag = 1",
            "id % 10 = 0",
            "id % 400 = 0",
            "id IN (SELECT id FROM t WHERE tag > 50)")) {
      String query =
          "SELECT id FROM t WHERE " + filter + " ORDER BY (v " + operator + " ?) LIMIT ?";
      sql.plans("ranked by i", query, new float[8], 10);
      double recall = 0;
      for (int i = 0; i < 10; i++) {
        float[] target = Datasets.gaussian(random, 8);
        List<Long> exact = sql.ids(query.replace("ORDER BY", "ORDER BY 0 +"), target, 10);
        List<Long> found = sql.ids(query, target, 10);
        assertEquals(exact.size(), found.size(), filter);
        recall += Datasets.recall(found, exact) / 10;
      }
      assertTrue(recall >= 0.95, filter + ": " + recall);
    }
  }

  @Test
  @Tag("slow")
  void deleted_neighbours_are_replaced_and_their_space_is_freed() {
    create(1200, 256, "ef_construction = 16, ef_search = 300, quantization = none");
    long blocks = sql.stored().count(sql.keys("i", 2));
    String nearest = "SELECT id FROM t ORDER BY v <-> ? LIMIT ";
    float[] target = Datasets.gaussian(random, 256);
    List<Long> all = sql.ids(nearest + 1200, target);
    sql.run("BEGIN");
    sql.run("DELETE FROM t WHERE id IN (" + nearest + "1150)", target);
    assertEquals(
        10,
        sql.ids(nearest + 10, target).stream().filter(all.subList(1150, 1200)::contains).count());
    sql.run("COMMIT");
    for (int wait = 0;
        wait < 30_000 && sql.stored().count(sql.keys("i", 2)) >= blocks / 4;
        wait++) {
      LockSupport.parkNanos(10_000_000);
    }
    assertEquals(all.subList(1150, 1160), sql.ids(nearest + 10, target));
    assertTrue(sql.stored().count(sql.keys("i", 2)) < blocks / 4);
    sql.run("DROP TABLE t");
    assertEquals(0, sql.stored().count());
  }

  @Test
  void null_and_zero_vectors_sort_last() {
    create(0, 2, "metric = cosine");
    sql.run("INSERT INTO t (id, v) VALUES (1, NULL), (2, [0, 0]), (3, [1, 0]), (4, [0, 1])");
    sql.optimize("i");
    assertEquals("4 3 2 1", sql.run("SELECT id FROM t ORDER BY v <=> [0, 2] LIMIT 9"));
    assertEquals("1", sql.run("SELECT id FROM t ORDER BY v <=> [0, 2] NULLS FIRST LIMIT 1"));
    assertEquals("2", sql.run("SELECT id FROM t ORDER BY v <=> [0, 0], id LIMIT 1"));
    assertEquals("", sql.run("SELECT id FROM t ORDER BY v <=> [0, 2] LIMIT 0"));
    sql.verify();
  }

  @Test
  void duplicates_and_tiny_distances_do_not_hide_rows() {
    create(0, 2, "ef_construction = 16");
    sql.run(
        "INSERT INTO t SELECT i, 0, CASE WHEN i <= 1000 THEN [1, 1] ELSE [i * 1e-9, 0] END FROM"
            + " generate_series(1, 1500) g (i)");
    sql.optimize("i");
    assertEquals("1000 999", sql.run("SELECT id FROM t ORDER BY v <-> [1, 1], id DESC LIMIT 2"));
    assertEquals("1400", sql.run("SELECT id FROM t ORDER BY v <-> [1400e-9, 0] LIMIT 1"));
  }

  @Test
  void the_query_can_come_from_another_row() {
    create(50, 3072, "quantization = int8");
    String similar = "SELECT id FROM t ORDER BY v <-> (SELECT v FROM t WHERE id = 7) LIMIT 1";
    String each =
        "SELECT count(*) FROM t a WHERE id = (SELECT id FROM t b ORDER BY a.v <-> b.v LIMIT 1)";
    sql.plans("ranked by i", similar);
    sql.plans("ranked by i", each);
    assertEquals("7", sql.run(similar));
    assertEquals("50", sql.run(each));
    float[] target = Datasets.gaussian(random, 3072);
    String exact = sql.run("SELECT id FROM t ORDER BY 0 + (v <-> ?) LIMIT 5", target);
    assertEquals(
        exact, sql.run("SELECT id FROM t WHERE KNN_SEARCH(v, ?1, 5) ORDER BY v <-> ?1", target));
    assertEquals("45", sql.run("SELECT count(*) FROM t WHERE NOT KNN_SEARCH(v, ?, 5)", target));
  }

  @Test
  void a_larger_ef_search_raises_recall() {
    create(1500, 32, "m = 4, ef_construction = 16, ef_search = 1");
    float[] target = Datasets.gaussian(random, 32);
    String query = "SELECT id FROM t ORDER BY (v <-> ?) LIMIT 10";
    List<Long> exact = sql.ids(query.replace("BY", "BY 0 +"), target);
    double low = Datasets.recall(sql.ids(query, target), exact);
    sql.run("SET ef_search = 1000");
    assertTrue(Datasets.recall(sql.ids(query, target), exact) > low);
  }

  @Test
  void advice_names_the_option_that_turns_simd_off() {
    Map<String, String> jvm = new HashMap<>(Map.of("TieredStopAtLevel", "1"));
    SimdAdvice advice = new SimdAdvice(name -> jvm.getOrDefault(name, "true"));
    Store store = sql.database().store();
    assertEquals(List.of(), advice.advise(store));
    sql.run("CREATE TABLE e (v VECTOR(2))");
    sql.run("CREATE VECTOR INDEX ON e (v)");
    assertTrue(advice.advise(store).getFirst().change().contains("TieredStopAtLevel=1"));
    jvm.put("TieredStopAtLevel", "4");
    assertEquals(List.of(), advice.advise(store));
    jvm.put("UseSuperWord", "false");
    assertTrue(advice.advise(store).getFirst().change().contains("-UseSuperWord"));
    assertEquals(
        new SimdAdvice().advise(store),
        store.advice().stream().filter(each -> each.topic() == Advice.Topic.JVM).toList());
  }

  @Test
  void bad_input_is_rejected() {
    create(3, 2, "m = 8");
    sql.rejects("2 dimensions", "INSERT INTO t VALUES (9, 0, [1])");
    sql.rejects("NaN", "INSERT INTO t VALUES (9, 0, ?)", new float[] {1, Float.NaN});
    sql.rejects("1e15", "INSERT INTO t VALUES (9, 0, [1e30, 1])");
    sql.rejects("2 dimensions", "SELECT id FROM t ORDER BY v <-> [1] LIMIT 1");
    sql.rejects("NaN", "SELECT id FROM t ORDER BY v <-> ? LIMIT 1", new float[] {1, Float.NaN});
    sql.rejects("VECTOR(384)", "CREATE VECTOR INDEX ON t (tag)");
    sql.rejects("from 2 to 128", "CREATE VECTOR INDEX ON t (v) WITH (m = 1)");
    sql.rejects("from 0 to 10000", "SET ef_search = many");
    sql.run("DROP INDEX i");
    sql.rejects(
        "needs a column with a vector index", "SELECT id FROM t WHERE KNN_SEARCH(v, [1, 1], 1)");
    sql.run("INSERT INTO t VALUES (9, 0, [1e30, 1])");
    sql.rejects("1e15", "CREATE VECTOR INDEX i ON t (v)");
    assertEquals(4, sql.stored().count());
  }
}
