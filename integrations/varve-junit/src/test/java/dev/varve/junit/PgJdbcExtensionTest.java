package dev.varve.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.util.PSQLException;

class PgJdbcExtensionTest {
  @RegisterExtension
  static final VarveExtension varve = VarveExtension.throughPgJdbc().withScript("dump.sql");

  private static final Set<String> BLOCKS = ConcurrentHashMap.newKeySet();

  private static String ask(Connection db, String sql) throws SQLException {
    try (ResultSet rows = db.createStatement().executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }

  @RepeatedTest(2)
  void each_test_starts_from_the_dump(Connection db) throws SQLException {
    assertEquals("it's; é", ask(db, "DELETE FROM site WHERE id = 1 RETURNING name"));
    assertEquals("101", ask(db, "SELECT nextval('site_seq')"));
    assertEquals("Survey", ask(db, "SELECT tableowner FROM pg_tables WHERE tablename = 'site'"));
  }

  @Test
  void the_clone_is_strict_also_on_its_port(TestDatabase database) throws SQLException {
    for (String url : List.of(database.jdbcUrl(), database.postgresUrl())) {
      try (Connection db = DriverManager.getConnection(url);
          PreparedStatement update = db.prepareStatement("UPDATE site SET doc = ?")) {
        update.setString(1, "{\"a\": 1}");
        assertEquals("42804", assertThrows(PSQLException.class, update::execute).getSQLState());
      }
    }
  }

  @RepeatedTest(3)
  void the_shared_source_never_repeats_a_block_of_ids() throws SQLException {
    try (Connection db = varve.dataSource().getConnection()) {
      assertTrue(BLOCKS.add(ask(db, "SELECT nextval('site_seq')")));
    }
  }
}
