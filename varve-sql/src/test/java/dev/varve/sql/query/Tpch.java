package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.syntax.Parser;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.time.Period;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The TPC-H data and queries of `io.trino.tpch` in one database, through JDBC.
final class Tpch implements AutoCloseable {
  static final int QUERIES = 22;
  private static final Map<String, String> COMPOSITE_KEYS =
      Map.of("lineitem", "l_orderkey, l_linenumber", "partsupp", "ps_partkey, ps_suppkey");
  private static final List<String> INDEXES =
      List.of("lineitem (l_partkey, l_suppkey)", "orders (o_custkey)");
  private static final Pattern DATE =
      Pattern.compile(
          "(?i)date(?: '|\\(')([-\\d]+)'(?:(?<=\\('.{11})\\))?(?: ([-+]) interval '(\\d+)'"
              + " (\\w+))?");

  private final Connection connection;
  private final boolean sqlite;

  Tpch(String url) throws SQLException {
    connection = DriverManager.getConnection(url);
    sqlite = url.startsWith("jdbc:sqlite");
    if (sqlite) {
      for (String pragma :
          List.of(
              "journal_mode = WAL",
              "cache_size = -524288",
              "temp_store = MEMORY",
              "case_sensitive_like = ON")) {
        rows("PRAGMA " + pragma);
      }
    } else if (url.startsWith("jdbc:duckdb")) {
      rows("SET threads = 1; SET autoinstall_known_extensions = false");
    }
  }

  void load(double scale, boolean indexes) throws SQLException, IOException {
    for (TpchTable<?> table : TpchTable.getTables()) {
      String name = table.getTableName();
      String columns =
          table.getColumns().stream()
              .map(c -> c.getColumnName() + " " + type(c, sqlite) + " NOT NULL")
              .collect(Collectors.joining(", "));
      rows(
          "CREATE TABLE "
              + name
              + " ("
              + columns
              + ", PRIMARY KEY ("
              + COMPOSITE_KEYS.getOrDefault(name, table.getColumns().getFirst().getColumnName())
              + "))");
      if (connection.getMetaData().getDatabaseProductName().equals("DuckDB")) {
        copy(table, scale);
      } else {
        insert(table, scale);
      }
    }
    for (int i = 0; indexes && i < INDEXES.size(); i++) {
      rows("CREATE INDEX i" + i + " ON " + INDEXES.get(i));
    }
    rows(statements(15).getFirst().replace("OR REPLACE ", ""));
    if (sqlite) {
      rows("ANALYZE");
    }
  }

  static String type(TpchColumn<?> column, boolean sqlite) {
    return switch (column.getType().getBase()) {
      case INTEGER, IDENTIFIER -> "INTEGER";
      case DATE -> sqlite ? "TEXT" : "DATE";
      case DOUBLE -> sqlite ? "REAL" : "DECIMAL(15,2)";
      case VARCHAR -> "TEXT";
    };
  }

  static <E extends TpchEntity> Object value(TpchColumn<E> column, E row) {
    return switch (column.getType().getBase()) {
      case INTEGER -> column.getInteger(row);
      case IDENTIFIER -> column.getIdentifier(row);
      case DATE -> LocalDate.ofEpochDay(column.getDate(row));
      case DOUBLE -> BigDecimal.valueOf(Math.round(column.getDouble(row) * 100), 2);
      case VARCHAR -> column.getString(row);
    };
  }

  private <E extends TpchEntity> void insert(TpchTable<E> table, double scale) throws SQLException {
    List<TpchColumn<E>> columns = table.getColumns();
    connection.setAutoCommit(false);
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO "
                + table.getTableName()
                + " VALUES (?"
                + ", ?".repeat(columns.size() - 1)
                + ")")) {
      int count = 0;
      for (E row : table.createGenerator(scale, 1, 1)) {
        for (int i = 0; i < columns.size(); i++) {
          insert.setObject(i + 1, value(columns.get(i), row));
        }
        insert.addBatch();
        if (++count % 5000 == 0) {
          insert.executeBatch();
          connection.commit();
        }
      }
      insert.executeBatch();
    }
    connection.setAutoCommit(true);
  }

  private <E extends TpchEntity> void copy(TpchTable<E> table, double scale)
      throws SQLException, IOException {
    Path file = Files.createTempFile("tpch", ".csv");
    try (var out = Files.newBufferedWriter(file)) {
      for (E row : table.createGenerator(scale, 1, 1)) {
        out.write(
            table.getColumns().stream()
                .map(c -> value(c, row).toString())
                .collect(Collectors.joining("|", "", "\n")));
      }
      out.flush();
      rows(
          "COPY "
              + table.getTableName()
              + " FROM '"
              + file.toString().replace("'", "''")
              + "' (DELIMITER '|', HEADER false)");
    } finally {
      Files.delete(file);
    }
  }

  String query(int number) throws IOException {
    return statements(number).getLast();
  }

  private List<String> statements(int number) throws IOException {
    String sql = TestDatabase.resource("/io/trino/tpch/queries/q" + number + ".sql");
    return Parser.split(sqlite ? forSqlite(sql) : sql);
  }

  /// SQLite has no dates, decimals or column lists on a subquery's alias.
  private static String forSqlite(String sql) {
    return DATE.matcher(sql)
        .replaceAll(
            m ->
                "'"
                    + (m.group(2) == null
                        ? m.group(1)
                        : LocalDate.parse(m.group(1))
                            .plus(
                                Period.parse("P" + m.group(2) + m.group(3) + m.group(4).charAt(0))))
                    + "'")
        .replaceAll("extract\\(YEAR FROM (\\w+)\\)", "CAST(substr($1, 1, 4) AS INTEGER)")
        .replace("decimal '0.06' - decimal '0.01'", "0.05")
        .replace("decimal '0.06' + decimal '0.01'", "0.07")
        .replace("count(o_orderkey)", "count(o_orderkey) AS c_count")
        .replace("(c_custkey, c_count)", "");
  }

  List<List<Object>> rows(String sql) throws SQLException {
    return rows(connection, sql);
  }

  static List<List<Object>> rows(Connection connection, String sql) throws SQLException {
    List<List<Object>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.execute(sql) ? statement.getResultSet() : null) {
      int width = result == null ? 0 : result.getMetaData().getColumnCount();
      while (result != null && result.next()) {
        rows.add(new ArrayList<>());
        for (int i = 1; i <= width; i++) {
          rows.getLast().add(result.getObject(i));
        }
      }
    }
    return rows;
  }

  /// Requires the same rows in the same order: exactly, or to nine digits where one side is a
  /// float.
  static void assertSame(List<List<Object>> expected, List<List<Object>> actual, String what) {
    assertEquals(expected.size(), actual.size(), what);
    for (int row = 0; row < expected.size(); row++) {
      for (int i = 0; i < expected.get(row).size(); i++) {
        Object a = expected.get(row).get(i);
        Object b = actual.get(row).get(i);
        if (a instanceof Number x
            && b instanceof Number y
            && (a instanceof Double || b instanceof Double)) {
          assertEquals(
              x.doubleValue(),
              y.doubleValue(),
              1e-9 * Math.max(1, Math.abs(x.doubleValue())),
              what);
        } else {
          assertEquals(plain(a), plain(b), what);
        }
      }
    }
  }

  private static String plain(Object value) {
    return value instanceof BigDecimal decimal
        ? decimal.stripTrailingZeros().toPlainString()
        : String.valueOf(value);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
