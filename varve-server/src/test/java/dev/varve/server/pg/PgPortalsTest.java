package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A named portal is a cursor.
@NullMarked
final class PgPortalsTest {
  private static final String ROWS = "SELECT n FROM t ORDER BY n";
  private static final String NAMES = "SELECT name FROM pg_cursors ORDER BY 1";

  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  private WireClient connect() throws IOException {
    WireClient client = new WireClient(server);
    client.query(
        """
        CREATE TABLE t (n int PRIMARY KEY, v text);
        INSERT INTO t SELECT generate_series(1, 4);
        CREATE FUNCTION take(c refcursor) RETURNS int LANGUAGE plpgsql
          AS 'DECLARE n int; BEGIN FETCH c INTO n; RETURN n; END';
        CREATE FUNCTION finish(c refcursor) RETURNS void LANGUAGE plpgsql AS 'BEGIN CLOSE c; END'
        """);
    return client;
  }

  private static void open(WireClient client, String name, String sql) throws IOException {
    assertEquals("1 2", client.parse("", sql).bind(name, "", false).sync());
  }

  @Test
  void routines_and_pg_cursors_see_a_portal() throws IOException {
    try (WireClient client = connect()) {
      client.query("BEGIN");
      open(client, "p", ROWS);
      assertEquals(
          "T [p|" + ROWS + "|f|f] SELECT 1",
          client.query("SELECT name, statement, is_holdable, is_scrollable FROM pg_cursors"));
      assertEquals("[1] s", client.execute("p", 1).sync());
      assertEquals("T [2] SELECT 1", client.query("SELECT take('p')"));
      assertEquals("T [4] FETCH 1", client.query("FETCH ABSOLUTE 4 p"));
      assertEquals("SELECT 0", client.execute("p", 1).sync());
      client.query("SELECT finish('p'); DECLARE p CURSOR WITH HOLD FOR SELECT 7; COMMIT");
      assertEquals("[7] SELECT 1", client.execute("p", 0).sync());
    }
  }

  @Test
  void a_change_finds_the_current_row_of_a_portal() throws IOException {
    try (WireClient client = connect()) {
      client.query("BEGIN");
      for (String sql : new String[] {ROWS, ROWS + " FOR UPDATE"}) {
        open(client, "p", sql);
        assertEquals("[1] [2] s", client.execute("p", 2).sync());
        assertEquals(
            "T [2] UPDATE 1 CLOSE CURSOR",
            client.query("UPDATE t SET v = 'x' WHERE CURRENT OF p RETURNING n; CLOSE p"));
      }
    }
  }

  @Test
  void a_query_takes_its_snapshot_at_bind_and_has_effects_at_execute() throws IOException {
    try (WireClient client = connect()) {
      client.query("BEGIN");
      open(client, "p", "SELECT count(*) FROM t");
      open(client, "q", "SELECT set_config('a.b', 'new', true)");
      open(client, "r", "DELETE FROM t WHERE n > 2 RETURNING 0");
      assertEquals(
          "T [4|t] SELECT 1",
          client.query("SELECT count(*), current_setting('a.b', true) IS NULL FROM t"));
      assertEquals("T [0] SELECT 1", client.query("SELECT take('r')"));
      assertEquals("[0] DELETE 1", client.execute("r", 0).sync());
      assertEquals("[4] SELECT 1 [new] SELECT 1", client.execute("p", 0).execute("q", 0).sync());
    }
  }

  @Test
  void a_routine_of_another_user_cannot_start_a_change() throws IOException {
    try (WireClient client = connect()) {
      client.query("CREATE ROLE guest; ALTER FUNCTION take SECURITY DEFINER");
      client.query("SET ROLE guest; BEGIN");
      open(client, "p", "DELETE FROM t RETURNING 0");
      assertEquals("55000", client.query("SELECT take('p')"));
    }
  }

  @Test
  void a_rollback_closes_the_portals_after_its_savepoint() throws IOException {
    try (WireClient client = connect()) {
      client.query("BEGIN");
      open(client, "a", ROWS);
      client.query("SAVEPOINT s");
      open(client, "b", ROWS);
      assertEquals("[1] s [1] s", client.execute("a", 1).execute("b", 1).sync());
      client.query("SELECT 1 / 0");
      for (String name : new String[] {"a", "b"}) {
        assertEquals("25P02", client.execute(name, 1).sync());
        assertEquals("25P02", client.send('D', "P" + name).sync());
      }
      assertEquals("ROLLBACK T [a] SELECT 1", client.query("ROLLBACK TO s; " + NAMES));
      assertEquals("[2] s 34000", client.execute("a", 1).execute("b", 1).sync());
    }
  }

  @Test
  void a_portal_outside_a_transaction_is_a_cursor_until_sync() throws IOException {
    try (WireClient client = connect()) {
      client.parse("", ROWS).bind("p", "", false);
      client.parse("", "SELECT take('p')").bind("", "", false).execute("", 0);
      assertEquals("1 2 1 2 [1] SELECT 1 [2] s", client.execute("p", 1).sync());
      assertEquals("T SELECT 0", client.query(NAMES));
    }
  }

  @Test
  void a_procedure_commits_within_its_portal() throws IOException {
    try (WireClient client = connect()) {
      client.query("CREATE PROCEDURE p(OUT n int) LANGUAGE plpgsql AS 'BEGIN COMMIT; n := 1; END'");
      client.parse("", "CALL p(NULL)").bind("p", "", false).execute("p", 0);
      assertEquals("1 2 [1] CALL", client.send('H').sync());
      assertEquals("T SELECT 0", client.query(NAMES));
    }
  }

  @Test
  void fetch_can_be_parsed_before_its_cursor_exists() throws IOException {
    try (WireClient client = connect()) {
      assertEquals("1 t[] n", client.parse("f", "FETCH c").send('D', "Sf").sync());
      client.query("BEGIN; DECLARE c BINARY CURSOR FOR " + ROWS);
      client.bind("", "f", false).execute("", 0);
      assertEquals("2 [1] FETCH 1 [2] s", client.execute("c", 1).sync());
    }
  }
}
