package dev.varve.sql.session;

import static dev.varve.sql.session.PrivilegesTest.as;
import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Caller;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A reader must get the same rows and errors whether or not the table has hidden rows.
class ViewBarrierTest {
  private static final String ALL = "SELECT id, name, amount, day FROM staff ";
  private static final String SHARED = "EXISTS (SELECT 1 FROM shared s WHERE s.id = staff.id)";
  private static final String JOINED = "SELECT staff.id, name, amount, day FROM ";

  /// Each shows the rows 2 and 4.
  private static final List<String> SHAPES =
      List.of(
          ALL + "WHERE id % 2 = 0",
          ALL + "WHERE " + SHARED,
          ALL + "WHERE id IN (SELECT id FROM shared)",
          ALL + "WHERE id NOT IN (SELECT nullif(id, 0) FROM secret)",
          ALL + "WHERE NOT EXISTS (SELECT 1 FROM secret s WHERE s.id = staff.id)",
          ALL + "WHERE (SELECT count(*) FROM shared s WHERE s.id = staff.id) = 1",
          JOINED + "staff JOIN shared USING (id)",
          JOINED + "staff LEFT JOIN secret s ON s.id = staff.id WHERE s.id IS NULL",
          JOINED + "staff, LATERAL (SELECT 1 FROM shared s WHERE s.id = staff.id) l",
          ALL + "GROUP BY id, name, amount, day HAVING min(id) % 2 = 0",
          ALL + "EXCEPT " + ALL + "WHERE id % 2 = 1",
          ALL + "WHERE id = 2 UNION ALL " + ALL + "WHERE id > 2 AND " + SHARED,
          "WITH c AS (" + ALL + "WHERE " + SHARED + ") SELECT * FROM c",
          "SELECT * FROM upto_five staff WHERE " + SHARED);

  private static final List<String> PLACES =
      List.of(
          "SELECT id FROM v WHERE $",
          "SELECT min(id), max(id) FROM v WHERE $",
          "SELECT id FROM v WHERE $ ORDER BY id DESC LIMIT 1",
          "SELECT id FROM v GROUP BY id, name, amount, day HAVING $",
          "WITH c AS (SELECT * FROM v) SELECT id FROM c v WHERE $",
          "SELECT id FROM (SELECT * FROM v UNION ALL SELECT * FROM v) v WHERE $",
          "SELECT id FROM own_view v WHERE $",
          "SELECT id FROM v WHERE $ AND id IN (SELECT k FROM mine)",
          "SELECT k, id FROM mine JOIN v ON id = k AND $",
          "SELECT k, id FROM mine LEFT JOIN v ON id = k AND $",
          "SELECT k, id FROM mine, v WHERE (k = 1 AND $) OR (k = 2 AND id = 2)",
          "SELECT k FROM mine WHERE EXISTS (SELECT 1 FROM v WHERE id = k AND $)",
          "SELECT k FROM mine WHERE k NOT IN (SELECT id FROM v WHERE $)",
          "SELECT k, (SELECT max(id) FROM v WHERE name = word AND $) FROM mine",
          "SELECT k, (SELECT max(id) FROM v WHERE amount = real AND $) FROM mine",
          "SELECT k, id FROM mine, LATERAL (SELECT id FROM v WHERE id = k AND $) l",
          "UPDATE mine SET real = real FROM v WHERE id = k AND $ RETURNING k",
          "DELETE FROM mine USING v WHERE id = k + 100 AND $",
          "SELECT count(*) FROM v GROUP BY ROLLUP ((id, name, amount, day)) HAVING $",
          "SELECT id, g FROM v, generate_series(1, id) g WHERE $",
          "WITH u AS (UPDATE mine SET real = real FROM v WHERE id = k AND $ RETURNING k) TABLE u",
          "MERGE INTO mine USING v ON id = k AND $ WHEN MATCHED THEN UPDATE SET real = real"
              + " RETURNING k");

  private static final List<String> FAILING =
      List.of(
          "name::int = 2",
          "10 / (id - 1) > 0",
          "amount::int > 0",
          "'x' LIKE name",
          "(SELECT k FROM mine m WHERE m.word >= v.name) = 1",
          "id IN (SELECT m.k FROM mine m WHERE m.k = v.name::int)",
          "name = 'hidden' AND id = 1 / 0",
          "name = 'hidden' AND id > (SELECT k FROM mine)",
          "name = 'hidden' AND name LIKE '%\\'",
          "(name <> 'hidden' OR id = 1 / 0)",
          "(name <> 'hidden' OR name LIKE 'x' ESCAPE 'ab')",
          "name = 'hidden' AND id IN (7, 1 / 0)");

  private static final List<String> HARMLESS =
      List.of(
          "id = 2",
          "id >= 2.5",
          "id < 1e300",
          "id <> 'NaN'::float",
          "id IN (1, 2, 3)",
          "id = (SELECT max(k) - 1 FROM mine)",
          "name = 'hidden'",
          "name LIKE 'h%'",
          "name IS NOT NULL",
          "amount > 1e300::float",
          "amount < 'Infinity'::float",
          "amount >= id",
          "day < now() + interval '1 day'",
          "day > TIMESTAMP '2020-01-01 10:00'");

