package dev.varve.search;

import static dev.varve.search.SearchBenchmark.execute;
import static dev.varve.search.SearchBenchmark.ids;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.lucene.analysis.en.EnglishAnalyzer;

/// SciFact's test queries on Varve and SQLite FTS5, both through JDBC.
final class TextBenchmark {
  private TextBenchmark() {}

  static void run(Path directory) throws Exception {
    try (Connection varve = DriverManager.getConnection("jdbc:varve:" + directory.resolve("text"));
        Connection sqlite =
            DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("text.sqlite"))) {
      SearchBenchmark.once(
          directory,
          "text-load",
          () -> {
            execute(varve, "CREATE TABLE t (id BIGINT PRIMARY KEY, s TEXT)");
            load(varve, "id");
            execute(varve, "CREATE TEXT INDEX ON t (s) WITH (analyzer = 'english')");
            execute(sqlite, "CREATE VIRTUAL TABLE t USING fts5(s, tokenize = 'porter unicode61')");
            load(sqlite, "rowid");
            execute(sqlite, "INSERT INTO t (t) VALUES ('optimize')");
          });
      execute(sqlite, "PRAGMA cache_size = -65536");
      PreparedStatement ours = varve.prepareStatement(Datasets.SEARCH);
      PreparedStatement theirs =
          sqlite.prepareStatement(
              "SELECT rowid, bm25(t) AS score FROM t WHERE t MATCH ? ORDER BY score LIMIT 10");
      List<String> queries = List.copyOf(Datasets.sciFact("queries-test.jsonl").values());
      Map<String, String> translated = new HashMap<>();
      List<Function<String, List<Long>>> contenders =
          List.of(
              query -> ids(ours, query),
              query -> ids(theirs, translated.computeIfAbsent(query, TextBenchmark::anyWord)));
      double[] cold = SearchBenchmark.rates(queries, contenders, 3);
      System.out.printf("new JVM: Varve %.0f, FTS5 %.0f queries/s%n", cold[0], cold[1]);
      // A count, unlike a duration, also warms up the JIT compiler on a busy machine.
      for (int pass = 0; pass < 30; pass++) {
        queries.forEach(query -> ids(ours, query));
      }
      double[] rates = SearchBenchmark.rates(queries, contenders, 5);
      for (int i = 0; i < rates.length; i++) {
        System.out.printf(
            "%s: %.0f queries/s, nDCG@10 %.4f%n",
            i == 0 ? "Varve" : "FTS5", rates[i], Datasets.ndcg(contenders.get(i)));
      }
    }
  }

  /// FTS5 has no stop words, so they are removed from its queries to give both the same work.
  private static String anyWord(String query) {
    return Arrays.stream(query.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+"))
        .filter(word -> !word.isEmpty() && !EnglishAnalyzer.ENGLISH_STOP_WORDS_SET.contains(word))
        .collect(Collectors.joining("\" OR \"", "\"", "\""));
  }

  private static void load(Connection connection, String key) throws SQLException, IOException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO t (" + key + ", s) VALUES (?, ?)")) {
      for (var entry : Datasets.sciFact("corpus.jsonl.gz").entrySet()) {
        insert.setLong(1, entry.getKey());
        insert.setString(2, entry.getValue());
        insert.executeUpdate();
      }
    }
    connection.setAutoCommit(true);
  }
}
