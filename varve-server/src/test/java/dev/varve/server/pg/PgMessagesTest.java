package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.TestServer;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.LocalCommitter;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Query messages, parameter types and the encoding of binary values.
@NullMarked
final class PgMessagesTest {
  @AutoClose private final TestServer server = new TestServer("pg-port=0");

  @Test
  void a_late_syntax_error_runs_nothing() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("CREATE TABLE t (n int)");
      assertEquals("42601", client.query("BEGIN; INSERT INTO t VALUES (1); COMMIT; SELEC 1"));
      assertEquals("42601", client.query("INSERT INTO t VALUES (1); COMMIT; SELECT 1; SELECT 'a"));
      assertEquals("T [0] SELECT 1", client.query("SELECT count(*) FROM t"));
    }
  }

  @Test
  void unnamed_objects_last_as_long_as_in_postgresql() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.parse("all", "DEALLOCATE ALL").parse("", "SELECT 1").bind("", "all", false);
      assertTrue(
          client.execute("", 0).bind("", "", false).execute("", 0).sync().endsWith("[1] SELECT 1"));
      client.query("BEGIN");
      client.parse("", "SELECT 1").bind("", "", false).sync();
      client.query("SELECT 2");
      assertEquals("34000", client.execute("", 0).sync());
    }
  }

  @Test
  void sql_and_the_protocol_share_prepared_statements() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("PREPARE p AS SELECT 1");
      assertEquals("42P05", client.parse("p", "SELECT 2").sync());
      assertEquals("3", client.send('C', "Sp").sync());
      assertEquals("26000", client.query("EXECUTE p"));
      client.parse("p", "SELECT $1 + 1", 23).sync();
      assertEquals("42P05", client.query("PREPARE p AS SELECT 3"));
      assertEquals("T [5] SELECT 1", client.query("EXECUTE p (4)"));
      assertEquals("42601", client.query("EXECUTE p"));
      client.send('C', "Sp").parse("p", "SELECT 'other'").sync();
      client.parse("", "EXECUTE p").bind("", "", false);
      assertEquals("1 2 [other] SELECT 1", client.execute("", 0).sync());
      client.query("DEALLOCATE p");
      assertEquals("26000", client.query("EXECUTE p"));
      for (String which : new String[] {"p", "ALL"}) {
        assertEquals("1", client.parse("p", "SET work_mem = 1000").sync());
        assertEquals("DO", client.query("DO $$BEGIN EXECUTE 'DEALLOCATE " + which + "'; END$$"));
        assertEquals("26000", client.bind("", "p", false).sync());
      }
      client.query("PREPARE p (int, text) AS SELECT $1");
      assertEquals("t[23|25] T", client.send('D', "Sp").sync());
    }
  }

  @Test
  void a_statement_without_rows_ignores_result_formats() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.parse("", "BEGIN").send('B', "", "", 0, (short) 2, (short) 0, (short) 1);
      assertEquals("1 2 BEGIN", client.execute("", 0).sync());
    }
  }

  @Test
  void the_protocol_reads_and_closes_a_declared_cursor() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("BEGIN; DECLARE \"a c\" CURSOR FOR SELECT generate_series(1, 4)");
      assertEquals("[1] [2] s", client.execute("a c", 2).sync());
      assertEquals("T [3] FETCH 1", client.query("FETCH \"a c\""));
      assertEquals("[4] SELECT 1", client.execute("a c", 0).sync());
      client.send('C', "Pa c").sync();
      assertEquals("34000", client.query("FETCH \"a c\""));
      client.query("ROLLBACK; BEGIN; DECLARE c CURSOR FOR SELECT 1");
      assertEquals("1 42P03", client.parse("", "SELECT 1").bind("c", "", false).sync());
    }
  }

  @Test
  void sql_reads_and_closes_a_portal() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.parse("five", "SELECT generate_series(1, 5)").sync();
      client.query("BEGIN");
      client.bind("p", "five", false).bind("q", "five", false).sync();
      assertEquals("T [1] FETCH 1", client.query("FETCH p"));
      assertEquals("[2] s", client.execute("p", 1).sync());
      assertEquals("MOVE 2", client.query("MOVE 2 p"));
      client.parse("", "FETCH ALL p").bind("", "", false);
      assertEquals("1 2 [5] FETCH 1", client.execute("", 0).sync());
      assertEquals("T FETCH 0", client.query("FETCH p"));
      client.query("CLOSE p");
      assertEquals("2", client.bind("p", "five", false).sync());
      client.query("CLOSE ALL");
      assertEquals("2", client.bind("q", "five", false).sync());
      client.query("SAVEPOINT s");
      assertEquals("42P03", client.query("DECLARE q CURSOR FOR SELECT 1"));
      client.query("ROLLBACK TO s");
      assertEquals("55000", client.query("FETCH PRIOR q"));
    }
  }

  private static String run(WireClient client, String sql, String type, String value)
      throws IOException {
    int oid =
        Integer.parseInt(
            client.query("SELECT '" + type + "'::regtype::oid").split("[\\[\\]]", -1)[1]);
    return client
        .parse("", sql, oid)
        .bind("", "", false, value)
        .execute("", 0)
        .sync()
        .replaceAll("^1 (2 )?| SELECT 1$", "");
  }

  @Test
  void a_parameter_keeps_its_declared_type() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query(
          "CREATE TYPE mood AS ENUM ('sad'); CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE >"
              + " 0); CREATE TYPE pair AS (a positive, b text)");
      String[][] cases = {
        {"smallint", "1"},
        {"integer", "1"},
        {"integer", "NULL"},
        {"real", "0.1"},
        {"oid", "1"},
        {"character varying", "a"},
        {"name", "a"},
        {"smallint[]", "{1}"},
        {"mood", "sad"},
        {"mood[]", "{sad}"},
        {"positive", "1"},
        {"pair", "(1,a)"}
      };
      for (String[] each : cases) {
        assertEquals(
            "[" + each[0] + "|" + each[1] + "]",
            run(client, "SELECT pg_typeof($1), $1", each[0], each[1]));
      }
      assertEquals("22003", run(client, "SELECT ($1 + $1)::text", "smallint", "30000"));
      assertEquals("22P02", run(client, "SELECT $1", "mood", "glad"));
      assertEquals("23514", run(client, "SELECT $1", "positive", "0"));
      assertEquals("23502", run(client, "SELECT $1", "positive", "NULL"));
      assertEquals("23514", run(client, "SELECT $1", "positive[]", "{0}"));
      assertEquals("23514", run(client, "SELECT $1", "pair", "(0,a)"));
    }
  }

  @Test
  void a_reused_statement_is_described_like_a_new_one() throws IOException {
    for (String sql : List.of("SELECT 1 AS U&\"\\00e9\"", "SELECT point(1, 2)")) {
      try (WireClient client = new WireClient(server)) {
        assertEquals("1", client.parse("kept", sql).sync());
        Set<String> seen = new HashSet<>();
        for (String setting :
            List.of("planar_points = off", "planar_points = on", "client_encoding = LATIN1")) {
          client.query("SET " + setting);
          for (boolean binary : List.of(false, true, false)) {
            client.parse("", sql).bind("", "", binary).send('D', "P").sync();
            String expected = client.description;
            assertEquals("2 T", client.bind("", "kept", binary).send('D', "P").sync());
            assertEquals(expected, client.description);
            seen.add(expected);
          }
        }
        assertEquals(4, seen.size());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_repeated_query_is_described_anew_after_a_change(boolean reuses) throws IOException {
    Tuning tuning = new Tuning(Map.of(), reuses ? Set.of() : Set.of(Shortcut.REUSED_DESCRIPTION));
    Store store = Varve.inMemory();
    try (TestServer tuned = new TestServer(store, new LocalCommitter(store), tuning, "pg-port=0");
        WireClient client = new WireClient(tuned)) {
      client.query("CREATE TEMP TABLE repeated (a int)");
      Set<String> seen = new HashSet<>();
      for (String change :
          List.of(
              "ALTER TABLE repeated RENAME a TO U&\"\\00e9\"",
              "SET client_encoding = LATIN1",
              "ALTER TABLE repeated ADD b text",
              "ALTER TABLE repeated ALTER b TYPE varchar(5)",
              "ALTER TABLE repeated ADD c point",
              "SET planar_points = on")) {
        client.query(change);
        client.parse("", "TABLE repeated").bind("", "", false).send('D', "P").sync();
        String expected = client.description;
        assertTrue(seen.add(expected), change);
        for (int i = 0; i < 2; i++) {
          client.description = "";
          client.query("SELECT * FROM repeated WHERE 1 = 1");
          assertEquals(expected, client.description, change);
        }
      }
      assertTrue(tuning.marks.wasHit(Shortcut.REUSED_DESCRIPTION));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"planar_points = on", "varve.strict = on", "planar_points = off"})
  void a_binary_point_is_accepted_as_it_is_sent(String setting) throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("SET " + setting);
      client.parse("", "SELECT point(2, 8)").bind("", "", true);
      String sent = client.execute("", 0).sync().split("[\\[\\]]", -1)[1];
      client.parse("", "SELECT $1::point::text").bind("", "", true, sent);
      assertEquals("1 2 [(2,8)] SELECT 1", client.execute("", 0).sync());
    }
  }

  @Test
  void binary_values_are_in_the_encoding_of_the_client() throws IOException {
    try (WireClient client = new WireClient(server)) {
      client.query("SET client_encoding = LATIN1");
      client.query("CREATE TYPE mood AS ENUM ('é'); CREATE TYPE pair AS (b text)");
      String[][] cases = {
        {"text", "é"},
        {"name", "é"},
        {"bpchar", "é"},
        {"text[]", "{é}"},
        {"mood", "é"},
        {"pair", "(é)"},
        {"json", "\"é\""},
        {"jsonb", "\"é\""},
        {"jsonpath", "$.\"é\""},
        {"refcursor", "é"},
        {"tsvector", "'z' 'é':1"},
        {"tsvector[]", "{'é'}"},
        {"tsquery", "'é':* & !'éa'"}
      };
      for (String[] each : cases) {
        client.parse("", "SELECT $$" + each[1] + "$$::" + each[0]).bind("", "", true);
        String sent = client.execute("", 0).sync().split("[\\[\\]]", -1)[1];
        assertTrue(sent.contains("é"), each[0]);
        client.parse("", "SELECT $1::" + each[0] + "::text").bind("", "", true, sent);
        assertEquals("1 2 [" + each[1] + "] SELECT 1", client.execute("", 0).sync());
      }
      assertTrue(client.query("COPY (SELECT 'é') TO STDOUT (FORMAT binary)").contains("\1é"));
      assertTrue(
          client
              .query("COPY (SELECT 'é') TO STDOUT (FORMAT binary, ENCODING 'UTF8')")
              .contains("\1é"));
      client.parse("", "SELECT chr(8364)::tsvector").bind("", "", true);
      assertEquals("1 2 22P05", client.execute("", 0).sync());
    }
  }

  @Test
  void a_binary_copy_is_in_the_encoding_of_the_client() throws IOException {
    // 0x80 is the euro sign.
    String data =
        "PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0\0\3"
            + "\0\0\0\1\200"
            + "\0\0\0\10\0\0\0\1\200\0\0\0"
            + "\0\0\0\1\200\377\377";
    try (WireClient client = new WireClient(server)) {
      client.query("SET client_encoding = WIN1252; CREATE TABLE t (a text, b tsvector, c bytea)");
      client.send('Q', "COPY t FROM STDIN (FORMAT binary)");
      client.send('d', (Object) data.getBytes(ISO_8859_1)).send('c');
      assertEquals("G COPY 1", client.until('Z'));
      assertEquals(
          "T [8364|t|\\x80] SELECT 1",
          client.query("SELECT ascii(a), b = chr(8364)::tsvector, c FROM t"));
      assertEquals(
          "H" + data + " c COPY 1",
          client.query("COPY t TO STDOUT (FORMAT binary)").replace(" d", ""));
      client.query("SET client_encoding = LATIN1");
      assertTrue(client.query("COPY t TO STDOUT (FORMAT binary)").endsWith("22P05"));
    }
  }

  @Test
  void a_new_encoding_applies_at_once() throws IOException {
    try (WireClient client = new WireClient(server)) {
      assertEquals(
          "BEGIN SET T [é|LATIN1] SELECT 1 COMMIT T [Ã©] SELECT 1",
          client.query(
              "BEGIN; SET LOCAL client_encoding = LATIN1; SELECT chr(233), pg_client_encoding();"
                  + " COMMIT; SELECT chr(233)"));
      client.parse("", "SET client_encoding = LATIN1").bind("", "", false).execute("", 0);
      client.parse("", "SELECT ascii($1), 'é'").bind("", "", false, "é").execute("", 0);
      assertEquals("1 2 SET 1 2 [233|é] SELECT 1", client.sync());
      client.query("SET client_encoding = sql_ascii");
      assertEquals(
          "T [Ã©|SQL_ASCII] SELECT 1", client.query("SELECT chr(233), pg_client_encoding()"));
    }
  }
}
