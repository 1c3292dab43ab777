package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Times TPC-H on Varve, SQLite and DuckDB, and checks that their results agree.
public final class TpchBenchmark {
  private static final List<String> PRODUCTS = List.of("varve", "sqlite", "duckdb");
  private static final int ROUNDS = 7;

  private TpchBenchmark() {}

  /// Takes a directory, whose databases are reused if they exist, and optionally a scale factor.
  public static void main(String[] args) throws Exception {
    String scale = args.length > 1 ? args[1] : "0.1";
    List<Tpch> databases = new ArrayList<>();
    for (String product : PRODUCTS) {
      Path path = Files.createDirectories(Path.of(args[0])).resolve(product + "-" + scale);
      String url = "jdbc:" + product + ":" + path;
      if (!Files.exists(path)) {
        try (Tpch database = new Tpch(url)) {
          database.load(Double.parseDouble(scale), true);
        }
      }
      databases.add(new Tpch(url));
      if (url.startsWith("jdbc:varve")) {
        databases.getLast().rows("SET max_parallel_workers_per_gather = 0");
      }
    }
    print(measure(databases));
    for (Tpch database : databases) {
      database.close();
    }
  }

  /// Returns milliseconds by product, query and round.
  private static double[][][] measure(List<Tpch> databases) throws Exception {
    double[][][] millis = new double[databases.size()][Tpch.QUERIES][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      for (int q = 0; q < Tpch.QUERIES; q++) {
        List<List<List<Object>>> results = new ArrayList<>();
        for (int p = 0; p < databases.size(); p++) {
          String sql = databases.get(p).query(q + 1);
          long start = System.nanoTime();
          results.add(databases.get(p).rows(sql));
          millis[p][q][round] = (System.nanoTime() - start) / 1e6;
        }
        Tpch.assertSame(results.get(2), results.get(0), "Varve, Q" + (q + 1));
        assertEquals(results.get(2).size(), results.get(1).size(), "SQLite, Q" + (q + 1));
      }
    }
    return millis;
  }

  private static void print(double[][][] millis) {
    System.out.println("| query | Varve | SQLite | DuckDB |\n|---|--:|--:|--:|");
    IntStream.range(0, Tpch.QUERIES)
        .forEach(q -> line("Q" + (q + 1), millis, product -> median(product[q])));
    line(
        "total",
        millis,
        product -> Arrays.stream(product).mapToDouble(TpchBenchmark::median).sum());
    line(
        "first round",
        millis,
        product -> Arrays.stream(product).mapToDouble(rounds -> rounds[0]).sum());
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static void line(String label, double[][][] millis, ToDoubleFunction<double[][]> cell) {
    System.out.println(
        Arrays.stream(millis)
            .map(product -> Long.toString(Math.round(cell.applyAsDouble(product))))
            .collect(Collectors.joining(" | ", "| " + label + " | ", " |")));
  }
}
