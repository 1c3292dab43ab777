package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.outbox.Outbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Maintenance that changes no result aborts no transaction, and real conflicts still do.
class MaintenanceConflictsTest {
  private static final String REFRESH = "REFRESH MATERIALIZED VIEW hourly";

  private final TestDatabase db = new TestDatabase();
  private final TestDatabase other = new TestDatabase(db.database);

  @AfterEach
  void close() {
    db.close();
  }

  /// The timer may refresh the roll-up at any time, so each test also requests a refresh.
  private void createRollUp() {
    db.run(
        """
        CREATE TABLE note (n int);
        CREATE TABLE heat (ts timestamp, v int) TIMESERIES(ts);
        CREATE MATERIALIZED VIEW hourly WITH (continuous) AS
          SELECT time_bucket('1 hour', ts) slot, sum(v) FROM heat GROUP BY 1;
        INSERT INTO heat
          SELECT timestamp '2024-01-01' + g * interval '1 min', g FROM generate_series(1, 300) g
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM hourly",
        "SELECT * FROM hourly WHERE slot = '2024-01-01 01:00'",
        "SELECT * FROM hourly ORDER BY slot DESC LIMIT 1",
        "SELECT * FROM hourly JOIN heat ON ts = slot",
        "INSERT INTO note SELECT sum FROM hourly",
        "UPDATE heat SET v = (SELECT count(*) FROM hourly) WHERE v = 7",
        "TRUNCATE heat",
        "ALTER MATERIALIZED VIEW hourly SET (max_size = '1 GB')",
        "ALTER MATERIALIZED VIEW hourly RENAME TO by_hour",
        "DROP MATERIALIZED VIEW hourly",
        "DROP TABLE heat CASCADE"
      })
  void refresh_before_a_statement_is_no_conflict(String statement) {
    createRollUp();
    db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note VALUES (-1)");
    other.run(REFRESH);
    db.run(statement + "; COMMIT");
    assertEquals("1", other.text("SELECT count(*) FROM note WHERE n = -1"));
  }

  @Test
  void refresh_after_a_read_is_no_conflict() {
    createRollUp();
    db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT sum FROM hourly");
    db.run(REFRESH + "; UPDATE heat SET v = 0 WHERE v = 7; COMMIT");
    assertEquals("45150", other.text("SELECT sum(n) FROM note"));
    assertEquals("45143", other.text("SELECT sum(sum) FROM hourly"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE heat SET v = 0 WHERE v = 7",
        "DELETE FROM heat WHERE v = 299",
        "INSERT INTO heat VALUES ('2024-01-01 00:30', 1)",
        "INSERT INTO heat SELECT '2025-01-01', g FROM generate_series(1, 5000) g",
        "TRUNCATE heat",
        "ALTER MATERIALIZED VIEW hourly SET (ttl = '1 day', confirm)"
      })
  void change_under_a_roll_up_is_a_conflict_despite_a_later_refresh(String change) {
    createRollUp();
    other.run(REFRESH);
    db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT sum FROM hourly");
    other.run(change + ";" + REFRESH);
    assertEquals("40001", db.failure("COMMIT"));
  }

  @Test
  void expiry_of_summarized_rows_conflicts_only_with_readers_of_those_rows() {
    createRollUp();
    other.run("INSERT INTO heat VALUES (now(), 1);" + REFRESH);
    TestDatabase reader = new TestDatabase(db.database);
    reader.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT -count(*) FROM heat");
    db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT sum FROM hourly");
    other.run("ALTER TABLE heat SET (ttl = '2 days');" + REFRESH);
    assertEquals("1", other.text("SELECT count(*) FROM heat"));
    db.run("COMMIT");
    assertEquals("40001", reader.failure("COMMIT"));
    assertEquals(db.text("SELECT sum(sum) FROM hourly"), db.text("SELECT sum(n) FROM note"));
  }

  /// Leaves rows that were stored before a column was added or dropped, loose or in a segment.
  private void createAltered(String change, int rows) {
    db.run("CREATE TABLE heat (ts timestamp, v int, w text) TIMESERIES(ts)");
    insertMinutes("2024-01-01", rows, "w", "'old'");
    db.run("CREATE TABLE note (n int); ALTER TABLE heat " + change);
  }

  private void insertMinutes(String day, int rows, String column, String value) {
    other.run(
        """
        INSERT INTO heat (ts, %s) SELECT timestamp '%s' + g * interval '1 min', %s
        FROM generate_series(1, %d) g
        """
            .formatted(column, day, value, rows));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ADD x int", "ADD x text DEFAULT 'new'", "DROP w"})
  void rewriting_a_segment_is_no_conflict(String change) {
    for (int rows : new int[] {20, 600}) {
      createAltered(change, rows);
      String first = " heat WHERE ts = '2024-01-01 00:01'";
      db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT 1 FROM" + first);
      insertMinutes("2024-01-01 00:10:30", 300, "v", "g");
      db.run("UPDATE heat SET v = -1 WHERE ts = '2024-01-01 00:02'; COMMIT");
      assertEquals("1", other.text("SELECT count(*) FROM heat WHERE v = -1"));

      db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT 1 FROM" + first);
      other.run("UPDATE heat SET v = 5 WHERE ts = '2024-01-01 00:01'");
      assertEquals("40001", db.failure("COMMIT"));
      other.run("DROP TABLE heat, note");
    }
  }

  @Test
  void statistics_and_sync_are_no_conflict() {
    db.run("CREATE TABLE t (k int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2)");
    db.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM t");
    try (Outbox outbox = db.database.outbox("t", "")) {
      other.run("ANALYZE t");
      assertEquals(2, deliver(outbox));
      db.run("UPDATE t SET v = 0 WHERE k = 1; DELETE FROM t WHERE k = 2; COMMIT");
      assertEquals(2, deliver(outbox));
    }
  }

  /// Returns the number of changes in the next few batches.
  private static int deliver(Outbox outbox) {
    int changes = 0;
    for (int i = 0; i < 4; i++) {
      changes += outbox.next(Outbox.Scope.ALL, 1 << 20).changes().size();
      outbox.delivered();
    }
    return changes;
  }
}
