package dev.varve.search;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Runs a benchmark: `text|vectors|combined DIRECTORY`. Later runs reuse the data in the directory.
public final class SearchBenchmark {
  private static final int ROUNDS = 5;

  private SearchBenchmark() {}

  /// Work that may fail in any way.
  interface Step {
    void run() throws Exception;
  }

  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[1]));
    switch (args[0]) {
      case "text" -> TextBenchmark.run(directory);
      case "vectors" -> VectorBenchmark.run(directory);
      case "combined" -> CombinedBenchmark.run(directory);
      default -> throw new IllegalArgumentException("expected text, vectors or combined");
    }
  }

  /// Runs a setup step unless an earlier run completed it.
  static void once(Path directory, String name, Step step) throws Exception {
    Path marker = directory.resolve(name + ".done");
    if (!Files.exists(marker)) {
      long start = System.nanoTime();
      step.run();
      System.out.printf("%s: %.1f s%n", name, (System.nanoTime() - start) / 1e9);
      Files.createFile(marker);
    }
  }

  /// Returns the first column of a prepared query.
  static List<Long> ids(PreparedStatement statement, Object... parameters) {
    try {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      List<Long> ids = new ArrayList<>();
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          ids.add(rows.getLong(1));
        }
      }
      return ids;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /// Returns each contender's median queries per second. They take turns, so noise affects all.
  static <Q> double[] rates(
      List<Q> queries, List<Function<Q, List<Long>>> contenders, double secondsEach) {
    double[][] rates = new double[contenders.size()][ROUNDS];
    int[] next = new int[contenders.size()];
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < rates.length; i++) {
        long start = System.nanoTime();
        int count = 0;
        for (; System.nanoTime() - start < secondsEach * 1e9 / ROUNDS; count++) {
          var _ = contenders.get(i).apply(queries.get(next[i]++ % queries.size()));
        }
        rates[i][round] = count * 1e9 / (System.nanoTime() - start);
      }
    }
    return Arrays.stream(rates)
        .mapToDouble(each -> Arrays.stream(each).sorted().toArray()[ROUNDS / 2])
        .toArray();
  }
}
