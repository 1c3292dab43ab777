package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// pgJDBC's callable statements, which send a `void` parameter for each output.
final class PgCallsTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  @ParameterizedTest
  @ValueSource(ints = {0, -1})
  void outputs_come_back_from_functions_and_procedures(int prepareThreshold) throws SQLException {
    try (Connection db = Jdbc.connect(server, "prepareThreshold=" + prepareThreshold)) {
      db.createStatement()
          .execute(
              """
              CREATE FUNCTION around(OUT a int, n int, OUT b int, OUT c int) LANGUAGE sql
                AS 'SELECT n - 1, n + 1, n + 2';
              CREATE PROCEDURE twice(n int, OUT r int) LANGUAGE sql AS 'SELECT 2 * n'
              """);
      CallableStatement builtIn = db.prepareCall("{? = call upper(?)}");
      builtIn.registerOutParameter(1, Types.VARCHAR);
      builtIn.setString(2, "a");
      builtIn.execute();
      assertEquals("A", builtIn.getString(1));

      CallableStatement function = db.prepareCall("{call around(?, ?, ?, ?)}");
      for (int output : new int[] {1, 3, 4}) {
        function.registerOutParameter(output, Types.INTEGER);
      }
      function.setInt(2, 5);
      function.execute();
      assertEquals(4, function.getInt(1));
      assertEquals(7, function.getInt(4));

      CallableStatement procedure = db.prepareCall("CALL twice(?, ?)");
      procedure.setInt(1, 21);
      procedure.registerOutParameter(2, Types.INTEGER);
      procedure.execute();
      assertEquals(42, procedure.getInt(2));
    }
  }
}
