package dev.varve.parquet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `read_parquet` on files that DuckDB wrote, compared with DuckDB's results.
class ParquetTablesTest {
  @TempDir Path directory;

  private static String text(Statement statement, String sql) throws SQLException {
    StringBuilder text = new StringBuilder();
    try (ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          text.append(rows.getString(i)).append(' ');
        }
      }
    }
    return text.toString();
  }

  @Test
  @Tag("slow")
  void row_groups_and_columns_are_skipped_without_changing_results() throws SQLException {
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:");
        Connection varve = DriverManager.getConnection("jdbc:varve:" + directory.resolve("store"));
        Statement theirs = duckdb.createStatement();
        Statement ours = varve.createStatement()) {
      for (int part = 0; part < 2; part++) {
        theirs.execute(
            """
            COPY (SELECT i AS "Id", printf('n%%06d', i) AS note, (i / 100)::DECIMAL(9, 2) AS price,
              TIMESTAMP '2024-01-01' + to_seconds(i) AS ts, CASE WHEN i > 100 THEN i::INT END AS late,
              (4294967000 - i)::UINTEGER AS big, CASE WHEN i = 5 THEN 'NaN'::DOUBLE ELSE i END AS f %s
            FROM range(%d, %d) r(i)) TO '%s' (ROW_GROUP_SIZE 2048)
            """
                .formatted(
                    part == 0 ? "" : ", 1 AS extra",
                    part * 8192,
                    (part + 1) * 8192,
                    directory.resolve(part + ".parquet")));
      }
      String from = " FROM read_parquet('" + directory + "/*.parquet', union_by_name = true)";
      ours.execute("SET max_parallel_workers_per_gather = 1");
      ours.execute("SET min_parallel_table_scan_size = 0");
      String ordered = "SELECT sum(id * n) FROM (SELECT id, row_number() OVER () n" + from;
      ordered += " WHERE id % 3 = 0) q";
      assertEquals(text(theirs, ordered), text(ours, ordered));
      assertTrue(text(ours, "EXPLAIN ANALYZE " + ordered).contains("threads=2"));
      for (String condition :
          List.of(
              "id BETWEEN 3000 AND 3010",
              "id IN (7, 16000)",
              "note = 'n009000'",
              "price > 160.5",
              "ts < '2024-01-01 00:10'",
              "late IS NULL",
              "big > 4294966990",
              "f < 3")) {
        String sql =
            "SELECT count(*), sum(id), min(note), count(extra)" + from + " WHERE " + condition;
        assertEquals(text(theirs, sql), text(ours, sql), sql);
        Matcher read =
            Pattern.compile("File Scan.*actual rows=(\\d+)")
                .matcher(text(ours, "EXPLAIN ANALYZE " + sql));
        assertTrue(read.find() && Integer.parseInt(read.group(1)) <= 4096, sql);
      }
      assertEquals("16384 ", text(ours, "SELECT count(*)" + from));
      assertEquals("5 ", text(ours, "SELECT id" + from + " WHERE f > 1e9"));
      assertEquals(
          8192, ours.executeUpdate("CREATE TABLE copy AS SELECT *" + from + " WHERE extra = 1"));
    }
  }

  @Test
  void a_file_of_another_format_is_an_error() throws IOException {
    Path file = Files.writeString(directory.resolve("text.parquet"), "a,b\n1,2\n");
    try (Database database = Database.inMemory()) {
      String sql = "SELECT * FROM read_parquet('" + file + "')";
      SqlException failure =
          assertThrows(SqlException.class, () -> database.session().execute(sql));
      assertTrue(failure.reason().contains("not a Parquet file"), failure.reason());
    }
  }
}
