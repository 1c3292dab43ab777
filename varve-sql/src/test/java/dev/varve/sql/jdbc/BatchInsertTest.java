package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A batch of inserts must have the effect of a statement for each row.
@Tag("slow")
class BatchInsertTest {
  private static final String INSERT = "INSERT INTO t (a, b, c) VALUES (?, ?, 'constant')";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a int UNIQUE, b int CHECK (b <> 3)",
        "a int UNIQUE DEFERRABLE, b int",
        "a int UNIQUE, b int REFERENCES t (a)",
        "a int, b int REFERENCES parent",
        "a int NOT NULL, b bigint, seen bigint DEFAULT rows_so_far()"
      })
  void a_batch_equals_its_statements(String columns) throws SQLException {
    try (Connection batched = open(columns);
        Connection single = open(columns)) {
      Random random = new Random(1);
      for (int round = 0; round < 25; round++) {
        List<Object[]> rows = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
          rows.add(new Object[] {value(random, 150), value(random, 12)});
        }
        assertEquals(oneByOne(single, rows), inBatch(batched, rows));
      }
      assertEquals(contents(single, "id"), contents(batched, "id"));
    }
  }

  /// Long batches go to the column store by column. Every other round has an odd value.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a timestamp(3) NOT NULL, b numeric(4, 1)) WITH (engine = columnar)",
        "a timestamp NOT NULL, b float8) TIMESERIES(a)"
      })
  void a_long_batch_equals_its_statements(String layout) throws SQLException {
    List<Object[]> odd =
        List.of(
            new Object[] {null, 1.0},
            new Object[] {"2020-01-01", 1},
            new Object[] {LocalDateTime.of(2020, 1, 1, 0, 0), 1.0},
            new Object[] {LocalDateTime.of(2030, 1, 1, 0, 0), 1000.0},
            new Object[] {LocalDateTime.MAX, null});
    try (Connection batched = DriverManager.getConnection("jdbc:varve:mem:");
        Connection single = DriverManager.getConnection("jdbc:varve:mem:")) {
      for (Connection db : List.of(batched, single)) {
        try (Statement statement = db.createStatement()) {
          statement.execute("CREATE TABLE t (id int, c varchar(9), " + layout);
        }
        db.setAutoCommit(false);
      }
      LocalDateTime time = LocalDateTime.of(2025, 1, 1, 0, 0);
      for (int round = -1; round < odd.size(); round++) {
        List<Object[]> rows = new ArrayList<>();
        for (int i = 0; i < 1200; i++) {
          time = time.plusNanos(700_400);
          rows.add(new Object[] {time, i % 411 == 300 ? null : i % 900 / 4.0});
        }
        if (round >= 0) {
          rows.set(round % 2 == 0 ? 1100 : 300, odd.get(round));
        }
        assertEquals(oneByOne(single, rows), inBatch(batched, rows));
      }
      batched.commit();
      assertEquals(contents(single, "a, b"), contents(batched, "a, b"));
    }
  }

  private static Object value(Random random, int bound) {
    int number = random.nextInt(bound);
    return switch (random.nextInt(20)) {
      case 0 -> null;
      case 1 -> "" + number;
      case 2 -> true;
      default -> number;
    };
  }

  private static Connection open(String columns) throws SQLException {
    Connection db = DriverManager.getConnection("jdbc:varve:mem:");
    try (Statement statement = db.createStatement()) {
      statement.execute(
          """
          CREATE TABLE parent (id int PRIMARY KEY);
          INSERT INTO parent SELECT generate_series(1, 11);
          CREATE FUNCTION rows_so_far() RETURNS bigint STABLE LANGUAGE plpgsql
            AS 'BEGIN RETURN (SELECT count(*) FROM t); END';
          CREATE TABLE t (id serial, c text, %s)
          """
              .formatted(columns));
      db.setAutoCommit(false);
      statement.execute("DELETE FROM parent WHERE id = 5");
    }
    return db;
  }

  private static void bind(PreparedStatement insert, Object[] row) throws SQLException {
    insert.setObject(1, row[0]);
    insert.setObject(2, row[1]);
  }

  private static String oneByOne(Connection db, List<Object[]> rows) {
    int done = 0;
    try (PreparedStatement insert = db.prepareStatement(INSERT)) {
      for (Object[] row : rows) {
        bind(insert, row);
        done += insert.executeUpdate();
      }
      return "all";
    } catch (SQLException e) {
      return done + " then " + e.getSQLState();
    }
  }

  private static String inBatch(Connection db, List<Object[]> rows) throws SQLException {
    try (PreparedStatement insert = db.prepareStatement(INSERT)) {
      for (Object[] row : rows) {
        bind(insert, row);
        insert.addBatch();
      }
      int[] ones = new int[rows.size()];
      Arrays.fill(ones, 1);
      assertArrayEquals(ones, insert.executeBatch());
      return "all";
    } catch (BatchUpdateException e) {
      return e.getUpdateCounts().length + " then " + e.getSQLState();
    }
  }

  private static String contents(Connection db, String order) throws SQLException {
    try (Statement statement = db.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT string_agg(t::text, ' ' ORDER BY " + order + ") FROM t")) {
      rows.next();
      return rows.getString(1);
    }
  }
}
