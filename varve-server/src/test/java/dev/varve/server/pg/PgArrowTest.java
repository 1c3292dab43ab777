package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// The tests of the Python package compare the format with another implementation.
class PgArrowTest {
  private static final String ROWS =
      """
      SELECT g AS id, nullif(g % 7, 3)::smallint AS small, nullif(g % 3, 0) = 1 AS flag,
        nullif(g % 5, 1) / 4::real AS x, (g / -8.0)::numeric(20, 3) AS exact,
        repeat('é', nullif(g % 9, 2)) AS note, repeat('ab', (g % 100 = 7)::int * 9000)::bytea AS data,
        CASE g WHEN 2 THEN 'infinity' ELSE DATE '1960-01-01' + g END AS day,
        CASE g WHEN 2 THEN '-infinity' ELSE to_timestamp(g) END AS ts,
        g * INTERVAL '1 month 1 second' AS span, (CASE WHEN g > 1 THEN ARRAY[g, 1] END)::vector(2) AS v
      FROM generate_series(1, 3000) g\
      """;

  @AutoClose private final TestServer server = new TestServer("pg-port=0");
  @AutoClose private Connection db;

  @BeforeEach
  void open() throws SQLException {
    db = connect(server);
  }

  private long load(byte[] data) throws Exception {
    return db.unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY t FROM STDIN (FORMAT arrow)", new ByteArrayInputStream(data), 999);
  }

  private byte[] unload(String query) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    db.unwrap(PGConnection.class)
        .getCopyAPI()
        .copyOut("COPY (" + query + ") TO STDOUT (FORMAT arrow)", out);
    return out.toByteArray();
  }

  private String failure(String query) {
    SQLException error = assertThrows(SQLException.class, () -> load(unload(query)));
    return error.getSQLState() + " " + error.getMessage();
  }

  /// A result with an array is read by rows, and the other by vectors.
  @Test
  @Tag("slow")
  void rows_survive_a_round_trip() throws Exception {
    for (String query : List.of(ROWS, "SELECT *, ARRAY[note, NULL] a FROM (" + ROWS + ") r")) {
      run(db, "DROP TABLE IF EXISTS t; CREATE TABLE t AS " + query + " LIMIT 0");
      assertEquals(0, load(unload("TABLE t")));
      assertEquals(3000, load(unload(query)));
      assertEquals(run(db, query), run(db, "SELECT * FROM t ORDER BY id"));
    }
  }

  @Test
  void fields_match_by_name_or_by_position() throws Exception {
    run(db, "CREATE TABLE t (a int, b int)");
    load(unload("SELECT 2 b, 1 a"));
    load(unload("SELECT 3 x, 4 y"));
    assertTrue(failure("SELECT 1 b, 2 y").contains("position of column"));
    assertTrue(failure("SELECT 1").contains("expected 2 columns, found 1"));
    assertEquals("1,2;3,4", run(db, "TABLE t"));
  }

  @Test
  void an_error_names_its_row_and_loads_nothing() throws Exception {
    run(db, "CREATE TABLE t (n smallint CHECK (n <> -1500))");
    assertTrue(failure("SELECT 20 * generate_series(1, 2000)").matches("(?s)22003.*line 1639.*"));
    assertTrue(failure("SELECT -generate_series(1, 2000)").matches("(?s)23514.*line 1500.*"));
    assertTrue(failure("SELECT current_date").startsWith("42804"));
    assertTrue(failure("SELECT ARRAY[[1]]").startsWith("0A000"));
    assertEquals("22023", Jdbc.state(db, "COPY t FROM STDIN (FORMAT arrow, HEADER)"));
    assertEquals("0", run(db, "SELECT count(*) FROM t"));
  }

  @Test
  @Tag("slow")
  void corrupt_data_is_rejected_or_loaded() throws Exception {
    run(db, "CREATE TABLE t AS " + ROWS + " LIMIT 0");
    byte[] valid = unload(ROWS + " LIMIT 3");
    Random random = new Random(1);
    int rounds = Integer.getInteger("varve.fuzz", 400);
    long loaded = 0;
    for (int round = 0; round < rounds; round++) {
      byte[] data =
          Arrays.copyOf(valid, round % 9 == 0 ? 1 + random.nextInt(valid.length) : valid.length);
      for (int edit = 0; edit < 2; edit++) {
        data[random.nextInt(data.length)] = (byte) random.nextInt(random.nextBoolean() ? 27 : 256);
      }
      try {
        loaded += load(data);
      } catch (SQLException e) {
        assertTrue(e.getSQLState().matches("(22|0A|42|53|54)..."), e::toString);
      }
    }
    assertTrue(loaded > 0 && loaded < 2L * rounds, "loaded " + loaded);
    assertEquals(Long.toString(loaded), run(db, "SELECT count(t::text) FROM t"));
  }
}
