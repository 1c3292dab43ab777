package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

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
