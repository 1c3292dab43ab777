package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Large objects, warnings, error fields and settings through the embedded driver.
class SessionStateTest {
  @AutoClose private final Database database = Database.inMemory();
  private final Connection db = new JdbcConnection(database, "", "", "varve", () -> {});
  private Statement statement;

  @BeforeEach
  void createStatement() throws SQLException {
    statement = db.createStatement();
  }

  private ResultSet row(String sql) throws SQLException {
    ResultSet result = db.createStatement().executeQuery(sql);
    assertTrue(result.next());
    return result;
  }

  @Test
  void a_blob_returns_up_to_the_requested_length() throws Exception {
    ResultSet row = row("SELECT ''::bytea, '\\x01020304'::bytea");
    assertEquals(0, row.getBlob(1).getBytes(1, 0).length);
    Blob blob = row.getBlob(2);
    assertArrayEquals(new byte[] {3, 4}, blob.getBytes(3, Integer.MAX_VALUE));
    assertArrayEquals(new byte[] {2, 3}, blob.getBinaryStream(2, 2).readAllBytes());
    assertEquals(3, blob.position(new byte[] {3, 4}, 2));
    assertEquals(-1, blob.position(new byte[] {1}, 9));
    assertThrows(SQLException.class, () -> blob.getBytes(0, 1));
    assertThrows(SQLException.class, () -> blob.getBinaryStream(2, 4));
    blob.setBytes(4, new byte[] {8, 9});
    assertArrayEquals(new byte[] {1, 2, 3, 8, 9}, blob.getBinaryStream().readAllBytes());
    assertEquals(4, row.getBytes(2)[3]);
    blob.free();
    assertThrows(SQLException.class, blob::length);
  }

  @Test
  void a_clob_returns_up_to_the_requested_length() throws Exception {
    ResultSet row = row("SELECT '', 'aab'");
    assertEquals("", row.getNClob(1).getSubString(1, 0));
    Clob clob = row.getClob(2);
    assertEquals("aab", clob.getSubString(1, 100));
    assertArrayEquals(new byte[] {'a', 'a', 'b'}, clob.getAsciiStream().readAllBytes());
    assertEquals(2, clob.position("ab", 1));
    assertEquals("ab", clob.getCharacterStream(2, 2).readAllAsString());
    clob.setString(3, "cd");
    clob.truncate(3);
    assertEquals("aac", clob.getCharacterStream().readAllAsString());
  }

  @Test
  void warnings_and_error_fields_are_reachable() throws SQLException {
    statement.execute("BEGIN; BEGIN; ROLLBACK; ROLLBACK");
    assertEquals("25001", statement.getWarnings().getSQLState());
    assertEquals("25P01", statement.getWarnings().getNextWarning().getSQLState());
    statement.execute("CREATE TABLE t (id int NOT NULL)");
    assertNull(statement.getWarnings());
    SQLException failure =
        assertThrows(SQLException.class, () -> statement.execute("INSERT INTO t VALUES (NULL)"));
    assertEquals("id", ((SqlException) failure.getCause()).column());
  }

  @Test
  void a_rollback_undoes_set_but_not_the_connection_modes() throws SQLException {
    db.setAutoCommit(false);
    statement.execute("SET lock_timeout = 5");
    db.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    db.rollback();
    assertEquals("10s", row("SHOW lock_timeout").getString(1));
    assertEquals("serializable", row("SHOW transaction_isolation").getString(1));
  }

  @Test
  void fetched_rows_outlive_their_cursor() throws SQLException {
    db.setAutoCommit(false);
    statement.execute("DECLARE c CURSOR FOR SELECT * FROM generate_series(1, 1000000000000)");
    ResultSet rows = row("FETCH 2 FROM c");
    db.commit();
    assertTrue(rows.next());
    assertEquals(2, rows.getInt(1));
    assertFalse(rows.next());
  }
}
