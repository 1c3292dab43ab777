package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.server.TestServer;
import java.io.StringReader;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

@Timeout(300)
final class PgRevokeTest {
  @Test
  void revoke_reaches_prepared_statements_and_copy_in_an_open_transaction() throws Throwable {
    try (TestServer server = new TestServer("pg-port=0");
        Connection admin = connect(server)) {
      server.connect().expect("acl setuser clerk on nopass +sql", "OK");
      run(admin, "CREATE TABLE t (id INT)");
      try (Connection clerk = connect(server, "user=clerk", "prepareThreshold=1");
          PreparedStatement insert = clerk.prepareStatement("INSERT INTO t VALUES (1)")) {
        CopyManager copy = clerk.unwrap(PGConnection.class).getCopyAPI();
        for (Executable statement :
            List.<Executable>of(
                insert::execute,
                () -> copy.copyIn("COPY t FROM STDIN", new StringReader("2\n")),
                () -> copy.copyOut("COPY t TO STDOUT", new StringWriter()))) {
          run(admin, "GRANT ALL ON t TO clerk");
          run(clerk, "BEGIN ISOLATION LEVEL REPEATABLE READ");
          statement.execute();
          run(admin, "REVOKE ALL ON t FROM clerk");
          assertEquals("42501", assertThrows(SQLException.class, statement).getSQLState());
          run(clerk, "ROLLBACK");
        }
      }
    }
  }
}
