package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.sql.syntax.Escapes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.util.PGInterval;
import org.postgresql.util.PGobject;

/// Tests of escapes, scrolling, LOBs and pgJDBC's objects that the JDBC scripts cannot express.
class DriverFeaturesTest {
  @Test
  @Tag("slow")
  void scrollable_result_exceeds_memory_and_ends_with_its_connection(@TempDir Path directory)
      throws SQLException {
    String url = "jdbc:varve:" + directory + "?memory=16MiB";
    try (Connection other = DriverManager.getConnection(url)) {
      Store store = other.unwrap(Store.class);
      long before = store.stats().memoryBytes();
      try (Connection db = DriverManager.getConnection(url)) {
        ResultSet rows =
            db.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY)
                .executeQuery(
                    "SELECT n, repeat('x', 2000) || n, to_jsonb(n) FROM generate_series(1, 15000)"
                        + " n");
        for (int row : new int[] {15_000, 1, 7_000, 6_999}) {
          assertTrue(rows.absolute(row));
          assertEquals("x".repeat(2000) + row, rows.getString(2));
          assertEquals(String.valueOf(row), rows.getObject(3));
        }
        assertTrue(store.stats().memoryBytes() <= store.stats().memoryBytesMax());
      }
      assertTrue(store.stats().memoryBytes() < before + (256 << 10));
    }
  }

  @Test
  void lobs_are_written_as_streams() throws SQLException, IOException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:")) {
      Blob blob = db.createBlob();
      blob.setBinaryStream(1).write(new byte[] {1, 2});
      blob.setBinaryStream(2).write(new byte[] {3, 4});
      Clob clob = db.createClob();
      clob.setCharacterStream(1).append("ab").append('c');
      clob.setAsciiStream(3).write("AB".getBytes(US_ASCII));
      assertThrows(SQLException.class, () -> clob.setCharacterStream(9));

      PreparedStatement query = db.prepareStatement("SELECT ?::bytea, ?::text");
      query.setBlob(1, blob);
      query.setClob(2, clob);
      ResultSet row = query.executeQuery();
      row.next();
      assertArrayEquals(new byte[] {1, 3, 4}, row.getBytes(1));
      assertEquals("abAB", row.getString(2));
    }
  }

  @Test
  void objects_of_pgjdbc_are_parameters_and_results() throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:")) {
      db.createStatement()
          .execute(
              "CREATE TYPE mood AS ENUM ('calm'); CREATE TABLE t (a jsonb, b mood, c interval)");
      PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?, ?, ?) RETURNING *");
      insert.setObject(1, object("jsonb", "{\"a\":1}"));
      insert.setObject(2, object("mood", "calm"), java.sql.Types.OTHER);
      insert.setObject(3, new PGInterval(1, 2, 3, 4, 5, 6.5));
      ResultSet row = insert.executeQuery();
      row.next();
      assertEquals("{\"a\": 1}", row.getObject(1));
      assertEquals("jsonb", row.getObject(1, PGobject.class).getType());
      assertEquals(object("mood", "calm"), row.getObject(2, PGobject.class));
      assertEquals(new PGInterval(1, 2, 3, 4, 5, 6.5), row.getObject(3, PGInterval.class));
      assertThrows(SQLException.class, () -> insert.setObject(1, object("jsonb", "{")));
    }
  }

  private static PGobject object(String type, String value) throws SQLException {
    PGobject object = new PGobject();
    object.setType(type);
    object.setValue(value);
    return object;
  }

  @Test
  void both_drivers_share_a_store(@TempDir Path directory) throws SQLException {
    try (Connection plain = DriverManager.getConnection("jdbc:varve:" + directory);
        Connection other = DriverManager.getConnection("jdbc:varve:postgresql:" + directory)) {
      plain.createStatement().execute("CREATE TABLE t (id int AUTO_INCREMENT)");
      assertEquals(1, other.createStatement().executeUpdate("INSERT INTO t VALUES (NULL)"));
      assertTrue(other.isWrapperFor(PGConnection.class));
      assertEquals("Varve", plain.getMetaData().getDatabaseProductName());
      assertEquals("PostgreSQL", other.getMetaData().getDatabaseProductName());
    }
  }

  @Test
  void random_escapes_translate_or_fail_cleanly() {
    String[] pieces =
        ("{|{|}|}|{fn |{d |{call |{? = call |{oj |(|)|,|?|??|'|\"|$$|--|/*|x|1|;|locate(|insert(|"
                + "timestampdiff(SQL_TSI_DAY,|convert(|$1|\\")
            .split("\\|", -1);
    Random random = new Random(34);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder sql = new StringBuilder();
      random.ints(random.nextInt(14), 0, pieces.length).forEach(n -> sql.append(pieces[n]));
      try {
        String translated = Escapes.translate(sql.toString());
        assertTrue(sql.indexOf("}") >= 0 || translated.contentEquals(sql), sql::toString);
        var _ = Escapes.call(sql.toString());
      } catch (SqlException e) {
        assertEquals(SqlState.SYNTAX_ERROR, e.state(), sql::toString);
      }
    }
  }

  @Test
  void nesting_and_growth_of_escapes_are_limited() {
    for (String sql :
        new String[] {
          "{oj ".repeat(100_000), "{fn locate(1, 2, ".repeat(40) + "3" + ")}".repeat(40)
        }) {
      assertEquals(
          SqlState.STATEMENT_TOO_COMPLEX,
          assertThrows(SqlException.class, () -> Escapes.translate(sql)).state());
    }
  }
}
