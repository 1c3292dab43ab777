package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// pgJDBC reads its metadata from the system tables.
final class PgMetadataTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  @Test
  @Tag("slow")
  void every_query_of_the_metadata_runs() throws Exception {
    try (Connection connection = Jdbc.connect(server)) {
      Jdbc.run(connection, "CREATE TABLE t (id serial PRIMARY KEY, parent int REFERENCES t)");
      Set<String> answered = new TreeSet<>();
      for (Method method : DatabaseMetaData.class.getMethods()) {
        if (method.getReturnType() == ResultSet.class) {
          Object[] arguments =
              Arrays.stream(method.getParameterTypes())
                  .map(
                      type -> type == int.class ? 1 : type == boolean.class ? (Object) false : null)
                  .toArray();
          if (arguments.length > 2 && method.getName().matches(".*(Keys|Info|Identifier)")) {
            arguments[2] = "t";
          }
          try (ResultSet rows = (ResultSet) method.invoke(connection.getMetaData(), arguments)) {
            if (rows.next()) {
              answered.add(method.getName());
            }
          } catch (InvocationTargetException e) {
            assertTrue(
                e.getCause() instanceof SQLFeatureNotSupportedException,
                method + ": " + e.getCause());
          }
        }
      }
      Set<String> expected =
          Set.of(
              "getColumns",
              "getExportedKeys",
              "getFunctions",
              "getIndexInfo",
              "getPrimaryKeys",
              "getTablePrivileges",
              "getTypeInfo");
      assertTrue(answered.containsAll(expected), answered.toString());
      assertTrue(connection.getMetaData().getSQLKeywords().contains("ilike"));
    }
  }

  @Test
  void result_columns_lead_to_their_table() throws SQLException {
    try (Connection connection = Jdbc.connect(server);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE t (gone int, id serial, v varchar); ALTER TABLE t DROP gone");
      ResultSetMetaData columns =
          statement.executeQuery("SELECT id AS k, v, 1 FROM t").getMetaData();
      assertEquals("t", columns.getTableName(1));
      assertTrue(columns.isAutoIncrement(1));
      assertEquals(ResultSetMetaData.columnNoNulls, columns.isNullable(1));
      assertEquals("varchar", columns.getColumnTypeName(2));
      assertEquals("", columns.getTableName(3));
    }
  }
}