  @AutoClose private final Database database = staff(true);
  private final Session admin = database.session();
  private final Session clerk = as(database, "clerk");

  private static Database staff(boolean hiddenRows) {
    Database database = PrivilegesTest.withRoles("clerk");
    Scripts.check(
        database,
        """
        CREATE TABLE staff (id INT PRIMARY KEY, name TEXT, amount NUMERIC, day DATE)
        CREATE INDEX by_name ON staff (name)
        CREATE INDEX by_day ON staff (day)
        INSERT INTO staff VALUES (2, '2', 2, '2020-01-02'), (4, '4', 4, '2020-01-01')
        CREATE TABLE shared (id INT PRIMARY KEY)
        INSERT INTO shared VALUES (2), (4)
        CREATE TABLE secret (id INT PRIMARY KEY)
        INSERT INTO secret VALUES (1), (3)
        CREATE TABLE mine (k INT PRIMARY KEY, word TEXT, real FLOAT)
        INSERT INTO mine VALUES (1, 'hidden', 1), (2, '2', 2), (3, 'x', 3), (5, 'y', 5)
        CREATE VIEW upto_five AS SELECT * FROM staff WHERE id <= 5
        GRANT ALL ON mine TO clerk
        GRANT CREATE ON SCHEMA public TO clerk
        """);
    if (hiddenRows) {
      run(
          database.session(),
          "INSERT INTO staff VALUES (1, 'hidden', ?::numeric, '2020-01-05'), (3, '\\', 3, NULL)",
          "1" + "0".repeat(400));
    }
    return database;
  }

  private static void define(Session admin, Session clerk, String query) {
    run(admin, "DROP VIEW IF EXISTS v CASCADE");
    run(admin, "CREATE VIEW v AS " + query);
    run(admin, "GRANT SELECT ON v TO clerk");
    run(clerk, "CREATE VIEW own_view AS SELECT * FROM v");
  }

