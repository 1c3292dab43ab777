package dev.varve.search.vector;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.search.Datasets;
import dev.varve.search.Sql;
import dev.varve.search.index.Resources;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.lucene.index.FloatVectorValues;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Scoring by codes must not cost recall, also on data that one byte describes badly.
final class CodesTest {
  private static final int DIMENSIONS = 50;

  private final Random random = new Random(11);
  private final List<float[]> axes =
      IntStream.range(0, 6).mapToObj(_ -> Datasets.gaussian(random, DIMENSIONS)).toList();

  /// Returns a point of a space with few dimensions, distorted in some way.
  private float[] point(String shape) {
    float[] weights = Datasets.gaussian(random, axes.size());
    int cluster = random.nextInt(3);
    double outlier = random.nextInt(50) == 0 ? 1e9 : 1;
    return Casts.vector(
        DIMENSIONS,
        i -> {
          double plain = 0;
          for (int axis = 0; axis < weights.length; axis++) {
            plain += weights[axis] * axes.get(axis)[i];
          }
          return switch (shape) {
            case "offset" -> plain + 10_000;
            case "outliers" -> plain * outlier;
            case "clusters" -> plain + 1000 * axes.get(cluster)[i];
            case "lopsided" -> i == 0 ? 5000 * cluster : plain;
            default -> plain;
          };
        });
  }

