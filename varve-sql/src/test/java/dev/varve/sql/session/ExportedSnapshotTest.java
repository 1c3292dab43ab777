package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import org.junit.jupiter.api.Test;

final class ExportedSnapshotTest {
  private static final String BEGIN = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";

  @Test
  void an_imported_snapshot_outlives_its_exporter() {
    try (Store store = Varve.inMemory();
        Database database = Database.on(store);
        Session exporter = database.session();
        Session other = database.session()) {
      run(other, "CREATE TABLE t AS SELECT 1 AS n");
      run(exporter, BEGIN);
      String use =
          "SET TRANSACTION SNAPSHOT '" + outcome(exporter, "SELECT pg_export_snapshot()") + "'";
      run(other, "UPDATE t SET n = 2");
      run(other, "BEGIN");
      assertEquals("!0A000", outcome(other, use).substring(0, 6));
      run(other, "ROLLBACK");
      run(other, BEGIN);
      run(other, use);
      run(exporter, "COMMIT");
      assertEquals("1", outcome(other, "SELECT n FROM t"));
      assertEquals("!25001", outcome(other, use).substring(0, 6));
      run(other, "ROLLBACK");
      run(other, BEGIN);
      assertEquals("!42704", outcome(other, use).substring(0, 6));
    }
  }
}
