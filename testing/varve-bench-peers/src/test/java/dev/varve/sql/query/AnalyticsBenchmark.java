package dev.varve.sql.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.varve.sql.query.Workload.Query;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares loading, disk use and analytical queries with DuckDB, and time series with SQLite.
/// `docs/benchmarks/analytics.md` describes the method.
public final class AnalyticsBenchmark {
  private static final double SCALE = Double.parseDouble(System.getProperty("scale", "1"));
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final String ENGINE = System.getProperty("engine", "columnar");
  private static final String VARVE = "varve";

  /// A loaded database, and the milliseconds of each query in each round.
  private record Product(
      String name, Path directory, double loadMillis, List<Query> queries, double[][] millis) {
    String title() {
      return name.equals(VARVE) ? "Varve" : name.equals("duckdb") ? "DuckDB" : "SQLite";
    }

    /// The median of the rounds after the first.
    double later(int query) {
      return Arrays.stream(millis[query]).skip(1).sorted().toArray()[(ROUNDS - 1) / 2];
    }
  }

  private final String part;
  private final Workload workload;
  private final int[] chosen;
  private final Set<String> differences = new LinkedHashSet<>();
  private final List<Product> products = new ArrayList<>();

  private AnalyticsBenchmark(String part, Path files) throws IOException {
    this.part = part;
    workload =
        switch (part) {
          case "events" -> new EventWorkload(Math.round(10_000_000 * SCALE));
          case "reports" -> new ReportWorkload(new EventWorkload(Math.round(10_000_000 * SCALE)));
          case "tpcds" ->
              new TpcdsWorkload(
                  SCALE,
                  Path.of(
                      requireNonNull(
                          System.getProperty("tpcds"),
                          "set -Dtpcds to the directory of the queries")));
          case "frames" -> new FrameWorkload(Math.round(5_000_000 * SCALE), files);
          case "tpch" -> new TpchWorkload(SCALE);
          case "series" -> new SeriesWorkload(Math.round(2_000_000 * SCALE));
          default ->
              throw new IllegalArgumentException(
                  "the parts are events, reports, frames, tpch, tpcds and series");
        };
    String list = System.getProperty("queries");
    chosen =
        list == null
            ? IntStream.range(0, workload.queries(true).size()).toArray()
            : Arrays.stream(list.split(",")).mapToInt(q -> Integer.parseInt(q) - 1).toArray();
  }

