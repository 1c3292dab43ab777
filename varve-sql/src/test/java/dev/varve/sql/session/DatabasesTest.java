package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabasesTest {
  @TempDir Path directory;

  /// The script ends by verifying the indexes, which happens outside any session.
  @Test
  void work_without_a_session_finds_the_names_in_a_function() {
    Scripts.check(
        """
        CREATE FUNCTION f(int) RETURNS int IMMUTABLE RETURN 0
        CREATE DATABASE shop
        USE shop
        CREATE SCHEMA "my ""app"
        SET search_path = "my ""app", public
        CREATE FUNCTION public.f(int) RETURNS int IMMUTABLE RETURN $1 + 1
        CREATE FUNCTION g(int) RETURNS int IMMUTABLE RETURN $1 * 2
        CREATE FUNCTION h(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT f(g($1))'
        CREATE TABLE t AS SELECT 1 n
        CREATE INDEX ON t (h(n))
        CREATE DOMAIN positive AS int CHECK (f(VALUE) > 0)
        CREATE FUNCTION k(positive) RETURNS int IMMUTABLE RETURN $1
        CREATE INDEX ON t (k(n))
        """);
  }

  @Test
  void databases_share_only_their_roles() {
    try (Database database = Database.open(directory)) {
      Scripts.check(
          database,
          """
          CREATE TYPE mood AS ENUM ('main')
          CREATE TABLE t AS SELECT 1 n
          SELECT lo_create(1)
          CREATE ROLE ann
          CREATE DATABASE shop OWNER ann
          CREATE DATABASE shop => !42P04
          CREATE DATABASE postgres => !42P04
          ALTER DATABASE shop SET app.name = 'shop'
          USE shop
          SELECT current_database(), current_setting('app.name'), count(*) FROM pg_tables WHERE schemaname = 'public' => shop,shop,0
          TABLE t => !42P01
          SELECT lo_get(1) => !42704
          CREATE EXTENSION citext
          SET ROLE ann
          CREATE TYPE mood AS ENUM ('shop')
          CREATE TABLE t (id serial PRIMARY KEY, m mood DEFAULT 'shop' CHECK (m = 'shop'::mood))
          CREATE INDEX ON t ((m = 'shop'::mood))
          INSERT INTO shop.public.t DEFAULT VALUES
          CREATE VIEW v AS SELECT * FROM t
          SELECT lo_create(1)
          TABLE varve.public.t => !0A000
          USE anything => !3D000
          USE template1
          DROP TABLE t => !25006
          USE postgres
          SELECT current_database(), current_setting('app.name', true) IS NULL, n FROM t => varve,true,1
          SELECT count(*) FROM pg_extension WHERE extname = 'citext' => 0
          DROP ROLE ann => !2BP01
          """);
    }
    try (Database database = Database.open(directory)) {
      assertEquals(List.of(), database.verify().problems());
      assertEquals(2, database.verify().tables());
      Scripts.check(
          database,
          """
          ALTER DATABASE shop RENAME TO store
          USE shop => !3D000
          USE store
          TABLE v => 1,shop
          DROP DATABASE store => !55006
          USE varve
          DROP DATABASE varve => !55006
          DROP DATABASE other => !3D000
          DROP DATABASE store
          USE store => !3D000
          DROP ROLE ann
          CREATE DATABASE store
          USE store
          TABLE t => !42P01
          """);
    }
  }

  @Test
  void locks_and_channels_are_apart_and_a_forced_drop_ends_sessions() {
    try (Database database = Database.inMemory()) {
      Session main = database.session();
      Session other = database.session();
      for (String sql :
          List.of(
              "CREATE DATABASE d",
              "USE d",
              "LISTEN c",
              "SELECT pg_advisory_lock(1)",
              "CREATE TEMP TABLE t (n int)")) {
        run(other, sql);
      }
      assertEquals("true", run(main, "SELECT pg_try_advisory_lock(1)"));
      run(main, "NOTIFY c");
      assertEquals(List.of(), other.takeNotifications(Duration.ZERO));
      assertEquals("1", run(main, "SELECT count(*) FROM pg_stat_activity WHERE datname = 'd'"));
      run(main, "DROP DATABASE d WITH (FORCE)");
      assertTrue(outcome(other, "SELECT 1").startsWith("!57P01"));
      assertEquals("varve", run(main, "SELECT datname FROM pg_database"));
    }
  }
}
