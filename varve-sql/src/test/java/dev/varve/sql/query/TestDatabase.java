package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A database with one session, whose results are text.
final class TestDatabase implements AutoCloseable {
  final Database database;
  final Session session;

  TestDatabase() {
    this(Database.inMemory());
  }

  TestDatabase(Database database) {
    this.database = database;
    session = database.session();
  }

  static String resource(String name) throws IOException {
    try (InputStream in = TestDatabase.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  void run(String script) {
    Parser.split(script).forEach(this::rows);
  }

  /// Returns each row as its values with commas between them, or else the update count.
  List<String> rows(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      List<String> rows = new ArrayList<>();
      for (Object[] row = result.next(); row != null; row = result.next()) {
        rows.add(
            Arrays.stream(row)
                .map(value -> value == null ? "null" : Values.toText(value))
                .collect(Collectors.joining(",")));
      }
      return result.columns().isEmpty() ? List.of("count " + result.updateCount()) : rows;
    }
  }

  String text(String sql, Object... parameters) {
    return String.join(" | ", rows(sql, parameters));
  }

  /// Runs a query, and returns the number of rows that its scans yield.
  long rowsRead(String sql, Object... parameters) {
    long read = 0;
    for (String line : rows("EXPLAIN ANALYZE " + sql, parameters)) {
      Matcher scan = Pattern.compile("(Scan|Lookup) on .*actual rows=(\\d+)").matcher(line);
      read += scan.find() ? Long.parseLong(scan.group(2)) : 0;
    }
    return read;
  }

  /// Returns the SQLSTATE with which a statement fails.
  String failure(String sql) {
    return assertThrows(SqlException.class, () -> rows(sql), sql).state().code();
  }

  @Override
  public void close() {
    database.close();
  }
}
