package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.sql.session.Description;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session gets another's program only if it would have planned the same.
class SharedProgramsTest {

  private static final String SCHEMA =
      """
      CREATE TABLE t (id int PRIMARY KEY, owner text);
      INSERT INTO t VALUES (1, 'ann'), (2, 'bob');
      CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE eve;
      GRANT SELECT ON t TO ann, bob
      """;

  private static final String QUERY = "SELECT id FROM t WHERE id > 0 ORDER BY id";

  /// Opens a further session, which closes with the database.
  private static TestDatabase beside(TestDatabase db, String setUp) {
    TestDatabase other = new TestDatabase(db.database);
    other.run(setUp);
    return other;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void equal_sessions_share_and_see_their_own_data(boolean shares) {
    Tuning tuning = new Tuning(Map.of(), shares ? Set.of() : Set.of(Shortcut.SHARED_PROGRAMS));
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      db.run(SCHEMA);
      assertEquals("1 | 2", db.text(QUERY));
      assertFalse(tuning.marks.wasHit(Shortcut.SHARED_PROGRAMS));
      TestDatabase other = beside(db, "SET application_name = 'other'; BEGIN; DELETE FROM t");
      assertEquals("", other.text(QUERY));
      assertEquals("1 | 2", db.text(QUERY));
      assertEquals(
          shares,
          db.session.describe(db.session.prepare(QUERY))
              == other.session.describe(other.session.prepare(QUERY)));
    }
  }

  @Test
  void roles_keep_their_privileges_and_policies() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(SCHEMA);
      TestDatabase ann = beside(db, "SET ROLE ann");
      TestDatabase again = beside(db, "SET ROLE ann; BEGIN ISOLATION LEVEL REPEATABLE READ");
      TestDatabase bob = beside(db, "SET ROLE bob");
      List.of(db, ann, again, bob).forEach(each -> assertEquals("1 | 2", each.outcome(QUERY)));
      for (int i = 0; i < 2; i++) {
        assertEquals("error 42501", beside(db, "SET ROLE eve").outcome(QUERY));
      }
      db.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY");
      db.run("CREATE POLICY own ON t USING (owner = current_user)");
      assertEquals("1", ann.outcome(QUERY));
      assertEquals("1", again.outcome(QUERY));
      assertEquals("2", bob.outcome(QUERY));
      bob.run("SET row_security = off");
      assertEquals("error 42501", bob.outcome(QUERY));
      db.run("REVOKE SELECT ON t FROM ann");
      assertEquals("error 42501", ann.outcome(QUERY));
      assertEquals("error 42501", again.outcome(QUERY));
      assertEquals("1 | 2", db.outcome(QUERY));
    }
  }

  @Test
  void names_resolve_in_each_session() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(SCHEMA + "; CREATE SCHEMA s; CREATE TABLE s.t AS SELECT 3 AS id");
      TestDatabase temporary = beside(db, "CREATE TEMP TABLE t AS SELECT 4 AS id");
      TestDatabase changing = beside(db, "BEGIN; ALTER TABLE t RENAME id TO n");
      assertEquals("error 42703", changing.outcome(QUERY));
      changing.run("ROLLBACK");
      assertEquals("1 | 2", db.text(QUERY));
      assertEquals("3", beside(db, "SET search_path = s").text(QUERY));
      assertEquals("4", temporary.text(QUERY));
    }
  }

  @Test
  void literals_and_parameters_are_read_in_each_session() {
    try (TestDatabase db = new TestDatabase()) {
      String date = "SELECT '01/02/2020'::date = '2020-01-02'";
      assertEquals("true", db.text(date));
      assertEquals("false", beside(db, "SET DateStyle = 'ISO, DMY'").text(date));
      db.run("SET DateStyle = 'ISO, DMY'");
      assertEquals("false", db.text(date));
      String time = "SELECT extract(epoch FROM '1970-01-01 00:00'::timestamptz)::int";
      assertEquals("0", beside(db, "SET TIME ZONE 'UTC'").text(time));
      assertEquals("-32400", beside(db, "SET TIME ZONE 'Asia/Tokyo'").text(time));
      TestDatabase other = new TestDatabase(db.database);
      assertEquals(SqlType.INTEGER, describe(db, SqlType.INTEGER).columns().getFirst().type());
      assertEquals(SqlType.DATE, describe(other, SqlType.DATE).columns().getFirst().type());
    }
  }

  private static Description describe(TestDatabase db, SqlType parameter) {
    return db.session.describe(db.session.prepare("SELECT $1"), List.of(parameter));
  }

  @Test
  void sessions_run_one_program_and_its_custom_plans_concurrently() throws Exception {
    try (TestDatabase db = new TestDatabase();
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      db.run(
          """
          CREATE TABLE n (id int PRIMARY KEY, k int); CREATE INDEX ON n (k);
          INSERT INTO n SELECT g, g FROM generate_series(1, 1200) g; ANALYZE n
          """);
      String sql = "SELECT count(*) FROM n WHERE ($1::int IS NULL OR k <= $1) AND id > $2";
      List<Future<?>> results = new ArrayList<>();
      for (int seed = 0; seed < 4; seed++) {
        Random random = new Random(seed);
        TestDatabase own = new TestDatabase(db.database);
        results.add(
            threads.submit(() -> {
              for (int i = 0; i < 100; i++) {
                Integer k = random.nextInt(5) == 0 ? null : 1 << random.nextInt(11);
                int id = random.nextInt(1200) >> random.nextInt(10);
                int expected = Math.max(0, (k == null ? 1200 : k) - id);
                assertEquals("" + expected, own.text(sql, k, id));
              }
            }));
      }
      for (Future<?> result : results) {
        result.get();
      }
    }
  }
}
