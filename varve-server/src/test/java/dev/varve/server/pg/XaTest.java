package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.sql.jdbc.VarveXADataSource;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.xa.PGXADataSource;

/// Runs the same XA calls through pgJDBC and the embedded driver.
final class XaTest {
  private record Id(int number) implements Xid {
    @Override
    public int getFormatId() {
      return -7;
    }

    @Override
    public byte[] getGlobalTransactionId() {
      return ByteBuffer.allocate(MAXGTRIDSIZE).putInt(-number).array();
    }

    @Override
    public byte[] getBranchQualifier() {
      return new byte[MAXBQUALSIZE];
    }
  }

  @Test
  void pgjdbc_prepares_and_recovers() throws Exception {
    try (TestServer server = new TestServer("pg-port=0")) {
      PGXADataSource source = new PGXADataSource();
      source.setUrl(
          "jdbc:postgresql://127.0.0.1:"
              + server.server.pgPort().orElseThrow()
              + "/varve?user=default");
      prepare(source);
      recover(source);
      try (Connection plain = source.getConnection();
          Statement statement = plain.createStatement()) {
        assertThrows(
            SQLException.class, () -> statement.execute("BEGIN; SAVEPOINT s; SELECT 1 / 0"));
        statement.execute("PREPARE TRANSACTION 'aborted'");
        assertFalse(statement.executeQuery("SELECT FROM pg_prepared_xacts").next());
      }
    }
  }

  @Test
  void the_embedded_driver_recovers_after_reopening(@TempDir Path directory) throws Exception {
    VarveXADataSource source = new VarveXADataSource();
    source.setUrl("jdbc:varve:" + directory);
    prepare(source);
    recover(source);
  }

  private static void expect(int code, Executable call) {
    assertEquals(code, assertThrows(XAException.class, call).errorCode);
  }

  private static Xid insert(XAConnection xa, int number, int value) throws Exception {
    Xid id = new Id(number);
    Connection handle = xa.getConnection();
    try (Statement statement = handle.createStatement()) {
      statement.execute("CREATE TABLE IF NOT EXISTS t (n int UNIQUE INITIALLY DEFERRED)");
      xa.getXAResource().start(id, XAResource.TMNOFLAGS);
      statement.execute("INSERT INTO t VALUES (" + value + ")");
      assertThrows(SQLException.class, handle::commit);
    }
    xa.getXAResource().end(id, XAResource.TMSUCCESS);
    return id;
  }

  private static void prepare(XADataSource source) throws Exception {
    XAConnection xa = source.getXAConnection();
    try (AutoCloseable _ = xa::close) {
      XAResource resource = xa.getXAResource();
      resource.commit(insert(xa, 1, 1), true);
      resource.rollback(insert(xa, 2, 2));
      assertEquals(XAResource.XA_OK, resource.prepare(insert(xa, 3, 4)));
      assertEquals(XAResource.XA_OK, resource.prepare(insert(xa, 4, 8)));
      Xid duplicate = insert(xa, 5, 1);
      expect(XAException.XA_RBINTEGRITY, () -> resource.prepare(duplicate));
    }
  }

  private static void recover(XADataSource source) throws Exception {
    XAConnection xa = source.getXAConnection();
    try (AutoCloseable _ = xa::close) {
      XAResource resource = xa.getXAResource();
      Xid[] found = resource.recover(XAResource.TMSTARTRSCAN);
      assertEquals(2, found.length);
      assertArrayEquals(new Id(3).getGlobalTransactionId(), found[0].getGlobalTransactionId());
      resource.commit(found[0], false);
      resource.rollback(new Id(4));
      expect(XAException.XAER_NOTA, () -> resource.commit(new Id(5), false));
      try (Statement statement = xa.getConnection().createStatement();
          ResultSet sum = statement.executeQuery("SELECT sum(n) FROM t")) {
        assertTrue(sum.next());
        assertEquals(5, sum.getInt(1));
      }
    }
  }
}
