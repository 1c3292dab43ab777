package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables that a release wrote need the same privileges as new ones.
@NullMarked
final class ReleasedPrivilegesTest {
  @ParameterizedTest
  @ValueSource(strings = {"0.1.1", "0.2.0"})
  void released_tables_need_the_privileges_of_new_ones(String version, @TempDir Path directory)
      throws Exception {
    new Release(Path.of("releases", version)).unpack(Writer.PLAIN + Writer.ARCHIVE, directory);
    try (Standalone server =
        new Standalone(Standalone.builder(directory.resolve("closed"), null).mustExist().open())) {
      Database database = server.database();
      SqlClient.run(
          database,
          """
          CREATE ROLE writer;
          CREATE TABLE fresh (id SERIAL);
          GRANT INSERT, TRUNCATE ON restarted, fresh TO writer\
          """);
      // A serial column of 0.1.1 has a counter of its table, and no sequence.
      if (!version.equals("0.1.1")) {
        compare(database, "INSERT INTO %s DEFAULT VALUES");
        compare(database, "TRUNCATE %s RESTART IDENTITY");
      }
      SqlClient.run(
          database, "ALTER TABLE restarted OWNER TO writer;\nALTER TABLE fresh OWNER TO writer");
      compare(database, "CREATE INDEX ON %s (id)");
      compare(database, "ALTER TABLE %s RENAME TO renamed");
    }
  }

  private static void compare(Database database, String statement) throws SQLException {
    String sql = "SET ROLE writer;\n" + statement;
    for (String table : List.of("fresh", "restarted")) {
      SQLException denied =
          assertThrows(SQLException.class, () -> SqlClient.run(database, sql.formatted(table)));
      assertEquals("42501", denied.getSQLState(), statement);
    }
  }
}
