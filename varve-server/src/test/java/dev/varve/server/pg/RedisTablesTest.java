package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads Redis data with the `redis_*` table functions.
final class RedisTablesTest {
  private final TestServer server =
      new TestServer("pg-port=0", "http-port=off", "scram-iterations=4096");
  private final TestClient redis = server.connect();
  private final Connection sql = connect(server);

  RedisTablesTest() throws SQLException {}

  @AfterEach
  void close() throws SQLException {
    sql.close();
    server.close();
  }

  private void expect(String rows, String from) throws SQLException {
    assertEquals(
        rows, run(sql, "SELECT string_agg(r::text, ' ' ORDER BY r::text) FROM (" + from + ") r"));
  }

  private static String failure(Connection connection, String query) {
    return assertThrows(SQLException.class, () -> run(connection, query)).getSQLState();
  }

  @Test
  void each_type_has_rows_that_join_with_tables() throws SQLException {
    redis.call(
        "HSET job:1 status new",
        "HSET job:2 status done",
        "SET job:3 text PXAT 4102444800000",
        "SET job:4 gone PXAT 1",
        "ZADD due 2.5 2 1 1",
        "RPUSH l b a",
        "SADD \"\\xff\" \"a\\x00\"",
        "XADD log 1000-1 a 1",
        "XADD log 2000-0 a 2",
        "XADD log 18446744073709551615-0 a 3",
        "JSON.SET doc $ '{\"l\":[{\"z\":1,\"a\":2},3]}'",
        "SELECT 3",
        "SET other 1");
    run(sql, "CREATE TABLE orders (id bigint PRIMARY KEY, name text)");
    run(sql, "INSERT INTO orders VALUES (1, 'tea'), (2, 'pot')");
    expect(
        "(0,1,tea) (1,2.5,pot)",
        "SELECT rank, score, name FROM redis_zset('due') JOIN orders ON id = member::bigint");
    expect(
        "(job:1,new) (job:2,done)", "SELECT key, value FROM redis_keys('job:*'), redis_hash(key)");
    expect(
        "(string,t,text)",
        "SELECT type, expires_at = '2100-01-01Z', value FROM redis_keys('job:[34]'),"
            + " redis_string(key)");
    expect("(0,b) (1,a)", "SELECT * FROM redis_list('l')");
    assertEquals("\\x6100", run(sql, "SELECT member FROM redis_set('\\xff'::bytea)"));
    expect(
        "(,3) (2,2)",
        "SELECT extract(epoch FROM added_at)::int, fields->>'a' FROM redis_stream('log',"
            + " '(1000-1')");
    assertEquals("{\"z\":1,\"a\":2}", run(sql, "SELECT value FROM redis_json('doc', '$.l[0]')"));
    expect("(other)", "SELECT key FROM redis_keys('*', 3)");
    assertEquals("22023", failure(sql, "SELECT * FROM redis_keys('*', 16)"));
    assertEquals("22023", failure(sql, "SELECT * FROM redis_json('doc', '$[')"));
    assertEquals("22023", failure(sql, "SELECT * FROM redis_stream('log', 'x')"));
  }

  @Test
  @Tag("slow")
  void large_values_are_read_whole_from_the_snapshot() throws SQLException {
    redis.expect(
        "EVAL \"for i = 1, 1500 do redis.call('hset', 'h', i, i) redis.call('sadd', 's', i)"
            + " redis.call('rpush', 'l', i) redis.call('zadd', 'z', -i, i)"
            + " redis.call('xadd', 'x', i, 'f', i) redis.call('set', 'k' .. i, i) end return 1\" 0",
        "1");
    String sums =
        """
        SELECT (SELECT sum(value::int) FROM redis_hash('h')), (SELECT sum(member::int) FROM redis_set('s')),
          (SELECT sum(index + 1) FROM redis_list('l') WHERE value::int = index + 1),
          (SELECT sum(a.member::int) FROM redis_zset('z') a WHERE a.rank = 1500 + a.score),
          (SELECT sum((fields->>'f')::int) FROM redis_stream('x')),
          (SELECT sum(value::int) FROM redis_keys('k*'), redis_string(key))\
        """;
    String whole = "(" + "1125750,".repeat(5) + "1125750)";
    run(sql, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    expect(whole, sums);
    redis.expect("FLUSHALL", "OK");
    expect(whole, sums);
    run(sql, "COMMIT");
    expect("(,,,,,)", sums);
  }

  @Test
  void the_acl_rules_of_the_current_user_apply() throws SQLException {
    redis.call(
        "MSET app:1 mine secret hidden", "ACL SETUSER app on >pw ~app:* +sql +get +scan +type");
    run(sql, "CREATE ROLE plain LOGIN PASSWORD 'pw'");
    run(sql, "CREATE VIEW leak AS SELECT * FROM redis_string('secret')");
    run(sql, "GRANT SELECT ON leak TO app");
    run(
        sql,
        "CREATE FUNCTION shared() RETURNS text LANGUAGE sql SECURITY DEFINER AS $$ SELECT value"
            + " FROM redis_string('secret') $$");
    try (Connection app = connect(server, "user=app", "password=pw");
        Connection plain = connect(server, "user=plain", "password=pw")) {
      assertEquals("app:1", run(app, "SELECT string_agg(key, ',') FROM redis_keys('*')"));
      assertEquals("mine", run(app, "SELECT value FROM redis_string('app:1')"));
      assertEquals("42501", failure(app, "SELECT * FROM redis_string('secret')"));
      assertEquals("42501", failure(app, "SELECT * FROM leak"));
      assertEquals("42501", failure(app, "SELECT * FROM redis_hash('app:1')"));
      assertEquals("42501", failure(app, "SELECT * FROM redis_string('app:1', 1)"));
      assertEquals("42501", failure(plain, "SELECT * FROM redis_keys('*')"));
      assertEquals("hidden", run(plain, "SELECT shared()"));
      redis.expect("ACL SETUSER app -get", "OK");
      assertEquals("42501", failure(app, "SELECT value FROM redis_string('app:1')"));
    }
    run(sql, "SET ROLE plain");
    assertEquals("42501", failure(sql, "SELECT * FROM redis_string('secret')"));
  }
}
