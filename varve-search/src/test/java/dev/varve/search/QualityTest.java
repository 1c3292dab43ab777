package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Recall on SIFT descriptors and ranking quality on SciFact. `-Dreport=true` prints the results.
@Tag("acceptance")
class QualityTest {
  @Test
  void recall_with_the_default_codes() throws IOException {
    buildAndReplaceHalf("auto");
  }

  @Test
  void recall_with_floats() throws IOException {
    buildAndReplaceHalf("none");
  }

  @Test
  void recall_with_bytes() throws IOException {
    buildAndReplaceHalf("int8");
  }

  private static void buildAndReplaceHalf(String quantization) throws IOException {
    List<float[]> base = Datasets.vectors(Datasets.shared("sift10k/base.bvecs"), 0, 4, 128);
    try (Sql sql = new Sql()) {
      sql.run("CREATE TABLE t (id INT PRIMARY KEY, tag INT, v VECTOR(128))");
      sql.load(
          "INSERT INTO t VALUES (?, ?, ?)",
          base.size(),
          i -> new Object[] {i, i % 100, base.get(i)});
      sql.run("CREATE VECTOR INDEX ON t (v) WITH (quantization = " + quantization + ")");
      checkRecall(sql, base, quantization + ", built");
      for (int i = 0; i < base.size() / 2; i += 2) {
        Collections.swap(base, i, base.size() - 2 - i);
      }
      sql.load(
          "UPDATE t SET v = ? WHERE id = ?",
          base.size() / 2,
          i -> new Object[] {base.get(2 * i), 2 * i});
      sql.run("CREATE INDEX ON t (tag)");
      checkRecall(sql, base, quantization + ", replaced");
      sql.verify();
    }
  }

  private static void checkRecall(Sql sql, List<float[]> base, String label) throws IOException {
    List<float[]> queries = Datasets.vectors(Datasets.shared("sift10k/query.bvecs"), 0, 4, 128);
    for (int percent : List.of(100, 10, 1)) {
      atLeast(
          0.95,
          queries.stream()
              .mapToDouble(query ->
                  Datasets.recall(
                      sql.ids(
                          "SELECT id FROM t WHERE tag < ? ORDER BY v <-> ? LIMIT 10",
                          percent,
                          query),
                      Datasets.nearest(base, query, i -> i % 100 < percent)))
              .average()
              .orElseThrow(),
          label + ", recall with " + percent + "%");
    }
  }

  @Test
  void english_ranking_on_scifact() throws IOException {
    try (Sql sql = new Sql()) {
      sql.run("CREATE TABLE t (id BIGINT PRIMARY KEY, s TEXT)");
      sql.run("CREATE TEXT INDEX ON t (s) WITH (analyzer = 'english')");
      Datasets.sciFact("corpus.jsonl.gz")
          .forEach((id, text) -> sql.run("INSERT INTO t VALUES (?, ?)", id, text));
      atLeast(0.67, Datasets.ndcg(query -> sql.ids(Datasets.SEARCH, query)), "nDCG@10");
    }
  }

  private static void atLeast(double least, double actual, String label) {
    if (Boolean.getBoolean("report")) {
      System.out.printf("%s: %.4f%n", label, actual);
    }
    assertTrue(actual >= least, label + ": " + actual);
  }
}
