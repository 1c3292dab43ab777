package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivilegesTest {
  @TempDir Path directory;

  record Member(String user) implements Caller {
    @Override
    public boolean isAdministrator() {
      return false;
    }
  }

  /// The administrator of a server that has these accounts.
  private record AdministratorOf(List<String> names) implements Caller, Accounts {
    @Override
    public String user() {
      return "default";
    }

    @Override
    public boolean isAdministrator() {
      return true;
    }

    @Override
    public Accounts accounts() {
      return this;
    }

    @Override
    public Access access(String name) {
      return name.equals(user())
          ? Access.ADMINISTRATOR
          : names.contains(name) ? Access.USER : Access.ABSENT;
    }
  }

  static Database withRoles(String... names) {
    Database database = Database.inMemory();
    for (String name : names) {
      Scripts.check(database, "CREATE ROLE " + name);
    }
    return database;
  }

  static Session as(Database database, String user) {
    Session session = ToolSession.open(database);
    session.caller(new Member(user));
    return session;
  }

  private static void denied(Session session, String... statements) {
    for (String sql : statements) {
      assertTrue(outcome(session, sql).startsWith("!42501"), sql);
    }
  }

  @Test
  void a_user_without_grants_can_reach_a_table_in_no_way() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      for (String sql :
          List.of(
              "CREATE TABLE t (id INT PRIMARY KEY, n INT)",
              "CREATE INDEX i ON t (n)",
              "CREATE VIEW v AS SELECT * FROM t")) {
        run(admin, sql);
      }
      Session ann = as(database, "ann");
      denied(ann, "CREATE TABLE own (id INT)");
      run(admin, "GRANT CREATE ON SCHEMA public TO ann");
      run(ann, "CREATE TABLE own (id INT)");
      run(ann, "CREATE TABLE IF NOT EXISTS t (id INT)");
      run(ann, "CREATE VIEW IF NOT EXISTS v AS SELECT 1");
      run(ann, "CREATE VIEW w AS SELECT * FROM t");
      denied(admin, "SELECT * FROM w", "CREATE TABLE copied AS SELECT * FROM w");
      denied(
          ann,
          "SELECT * FROM t",
          "SELECT * FROM v",
          "SELECT (SELECT max(n) FROM t)",
          "EXPLAIN SELECT * FROM t",
          "WITH t AS (SELECT * FROM t) SELECT * FROM t",
          "INSERT INTO own SELECT id FROM t",
          "INSERT INTO own VALUES ((SELECT 1 FROM t))",
          "DELETE FROM own USING t",
          "INSERT INTO t VALUES (1, 1)",
          "UPDATE t SET n = 1",
          "DELETE FROM t",
          "EXPLAIN ANALYZE DELETE FROM t",
          "TRUNCATE t",
          "DROP TABLE own, t",
          "DROP VIEW v",
          "DROP INDEX i",
          "ALTER INDEX i RENAME TO j",
          "ALTER TABLE t ADD x INT",
          "CREATE INDEX ON t (n)",
          "CREATE TABLE copied AS SELECT * FROM t",
          "SELECT * FROM w",
          "CREATE OR REPLACE VIEW v AS SELECT 1 id, 2 n",
          "CREATE TABLE child (id INT REFERENCES t)",
          "ALTER TABLE own ADD FOREIGN KEY (id) REFERENCES t",
          "ALTER TABLE own ADD x INT REFERENCES t",
          "GRANT SELECT ON t TO ann",
          "GRANT SELECT ON ALL TABLES IN SCHEMA public TO ann");
      run(ann, "GRANT CREATE ON SCHEMA public TO bob");
      denied(as(database, "bob"), "CREATE TABLE theirs (id INT)");
      assertEquals("2", run(ann, "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"));
    }
  }

  @Test
  void cursors_prepared_statements_locks_and_settings_need_privileges() {
    try (Database database = withRoles("ann", "bob")) {
      Scripts.check(
          database,
          """
          CREATE TABLE t (id INT PRIMARY KEY, s TEXT DEFAULT 'secret' UNIQUE, n INT CHECK (n < 9))
          INSERT INTO t (id) VALUES (1)
          CREATE SCHEMA closed
          CREATE TABLE closed.t (id INT)
          GRANT ALL ON closed.t TO ann
          GRANT INSERT, UPDATE ON t TO ann
          """);
      Session ann = as(database, "ann");
      run(ann, "PREPARE p AS SELECT * FROM t");
      run(ann, "PREPARE q (text) AS SELECT $1");
      denied(
          ann,
          "EXECUTE p",
          "EXECUTE q ((SELECT s FROM t))",
          "DECLARE c CURSOR WITH HOLD FOR SELECT * FROM t",
          "CREATE TEMP TABLE own (LIKE t)",
          "UPDATE t SET n = 1 RETURNING old",
          "ALTER DATABASE varve SET timezone = 'Asia/Tokyo'");
      for (String sql : List.of("UPDATE t SET n = 9", "INSERT INTO t (id) VALUES (2)")) {
        SqlException e = assertThrows(SqlException.class, () -> run(ann, sql));
        assertFalse((e.getMessage() + e.detail()).contains("secret"), sql);
      }
      run(ann, "BEGIN");
      denied(ann, "LOCK TABLE closed.t");
    }
  }

  @Test
  void an_administrators_refresh_lends_no_privileges_to_the_views_owner() {
    try (Database database = withRoles("ann", "bob")) {
      Scripts.check(database, "CREATE SEQUENCE s\nGRANT CREATE ON SCHEMA public TO ann");
      Session ann = as(database, "ann");
      run(ann, "CREATE MATERIALIZED VIEW m AS SELECT setval('s', 99), current_user WITH NO DATA");
      Scripts.check(
          database,
          """
          REFRESH MATERIALIZED VIEW m => !42501
          SELECT nextval('s') => 1
          GRANT UPDATE ON SEQUENCE s TO ann
          REFRESH MATERIALIZED VIEW m
          SELECT *, current_user FROM m => 99,ann,default
          """);
    }
  }

  @Test
  void naming_a_sequence_needs_usage_on_its_schema_but_a_default_or_a_view_does_not() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      for (String sql :
          List.of(
              "CREATE SCHEMA hidden",
              "CREATE SEQUENCE hidden.s",
              "CREATE TABLE t (id BIGINT DEFAULT nextval('hidden.s'), name TEXT)",
              "CREATE VIEW v AS SELECT nextval('hidden.s')",
              "GRANT ALL ON SEQUENCE hidden.s TO ann",
              "GRANT ALL ON t, v TO ann")) {
        run(admin, sql);
      }
      run(ann, "INSERT INTO t (name) VALUES ('hidden.s')");
      run(ann, "UPDATE t SET id = DEFAULT");
      run(ann, "SELECT * FROM v");
      String[] naming = {
        "SELECT nextval('hidden.s')",
        "SELECT nextval('hidden.s'::regclass)",
        "SELECT currval('hidden.s')",
        "SELECT setval('hidden.s', 9)",
        "SELECT nextval(name) FROM t"
      };
      denied(ann, naming);
      run(admin, "GRANT USAGE ON SCHEMA hidden TO ann");
      List.of(naming).forEach(sql -> run(ann, sql));
    }
  }

  @Test
  void statements_that_administer_a_postgresql_server_are_unsupported_for_everyone() {
    try (Database database = withRoles("ann", "bob")) {
      for (String sql : List.of("CHECKPOINT", "CLUSTER", "CLUSTER t USING i")) {
        assertTrue(outcome(database.session(), sql).startsWith("!0A000"), sql);
      }
    }
  }

  @Test
  void changes_in_with_and_merge_need_the_privileges_of_their_actions() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      run(admin, "CREATE TABLE t (id INT PRIMARY KEY, n INT)");
      run(admin, "GRANT INSERT ON t TO ann");
      String merge = "MERGE INTO t USING (VALUES (1), (2)) s(k) ON id = k WHEN ";
      run(ann, "WITH i AS (INSERT INTO t VALUES (1, 1)) SELECT 1");
      denied(
          ann,
          "WITH i AS (INSERT INTO t VALUES (2, 1) RETURNING *) SELECT 1",
          "WITH d AS (DELETE FROM t) SELECT 1",
          "WITH u AS (UPDATE t SET n = 0) INSERT INTO t VALUES (3, 3)",
          merge + "NOT MATCHED THEN INSERT VALUES (k)");
      run(admin, "GRANT SELECT ON t TO ann");
      run(ann, merge + "NOT MATCHED THEN INSERT VALUES (k)");
      denied(
          ann,
          merge + "MATCHED THEN DELETE",
          merge + "NOT MATCHED BY SOURCE THEN UPDATE SET n = 0",
          "WITH m AS (" + merge + "MATCHED AND false THEN DELETE) SELECT 1");
      run(admin, "REVOKE SELECT ON t FROM ann");
      run(admin, "GRANT UPDATE ON t TO ann");
      run(ann, "UPDATE t SET (id, n) = (SELECT 1, 2 WHERE false) FROM (SELECT 1 LIMIT 0) e");
      denied(ann, "UPDATE t SET (id, n) = (SELECT id, n)", "UPDATE t SET n = 1 RETURNING old.n");
    }
  }

  @Test
  void a_change_through_a_view_needs_the_callers_and_the_owners_privilege() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      Session bob = as(database, "bob");
      run(admin, "CREATE TABLE t (id INT PRIMARY KEY, n INT CHECK (n >= 0), pin TEXT)");
      run(admin, "INSERT INTO t VALUES (1, 0, 'secret'), (2, 5, 'secret')");
      run(admin, "GRANT CREATE ON SCHEMA public TO ann");
      run(admin, "GRANT SELECT ON t TO ann");
      run(ann, "CREATE VIEW v AS SELECT id, n FROM t WHERE id % 2 = 0");
      run(ann, "GRANT UPDATE ON v TO bob");
      denied(bob, "UPDATE v SET n = 1");
      run(admin, "GRANT UPDATE, DELETE, INSERT ON t TO ann");
      run(bob, "UPDATE v SET n = 1");
      denied(bob, "UPDATE v SET n = n + 1", "DELETE FROM v", "UPDATE t SET n = 1");
      run(ann, "GRANT ALL ON v TO bob");
      assertEquals("2", run(bob, "UPDATE v SET n = 2 WHERE 10 / n > 0 RETURNING id"));
      assertEquals(
          "2",
          run(
              bob,
              "MERGE INTO v USING (SELECT 1) s ON 10 / n > 0 WHEN MATCHED THEN UPDATE SET n = 3"
                  + " RETURNING id"));
      String failure = outcome(bob, "UPDATE v SET n = -1");
      assertTrue(failure.startsWith("!23514") && !failure.contains("secret"), failure);
      assertTrue(
          outcome(bob, "INSERT INTO v VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 9")
              .startsWith("!0A000"));
      run(bob, "DELETE FROM v");
      assertEquals("0", run(admin, "SELECT sum(n) FROM t"));
    }
  }

  @Test
  void each_privilege_allows_only_its_statements_and_a_revoke_reaches_cached_plans() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      run(admin, "CREATE TABLE t (id INT PRIMARY KEY, n INT)");
      run(admin, "GRANT INSERT, UPDATE ON TABLE t TO ann");
      run(ann, "INSERT INTO t VALUES (1, 1)");
      run(ann, "UPDATE t SET n = 2");
      denied(
          ann,
          "UPDATE t SET n = n + 1",
          "UPDATE t SET n = 1 WHERE n = 2",
          "INSERT INTO t VALUES (2, 2) RETURNING *",
          "INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 5",
          "DELETE FROM t");
      run(admin, "GRANT SELECT ON t TO PUBLIC");
      assertEquals("2", run(ann, "SELECT n FROM t FOR UPDATE"));
      denied(as(database, "bob"), "SELECT n FROM t FOR UPDATE");
      run(admin, "REVOKE ALL ON t FROM PUBLIC, ann");
      denied(ann, "SELECT n FROM t FOR UPDATE", "INSERT INTO t VALUES (1, 1)");
    }
  }

  @Test
  void a_view_reads_with_the_privileges_of_its_owner() {
    try (Database database = withRoles("ann", "bob")) {
      Session admin = database.session();
      Session ann = as(database, "ann");
      Session bob = as(database, "bob");
      for (String sql :
          List.of(
              "CREATE TABLE t AS SELECT 1 id, 2 secret",
              "GRANT SELECT ON t TO ann",
              "GRANT CREATE ON SCHEMA public TO ann")) {
        run(admin, sql);
      }
      run(ann, "CREATE VIEW v AS SELECT id FROM t");
      run(ann, "GRANT SELECT ON v TO bob");
      run(ann, "ALTER VIEW v RENAME TO w");
      assertEquals("1", run(bob, "SELECT * FROM w"));
      denied(bob, "SELECT * FROM w, t");
      run(admin, "REVOKE SELECT ON t FROM ann");
      denied(bob, "SELECT * FROM w");
      denied(ann, "SELECT * FROM w");
    }
  }

  /// Opens a transaction, fixes its snapshot, and caches a plan for each statement.
  private static Session begun(Database database, String user, String level, String... warm) {
    Session session = as(database, user);
    run(session, "BEGIN ISOLATION LEVEL " + level);
    run(session, "SELECT 1");
    for (String sql : warm) {
      run(session, sql);
    }
    return session;
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void grant_and_revoke_reach_an_open_transaction(String level) {
    try (Database database = withRoles("ann", "bob")) {
      Scripts.check(
          database,
          """
          CREATE TABLE t AS SELECT 1 id
          CREATE TABLE later AS SELECT 2 id
          CREATE VIEW v AS SELECT * FROM t
          GRANT ALL ON t, v TO ann
          GRANT CREATE ON SCHEMA public TO ann
          """);
      String[] statements = {
        "SELECT * FROM t",
        "SELECT * FROM v",
        "INSERT INTO t VALUES (3)",
        "UPDATE t SET id = 4",
        "DELETE FROM t"
      };
      Session admin = database.session();
      Session ann = begun(database, "ann", level, statements);
      denied(ann, "SELECT * FROM later");
      run(admin, "BEGIN");
      run(admin, "REVOKE ALL ON t, v FROM ann");
      run(admin, "REVOKE CREATE ON SCHEMA public FROM ann");
      run(admin, "GRANT SELECT ON later TO PUBLIC");
      run(ann, "SELECT * FROM t");
      run(admin, "INSERT INTO later VALUES (2)");
      run(admin, "COMMIT");
      denied(ann, statements);
      denied(ann, "TRUNCATE t", "CREATE TABLE own (id INT)");
      assertEquals(level.startsWith("READ") ? "2" : "1", run(ann, "SELECT count(*) FROM later"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
  void an_open_transaction_follows_the_owner_of_a_view(String level) {
    try (Database database = withRoles("bob")) {
      Session admin = database.session();
      admin.caller(new AdministratorOf(List.of("ann")));
      run(admin, "CREATE TABLE t AS SELECT 1 id");
      run(admin, "GRANT SELECT ON t TO ann");
      run(admin, "GRANT CREATE ON SCHEMA public TO ann");
      run(as(database, "ann"), "CREATE VIEW v AS SELECT * FROM t");
      run(admin, "GRANT SELECT ON v TO bob");
      Session ann = begun(database, "ann", level, "SELECT * FROM v");
      Session bob = begun(database, "bob", level, "SELECT * FROM v");
      database.retire("ann");
      run(admin, "ALTER TABLE t ADD note TEXT");
      denied(ann, "SELECT * FROM v", "SELECT * FROM t", "DROP VIEW v");
      assertEquals("1", run(bob, "SELECT * FROM v"));
      run(admin, "REVOKE SELECT ON t FROM \"ann (deleted 1)\"");
      denied(bob, "SELECT * FROM v");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE OR REPLACE VIEW base AS SELECT * FROM t WHERE id = 2",
        "CREATE OR REPLACE VIEW v AS SELECT * FROM base WHERE id = 2",
        "ALTER VIEW v RENAME TO w",
        "DROP TABLE t CASCADE; CREATE TABLE t (id INT); CREATE VIEW base AS SELECT * FROM t;"
            + " CREATE VIEW v AS SELECT * FROM base; GRANT SELECT ON v TO ann"
      })
  void an_old_snapshot_does_not_keep_a_replaced_view(String change) {
    try (Database database = withRoles("ann", "bob")) {
      Scripts.check(
          database,
          """
          CREATE TABLE t AS SELECT 1 id
          CREATE VIEW base AS SELECT * FROM t
          CREATE VIEW v AS SELECT * FROM base
          GRANT SELECT ON v TO ann
          """);
      Session ann = begun(database, "ann", "REPEATABLE READ", "SELECT * FROM v");
      Scripts.check(database, change.replace("; ", "\n"));
      assertTrue(outcome(ann, "SELECT * FROM v").startsWith("!40001"));
    }
  }

  @Test
  void a_denied_schema_change_does_not_hold_the_catalog_lock() {
    try (Database database = withRoles("ann", "bob")) {
      denied(begun(database, "ann", "READ COMMITTED"), "CREATE TABLE own (id INT)");
      Scripts.check(database, "b: CREATE TABLE t (id INT)");
    }
  }

  @Test
  void grants_are_transactional_and_stored_and_end_with_their_table() {
    try (Database database = Database.open(directory)) {
      Scripts.check(
          database,
          """
          CREATE ROLE ann
          CREATE TABLE kept (n INT)
          CREATE TABLE dropped (n INT)
          GRANT SELECT ON ALL TABLES IN SCHEMA public TO ann
          BEGIN
          GRANT DELETE ON kept TO ann
          ROLLBACK
          ALTER TABLE kept RENAME TO renamed
          TRUNCATE renamed
          DROP TABLE dropped
          CREATE TABLE dropped (n INT)
          GRANT EXECUTE ON renamed TO ann => !0LP01
          GRANT SELECT ON missing TO ann => !42P01
          """);
    }
    try (Database database = Database.open(directory)) {
      Session ann = as(database, "ann");
      assertEquals("", run(ann, "SELECT * FROM renamed"));
      denied(ann, "DELETE FROM renamed", "SELECT * FROM dropped");
      assertEquals(
          "{default=arwdDxtm/default,ann=r/default}",
          run(ann, "SELECT relacl FROM pg_class WHERE relacl IS NOT NULL"));
    }
  }
}
