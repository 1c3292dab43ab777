package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `VALIDATE CONSTRAINT` overlaps the writers of its tables.
@Tag("slow")
class ValidationTest {
  @ParameterizedTest
  @CsvSource({
    "CHECK (p > 0), 0, btree",
    "FOREIGN KEY (p) REFERENCES p, 0, btree",
    "FOREIGN KEY (p) REFERENCES p INITIALLY DEFERRED, 0, columnar",
    "NOT NULL p, NULL, columnar"
  })
  void validation_and_writers_do_not_wait_for_each_other(String rule, String bad, String engine) {
    try (Database database = Database.inMemory();
        Session owner = database.session();
        Session early = database.session();
        Session late = database.session()) {
      List.of(owner, early, late).forEach(each -> run(each, "SET lock_timeout = '50ms'"));
      run(owner, "CREATE TABLE p (id int PRIMARY KEY)");
      run(owner, "CREATE TABLE c (id int UNIQUE, p int) WITH (engine = " + engine + ")");
      run(owner, "INSERT INTO p VALUES (1)");
      run(owner, "INSERT INTO c VALUES (0, " + bad + ")");
      run(owner, "ALTER TABLE c ADD CONSTRAINT k " + rule + " NOT VALID");
      String validate = "ALTER TABLE c VALIDATE CONSTRAINT k";
      String fill = "INSERT INTO c SELECT i, 2 FROM generate_series(%d, %d) i";

      run(early, "BEGIN");
      run(early, "INSERT INTO p VALUES (2)");
      run(early, fill.formatted(1, 3000));
      assertTrue(outcome(owner, validate).startsWith("!23"));
      run(owner, "DELETE FROM c");
      run(owner, "BEGIN");
      run(owner, validate);
      run(late, "INSERT INTO p VALUES (3)");
      run(late, "INSERT INTO c VALUES (-1, 3)");
      assertTrue(outcome(late, "INSERT INTO c VALUES (-2, " + bad + ")").startsWith("!23"));
      assertTrue(outcome(late, "ALTER TABLE c DROP CONSTRAINT k").startsWith("!55P03"));
      run(owner, "COMMIT");
      run(early, fill.formatted(3001, 6000));
      run(early, "COMMIT");

      assertEquals("6001", run(late, "SELECT count(p) FROM c"));
      assertEquals(
          "1",
          run(late, "SELECT count(*) FROM pg_constraint WHERE conname = 'k' AND convalidated"));
      assertEquals(List.of(), database.verify().problems());
    }
  }
}