  private static String sorted(String rows) {
    return Arrays.stream(rows.split(";", -1)).sorted().collect(Collectors.joining(";"));
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  @Tag("slow")
  void hidden_rows_change_no_result_and_no_error() {
    Random random = new Random(Long.getLong("varve.seed", 1));
    int rounds = Integer.getInteger("varve.seeds", 3);
    try (Database without = staff(false)) {
      Session otherAdmin = without.session();
      Session otherClerk = as(without, "clerk");
      for (String shape : SHAPES) {
        define(admin, clerk, shape);
        define(otherAdmin, otherClerk, shape);
        assertEquals("2;4", run(clerk, "SELECT id FROM v ORDER BY id"), shape);
        for (int i = 0; i < rounds * PLACES.size(); i++) {
          boolean failing = random.nextInt(3) > 0;
          String condition = pick(random, failing ? FAILING : HARMLESS);
          if (random.nextInt(3) == 0) {
            condition =
                "(%s %s (%s))"
                    .formatted(
                        pick(random, HARMLESS), pick(random, List.of("AND", "OR")), condition);
          }
          String sql = PLACES.get(i % PLACES.size()).replace("$", condition);
          String actual = sorted(outcome(clerk, sql));
          assertFalse(actual.startsWith("!42"), actual);
          assertEquals(sorted(outcome(otherClerk, sql)), actual, shape + "\n" + sql);
          if (!failing) {
            assertEquals(sorted(outcome(otherAdmin, sql)), actual, shape + "\n" + sql);
          }
        }
      }
    }
  }

  @Test
  void leakproof_conditions_and_orders_use_indexes() {
    for (String filter : List.of("id % 2 = 0", SHARED)) {
      define(admin, clerk, ALL + "WHERE " + filter);
      assertPlan("Key Lookup on staff", "SELECT * FROM own_view WHERE id = ? AND name::int > 0", 2);
      assertPlan("Key Lookup on staff", "SELECT * FROM v WHERE id = ?", "2");
      assertPlan("using by_name", "SELECT * FROM v WHERE name IN (?, '4')", "2");
      assertPlan("using by_name", "SELECT * FROM v WHERE name LIKE '2%'");
      assertPlan("using by_day", "SELECT * FROM v WHERE day > now() - interval '1 day'");
      assertPlan("Key Lookup on staff", "SELECT * FROM mine JOIN v ON id = k WHERE k = 2");
    }
    define(admin, clerk, ALL + "WHERE amount <> 0");
    assertPlan("backward", "SELECT * FROM v ORDER BY id DESC LIMIT 1");
    assertPlan("backward", "SELECT max(id) FROM v");
  }

  private void assertPlan(String expected, String sql, Object... parameters) {
    String plan = run(clerk, "EXPLAIN " + sql, parameters).replace(';', '\n');
    assertTrue(plan.contains(expected) && plan.contains("Security Barrier on v"), plan);
  }

  @Test
  void a_guard_protects_an_operand_that_would_fail() {
    define(admin, clerk, ALL + "WHERE " + SHARED);
    assertEquals("", run(clerk, "SELECT id FROM v WHERE $1 <> 0 AND id = 4 / $1", 0));
    assertEquals("2", run(clerk, "SELECT id FROM v WHERE $1 <> 0 AND id = 4 / $1", 2));
    assertEquals("2;4", run(clerk, "SELECT id FROM v WHERE $1 = 0 OR id = 4 / $1 ORDER BY 1", 0));
  }

  @Test
  void explain_analyze_counts_no_hidden_rows() {
    define(admin, clerk, ALL + "WHERE id % 2 = 0");
    String plan = run(clerk, "EXPLAIN ANALYZE SELECT * FROM v WHERE name = 'hidden'");
    assertEquals(
        List.of("Security Barrier on v"),
        Arrays.stream(plan.split(";", -1))
            .filter(line -> line.contains("actual"))
            .map(line -> line.substring(0, line.indexOf("  (")))
            .toList(),
        plan);
  }

  @Test
  void a_cached_plan_gets_a_barrier_when_its_caller_stops_being_an_administrator() {
    define(admin, clerk, ALL + "WHERE " + SHARED);
    String sql = "SELECT id FROM v WHERE name::int = 2";
    clerk.caller(Caller.EMBEDDED);
    assertTrue(outcome(clerk, sql).startsWith("!22"));
    clerk.caller(new PrivilegesTest.Member("clerk"));
    assertEquals("2", run(clerk, sql));
  }

  @Test
  void a_user_s_view_does_not_see_hidden_rows_when_an_administrator_reads_it() {
    define(admin, clerk, ALL + "WHERE " + SHARED);
    run(clerk, "CREATE VIEW numbers AS SELECT id FROM v WHERE name::int = 2");
    assertEquals("2", run(admin, "SELECT * FROM numbers"));
    run(clerk, "CREATE TABLE copied AS SELECT id FROM v WHERE name::int = 2");
  }

  @Test
  void a_search_of_the_whole_table_needs_a_privilege_on_it() {
    Scripts.check(
        database,
        """
        CREATE TABLE places (id INT PRIMARY KEY, at GEOMETRY)
        CREATE VIEW open_places AS SELECT * FROM places WHERE id > 0
        CREATE VIEW nearest AS SELECT id FROM places WHERE ST_KNN(at, 0, 0, 1)
        GRANT SELECT ON open_places, nearest TO clerk
        """);
    String sql = "SELECT id FROM open_places WHERE ST_KNN(at, 0, 0, 1)";
    assertTrue(outcome(clerk, sql).startsWith("!42501"));
    assertEquals("", run(clerk, "SELECT * FROM nearest"));
    run(admin, "GRANT SELECT ON places TO clerk");
    assertEquals("", run(clerk, sql));
  }

  @Test
  void security_barrier_applies_to_every_reader_and_is_stored(@TempDir Path directory) {
    String query = " AS SELECT * FROM staff WHERE " + SHARED;
    String options = "SELECT reloptions FROM pg_class WHERE relname = 'w'";
    String probe = "SELECT id FROM w WHERE name::int = 2";
    try (Database stored = Database.open(directory)) {
      Scripts.check(
          stored,
          """
          CREATE TABLE staff AS SELECT 1 id, 'hidden' AS name UNION SELECT 2, '2'
          CREATE TABLE shared AS SELECT 2 id
          CREATE VIEW w (id, name) WITH (security_barrier) QUERY
          PROBE => 2
          CREATE OR REPLACE VIEW w QUERY
          PROBE => !22P02 "hidden"
          OPTIONS => NULL
          CREATE OR REPLACE VIEW w WITH (SECURITY_BARRIER = 'On', security_invoker = f) QUERY
          PROBE => 2
          ALTER VIEW w RESET (security_barrier)
          PROBE => !22P02
          ALTER TABLE w SET (security_barrier)
          PROBE => 2
          ALTER VIEW w SET (security_barrier = 0)
          PROBE => !22P02
          ALTER VIEW IF EXISTS w SET (security_barrier = yes)
          ALTER VIEW w RENAME TO x
          ALTER VIEW x RENAME TO w
          ALTER TABLE shared ADD note TEXT
          ALTER VIEW w SET (security_barrier = o) => !22023 true or false
          ALTER VIEW w SET (security_barrier, security_barrier) => !22023 more than once
          ALTER VIEW w SET (fillfactor = 50) => !22023 does not exist
          ALTER VIEW w SET (check_option = loose) => !22023
          ALTER VIEW w SET (check_option = loose) => !22023
          ALTER VIEW w SET () => !42601
          ALTER VIEW staff SET (security_barrier) => !42809
          ALTER TABLE staff SET (security_barrier) => !0A000
          """
              .replace("QUERY", query)
              .replace("PROBE", probe)
              .replace("OPTIONS", options));
      assertTrue(
          outcome(as(stored, "clerk"), "ALTER VIEW w RESET (security_barrier)")
              .startsWith("!42501"));
    }
    try (Database stored = Database.open(directory)) {
      assertEquals("2", run(stored.session(), probe));
      assertEquals("{security_barrier=true}", run(stored.session(), options));
    }
  }
}
