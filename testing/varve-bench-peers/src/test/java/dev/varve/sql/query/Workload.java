package dev.varve.sql.query;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// One part of [AnalyticsBenchmark]: tables, generated rows and queries.
interface Workload {
  record Query(String label, String sql) {}

  /// The product that Varve is compared with, as in its JDBC URL.
  String peer();

  /// Writes the files that [#load] reads.
  void generate(Path files) throws SQLException, IOException;

  /// Creates and fills the tables. `options` is empty for the peer, and follows the column list of
  /// an ordinary table.
  void load(Connection db, boolean varve, String options, Path files)
      throws SQLException, IOException;

  /// Each query has a total order, so that results can be compared row by row.
  List<Query> queries(boolean varve) throws IOException;

  static String literal(Path file) {
    return "'" + file.toString().replace("'", "''") + "'";
  }

  /// Reads a label, a colon and a query from each line.
  static List<Query> labelled(String lines) {
    return lines.lines().map(line -> line.split(": ", 2)).map(q -> new Query(q[0], q[1])).toList();
  }
}
