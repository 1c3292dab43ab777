package dev.varve.search;

import dev.varve.sql.session.Database;
import dev.varve.sql.type.Casts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.lucene.util.VectorUtil;

/// Place, time, text and vector in one query, on a simulated day of observations, with and without
/// indexes.
final class CombinedBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 100_000);
  private static final int DIMENSIONS = 384;
  private static final int LATENT = 16;
  private static final Instant END = Instant.parse("2026-01-02T00:00:00Z");
  private static final List<String> COLOURS =
      List.of("red green blue black white grey brown pink orange yellow".split(" "));
  private static final List<String> THINGS =
      List.of(
          "mug box chair cable bottle book door plant lamp bag cart tool phone shoe key bin tray pallet sign ladder"
              .split(" "));
  private static final String FILTER =
      "ST_RADIUS_3D(pos, ?1, ?2, 1, %d) AND ts > ?3 - INTERVAL '%d hour' AND MATCH(note)"
          + " AGAINST(?4)";

  private final Random random = new Random(1);
  private final List<float[]> projection =
      Stream.generate(() -> Datasets.gaussian(random, LATENT)).limit(DIMENSIONS).toList();

  static void run(Path directory) throws Exception {
    Path store = directory.resolve("combined");
    try (Sql sql = new Sql(Database.open(store))) {
      for (String table : List.of("seen", "plain")) {
        SearchBenchmark.once(
            directory, "load-" + table, () -> new CombinedBenchmark().load(sql, table));
      }
      for (String index :
          List.of(
              "TIMESTAMP INDEX ON seen (ts)",
              "TEXT INDEX ON seen (note)",
              "VECTOR INDEX ON seen (emb) WITH (metric = cosine)",
              "SPATIAL INDEX ON seen (pos)")) {
        SearchBenchmark.once(
            directory,
            "index-" + index.substring(0, index.indexOf(' ')),
            () -> sql.run("CREATE " + index));
      }
    }
    try (Connection connection = DriverManager.getConnection("jdbc:varve:" + store)) {
      CombinedBenchmark data = new CombinedBenchmark();
      data.random.setSeed(2);
      List<Object[]> queries =
          Stream.generate(
                  () ->
                      new Object[] {
                        data.coordinate(), data.coordinate(), END, data.note(), data.embedding()
                      })
              .limit(1000)
              .toList();
      measure(connection, queries, "5 m, 1 hour", FILTER.formatted(5, 1));
      measure(connection, queries, "10 m, 4 hours", FILTER.formatted(10, 4));
      measure(connection, queries, "25 m, 24 hours", FILTER.formatted(25, 24));
      measure(connection, queries, "no filter", "true");
    }
  }

  private static void measure(
      Connection connection, List<Object[]> queries, String label, String filter)
      throws SQLException, IOException {
    List<Function<Object[], List<Long>>> both = new ArrayList<>();
    for (String table : List.of("seen", "plain")) {
      PreparedStatement statement =
          connection.prepareStatement(
              "SELECT id, note FROM "
                  + table
                  + " WHERE "
                  + filter
                  + " ORDER BY emb <=> ?5 LIMIT 10");
      both.add(query -> SearchBenchmark.ids(statement, query));
    }
    SearchBenchmark.rates(queries, both.subList(0, 1), 3);
    double recall =
        queries.stream()
            .limit(10)
            .mapToDouble(
                query -> Datasets.recall(both.get(0).apply(query), both.get(1).apply(query)))
            .average()
            .orElseThrow();
    double[] rates = SearchBenchmark.rates(queries, both, 1.5);
    Path status = Path.of("/proc/self/status");
    System.out.printf(
        "%s: %.2f ms indexed, %.1f ms scanned, %.1f times, recall %.3f %s%n",
        label,
        1e3 / rates[0],
        1e3 / rates[1],
        rates[0] / rates[1],
        recall,
        Files.exists(status)
            ? Files.readAllLines(status).stream()
                .filter(line -> line.matches("Rss(Anon|File).*"))
                .toList()
            : "");
  }

  private void load(Sql sql, String table) {
    sql.run(
        "CREATE TABLE "
            + table
            + " (id BIGINT PRIMARY KEY, ts TIMESTAMPTZ, pos GEOMETRY, note TEXT, emb VECTOR(384))");
    sql.load(
        "INSERT INTO " + table + " VALUES (?, ?, POINT3D(?, ?, ?), ?, ?)",
        ROWS,
        i ->
            new Object[] {
              i,
              END.minusMillis((ROWS - i) * 86_400_000L / ROWS),
              coordinate(),
              coordinate(),
              random.nextDouble(3),
              "a " + note() + " on shelf " + random.nextInt(500),
              embedding()
            });
  }

  private double coordinate() {
    return random.nextDouble(-25, 25);
  }

  private String note() {
    return COLOURS.get(random.nextInt(COLOURS.size()))
        + " "
        + THINGS.get(random.nextInt(THINGS.size()));
  }

  /// Like real embeddings, these lie near a space of fewer dimensions.
  private float[] embedding() {
    float[] latent = Datasets.gaussian(random, LATENT);
    return Casts.vector(
        DIMENSIONS,
        i -> VectorUtil.dotProduct(projection.get(i), latent) + random.nextFloat() - 0.5);
  }
}
