package dev.varve.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The manual's example.
class PartsTest {
  @RegisterExtension
  static final VarveExtension varve = new VarveExtension().withScript("schema.sql");

  @RepeatedTest(3)
  void each_test_starts_from_the_script(Connection db) throws SQLException {
    assertEquals(1, db.createStatement().executeUpdate("DELETE FROM parts"));
  }
}
