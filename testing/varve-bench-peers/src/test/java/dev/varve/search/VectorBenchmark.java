package dev.varve.search;

import dev.varve.sql.session.Database;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.store.MMapDirectory;

/// Recall and throughput on Fashion-MNIST: Varve through JDBC, bare Lucene, and ArcadeDB if it is
/// on the class path.
final class VectorBenchmark {
  static final int DIMENSIONS = 784;
  private static final Path DATA =
      Path.of(System.getProperty("fashion", "/usr/share/datasets/fashion-mnist"));

  /// Returns a search for the ten nearest with a given beam width.
  interface Contender {
    Function<float[], List<Long>> with(int beam) throws Exception;
  }

  private VectorBenchmark() {}

  /// Reads the images of the part `train` or `t10k`.
  static List<float[]> images(String part) throws IOException {
    return Datasets.vectors(DATA.resolve(part + "-images-idx3-ubyte.gz"), 16, 0, DIMENSIONS);
  }

  static void run(Path directory) throws Exception {
    List<float[]> base = images("train");
    List<float[]> queries = images("t10k").subList(0, 1000);
    Path truth = directory.resolve("neighbours.txt");
    SearchBenchmark.once(
        directory,
        "brute-force",
        () ->
            Files.write(
                truth,
                queries.stream()
                    .flatMap(query -> Datasets.nearest(base, query, _ -> true).stream())
                    .map(String::valueOf)
                    .toList()));
    SearchBenchmark.once(
        directory, "varve-build", () -> buildVarve(directory.resolve("vectors"), base));
    SearchBenchmark.once(
        directory, "lucene-build", () -> buildLucene(directory.resolve("lucene"), base));
    try (Connection varve =
            DriverManager.getConnection("jdbc:varve:" + directory.resolve("vectors"));
        DirectoryReader reader =
            DirectoryReader.open(new MMapDirectory(directory.resolve("lucene")));
        ArcadePeer arcade = ArcadePeer.open(directory, base)) {
      PreparedStatement nearest =
          varve.prepareStatement("SELECT id FROM t ORDER BY v <-> ? LIMIT 10");
      IndexSearcher searcher = new IndexSearcher(reader);
      Map<String, Contender> contenders = new LinkedHashMap<>();
      contenders.put(
          "Varve",
          beam -> {
            SearchBenchmark.execute(varve, "SET ef_search = " + beam);
            return query -> SearchBenchmark.ids(nearest, query);
          });
      contenders.put("Lucene", beam -> query -> search(searcher, query, beam));
      if (arcade != null) {
        contenders.put("ArcadeDB", arcade);
      }
      base.clear();
      measure(contenders, queries, Files.readAllLines(truth).stream().map(Long::valueOf).toList());
    }
  }

  private static void measure(
      Map<String, Contender> contenders, List<float[]> queries, List<Long> truth) throws Exception {
    List<String> names = List.copyOf(contenders.keySet());
    System.out.println("system,beam,recall,queries/s");
    for (int beam : List.of(12, 16, 24, 32, 64, 128)) {
      List<Function<float[], List<Long>>> searches = new ArrayList<>();
      for (Contender contender : contenders.values()) {
        searches.add(contender.with(beam));
      }
      if (beam == 12) {
        SearchBenchmark.rates(queries, searches, 6);
      }
      double[] rates = SearchBenchmark.rates(queries, searches, 1);
      for (int i = 0; i < rates.length; i++) {
        var search = searches.get(i);
        double recall =
            IntStream.range(0, queries.size())
                .mapToDouble(
                    q ->
                        Datasets.recall(
                            search.apply(queries.get(q)), truth.subList(10 * q, 10 * q + 10)))
                .average()
                .orElseThrow();
        System.out.printf(Locale.ROOT, "%s,%d,%.4f,%.0f%n", names.get(i), beam, recall, rates[i]);
      }
    }
  }

  private static void buildVarve(Path directory, List<float[]> base) {
    try (Sql sql = new Sql(Database.open(directory))) {
      sql.run("DROP TABLE IF EXISTS t");
      sql.run("CREATE TABLE t (id INT PRIMARY KEY, v VECTOR(784))");
      sql.load("INSERT INTO t VALUES (?, ?)", base.size(), i -> new Object[] {i, base.get(i)});
      sql.run("CREATE VECTOR INDEX ON t (v)");
    }
  }

  /// One segment in row order, so a document's number is its id.
  private static void buildLucene(Path directory, List<float[]> base) throws IOException {
    try (IndexWriter writer =
        new IndexWriter(
            new MMapDirectory(directory),
            new IndexWriterConfig().setRAMBufferSizeMB(1024).setUseCompoundFile(false))) {
      for (float[] vector : base) {
        writer.addDocument(List.of(new KnnFloatVectorField("v", vector)));
      }
    }
  }

  private static List<Long> search(IndexSearcher searcher, float[] query, int beam) {
    try {
      return Arrays.stream(searcher.search(new KnnFloatVectorQuery("v", query, beam), 10).scoreDocs)
          .map(hit -> (long) hit.doc)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
