package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Statements of release 0.1.1 keep their meaning beside PostgreSQL's names.
class ReleasedNamesTest {
  private record Account(String user) implements Caller, Accounts {
    @Override
    public boolean isAdministrator() {
      return false;
    }

    @Override
    public Accounts accounts() {
      return this;
    }

    @Override
    public Access access(String name) {
      return name.equals(user) ? Access.USER : Access.ABSENT;
    }

    @Override
    public List<String> names() {
      return List.of(user);
    }
  }

  private static Session logIn(Database database, String user) {
    Session session = database.session();
    session.caller(new Account(user));
    return session;
  }

  private static void assertFails(String state, Session session, String sql) {
    String outcome = outcome(session, sql);
    assertTrue(outcome.startsWith("!" + state), outcome);
  }

  @Test
  void a_column_can_be_called_current_role() {
    Scripts.check(
        """
        CREATE TABLE staff (current_role text CHECK (current_role <> 'none'))
        CREATE VIEW posts AS SELECT current_role FROM staff
        CREATE VIEW me AS SELECT current_role
        INSERT INTO staff VALUES ('cook')
        INSERT INTO staff VALUES ('none') => !23514
        SELECT current_role FROM staff WHERE current_role = 'cook' => cook
        TABLE posts => cook
        TABLE me => default
        SELECT pg_get_viewdef('me') LIKE '%CURRENT_ROLE%' => true
        """);
  }

  @Test
  void an_administrator_can_name_a_table_like_a_newer_system_table() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE TABLE pg_locks (n int)
          INSERT INTO pg_locks VALUES (7)
          TABLE pg_locks => 7
          SELECT count(*) FROM pg_catalog.pg_locks WHERE pid < 0 => 0
          CREATE TABLE pg_class (n int) => !42P07
          GRANT CREATE ON SCHEMA public TO PUBLIC
          """);
      assertFails("42P07", logIn(database, "app"), "CREATE VIEW pg_roles AS SELECT 1");
    }
  }

  @Test
  void an_account_gains_nothing_from_the_name_of_a_built_in_group() {
    try (Database database = Database.inMemory()) {
      Session administrator = database.session();
      run(administrator, "CREATE TABLE t (n int)");
      assertFails("42501", logIn(database, "pg_read_all_data"), "TABLE t");
      assertFails("42501", logIn(database, "pg_write_all_data"), "INSERT INTO t VALUES (1)");
      Session other = logIn(database, "app");
      String pid = run(other, "SELECT pg_backend_pid()");
      assertFails(
          "42501", logIn(database, "pg_signal_backend"), "SELECT pg_cancel_backend(" + pid + ")");
      for (String name : List.of("pg_monitor", "pg_read_all_stats")) {
        assertEquals(
            "0",
            run(
                logIn(database, name),
                "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%backend_pid%' AND pid = "
                    + pid));
      }
      run(administrator, "SET ROLE pg_read_all_data");
      assertEquals("0", run(administrator, "SELECT count(*) FROM t"));
    }
  }

  @Test
  void show_lists_by_name_and_keeps_the_text_of_a_view() {
    Scripts.check(
        """
        CREATE TABLE b (n int PRIMARY KEY)
        CREATE TABLE a (n int PRIMARY KEY)
        CREATE INDEX a_first ON a (n)
        CREATE VIEW v AS select n+1 AS m from a
        SHOW VIEWS => v,select n+1 AS m from a
        SHOW INDEXES => a,a_pkey,btree,n,YES,YES;a,a_first,btree,n,NO,YES;b,b_pkey,btree,n,YES,YES
        """);
  }

  @Test
  void a_counter_says_how_to_make_it_a_sequence() {
    Scripts.check(
        """
        CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY)
        SELECT nextval('t_id_seq') => !0A000
        ALTER TABLE t ALTER COLUMN id RESTART WITH 5
        SELECT nextval('t_id_seq') => 5
        """);
  }

  @Test
  void a_cast_to_char_names_its_column_without_quotes() {
    Scripts.check("SELECT t.char FROM (SELECT 'a'::\"char\") t => a");
  }
}
