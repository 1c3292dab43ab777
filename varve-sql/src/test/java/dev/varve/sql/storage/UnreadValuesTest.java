package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that statements read the long values that they need, and no others.
class UnreadValuesTest {
  private final Database database = Database.inMemory();
  private final Session session = database.session();

  @AfterEach
  void close() {
    database.close();
  }

  private void runAll(String statements) {
    statements.lines().forEach(sql -> run(session, sql));
  }

  /// Runs statements while all pieces are missing, so that reading one fails.
  private void withoutPieces(Runnable statements) {
    Keyspace rows = DefaultTables.keyspace(database.store()).orElseThrow();
    List<Entry> pieces =
        rows.entries(KeyRange.all(), 1000).stream()
            .filter(e -> PieceReference.ownerOf(Keys.spaceId(e.key())) != Keys.spaceId(e.key()))
            .toList();
    pieces.forEach(piece -> rows.delete(piece.key()));
    statements.run();
    pieces.forEach(piece -> rows.put(piece.key(), piece.value()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "json", "jsonb", "vector", "bytea"})
  void other_columns_change_and_nulls_are_found_without_reading_a_value(String type) {
    runAll(
        """
        CREATE TABLE owner (id int PRIMARY KEY)
        CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n >= 0), slug text UNIQUE, \
          owner int REFERENCES owner ON UPDATE CASCADE, v TYPE, \
          hash text GENERATED ALWAYS AS (md5(v::text)) STORED)
        CREATE INDEX ON t (length(v::text))
        CREATE INDEX ON t (n)
        INSERT INTO owner VALUES (1)
        INSERT INTO t SELECT g, 0, g, 1, ('[' || repeat('12,', 800) || g || ']')::TYPE \
          FROM generate_series(1, 40) g
        INSERT INTO t VALUES (0, 0)
        CREATE TABLE plain (id int PRIMARY KEY, slug text UNIQUE, v TYPE)
        INSERT INTO plain SELECT id, slug, v FROM t
        CREATE PUBLICATION everything FOR ALL TABLES
        SELECT pg_create_logical_replication_slot('slot', 'pgoutput')
        """
            .replace("TYPE", type));
    withoutPieces(() -> {
      runAll(
          """
          UPDATE t SET n = n + 1 WHERE id = 1
          UPDATE t SET n = n + 1 WHERE v IS NOT NULL RETURNING id, n
          UPDATE t SET n = n + 1 WHERE id = 2 AND v IS NOT NULL
          INSERT INTO t (id) VALUES (3) ON CONFLICT (id) DO UPDATE SET n = t.n + 1
          MERGE INTO t USING (SELECT 4 id) s ON s.id = t.id WHEN MATCHED THEN UPDATE SET n = 2
          WITH changed AS (UPDATE t SET n = 2 WHERE id = 5) SELECT
          UPDATE owner SET id = 2
          UPDATE plain SET id = -id, slug = 'new' WHERE id = 6
          """);
      assertEquals("f", run(session, "SELECT (v IS NULL)::char FROM t WHERE id = 1"));
      assertEquals("40,45", run(session, "SELECT count(v), sum(n) FROM t"));
      assertEquals("0", run(session, "SELECT id FROM t WHERE v IS NULL ORDER BY slug"));
      assertEquals("!XX001", Scripts.outcome(session, "SELECT v FROM t").substring(0, 6));
    });
    Scripts.check(
        database,
        """
        SELECT count(*) FROM t JOIN plain p ON abs(p.id) = t.id AND md5(p.v::text) = hash \
          WHERE md5(t.v::text) = hash => 40
        UPDATE t SET n = -1 WHERE id = 1 => !23514
        UPDATE t SET n = 3 WHERE id = 1 RETURNING md5(v::text) = hash, old.v IS NULL => true,false
        UPDATE plain SET id = 1 - id
        DELETE FROM t
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "SELECT | INSERT INTO file VALUES (1, 'b') ON CONFLICT (id) DO UPDATE SET name = 'b' | 1",
        "SELECT | UPDATE folder SET id = 2 | 1",
        "SELECT | UPDATE file SET name = 'b' RETURNING length(body) | 1",
        "CREATE INDEX ON file (md5(body)) | DELETE FROM file | 0",
        "CREATE INDEX ON file (md5(body)) | UPDATE file SET body = 'short' | 0",
        "CREATE TRIGGER keep AFTER UPDATE ON file FOR EACH ROW EXECUTE FUNCTION keep()"
            + " | UPDATE file SET body = 'short' | 1",
        "CREATE TRIGGER keep AFTER DELETE ON file FOR EACH ROW EXECUTE FUNCTION keep()"
            + " | DELETE FROM folder | 1"
      })
  void a_writer_that_has_waited_reads_the_value_that_it_deletes(
      String definition, String statement, String survivors) {
    runAll(
        """
        CREATE TABLE folder (id int PRIMARY KEY)
        CREATE TABLE history (hash text)
        CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql \
          AS $$BEGIN INSERT INTO history VALUES (md5(OLD.body)); RETURN NULL; END$$
        """);
    for (String type : List.of("bytea", "text")) {
      runAll(
          """
          DROP TABLE IF EXISTS file
          TRUNCATE folder, history
          INSERT INTO folder VALUES (1)
          CREATE TABLE file (id int PRIMARY KEY REFERENCES folder ON UPDATE CASCADE \
            ON DELETE CASCADE, name text UNIQUE, body TYPE)
          INSERT INTO file VALUES (1, 'a', '')
          DEFINITION
          BEGIN
          UPDATE file SET body = repeat('x', 1100000)::TYPE
          """
              .replace("TYPE", type)
              .replace("DEFINITION", definition));
      CompletableFuture<String> waiter =
          Waiting.start(database.session(), database.session(), statement);
      run(session, "COMMIT");
      assertEquals("", waiter.join().replace("1100000", ""));
      Scripts.check(
          database,
          "SELECT count(*) FROM (SELECT md5(body) FROM file UNION ALL TABLE history) s (hash)"
              + " WHERE hash = md5(repeat('x', 1100000)) => "
              + survivors);
    }
  }

  @Test
  void rules_that_use_an_unassigned_value_see_it() {
    Scripts.check(
        database,
        """
        CREATE TABLE t (id int PRIMARY KEY, n int, v text CHECK (length(v) > n), \
          sum int GENERATED ALWAYS AS (n + length(v)) STORED) PARTITION BY RANGE (id)
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10)
        CREATE TABLE high PARTITION OF t DEFAULT
        CREATE INDEX ON t (n, md5(v))
        CREATE INDEX ON t (v) WHERE n = 1
        INSERT INTO t VALUES (1, 0, repeat('x', 2500))
        UPDATE t SET n = 1 RETURNING sum => 2501
        UPDATE t SET n = 2500 => !23514
        UPDATE t SET id = 11 RETURNING length(v), sum => 2500,2501
        SELECT id FROM high WHERE n = 1 AND v = repeat('x', 2500) => 11
        CREATE TABLE parent (n int, v text)
        CREATE TABLE child (w text) INHERITS (parent)
        INSERT INTO child VALUES (0, repeat('v', 2500), repeat('w', 2600))
        UPDATE parent SET n = 1 RETURNING length(v) => 2500
        SELECT n, length(v), length(w) FROM child => 1,2500,2600
        WITH none AS MATERIALIZED (SELECT FROM t) SELECT length(v) FROM child, none => 2500
        """);
  }
}
