package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings and code that one role supplies, and that take effect outside its own statement.
class BorrowedRightsTest {
  /// A user of a server whose account `default` has no rights.
  private record User(String user) implements Caller, Accounts {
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
      return name.equals("default") ? Access.NONE : Access.ABSENT;
    }

    @Override
    public List<String> names() {
      return List.of("default");
    }
  }

  private static Session logIn(Database database, Settings settings) {
    return database.session(settings, "varve", new User("ann"), new Activity(settings));
  }

  @ParameterizedTest
  @CsvSource({"session_replication_role,replica", "role,boss", "session_authorization,boss"})
  void a_login_cannot_choose_what_set_rejects(String name, String value) {
    try (Database database = Database.inMemory()) {
      Scripts.check(database, "CREATE USER ann\nCREATE ROLE boss SUPERUSER");
      Settings settings = Settings.ofServer();
      settings.start(name, value);
      assertEquals(
          SqlState.INSUFFICIENT_PRIVILEGE,
          assertThrows(SqlException.class, () -> logIn(database, settings)).state());
    }
  }

  @Test
  void stored_settings_give_no_privileges() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE USER ann
          CREATE ROLE boss SUPERUSER
          CREATE DATABASE shop OWNER ann
          SET ROLE ann
          ALTER ROLE ann SET session_replication_role = replica => !42501
          ALTER DATABASE shop SET session_replication_role = replica => !42501
          ALTER ROLE ann SET role = boss
          ALTER ROLE ann SET session_authorization = boss
          """);
      try (Session ann = logIn(database, Settings.ofServer())) {
        assertEquals("ann,ann", run(ann, "SELECT current_user, session_user"));
      }
      Scripts.check(
          database, "GRANT boss TO ann\nALTER ROLE ann SET session_replication_role = replica");
      try (Session ann = logIn(database, Settings.ofServer())) {
        assertEquals(
            "boss,replica",
            run(ann, "SELECT current_user, current_setting('session_replication_role')"));
      }
    }
  }

  @Test
  void code_of_the_administrators_does_not_depend_on_the_default_account() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE USER ann
          CREATE TABLE parent (id int PRIMARY KEY)
          CREATE TABLE child (id int REFERENCES parent ON DELETE CASCADE)
          CREATE TABLE log (id int)
          CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (OLD.id); RETURN OLD; END'
          CREATE TRIGGER note AFTER DELETE ON child FOR EACH ROW EXECUTE FUNCTION note()
          CREATE FUNCTION noted() RETURNS int SECURITY DEFINER RETURN (SELECT id FROM log)
          INSERT INTO parent VALUES (7)
          INSERT INTO child VALUES (7)
          GRANT DELETE ON parent TO ann
          """);
      try (Session ann = logIn(database, Settings.ofServer())) {
        run(ann, "DELETE FROM parent");
        assertEquals("7", run(ann, "SELECT noted()"));
      }
    }
  }

  @Test
  void call_needs_privileges_for_its_procedure_and_its_arguments() {
    Scripts.check(
        """
        CREATE ROLE ann
        CREATE TABLE hidden AS SELECT 1 n
        CREATE SCHEMA private
        CREATE PROCEDURE private.p() LANGUAGE sql AS 'SELECT 1'
        CREATE PROCEDURE echo(INOUT n int) LANGUAGE sql AS 'SELECT n'
        SET ROLE ann
        CALL echo(2) => 2
        CALL private.p() => !42501
        CALL echo((SELECT n FROM hidden)) => !42501
        """);
  }

  @Test
  void a_function_cannot_take_the_place_of_one_that_reads_the_catalog() {
    Scripts.check(
        """
        CREATE TABLE t (n int)
        CREATE FUNCTION _pg_table_engine(oid) RETURNS text RETURN (1 / 0)::text
        CREATE FUNCTION format_type(oid, int) RETURNS text RETURN 'mine'
        CREATE FUNCTION pg_get_userbyid(oid) RETURNS text RETURN 'mine'
        SHOW TABLES
        SELECT format_type(23::oid, -1), pg_get_userbyid(10::oid) => integer,default
        SELECT public.format_type(23::oid, -1) => mine
        """);
  }

  @Test
  void a_foreign_key_action_runs_the_functions_of_a_table_as_its_owner() {
    Scripts.check(
        """
        CREATE ROLE ann
        CREATE TABLE parent (id int PRIMARY KEY)
        INSERT INTO parent VALUES (1), (2)
        GRANT REFERENCES ON parent TO ann
        GRANT CREATE ON SCHEMA public TO ann
        SET ROLE ann
        CREATE FUNCTION f(int) RETURNS int LANGUAGE plpgsql AS $$BEGIN ASSERT current_user = 'ann'; RETURN $1; END$$
        CREATE TABLE t (id int DEFAULT f(NULL) CHECK (f(id) > 0) REFERENCES parent ON UPDATE CASCADE ON DELETE SET DEFAULT)
        CREATE DOMAIN positive AS int CHECK (f(VALUE) > 0)
        CREATE TABLE u (id positive REFERENCES parent ON UPDATE CASCADE)
        INSERT INTO t VALUES (1), (2)
        INSERT INTO u VALUES (1)
        RESET ROLE
        UPDATE parent SET id = 3 WHERE id = 1
        DELETE FROM parent WHERE id = 2
        SELECT id FROM t ORDER BY 1 => 3;NULL
        TABLE u => 3
        """);
  }

  @Test
  void a_deferred_trigger_runs_as_the_role_that_caused_it() {
    Scripts.check(
        """
        CREATE ROLE ann
        CREATE TABLE t (n int)
        CREATE TABLE log (who text)
        GRANT INSERT ON t, log TO ann
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (current_user); RETURN NULL; END'
        CREATE CONSTRAINT TRIGGER note AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()
        BEGIN
        SET ROLE ann
        INSERT INTO t VALUES (1)
        RESET ROLE
        COMMIT
        TABLE log => ann
        """);
  }

  @Test
  void a_rewrite_runs_the_expressions_of_a_table_as_its_owner() {
    Scripts.check(
        """
        CREATE ROLE ann
        CREATE SEQUENCE private
        GRANT CREATE ON SCHEMA public TO ann
        SET ROLE ann
        CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN ASSERT current_user = 'ann'; RETURN $1; END$$
        CREATE TABLE t (n int CHECK (f(n) > 0), g int GENERATED ALWAYS AS (f(n)) STORED)
        CREATE INDEX ON t (f(n))
        INSERT INTO t VALUES (5)
        RESET ROLE
        ALTER TABLE t ADD id serial, ADD other bigint DEFAULT nextval('private')
        TABLE t => 5,5,1,1
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DECLARE c CURSOR WITH HOLD FOR SELECT 1",
        "CREATE TEMP VIEW t AS SELECT 1",
        "CREATE TABLE pg_temp.u (n int)",
        "PREPARE p AS SELECT 1",
        "DEALLOCATE ALL",
        "CLOSE ALL",
        "INSERT INTO t VALUES (1)"
      })
  void a_refresh_leaves_nothing_of_the_owner_in_the_session(String statement) {
    Scripts.check(
        """
        CREATE ROLE ann
        GRANT CREATE ON SCHEMA public TO ann
        SET ROLE ann
        CREATE TABLE t (n int)
        CREATE FUNCTION later() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'
        CREATE CONSTRAINT TRIGGER later AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION later()
        CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql AS $$BEGIN EXECUTE '%s'; RETURN 1; END$$
        CREATE MATERIALIZED VIEW m AS SELECT f() WITH NO DATA
        RESET ROLE
        REFRESH MATERIALIZED VIEW m => !42501 is being filled
        SET ROLE ann
        REFRESH MATERIALIZED VIEW m
        """
            .formatted(statement));
  }
}
