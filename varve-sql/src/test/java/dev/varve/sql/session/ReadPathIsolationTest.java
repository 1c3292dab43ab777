package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// However a statement learns something about a table, a snapshot must keep that, and a
/// serializable transaction must not commit once it has changed.
@Tag("slow")
class ReadPathIsolationTest {
  private static final List<String> READS =
"""
SELECT count(*) FROM t
SELECT min(id), max(id) FROM t
SELECT max(at) FROM t
SELECT n FROM t WHERE id = 1
SELECT n FROM t WHERE id = 900
SELECT id FROM t WHERE n = 900
SELECT id FROM t WHERE id IN (1, 900) OR n = 900 ORDER BY 1
SELECT id FROM t WHERE id > 800
      SELECT id FROM t WHERE id = 2000
SELECT id FROM t WHERE at > timestamp_secs(800)
SELECT id FROM t ORDER BY n DESC LIMIT 1
SELECT id FROM t WHERE tags @> '{900}'
SELECT id, n FROM t LATEST BY id ORDER BY id
SELECT t.n FROM (VALUES (1), (900)) v (id) JOIN t USING (id) ORDER BY 1
SELECT t.id FROM (VALUES (timestamp_secs(999))) v (at) ASOF JOIN t ON t.at <= v.at
SELECT (SELECT n FROM t WHERE id = g) FROM generate_series(899, 901) g
SELECT id FROM t WHERE id = 900 FOR UPDATE
UPDATE t SET n = 0 WHERE id = 900 RETURNING id
DELETE FROM t WHERE n = 900 RETURNING id
INSERT INTO t VALUES (1, '2030-01-01') ON CONFLICT DO NOTHING RETURNING id
"""
          .lines()
          .toList();

  private static final List<String> WRITES =
      List.of(
          "INSERT INTO t VALUES (900, timestamp_secs(900), 900, '{900}')",
          "INSERT INTO t SELECT g, timestamp_secs(g), g, ARRAY[g] FROM generate_series(801, 999) g",
          "UPDATE t SET n = 900, tags = '{900}' WHERE id = 1",
          "DELETE FROM t WHERE id IN (1, 300)",
          "TRUNCATE t",
          "ALTER TABLE t ALTER n TYPE int USING n + 899",
          "CREATE TABLE more PARTITION OF t DEFAULT; INSERT INTO t VALUES (2000,"
              + " timestamp_secs(900), 900)",
          "CREATE TABLE more () INHERITS (t); INSERT INTO more VALUES (900, timestamp_secs(900),"
              + " 900)",
          "ALTER TABLE t DETACH PARTITION low",
          "ALTER TABLE t RENAME TO more; CREATE TABLE t (LIKE more INCLUDING ALL)");

  private static String outcome(Session session, String script) {
    try {
      return Stream.of(script.split("; "))
          .map(sql -> run(session, sql))
          .collect(Collectors.joining());
    } catch (SqlException e) {
      assertTrue(!e.code().startsWith("XX"), e::toString);
      session.rollback();
      return "!" + e.code();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ", PRIMARY KEY (id))",
        ", UNIQUE (id)) WITH (engine = columnar)",
        ", EXCLUDE (id WITH =))",
        ") TIMESERIES (at)",
        ", PRIMARY KEY (id)) DISTRIBUTE BY (id)",
        ", PRIMARY KEY (id)) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES"
            + " FROM (0) TO (500); CREATE TABLE high PARTITION OF t FOR VALUES FROM (500) TO (1000)"
      })
  void no_read_escapes_its_isolation(String layout) {
    List<String> anomalies = new ArrayList<>();
    int changed = 0;
    for (String write : WRITES) {
      try (TestShards shards = new TestShards(2)) {
        shards.move(0, HashSlots.COUNT - 1, 1);
        Session writer = shards.session();
        assertEquals(
            "",
            outcome(
                writer,
                "CREATE TABLE t (id int, at timestamp NOT NULL, n int, tags int[]"
                    + layout
                    + "; CREATE INDEX ON t (n); CREATE INDEX ON t USING gin (tags); CREATE TABLE"
                    + " side (n int); SET lock_timeout = 1; INSERT INTO t SELECT g,"
                    + " timestamp_secs(g), g, ARRAY[g] FROM generate_series(1, 300) g"));
        // A schema change would wait for the readers that lock the table.
        List<Probe> probes =
            READS.stream()
                .filter(
                    read ->
                        write.matches("(INSERT|UPDATE|DELETE).*")
                            || read.matches("SELECT(?!.*FOR UPDATE).*"))
                .map(read -> new Probe(shards, read))
                .toList();
        String written = outcome(writer, write);
        // Not every kind of table can have partitions or children.
        assertTrue(written.isEmpty() || written.matches("!(42P17|42809|0A000)"), written);
        for (Probe probe : probes) {
          changed +=
              probe.check(writer, problem -> anomalies.add(problem + " after " + write)) ? 1 : 0;
        }
      }
    }
    assertEquals(List.of(), anomalies);
    assertTrue(changed > READS.size());
  }

  /// A serializable transaction that has read, and a snapshot that has yet to.
  private static final class Probe {
    private final String read;
    private final Session serializable;
    private final Session snapshot;
    private final String before;

    Probe(TestShards shards, String read) {
      this.read = read;
      serializable = shards.session();
      snapshot = shards.session();
      before =
          outcome(
              serializable,
              "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO side VALUES (1); " + read);
      assertFalse(before.startsWith("!"), read + before);
      outcome(snapshot, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    }

    /// Returns whether the result has changed.
    boolean check(Session other, Consumer<String> report) {
      String after = outcome(other, "BEGIN; " + read + "; ROLLBACK");
      String repeated = outcome(snapshot, read + "; ROLLBACK");
      // Constraints hold for the latest state, so an insert may take what has become free.
      if (!read.startsWith("INSERT") && !repeated.equals(before) && !repeated.equals("!40001")) {
        report.accept("not repeatable: " + read);
      }
      boolean changed = !before.startsWith("!") && !after.equals(before);
      if (changed && !outcome(serializable, "COMMIT").equals("!40001")) {
        report.accept("not validated: " + read);
      }
      serializable.rollback();
      return changed;
    }
  }
}
