package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the definitions, keys and conversions of column tables.
class ColumnTableTest {
  @Test
  void keys_and_conflicts_work_in_both_layouts() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE TABLE t (id INT PRIMARY KEY, s TEXT, twice INT GENERATED ALWAYS AS (2 * id) VIRTUAL) WITH (engine = columnar)
          CREATE TABLE child (id INT REFERENCES t ON DELETE CASCADE) WITH (engine = columnar)
          INSERT INTO t SELECT g, 'v' || g % 3 FROM generate_series(1, 1000) g
          INSERT INTO child SELECT g FROM generate_series(1, 500) g
          INSERT INTO t VALUES (7, 'x') ON CONFLICT (id) DO UPDATE SET s = excluded.s
          SELECT id, s, twice FROM t WHERE id = 7 GROUP BY id => 7,x,14
          DELETE FROM t WHERE id <= 100
          SELECT count(*), min(id) FROM child => 400,101
          SELECT id FROM t WHERE ctid = (SELECT ctid FROM t WHERE id = 300) => 300
          ALTER TABLE t SET (engine = btree)
          SELECT count(*), sum(twice) FROM t WHERE id > 990 => 10,19910
          ALTER TABLE t SET (engine = columnar)
          INSERT INTO t VALUES (500, 'x') ON CONFLICT DO NOTHING
          SELECT count(*) FROM t => 900
          CREATE TABLE copy WITH (engine = columnar) AS SELECT * FROM t
          SELECT reloptions FROM pg_class WHERE relname = 'copy' => {engine=columnar}
          CREATE TABLE twin (LIKE t INCLUDING ALL) WITH (engine = columnar)
          INSERT INTO twin (id) VALUES (1), (1) ON CONFLICT DO NOTHING
          SELECT count(*) FROM twin => 1
          TRUNCATE t, child
          SELECT count(*) FROM t => 0
          """);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WITH (engine = columnar)", "TIMESERIES(ts)"})
  void a_bound_fails_only_if_a_row_is_compared_with_it(String layout) {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (ts TIMESTAMP NOT NULL, v INT) " + layout);
      String query = "SELECT count(*) FROM t WHERE ts > '2020-01-01' AND ";
      List<String> bounds =
          List.of("v = 70000::smallint", "v < 1 / 0", "v >= (SELECT generate_series(1, 2))");
      bounds.forEach(bound -> assertEquals("0", run(session, query + bound), bound));
      run(session, "INSERT INTO t SELECT '2021-01-01', g FROM generate_series(1, 600) g");
      assertEquals(
          List.of("!22003", "!22012", "!21000"),
          bounds.stream().map(b -> Scripts.outcome(session, query + b).substring(0, 6)).toList());
    }
  }

  /// The open load has uploaded segments, which the restored database must drop.
  @Test
  void a_backup_holds_segments_and_changes_but_no_open_load(@TempDir Path root) {
    String load = "INSERT INTO t SELECT g, repeat('v' || g, 1 + g / 9000 * 4000)";
    load += " FROM generate_series(1, 9000) g";
    String state = "SELECT count(*), sum(id), sum(length(s)), max(s) FROM t";
    String expected;
    StoreOptions options = StoreOptions.defaults().with("memory", "8MiB");
    try (Database database =
            Database.owning(Varve.builder(root.resolve("db")).options(options).open());
        Session session = database.session()) {
      run(session, "CREATE TABLE t (id INT, s TEXT) WITH (engine = columnar)");
      run(session, load);
      run(session, "UPDATE t SET s = 'changed' WHERE id % 1000 = 1");
      expected = run(session, state);
      run(session, "BEGIN");
      for (int i = 0; i < 4; i++) {
        run(session, load);
      }
      var _ = database.store().backup(root.resolve("backups"));
    }
    var _ =
        Varve.restore(
            root.resolve("backups"),
            root.resolve("restored"),
            new RestorePoint.Newest(),
            ProgressListener.NONE);
    try (Database restored = Database.open(root.resolve("restored"))) {
      assertEquals(expected, run(restored.session(), state));
      assertEquals(List.of(), restored.verify().problems());
    }
  }

  @Test
  void the_definition_names_the_engine() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY) WITH (engine = columnar)");
      String definition = run(session, "SHOW CREATE TABLE t");
      run(session, "DROP TABLE t");
      run(session, definition.substring(definition.indexOf("CREATE")));
      assertEquals("columnar", session.schema().table("t").engineName());
      assertTrue(definition.contains("PRIMARY KEY"), definition);
    }
  }
}
