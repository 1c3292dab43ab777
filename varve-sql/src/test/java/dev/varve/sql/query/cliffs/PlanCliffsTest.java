package dev.varve.sql.query.cliffs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.query.cliffs.ApplicationQueries.Query;
import dev.varve.sql.script.ReferencePostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the results of generated queries, and the rows that they read, with PostgreSQL's. A
/// *cliff* is a query that reads over 1,000 rows and over ten times as many as there.
/// `target/cliffs.txt` gets both plans of each.
@Tag("acceptance")
final class PlanCliffsTest {
  private static final int QUERIES = Integer.getInteger("varve.queries", 400);
  private static final String EXPLAIN = "EXPLAIN (ANALYZE, TIMING OFF, BUFFERS OFF, SUMMARY OFF) ";
  private static final Pattern OWN_SCAN =
      Pattern.compile("(?m)^ *(?:Table Scan|Index|Key Lookup|Skip Scan).*actual rows=(\\d+)");
  private static final Pattern PEER_SCAN =
      Pattern.compile(
          "(?:Seq|(?<!Bitmap )Index|Index Only|Bitmap Heap) Scan.*actual rows=([\\d.]+)"
              + " loops=(\\d+)\\)((?:\n"
              + "(?!.*->).*)*)");
  private static final Pattern REMOVED = Pattern.compile("Rows Removed by [\\w ]+: (\\d+)");

  @Test
  void few_queries_read_far_more_rows_than_in_postgresql(@TempDir Path directory)
      throws IOException, SQLException {
    List<String> cliffs = new ArrayList<>();
    try (ReferencePostgres postgres = new ReferencePostgres(directory);
        Connection peer = load(postgres.emptyDatabase());
        Connection own = load("jdbc:varve:mem:")) {
      run(peer, "SET jit = off");
      // A sample that covers each table gives the same plans in every run.
      run(peer, "SET default_statistics_target = 200");
      run(peer, "VACUUM ANALYZE");
      ApplicationQueries queries = new ApplicationQueries(Long.getLong("varve.seed", 0));
      for (int i = 0; i < QUERIES; i++) {
        Query query = queries.next();
        String sql = query.withLiterals();
        String title = "shape " + query.shape() + ", query " + i + ": " + sql;
        if (i % 2 == 1 && !query.values().isEmpty()) {
          run(own, "DEALLOCATE ALL");
          run(own, "PREPARE q AS " + query.withParameters());
          sql = "EXECUTE q (" + String.join(", ", query.values()) + ")";
        }
        assertTrue(
            run(peer, query.withLiterals()).stream()
                .sorted()
                .toList()
                .equals(run(own, sql).stream().sorted().toList()),
            "the rows differ for " + title);
        String plan = String.join("\n", run(own, EXPLAIN + sql));
        long read = sum(OWN_SCAN, plan);
        String peerPlan =
            read > 1000 ? String.join("\n", run(peer, EXPLAIN + query.withLiterals())) : "";
        if (read > 1000 && read > 10 * peerRows(peerPlan)) {
          cliffs.add(
              "%d rows against %d, %s%n%s%n--%n%s%n"
                  .formatted(read, peerRows(peerPlan), title, plan, peerPlan));
        }
      }
    } finally {
      Files.write(Path.of("target", "cliffs.txt"), cliffs);
    }
    assertTrue(cliffs.size() * 200 <= QUERIES, cliffs.size() + " cliffs; see target/cliffs.txt");
  }

  private static long sum(Pattern number, String text) {
    return number.matcher(text).results().mapToLong(each -> Long.parseLong(each.group(1))).sum();
  }

  private static long peerRows(String plan) {
    return Math.round(
        PEER_SCAN
            .matcher(plan)
            .results()
            .mapToDouble(
                scan ->
                    (Double.parseDouble(scan.group(1)) + (double) sum(REMOVED, scan.group(3)))
                        * Double.parseDouble(scan.group(2)))
            .sum());
  }

  private static Connection load(String url) throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    for (String sql : ApplicationQueries.schema()) {
      run(connection, sql);
    }
    run(connection, "SET max_parallel_workers_per_gather = 0");
    run(connection, "SET statement_timeout = '60s'");
    return connection;
  }

  private static List<String> run(Connection connection, String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.execute(sql) ? statement.getResultSet() : null) {
      int width = result == null ? 0 : result.getMetaData().getColumnCount();
      while (result != null && result.next()) {
        StringJoiner row = new StringJoiner("|");
        // The drivers spell booleans differently.
        for (int i = 1; i <= width; i++) {
          row.add(
              switch (result.getString(i)) {
                case null -> "NULL";
                case "true" -> "t";
                case "false" -> "f";
                case String text -> text;
              });
        }
        rows.add(row.toString());
      }
    } catch (SQLException e) {
      throw new SQLException(e.getMessage() + " in " + sql, e);
    }
    return rows;
  }
}
