package dev.varve.sql.query;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the results of TPC-H with DuckDB's.
@Tag("acceptance")
final class TpchTest {
  @Test
  void all_queries_return_the_rows_of_duckdb() throws Exception {
    try (Tpch duckdb = new Tpch("jdbc:duckdb:");
        Tpch varve = new Tpch("jdbc:varve:mem:tpch")) {
      duckdb.load(0.01, false);
      varve.load(0.01, false);
      for (int q = 1; q <= Tpch.QUERIES; q++) {
        Tpch.assertSame(duckdb.rows(duckdb.query(q)), varve.rows(varve.query(q)), "Q" + q);
      }
    }
  }
}