  /// Takes the directory to use unless `-Ddirectory` names one.
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(System.getProperty("directory", args[0])).toAbsolutePath();
    Path files = Path.of(System.getProperty("files", directory.toString())).toAbsolutePath();
    for (String part :
        System.getProperty("parts", "events,reports,frames,tpch,series").split(",", -1)) {
      Path own = files.resolve(part + "-" + SCALE);
      AnalyticsBenchmark benchmark = new AnalyticsBenchmark(part, own);
      Path generated = benchmark.generate(own);
      benchmark.load(VARVE, directory, generated);
      if (!System.getProperty("peer", "true").equals("false")) {
        benchmark.load(benchmark.workload.peer(), directory, generated);
      }
      if (ROUNDS > 0) {
        try (var _ = Boolean.getBoolean("compilations") ? new Compilations() : null) {
          benchmark.measure();
        }
      }
      benchmark.print();
      if (!benchmark.differences.isEmpty()) {
        throw new AssertionError("the results differ: " + benchmark.differences);
      }
    }
  }

  private Path generate(Path files) throws SQLException, IOException {
    if (!Files.exists(files)) {
      Path unfinished = Files.createTempDirectory(Files.createDirectories(files.getParent()), part);
      workload.generate(unfinished);
      Files.move(unfinished, files);
    }
    return files;
  }

  /// Loads a database unless an earlier run did. The time includes closing it, so it covers any
  /// work that a product defers.
  private void load(String product, Path parent, Path files) throws SQLException, IOException {
    boolean varve = product.equals(VARVE);
    Path directory = parent.resolve(part + "-" + SCALE + "-" + (varve ? ENGINE : product));
    Path time = Path.of(directory + ".millis");
    if (!Files.exists(time)
        || List.of(System.getProperty("reload", "").split(",")).contains(product)) {
      Files.deleteIfExists(time);
      for (Path file : files(Files.createDirectories(directory)).reversed()) {
        Files.delete(file);
      }
      Files.createDirectories(directory);
      String options = varve && !ENGINE.equals("row") ? " WITH (engine = " + ENGINE + ")" : "";
      long start;
      try (Connection db = open(product, directory)) {
        start = System.nanoTime();
        workload.load(db, varve, options, files);
      }
      Files.writeString(time, Double.toString((System.nanoTime() - start) / 1e6));
    }
    List<Query> queries = workload.queries(varve);
    products.add(
        new Product(
            product,
            directory,
            Double.parseDouble(Files.readString(time)),
            queries,
            new double[queries.size()][ROUNDS]));
  }

  private static Connection open(String product, Path directory) throws SQLException {
    return DriverManager.getConnection(
        switch (product) {
          case VARVE -> "jdbc:varve:" + directory;
          case "duckdb" -> "jdbc:duckdb:" + directory.resolve("db");
          default ->
              "jdbc:sqlite:"
                  + directory.resolve("db")
                  + "?journal_mode=WAL&synchronous=FULL&cache_size=-262144&temp_store=MEMORY"
                  + "&jdbc.get_generated_keys=false";
        });
  }

  private void measure() throws SQLException {
    List<Connection> connections = new ArrayList<>();
    for (Product product : products) {
      connections.add(open(product.name, product.directory));
      if (product.name.equals("duckdb")) {
        // These settings give PostgreSQL's results.
        Tpch.rows(connections.getLast(), "SET integer_division = true");
        Tpch.rows(
            connections.getLast(), "SET default_null_order = 'nulls_last_on_asc_first_on_desc'");
      }
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (int q : chosen) {
        List<List<List<Object>>> results = new ArrayList<>();
        for (int p = 0; p < products.size(); p++) {
          long start = System.nanoTime();
          results.add(Tpch.rows(connections.get(p), products.get(p).queries.get(q).sql()));
          products.get(p).millis[q][round] = (System.nanoTime() - start) / 1e6;
        }
        try {
          Tpch.assertSame(results.getLast(), results.getFirst(), part + ", query " + (q + 1));
        } catch (AssertionError e) {
          differences.add(e.getMessage());
        }
      }
    }
    for (int q : Boolean.getBoolean("explain") ? chosen : new int[0]) {
      Query query = products.getFirst().queries.get(q);
      System.out.println(query.label());
      Tpch.rows(connections.getFirst(), "EXPLAIN ANALYZE " + query.sql())
          .forEach(line -> System.out.println("  " + line.getFirst()));
    }
    for (Connection connection : connections) {
      connection.close();
    }
  }

  private void print() {
    String titles = products.stream().map(Product::title).collect(joining(" | "));
    String firsts = products.stream().map(p -> p.title() + ", first").collect(joining(" | "));
    System.out.printf("%n| %s | %s | ratio | %s |%n", part, titles, firsts);
    System.out.println("|---|" + "--:|".repeat(2 * products.size() + 1));
    if (ROUNDS > 1) {
      for (int q : chosen) {
        line(products.getFirst().queries.get(q).label(), p -> p.later(q), p -> p.millis[q][0]);
      }
      summary("**total**", DoubleStream::sum);
      summary("**geometric mean**", all -> Math.exp(all.map(Math::log).average().orElseThrow()));
    }
    line("**loading**", Product::loadMillis, null);
    line("**disk, MiB**", p -> bytes(p.directory) / 1048576.0, null);
  }

  private void summary(String label, ToDoubleFunction<DoubleStream> function) {
    line(
        label,
        p -> function.applyAsDouble(Arrays.stream(chosen).mapToDouble(p::later)),
        p -> function.applyAsDouble(Arrays.stream(chosen).mapToDouble(q -> p.millis[q][0])));
  }

  /// The ratio of times is Varve's speed, and that of sizes its size, as a multiple of the peer's.
  private void line(
      String label, ToDoubleFunction<Product> value, ToDoubleFunction<Product> first) {
    double ratio =
        value.applyAsDouble(products.getLast()) / value.applyAsDouble(products.getFirst());
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.2f | %s |%n",
        label,
        cells(value),
        label.contains("MiB") ? 1 / ratio : ratio,
        cells(first));
  }

  private String cells(ToDoubleFunction<Product> value) {
    return products.stream()
        .map(p -> value == null ? "" : number(value.applyAsDouble(p)))
        .collect(joining(" | "));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
  }

  private static long bytes(Path directory) {
    return files(directory).stream()
        .filter(Files::isRegularFile)
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  private static List<Path> files(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
