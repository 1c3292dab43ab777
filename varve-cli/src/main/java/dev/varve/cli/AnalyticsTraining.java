package dev.varve.cli;

import dev.varve.cli.console.TemporaryDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Loads, queries and exports tables while the JVM records the start-up cache of the commands that
/// use SQL. The other commands have their own, because a JVM loads all classes of its cache.
@NullMarked
final class AnalyticsTraining {
  /// The statements that create the tables, separated by semicolons. A server runs them too.
  static final String TABLES =
      """
      CREATE TABLE visit (id bigint PRIMARY KEY, site int, at timestamp, day date, page text,
        seconds double precision, price numeric(9, 2), paid boolean);
      INSERT INTO visit SELECT g, g * 7919 % 503, TIMESTAMP '2026-01-01' + g * INTERVAL '97 s',
        DATE '2026-01-01' + g % 90, '/page ' || g * 31 % 2003, g % 977 / 8.0, g % 9973 / 100.0,
        g % 3 = 0 FROM generate_series(1, 20000) g;
      CREATE INDEX ON visit (site, at);
      CREATE TABLE hit WITH (engine = columnar) AS SELECT * FROM visit;
      CREATE TABLE site AS SELECT g AS site, 'site ' || g % 12 AS kind FROM generate_series(0, 502) g;
      UPDATE visit SET price = price + 1 WHERE site < 100
      """;

  /// Queries of those tables, likewise.
  static final String QUERIES =
      """
      SELECT count(*), sum(price), avg(seconds), min(at), max(page) FROM hit WHERE site > 40 AND paid;
      SELECT site, count(DISTINCT page), sum(seconds) FROM hit GROUP BY site ORDER BY 3 DESC LIMIT 5;
      SELECT page, count(*), stddev(seconds) FROM hit WHERE page LIKE '%1%' GROUP BY page ORDER BY 2, 1;
      SELECT date_trunc('day', at), extract(hour FROM at), sum(price * 2) FROM hit GROUP BY 1, 2;
      SELECT kind, median(seconds), sum(CASE WHEN paid THEN 1 END) FROM hit JOIN site USING (site)
        GROUP BY kind;
      SELECT day, avg(price) FROM visit LEFT JOIN site USING (site) WHERE kind IN ('site 1', 'site 2')
        GROUP BY day ORDER BY day;
      SELECT max(n) FROM (SELECT rank() OVER (PARTITION BY site ORDER BY at) AS n FROM hit) ranked;
      SELECT id, upper(page) FROM hit ORDER BY seconds DESC, id LIMIT 10
      """;

  private AnalyticsTraining() {}

  static void main() throws IOException {
    train();
    Main.main(new String[] {"version"});
  }

  /// Throws if any command fails.
  static void train() throws IOException {
    try (TemporaryDirectory scratch = TemporaryDirectory.make("varve-training")) {
      runCommands(scratch.path());
    }
  }

  /// Runs the statements, and takes a table through each common format.
  private static void runCommands(Path scratch) throws IOException {
    String store = scratch.resolve("tables").toString();
    OutputStream ignored = OutputStream.nullOutputStream();
    run(store, ignored, "sql", TABLES + ";" + QUERIES);
    try (OutputStream out = Files.newOutputStream(scratch.resolve("visit.jsonl"))) {
      run(store, out, "sql", "--json", "TABLE visit");
    }
    for (String format : List.of("csv", "parquet", "jsonl")) {
      String file = scratch.resolve("visit." + format).toString();
      if (!format.equals("jsonl")) {
        run(store, ignored, "export", file, "--table", "visit");
        String call = "read_%s('%s')".formatted(format, file.replace("'", "''"));
        run(store, ignored, "sql", "SELECT page, sum(price) FROM " + call + " GROUP BY page");
      }
      run(store, ignored, "load", file, "--table", "from_" + format);
    }
  }

  private static void run(String store, OutputStream out, String... command) throws IOException {
    StartupTraining.run(
        Stream.concat(Stream.of("-q", "-d", store), Stream.of(command)).toList(), out);
  }
}
