package dev.varve.server.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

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
        {"jsonpath", "$.\"é\""}
      };
      for (String[] each : cases) {
        client.parse("", "SELECT '" + each[1] + "'::" + each[0]).bind("", "", true);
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
    }
  }
}
