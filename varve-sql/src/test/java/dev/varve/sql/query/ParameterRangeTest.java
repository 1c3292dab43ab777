package dev.varve.sql.query;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A range between two parameters is taken to be narrow.
final class ParameterRangeTest {
  @Test
  @Tag("slow")
  void its_rows_are_joined_by_key() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE events (at int PRIMARY KEY, device int)");
      run(session, "CREATE TABLE devices (id int PRIMARY KEY, name text)");
      run(session, "INSERT INTO events SELECT g, g % 20000 FROM generate_series(1, 100000) g");
      run(session, "INSERT INTO devices SELECT g, 'd' FROM generate_series(0, 19999) g");
      run(
          session,
          "PREPARE q (int, int) AS SELECT name FROM events JOIN devices ON id = device WHERE at"
              + " BETWEEN $1 AND $2");
      String plan = run(session, "EXPLAIN EXECUTE q (10, 20)");
      assertTrue(plan.contains("Key Lookup on devices"), plan);
    }
  }
}
