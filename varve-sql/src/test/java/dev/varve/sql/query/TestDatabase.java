package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A database with one session, whose results are text.
final class TestDatabase implements AutoCloseable {
  final Database database;
  final Session session;
  private Store ownStore;

  TestDatabase() {
    this(Database.inMemory());
  }

  TestDatabase(Database database) {
    this.database = database;
    session = database.session();
    session.abortOnError(false);
  }

  /// Opens a database in memory with the given thresholds, and without the given shortcuts.
  static TestDatabase tuned(Map<Threshold, Integer> forced, Set<Shortcut> off) {
    return tuned(new Tuning(forced, off));
  }

  static TestDatabase tuned(Tuning tuning) {
    Store store = Varve.inMemory();
    TestDatabase db =
        new TestDatabase(
            Database.through(
                new Storage() {
                  @Override
                  public Store store() {
                    return store;
                  }

                  @Override
                  public Tuning tuning() {
                    return tuning;
                  }
                }));
    db.ownStore = store;
    return db;
  }

  /// Opens a database that takes no shortcut and evaluates boxed values.
  static TestDatabase plain() {
    Map<Threshold, Integer> never = new EnumMap<>(Threshold.class);
    Stream.of(
            Threshold.UNBOXED_LOOP_ROWS,
            Threshold.RADIX_SORT_ROWS,
            Threshold.HASHED_ARRAY_ELEMENTS,
            Threshold.JOIN_FILTER_ROWS,
            Threshold.DECORRELATED_ROWS)
        .forEach(threshold -> never.put(threshold, Integer.MAX_VALUE));
    return tuned(never, EnumSet.allOf(Shortcut.class));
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

  /// Returns the rows as text, or the SQLSTATE after "error ".
  String outcome(String sql, Object... parameters) {
    try {
      return text(sql, parameters);
    } catch (SqlException e) {
      return "error " + e.state().code();
    }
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
    if (ownStore != null) {
      ownStore.close();
    }
  }
}
