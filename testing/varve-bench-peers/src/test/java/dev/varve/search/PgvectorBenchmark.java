package dev.varve.search;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.sql.function.vector.Distances;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Values;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.lucene.util.VectorUtil;
import org.postgresql.PGConnection;

/// Loads, indexes and searches vectors in a Varve server and in PostgreSQL with pgvector, through
/// the PostgreSQL JDBC driver, and prints a Markdown table.
///
/// The properties are `sets` (of `fashion`, `sift`, `embeddings` and `.fvecs` files), `rows`,
/// `rounds` for loads, their `formats`, `seconds` for each kind of query, `beams` for `ef_search`,
/// `memory` for `maintenance_work_mem`, and `servers`, which can leave one server out. With
/// `directory`, the stores are kept, and `reuse` runs only the queries on them. `forms` adds other
/// forms of a query on the first server, and `small` starts Varve with `--small`.
public final class PgvectorBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 30_000);
  private static final int ROUNDS = Integer.getInteger("rounds", 3);
  private static final double SECONDS = Double.parseDouble(System.getProperty("seconds", "1"));
  private static final int QUERIES = 200;

  /// pgvector's default, and a wider search.
  private static final List<Integer> BEAMS =
      list("beams", "40,100").stream().map(Integer::valueOf).toList();

  /// The brute-force search uses L2, so the vectors of a cosine set have length 1.
  private record DataSet(
      String name, List<float[]> base, List<float[]> queries, String operator, String opClass) {}

  private static boolean warm;

  private final List<Connection> servers;
  private final DataSet data;

  private PgvectorBenchmark(List<Connection> servers, DataSet data) {
    this.servers = servers;
    this.data = data;
  }

  public static void main(String[] args) throws Exception {
    try (ServerPair pair = new ServerPair()) {
      List<Connection> servers = new ArrayList<>();
      for (String name : list("servers", "varve,pgvector")) {
        servers.add(name.equals("varve") ? pair.startVarve() : pair.startPostgres());
        SearchBenchmark.execute(servers.getLast(), "CREATE EXTENSION IF NOT EXISTS vector");
        SearchBenchmark.execute(servers.getLast(), "SET hnsw.iterative_scan = strict_order");
        String memory = System.getProperty("memory");
        if (memory != null) {
          SearchBenchmark.execute(servers.getLast(), "SET maintenance_work_mem = '" + memory + "'");
        }
      }
      System.out.println("| data | step | Varve | pgvector | speed-up |\n|---|---|--:|--:|--:|");
      for (String name : list("sets", "fashion,sift,embeddings")) {
        new PgvectorBenchmark(servers, read(name)).run();
      }
      pair.printResidentMemory();
    }
  }

  private static List<String> list(String property, String otherwise) {
    return List.of(System.getProperty(property, otherwise).split(",", -1));
  }

  private static DataSet read(String name) throws IOException {
    return switch (name) {
      case "fashion" ->
          euclidean(
              "Fashion-MNIST", VectorBenchmark.images("train"), VectorBenchmark.images("t10k"));
      case "sift" ->
          euclidean(
              "SIFT",
              Datasets.vectors(Datasets.shared("sift10k/base.bvecs"), 0, 4, 128),
              Datasets.vectors(Datasets.shared("sift10k/query.bvecs"), 0, 4, 128));
      case "embeddings" -> {
        List<float[]> all = embeddings(ROWS + QUERIES);
        yield new DataSet(
            "embeddings", all.subList(0, ROWS), all.subList(ROWS, all.size()), "<=>", "cosine");
      }
      default -> fromFile(Path.of(name));
    };
  }

  /// Reads vectors of length 1, of which the last are the queries.
  private static DataSet fromFile(Path file) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    List<float[]> all = new ArrayList<>();
    while (in.hasRemaining()) {
      all.add(Casts.vector(in.getInt(), _ -> in.getFloat()));
    }
    int rows = all.size() - QUERIES;
    return new DataSet(
        file.getFileName().toString(),
        all.subList(0, Math.min(ROWS, rows)),
        all.subList(rows, all.size()),
        "<=>",
        "cosine");
  }

  private static DataSet euclidean(String name, List<float[]> base, List<float[]> queries) {
    return new DataSet(
        name,
        List.copyOf(base.subList(0, Math.min(ROWS, base.size()))),
        List.copyOf(queries.subList(0, Math.min(QUERIES, queries.size()))),
        "<->",
        "l2");
  }

  /// Simulates embeddings: 100 topics in 32 dimensions, projected to 384, with noise.
  private static List<float[]> embeddings(int count) {
    Random random = new Random(1);
    List<float[]> topics = IntStream.range(0, 100).mapToObj(_ -> gaussian(random)).toList();
    List<float[]> axes = IntStream.range(0, 384).mapToObj(_ -> gaussian(random)).toList();
    List<float[]> vectors = new ArrayList<>();
    while (vectors.size() < count) {
      float[] topic = topics.get(random.nextInt(topics.size()));
      float[] point = Casts.vector(topic.length, i -> topic[i] + random.nextGaussian());
      float[] vector =
          Casts.vector(
              axes.size(), i -> Distances.dot(axes.get(i), point) + 2 * random.nextGaussian());
      double length = Math.sqrt(Distances.dot(vector, vector));
      vectors.add(Casts.vector(vector.length, i -> vector[i] / length));
    }
    return vectors;
  }

  private static float[] gaussian(Random random) {
    return Datasets.gaussian(random, 32);
  }

  private interface Step {
    void run(Connection server) throws Exception;
  }

  private void run() throws Exception {
    if (!Boolean.getBoolean("reuse")) {
      build();
    }
    size();
    firstQueries();
    List<List<Long>> truth = nearest(_ -> true);
    for (int beam : BEAMS) {
      search("`ef_search` " + beam, beam, "", truth);
    }
    search(
        "one row in five passes", BEAMS.getFirst(), "WHERE kind < 2", nearest(id -> id % 10 < 2));
    if (Boolean.getBoolean("forms")) {
      forms();
    }
  }

  /// Times one pass over the queries, without a warm-up.
  private void firstQueries() throws Exception {
    List<String> texts = data.queries().stream().map(Values::toText).toList();
    time(
        "the first " + texts.size() + " queries",
        1,
        server -> SearchBenchmark.execute(server, "SET hnsw.ef_search = " + BEAMS.getFirst()),
        server -> {
          Function<String, List<Long>> search = topTen(server, "");
          for (String text : texts) {
            var _ = search.apply(text);
          }
        });
  }

  /// Prints the time of other forms of a query, as a multiple of that of the plain top ten.
  private void forms() throws SQLException {
    String distance = "(v %s ?::vector)".formatted(data.operator());
    List<String> texts = data.queries().stream().map(Values::toText).toList();
    // A tenth neighbour's distance, which lets some queries have fewer rows.
    String threshold;
    try (PreparedStatement tenth =
        servers
            .getFirst()
            .prepareStatement("SELECT " + distance + " FROM t ORDER BY 1 LIMIT 1 OFFSET 9")) {
      tenth.setString(1, texts.getFirst());
      ResultSet row = tenth.executeQuery();
      row.next();
      threshold = row.getString(1);
    }
    List<String> forms =
        List.of(
            "SELECT id FROM t ORDER BY # LIMIT 10",
            "SELECT id, rank() OVER (ORDER BY d) FROM (SELECT id, # AS d FROM t) x ORDER BY d"
                + " LIMIT 10",
            "SELECT id FROM (SELECT id, # AS d FROM t) x WHERE d < %s ORDER BY d LIMIT 10"
                .formatted(threshold),
            "SELECT id FROM t ORDER BY 1 - # DESC LIMIT 10",
            "SELECT id FROM t ORDER BY # LIMIT 10 OFFSET 10",
            "SELECT id / 5 FROM t GROUP BY 1 ORDER BY min(#) LIMIT 10",
            "DECLARE c CURSOR FOR SELECT id FROM t ORDER BY # LIMIT 10; FETCH 10 FROM c; CLOSE c",
            "DECLARE c CURSOR FOR SELECT id FROM t ORDER BY #; FETCH 10 FROM c; CLOSE c");
    Connection server = servers.getFirst();
    server.setAutoCommit(false);
    List<Function<String, List<Long>>> searches = new ArrayList<>();
    for (String form : forms) {
      PreparedStatement query = server.prepareStatement(form.replace("#", distance));
      searches.add(text -> execute(query, text));
    }
    SearchBenchmark.rates(texts, searches, SECONDS);
    double[] rates = SearchBenchmark.rates(texts, searches, SECONDS);
    server.setAutoCommit(true);
    for (int i = 0; i < rates.length; i++) {
      print(
          "`" + forms.get(i).replace("#", "distance") + "`",
          List.of(String.format(Locale.ROOT, "%,.0f/s", rates[i])),
          rates[0] / rates[i]);
    }
  }

  private static List<Long> execute(PreparedStatement query, String vector) {
    try {
      query.setString(1, vector);
      query.execute();
      return List.of();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private void build() throws Exception {
    for (String format : list("formats", "text,binary")) {
      load(format, format.equals("text") ? text() : binary());
    }
    time(
        "`CREATE INDEX`",
        1,
        server -> SearchBenchmark.execute(server, "ANALYZE t"),
        server ->
            SearchBenchmark.execute(
                server,
                "CREATE INDEX t_v ON t USING hnsw (v vector_%s_ops) WITH (m = 16, ef_construction = 64)"
                    .formatted(data.opClass())));
  }

  /// Prints the size of the index as a share of the vectors' bytes.
  private void size() throws SQLException {
    double bytes = (double) Float.BYTES * data.base().size() * data.base().getFirst().length;
    List<Double> shares = new ArrayList<>();
    for (Connection server : servers) {
      try (PreparedStatement size =
          server.prepareStatement("SELECT pg_relation_size(?::regclass)")) {
        shares.add(SearchBenchmark.ids(size, "t_v").getFirst() / bytes);
      }
    }
    print(
        "index size, × the vectors",
        shares.stream().map(each -> String.format(Locale.ROOT, "%.2f", each)).toList(),
        shares.getLast() / shares.getFirst());
  }

  /// Reads each vector once for all queries, because a large set does not fit in the cache.
  private List<List<Long>> nearest(IntPredicate passes) {
    long[][] best = new long[data.queries().size()][10];
    Arrays.stream(best).forEach(each -> Arrays.fill(each, Long.MAX_VALUE));
    for (int id = 0; id < data.base().size(); id++) {
      for (int q = 0; q < best.length && passes.test(id); q++) {
        float distance = VectorUtil.squareDistance(data.base().get(id), data.queries().get(q));
        long entry = (long) Float.floatToIntBits(distance) << 32 | id;
        if (entry < best[q][9]) {
          best[q][9] = entry;
          Arrays.sort(best[q]);
        }
      }
    }
    return Arrays.stream(best)
        .map(each -> Arrays.stream(each).mapToObj(entry -> entry & 0xffff_ffffL).toList())
        .toList();
  }

  private void load(String format, byte[] rows) throws Exception {
    time(
        "`COPY`, " + format,
        ROUNDS,
        server ->
            SearchBenchmark.execute(
                server,
                "DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, kind int, v vector(%d))"
                    .formatted(data.base().getFirst().length)),
        server ->
            server
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn(
                    "COPY t FROM STDIN (FORMAT " + format + ")", new ByteArrayInputStream(rows)));
  }

  private byte[] text() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int id = 0; id < data.base().size(); id++) {
      String row = id + "\t" + id % 10 + "\t" + Values.toText(data.base().get(id)) + "\n";
      out.writeBytes(row.getBytes(US_ASCII));
    }
    return out.toByteArray();
  }

  private byte[] binary() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeBytes("PGCOPY\n\377\r\n\0");
    out.writeLong(0);
    for (int id = 0; id < data.base().size(); id++) {
      float[] vector = data.base().get(id);
      out.writeShort(3);
      for (int field : new int[] {4, id, 4, id % 10, 4 + 4 * vector.length, vector.length << 16}) {
        out.writeInt(field);
      }
      for (float element : vector) {
        out.writeFloat(element);
      }
    }
    out.writeShort(-1);
    return bytes.toByteArray();
  }

  /// Prints the median time of a step. The servers take turns.
  private void time(String label, int rounds, Step prepare, Step step) throws Exception {
    double[][] seconds = new double[servers.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < seconds.length; i++) {
        prepare.run(servers.get(i));
        long start = System.nanoTime();
        step.run(servers.get(i));
        seconds[i][round] = (System.nanoTime() - start) / 1e9;
      }
    }
    System.err.println(label + ": " + Arrays.deepToString(seconds));
    double[] medians =
        Arrays.stream(seconds)
            .mapToDouble(each -> Arrays.stream(each).sorted().toArray()[rounds / 2])
            .toArray();
    print(
        label,
        Arrays.stream(medians)
            .mapToObj(each -> String.format(Locale.ROOT, "%.2f s", each))
            .toList(),
        medians[medians.length - 1] / medians[0]);
  }

  private void search(String label, int beam, String filter, List<List<Long>> truth)
      throws Exception {
    List<Function<String, List<Long>>> searches = new ArrayList<>();
    for (Connection server : servers) {
      SearchBenchmark.execute(server, "SET hnsw.ef_search = " + beam);
      searches.add(topTen(server, filter));
    }
    List<String> texts = data.queries().stream().map(Values::toText).toList();
    // The JIT compiler needs some seconds for Varve's first queries.
    SearchBenchmark.rates(texts, searches.subList(0, 1), warm ? SECONDS : 8 * SECONDS);
    SearchBenchmark.rates(texts, searches, SECONDS / 4);
    warm = true;
    double[] rates = SearchBenchmark.rates(texts, searches, SECONDS);
    List<String> cells = new ArrayList<>();
    for (int i = 0; i < rates.length; i++) {
      double recall = 0;
      for (int q = 0; q < texts.size(); q++) {
        recall += Datasets.recall(searches.get(i).apply(texts.get(q)), truth.get(q));
      }
      cells.add(String.format(Locale.ROOT, "%,.0f/s at %.3f", rates[i], recall / texts.size()));
    }
    print(label, cells, rates[0] / rates[rates.length - 1]);
  }

  private Function<String, List<Long>> topTen(Connection server, String filter)
      throws SQLException {
    PreparedStatement query =
        server.prepareStatement(
            "SELECT id FROM t %s ORDER BY v %s ?::vector LIMIT 10"
                .formatted(filter, data.operator()));
    return text -> SearchBenchmark.ids(query, text);
  }

  private void print(String label, List<String> cells, double ratio) {
    System.out.println(
        String.format(
            Locale.ROOT,
            "| %s | %s | %s | %.2f |",
            data.name(),
            label,
            String.join(" | ", cells),
            ratio));
  }
}
