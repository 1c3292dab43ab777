package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Policies with the indexes and table kinds that PostgreSQL lacks. Only odd ids are visible.
class RowSecurityTest {
  private final Sql sql = new Sql();

  @BeforeEach
  void create() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, odd INT, note TEXT, v VECTOR(2), p POINT)");
    sql.load(
        "INSERT INTO t VALUES (?, ?, ?, ?, point(?, 0))",
        1500,
        i -> new Object[] {i, i % 2, "red w" + i, new float[] {i, 0}, i});
    sql.run("CREATE VECTOR INDEX vectors ON t (v)");
    sql.run("CREATE TEXT INDEX notes ON t (note)");
    sql.run("CREATE SPATIAL INDEX points ON t (p)");
    sql.run("CREATE ROLE ann");
    restrict("t");
  }

  private void restrict(String table) {
    sql.run("GRANT ALL ON " + table + " TO ann");
    sql.run("ALTER TABLE " + table + " ENABLE ROW LEVEL SECURITY");
    sql.run("CREATE POLICY odd ON " + table + " USING (abs(odd) = 1)");
    sql.run("SET ROLE ann");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void key_conditions_use_the_index() {
    sql.plans("Key Lookup", "SELECT note FROM t WHERE id = ? AND 1 / odd = 1", 2);
    sql.plans("Key Lookup", "UPDATE t SET note = '' WHERE id = ?", 2);
    sql.plans("t_pkey", "SELECT note FROM t WHERE id = ANY (ARRAY[1, 2])");
    sql.plans("t_pkey", "SELECT note FROM t WHERE id = ANY (?::int[])", "{1,2}");
    assertEquals(List.of(), sql.ids("SELECT id FROM t WHERE id = ? AND 1 / odd = 1", 2));
  }

  @Test
  void nearest_neighbours_are_among_the_visible_rows() {
    String nearest = "SELECT id, 1 / odd FROM t WHERE id > 1 ORDER BY v <-> [0, 0] LIMIT 2";
    sql.plans("ranked by vectors", nearest);
    assertEquals(List.of(3L, 5L), sql.ids(nearest));
    assertEquals(List.of(1L, 3L), sql.ids(nearest.replace("id > 1", "1 / odd = 1")));
    assertEquals(
        List.of(1L, 3L),
        sql.ids(
            "SELECT id FROM (SELECT id, v, 1 / odd AS q FROM t) s WHERE q = 1 ORDER BY v <-> [0, 0]"
                + " LIMIT 2"));
    assertEquals(List.of(1L, 3L), sql.ids("SELECT id FROM t WHERE ST_KNN(p, 0, 0, 2) ORDER BY id"));
    sql.rejects("KNN_SEARCH depends on rows", "SELECT id FROM t WHERE KNN_SEARCH(v, [0, 0], 2)");
  }

  @Test
  void match_filters_but_has_no_score() {
    assertEquals(List.of(1L), sql.ids("SELECT id FROM t WHERE MATCH(note) AGAINST('w1 w2')"));
    sql.rejects("the score of MATCH", "SELECT MATCH(note) AGAINST('w1') FROM t");
    sql.rejects("the score of MATCH", "SELECT id FROM t WHERE MATCH(note) AGAINST('red') > 0.1");
  }

  @Test
  void a_time_series_is_restricted_and_its_roll_up_needs_an_unrestricted_owner() {
    sql.run("RESET ROLE");
    sql.run("CREATE TABLE s (ts TIMESTAMP NOT NULL, id INT, odd INT, g INT) TIMESERIES(ts)");
    sql.run(
        "INSERT INTO s SELECT timestamp '2024-01-01' + i * interval '1 s', i, i % 2, 0 FROM"
            + " generate_series(1, 4) i");
    sql.run(
        "CREATE MATERIALIZED VIEW r WITH (continuous = true) AS SELECT time_bucket('1 day', ts) AS"
            + " day, count(*) AS n FROM s GROUP BY 1");
    sql.run("ALTER MATERIALIZED VIEW r OWNER TO ann");
    restrict("s");
    assertEquals(List.of(3L), sql.ids("SELECT id FROM s LATEST BY g"));
    assertEquals(List.of(2L), sql.ids("SELECT count(*) FROM s"));
    sql.rejects("a roll-up depends on rows", "SELECT n FROM r");
    sql.rejects(
        "violates row-level security",
        "INSERT INTO s SELECT now(), i, 0, 0 FROM generate_series(1, 5000) i");
  }
}