  @ParameterizedTest
  @CsvSource({
    "L2, plain",
    "COSINE, plain",
    "DOT, plain",
    "L2, offset",
    "L2, outliers",
    "DOT, lopsided"
  })
  void floors_are_close_and_below_the_distance(Metric metric, String shape) throws IOException {
    VectorSpace space = new VectorSpace(SqlType.VECTOR.with(DIMENSIONS, 0), metric);
    List<float[]> base =
        IntStream.range(0, 300).mapToObj(_ -> space.prepare(point(shape))).toList();
    float[] target = space.prepare(point(shape));
    double widerGap = Double.POSITIVE_INFINITY;
    for (CodeWidth width : CodeWidth.values()) {
      Codebook book =
          Calibration.choose(
              space, FloatVectorValues.fromFloats(base, DIMENSIONS), width, () -> {});
      Estimator estimator = new Estimator(book, target);
      int above = 0;
      double gap = 0;
      for (float[] vector : base) {
        long[] code = book.encode(vector);
        float truth = space.floor(space.cost(target, vector), 0);
        float floor = estimator.floor(code, estimator.estimate(code));
        above += floor > truth ? 1 : 0;
        gap += Math.abs(truth - floor);
      }
      assertTrue(
          above <= 2 && gap < widerGap, width + ": " + above + ", " + gap + " after " + widerGap);
      widerGap = gap;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "offset", "outliers", "clusters", "lopsided"})
  void a_certain_floor_is_never_above_the_distance(String shape) throws IOException {
    for (Metric metric : List.of(Metric.L2, Metric.COSINE, Metric.DOT)) {
      VectorSpace space = new VectorSpace(SqlType.VECTOR.with(DIMENSIONS, 0), metric);
      List<float[]> base =
          IntStream.range(0, 300).mapToObj(_ -> space.prepare(point(shape))).toList();
      for (CodeWidth width : CodeWidth.values()) {
        Codebook book =
            Calibration.choose(
                space, FloatVectorValues.fromFloats(base, DIMENSIONS), width, () -> {});
        List<long[]> codes = base.stream().map(book::encode).toList();
        for (float[] target : base.subList(0, 60)) {
          Estimator estimator = new Estimator(book, target);
          for (int i = 0; i < base.size(); i++) {
            float floor = estimator.certainFloor(codes.get(i), estimator.estimate(codes.get(i)));
            assertTrue(
                floor <= space.floor(space.cost(target, base.get(i)), 0), metric + " " + width);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"plain, FOUR", "offset, FOUR", "clusters, FLOAT", "lopsided, FLOAT"})
  void the_width_suits_the_data(String shape, CodeWidth width) throws IOException {
    VectorSpace space = new VectorSpace(SqlType.VECTOR.with(DIMENSIONS, 0), Metric.L2);
    List<float[]> base = IntStream.range(0, 400).mapToObj(_ -> point(shape)).toList();
    assertEquals(
        width,
        Calibration.choose(space, FloatVectorValues.fromFloats(base, DIMENSIONS), null, () -> {})
            .width());
  }

  @Test
  void codes_beyond_the_budget_go_to_a_spill_file(@TempDir Path directory) throws IOException {
    VectorSpace space = new VectorSpace(SqlType.VECTOR.with(DIMENSIONS, 0), Metric.L2);
    List<float[]> base = IntStream.range(0, 300).mapToObj(_ -> point("")).toList();
    FloatVectorValues vectors = FloatVectorValues.fromFloats(base, DIMENSIONS);
    Quantizer quantizer = Quantizer.of(space, vectors);
    int[] code = new int[quantizer.codeLength()];
    try (Store store = Varve.open(directory)) {
      long share = store.options().memory().bytes() / 8;
      Resources resources = new Resources();
      for (long taken : new long[] {0, share}) {
        assertTrue(resources.tryReserve(store, taken));
        try (CodeTable table = CodeTable.of(quantizer, vectors, store, resources)) {
          assertEquals(taken > 0, table instanceof CodeTable.Mapped);
          for (int i = 0; i < base.size(); i++) {
            int at = table.offset(i);
            assertArrayEquals(
                quantizer.encode(base.get(i)),
                Arrays.copyOfRange(table.array(i, code), at, at + code.length));
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "plain, dot, <#>",
    "plain, cosine, <=>",
    "offset, l2, <->",
    "outliers, l2, <->",
    "clusters, l2, <->",
    "lopsided, l2, <->"
  })
  @Tag("slow")
  void recall_holds_at_any_width(String shape, String metric, String operator) {
    List<float[]> base = IntStream.range(0, 1500).mapToObj(_ -> point(shape)).toList();
    try (Sql sql = new Sql()) {
      for (String width : List.of("auto", "int4")) {
        sql.run("DROP TABLE IF EXISTS t");
        create(
            sql,
            base,
            "metric = '"
                + metric
                + "', ef_construction = 24, ef_search = 24, quantization = "
                + width);
        double recall = 0;
        for (int i = 0; i < 15; i++) {
          float[] query = point(shape.equals("outliers") ? "plain" : shape);
          recall +=
              Datasets.recall(
                  sql.ids("SELECT id FROM t ORDER BY v " + operator + " ? LIMIT 10", query),
                  sql.ids("SELECT id FROM t ORDER BY 0 + (v " + operator + " ?) LIMIT 10", query));
        }
        assertTrue(recall / 15 >= 0.97, width + ": " + recall / 15);
      }
      sql.verify();
    }
  }

  /// Seen from afar, the codes of a tight cluster cannot be told apart.
  @Test
  @Tag("slow")
  void near_duplicates_are_ranked_by_their_true_scores() {
    float[] far = point("plain");
    List<float[]> base =
        IntStream.range(0, 1200)
            .mapToObj(id -> {
              float[] noise = point("plain");
              return id % 4 != 0
                  ? noise
                  : Casts.vector(DIMENSIONS, i -> 9 * far[i] + noise[i] / 300);
            })
            .toList();
    try (Sql sql = new Sql()) {
      create(sql, base, "ef_construction = 24");
      double recall = 0;
      for (int i = 0; i < 30; i++) {
        float[] noise = point("plain");
        float[] query = Casts.vector(DIMENSIONS, d -> 9 * far[d] + noise[d]);
        recall +=
            Datasets.recall(
                sql.ids("SELECT id FROM t ORDER BY v <-> ? LIMIT 10", query),
                Datasets.nearest(base, query, _ -> true));
      }
      assertTrue(recall / 30 >= 0.97, "recall " + recall / 30);
    }
  }

  /// This many rows are linked by several threads, if there are several processors.
  @Test
  @Tag("slow")
  void a_parallel_build_reaches_every_vector_and_its_copies() {
    List<float[]> distinct =
        IntStream.range(0, 4200).mapToObj(_ -> Datasets.gaussian(random, 4)).toList();
    List<float[]> base =
        IntStream.range(0, 4400).mapToObj(i -> distinct.get(i < 4200 ? i : i % 10)).toList();
    try (Sql sql = new Sql()) {
      create(sql, base, "m = 8, ef_construction = 16");
      for (int id = 10; id < 4200; id += 41) {
        assertEquals(
            List.of((long) id), sql.ids("SELECT id FROM t ORDER BY v <-> ? LIMIT 1", base.get(id)));
      }
      assertEquals(
          LongStream.range(0, 4400)
              .filter(i -> i == 3 || (i >= 4200 && i % 10 == 3))
              .boxed()
              .toList(),
          sql.ids("SELECT id FROM t ORDER BY v <-> ? LIMIT 21", base.get(3)).stream()
              .sorted(Comparator.naturalOrder())
              .toList());
      sql.verify();
    }
  }

  /// More than a megabyte of vectors is staged in a file, which such a store cannot map.
  @Test
  @Tag("slow")
  void an_encrypted_store_builds_an_index_through_its_own_files(@TempDir Path directory) {
    List<float[]> base =
        IntStream.range(0, 1500).mapToObj(_ -> Datasets.gaussian(random, 200)).toList();
    try (Sql sql =
        new Sql(
            Database.owning(
                Varve.builder(directory.resolve("store"))
                    .key(KeyFile.create(directory.resolve("key")))
                    .open()))) {
      create(sql, base, "ef_construction = 24");
      assertEquals(List.of(7L), sql.ids("SELECT id FROM t ORDER BY v <-> ? LIMIT 1", base.get(7)));
      long bytes = sql.ids("SELECT pg_relation_size('t_v_idx')").getFirst();
      assertTrue(bytes > 1500 * 100 && bytes < 0.4 * 1500 * 800, bytes + " bytes");
      sql.verify();
    }
  }

  private static void create(Sql sql, List<float[]> base, String options) {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, v VECTOR(" + base.getFirst().length + "))");
    sql.load("INSERT INTO t VALUES (?, ?)", base.size(), i -> new Object[] {i, base.get(i)});
    sql.run("CREATE VECTOR INDEX ON t (v) WITH (" + options + ")");
  }
}
