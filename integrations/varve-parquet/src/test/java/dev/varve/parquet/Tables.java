package dev.varve.parquet;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A database in memory, with shortcuts for the tests.
final class Tables implements AutoCloseable {
  static final String ALL_TYPES =
      """
      CREATE TABLE t (id INT NOT NULL, b BOOLEAN, s SMALLINT, l BIGINT, r REAL, d DOUBLE PRECISION,
        small NUMERIC(5,2), wide NUMERIC(38,10), free NUMERIC, "Short Text" VARCHAR(5), bytes BYTEA,
        day DATE, clock TIME, ts TIMESTAMP, tz TIMESTAMPTZ, span INTERVAL, u UUID, j JSON,
        v VECTOR(2), p POINT)
      """;
  static final String ALL_VALUES =
      """
      INSERT INTO t VALUES (1, true, -32768, 9223372036854775807, 0.1, 'NaN', -999.99,
        -1234567890123456789012345678.0123456789, 12.345, 'é😀', '\\x00ff', '0001-01-01',
        '23:59:59.999999', '9999-12-31 23:59:59.999999', '1969-12-31 23:59:59.000001Z',
        '14 months 3 days 00:00:01.5', 'ffeeddcc-bbaa-9988-7766-554433221100', '{"a":[1,null]}',
        [1.5, -2], point(1, 2, 3))
      """;

  final Database database = Database.inMemory();
  final List<String> rejected = new ArrayList<>();
  final ParquetImport.Listener lenient =
      new ParquetImport.Listener() {
        @Override
        public boolean rejected(long row, SqlException cause) {
          return rejected.add(row + ": " + cause.reason());
        }
      };

  /// Returns the last statement's rows, with values separated by `|`.
  List<String> sql(String... statements) {
    try (Session session = database.session()) {
      List<List<Object>> rows = List.of();
      for (String statement : statements) {
        rows = session.execute(statement).toList();
      }
      return rows.stream()
          .map(
              row ->
                  row.stream()
                      .map(value -> value == null ? "null" : Values.toText(value))
                      .collect(Collectors.joining("|")))
          .toList();
    }
  }

  String columns(String table) {
    try (Session session = database.session()) {
      return session.schema().table(table).columns().stream()
          .map(c -> c.name() + " " + c.type() + (c.notNull() ? "!" : ""))
          .collect(Collectors.joining(", "));
    }
  }

  Path export(String query, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      ParquetExport.query(database, out, query);
    }
    return file;
  }

  @Override
  public void close() {
    database.close();
  }
}
