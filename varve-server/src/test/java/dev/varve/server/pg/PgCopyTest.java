package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.util.PSQLException;

class PgCopyTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");
  @AutoClose private Connection db;

  @BeforeEach
  void createTable() throws SQLException {
    db = connect(server);
    run(
        db,
        "CREATE TABLE t (id int PRIMARY KEY, up int REFERENCES t, s text DEFAULT 'none', twice int"
            + " GENERATED ALWAYS AS (2 * id) STORED)");
  }

  /// Each character of the data is one byte.
  private long load(String options, String data) throws Exception {
    return db.unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn(
            "COPY t FROM STDIN " + options, new ByteArrayInputStream(data.getBytes(ISO_8859_1)));
  }

  private String unload(String sql) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    db.unwrap(PGConnection.class).getCopyAPI().copyOut(sql, out);
    return out.toString(ISO_8859_1);
  }

  private PSQLException failure(String options, String data) {
    return assertThrows(PSQLException.class, () -> load(options, data));
  }

  @Test
  void foreign_keys_are_checked_after_the_last_row() throws Exception {
    assertEquals(2, load("CSV", "1,2,a\n2,,b\n"));
    assertEquals(
        "t_up_fkey", failure("CSV", "3,4,a\n5,1,b\n").getServerErrorMessage().getConstraint());
    assertEquals("t_pkey", failure("CSV", "2,,b\n").getServerErrorMessage().getConstraint());
    run(db, "BEGIN; SAVEPOINT s");
    failure("CSV", "6,7,a\nx,,\n");
    run(db, "ROLLBACK TO s");
    assertEquals("23503", Jdbc.state(db, "INSERT INTO t VALUES (8, 9)"));
    run(db, "ROLLBACK");
    assertEquals("1,2;2,4", run(db, "SELECT id, twice FROM t ORDER BY id"));
  }

  @Test
  void an_error_names_the_first_bad_line_of_a_batch() throws Exception {
    run(db, "DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0))");
    StringBuilder rows = new StringBuilder();
    IntStream.range(0, 1500).forEach(id -> rows.append(id).append(",1\n"));
    for (String bad : List.of("7,1\nx,1\n", "-1,0\n7,1\n", "x,1\n7,1\n", ",1\n")) {
      String message = failure("CSV", rows + bad).getMessage();
      assertTrue(message.contains("(COPY line 1501)"), message);
    }
    assertEquals(1500, load("CSV", rows.toString()));
  }

  @Test
  void a_column_table_takes_all_lines_or_none() throws Exception {
    run(
        db,
        "DROP TABLE t; CREATE TABLE t (id int NOT NULL, s varchar(5)) WITH (engine = columnar)");
    StringBuilder rows = new StringBuilder();
    IntStream.range(0, 2500).forEach(id -> rows.append(id + (id % 7 == 1 ? ",\n" : ",ab\n")));
    for (String bad : List.of("7,too long\n", ",a\n", "x,a\n")) {
      String message = failure("CSV", rows + bad + rows).getMessage();
      assertTrue(message.contains("(COPY line 2501)"), message);
    }
    assertEquals(2500, load("CSV", rows.toString()));
    assertEquals(rows.toString(), unload("COPY t TO STDOUT CSV"));
  }

  @Test
  @Tag("slow")
  void messages_may_end_anywhere() throws Exception {
    Random random = new Random(1);
    String alphabet = "\\\t\",'N.\r\n \u00e9\u20b9";
    run(db, "CREATE TABLE source (id int, a text, b text, d numeric)");
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO source VALUES (?, ?, ?, ?)")) {
      for (int id = 0; id < 60; id++) {
        StringBuilder text = new StringBuilder();
        random
            .ints(id == 30 ? 40_000 : id % 7, 0, alphabet.length())
            .forEach(at -> text.append(alphabet.charAt(at)));
        insert.setInt(1, id);
        insert.setString(2, id % 5 == 0 ? null : text.reverse().toString());
        insert.setString(3, text.toString());
        insert.setBigDecimal(4, BigDecimal.valueOf(random.nextLong() >> id, id % 9));
        insert.execute();
      }
    }
    String expected = unload("COPY source TO STDOUT");
    for (String format : List.of("", "CSV", "CSV ESCAPE '\\'", "BINARY")) {
      byte[] data = unload("COPY source TO STDOUT " + format).getBytes(ISO_8859_1);
      run(db, "DROP TABLE t; CREATE TABLE t (LIKE source)");
      CopyIn copy =
          db.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY t FROM STDIN " + format);
      for (int at = 0, size; at < data.length; at += size) {
        size = Math.min(data.length - at, random.nextInt(9));
        copy.writeToCopy(data, at, size);
      }
      assertEquals(60, copy.endCopy());
      assertEquals(expected, unload("COPY t TO STDOUT"), format);
    }
  }

  @Test
  void a_line_break_of_another_kind_is_rejected() throws Exception {
    assertEquals("22P04", failure("CSV", "1,,a\n2,,b\r3,,c\n").getSQLState());
    assertEquals("22P04", failure("", "1\t\\N\ta\r2\t\\N\tb\n").getSQLState());
    assertEquals(2, load("CSV", "1,,a\r2,,\"b\nc\"\r"));
    assertEquals(2, load("CSV", "3,,a\r\n4,,b\n"));
  }

  @Test
  void options_decide_nulls_defaults_and_rows() throws Exception {
    load("(FORMAT csv, FORCE_NOT_NULL (s), FORCE_NULL (up))", "1,\"\",\n");
    load("CSV FORCE NULL *", "2,,\"\"\n");
    load("(FORMAT csv, DEFAULT 'D', HEADER match)", "id,up,s\n3,D,D\n4,,\"D\"\n");
    assertEquals(1, load("CSV WHERE id > 5 AND t.s <> 'b'", "5,,a\n6,,b\n7,,c\n"));
    load("(FORMAT csv, ENCODING 'LATIN1')", "8,,\u00e9\n");
    assertEquals("1,;2,null;3,none;4,D;7,c;8,\u00e9", run(db, "SELECT id, s FROM t ORDER BY id"));
    assertEquals("22P04", failure("(FORMAT csv, HEADER match)", "id,s,up\n").getSQLState());
    assertEquals("42P10", failure("(FORMAT csv, FORCE_NULL (other))", "").getSQLState());
    assertEquals("22023", failure("(FORMAT csv, FORCE_QUOTE *)", "").getSQLState());
    assertEquals("42703", failure("WHERE other = 1", "").getSQLState());
  }

  @Test
  void output_can_be_quoted_recoded_and_come_from_a_change() throws Exception {
    assertEquals(
        "id,s\n1,\"\u00e9\"\n2,\n",
        unload(
            "COPY (INSERT INTO t (id, s) VALUES (1, '\u00e9'), (2, NULL) RETURNING id, s) TO STDOUT"
                + " CSV HEADER FORCE QUOTE s ENCODING 'latin1'"));
    assertEquals("\"1\"\n\"2\"\n", unload("COPY t (id) TO STDOUT (FORMAT csv, FORCE_QUOTE *)"));
    assertEquals(
        "0A000",
        assertThrows(SQLException.class, () -> unload("COPY (DELETE FROM t) TO STDOUT"))
            .getSQLState());
    assertEquals(
        "22P05",
        assertThrows(
                SQLException.class,
                () -> unload("COPY (SELECT '\u20b9') TO STDOUT (ENCODING 'latin1')"))
            .getSQLState());
  }
}
