package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Durability;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.SqlException;
import dev.varve.sync.device.Comparison;
import dev.varve.sync.device.TableFetcher;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables that flow from the base to devices.
class PublicationTest {
  private final Node device = new Node(Durability.NONE);
  private final Node base = new Node();
  private final List<byte[]> requests = new ArrayList<>();
  private final Node.Direct link =
      message -> {
        requests.add(message);
        return base.receive("r1", message);
      };

  @BeforeEach
  void createUsers() {
    base.run("CREATE USER r1", "CREATE USER r2");
  }

  @AfterEach
  void close() {
    assertEquals(List.of(), device.database.verify().problems());
    device.close();
    base.close();
  }

  private Sync open(String... tables) {
    return device.open(Node.builder("r1").receive(tables), link);
  }

  private TableStatus receive(String... tables) {
    try (Sync sync = open(tables)) {
      return sync.once().getFirst();
    }
  }

  @Test
  void a_table_without_a_column_device_needs_a_condition() {
    base.run("CREATE TABLE secrets (robot text PRIMARY KEY, token text)");
    assertFails("needs a condition", () -> base.run("SELECT sync_publish('r1', 'r1', 'secrets')"));
  }

  private void publish(String table, String condition) {
    base.rows("SELECT sync_publish('r1', 'r1', ?, ?)", table, condition);
  }

  private void numbers(int count) {
    base.run(
        "CREATE TABLE t (id int PRIMARY KEY, v text)",
        "INSERT INTO t SELECT n, md5(n::text) FROM generate_series(1, " + count + ") n");
    publish("t", "true");
  }

  private void assertSame(String query) {
    assertEquals(base.rows(query), device.rows(query), query);
  }

  private String assertFails(String text, Executable action) {
    String message = assertThrows(RuntimeException.class, action).getMessage();
    assertTrue(message.contains(text), message);
    return message;
  }

  private TableFetcher fetcher(int rangeRows) {
    return new TableFetcher(device.database, "r1", "t", 0, 1, rangeRows);
  }

  /// Runs what the background thread runs until it rests, and returns whether that read any rows.
  private boolean poll(TableFetcher fetcher) throws SQLException {
    requests.clear();
    while (fetcher.step(link, Outbox.Scope.ALL)) {
      assertTrue(requests.size() < 10_000);
    }
    return requests.stream().anyMatch(request -> request[1] == Messages.SURVEY);
  }

  @Test
  void the_example_of_the_manual_runs() throws IOException {
    String[] blocks =
        Files.readString(Path.of("../docs/robots/sync-to-devices.md")).split("```(sql)?", -1);
    base.run(blocks[1].strip().split(";\n", -1));
    try (Sync sync = device.open(Node.builder("robot-1").receive("zones", "settings"), link)) {
      assertEquals(List.of(1L, 1L), sync.once().stream().map(TableStatus::sent).toList());
    }
    assertEquals(List.of("1|north|0.5"), device.rows("SELECT * FROM zones"));
    assertEquals(List.of("robot-1|volume|3"), device.rows("SELECT * FROM settings"));
    assertEquals(2, device.number("SELECT count(complete_at) FROM varve_received.status"));
    assertEquals(2, base.number("SELECT count(lag) FROM varve_sync.deliveries"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void a_table_that_is_altered_before_any_request_arrives_in_its_new_form(int request) {
    numbers(20);
    receive("t");
    base.run("UPDATE t SET v = 'new' WHERE id = 7");
    requests.clear();
    Node.Direct altering =
        message -> {
          assertTrue(requests.size() < 100);
          if (requests.size() + 1 == request) {
            base.run("ALTER TABLE t ADD w int DEFAULT 3");
          }
          return link.call(message);
        };
    try (Sync sync = device.open(Node.builder("r1").receive("t"), altering)) {
      sync.once();
      sync.once();
    }
    assertSame("SELECT id, v, w FROM t ORDER BY id");
  }

  @Test
  void a_user_receives_only_what_is_published_to_it() {
    base.run("CREATE TABLE t (device text PRIMARY KEY)", "INSERT INTO t VALUES ('r1'), ('r2')");
    assertFails("sync_publish('r1', 'r1', 't')", () -> receive("t"));
    base.run("SELECT sync_grant('r1', 'r1', 't')", "SELECT sync_publish('r2', 'r2', 't')");
    assertFails("may not receive", () -> receive("t"));
    try (Sync other = device.open(Node.builder("r2").receive("t"), link)) {
      assertFails("may not receive", other::once);
    }
    base.run("SELECT sync_publish('r1', 'r1', 't')", "SET ROLE r1");
    for (String sql :
        List.of(
            "TABLE t", "TABLE varve_sync.publications", "SELECT sync_publish('r1', 'r2', 't')")) {
      assertFails("permission denied", () -> base.run(sql));
    }
    receive("t");
    assertEquals(List.of("r1"), device.rows("TABLE t"));
    base.run("RESET ROLE", "DROP USER r1", "CREATE USER r1");
    assertFails("may not receive", () -> receive("t"));
    base.run("SELECT sync_grant('r1', 'r1', 'u')");
    assertFails("may not receive", () -> receive("t"));
    assertEquals(List.of("r1"), device.rows("TABLE t"));
  }

  @Test
  void a_broken_condition_reveals_no_other_rows() {
    base.run(
        "CREATE TABLE robots AS SELECT 'r1'::text AS name, '1'::text AS site",
        "CREATE TABLE t (id int PRIMARY KEY, site text)",
        "INSERT INTO t VALUES (1, '1'), (2, '2')");
    publish("t", "site IN (SELECT site FROM robots WHERE name = $1)");
    receive("t");
    base.run("ALTER TABLE robots RENAME site TO place");
    assertFails("run sync_publish again", () -> receive("t"));
    publish("t", "site::int = 1");
    base.run("INSERT INTO t VALUES (3, 'secret')");
    assertFalse(assertFails("22P02", () -> receive("t")).contains("secret"));
    assertEquals(List.of("1|1"), device.rows("TABLE t"));
    for (String bad : List.of("nothing = 1", "true) OR (true", "id = $2", "id + 1", "")) {
      assertThrows(SqlException.class, () -> publish("t", bad), bad);
    }
    assertFails("needs a primary key", () -> publish("robots", "true"));
    assertFails("has no table", () -> publish("absent", "true"));
  }

  @Test
  void an_idle_table_is_not_read_and_every_cause_of_change_is_noticed() throws SQLException {
    base.run(
        "CREATE TYPE mood AS ENUM ('a')",
        "CREATE TABLE t (id int PRIMARY KEY, v mood DEFAULT 'a') PARTITION BY RANGE (id)",
        "CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (3)",
        "CREATE TABLE high PARTITION OF t DEFAULT",
        "CREATE TABLE chosen AS SELECT 1 AS n",
        "CREATE VIEW wanted AS TABLE chosen");
    String condition = "id IN (SELECT n FROM wanted)";
    publish("t", condition);
    TableFetcher fetcher = fetcher(2);
    for (String change :
        List.of(
            "INSERT INTO t SELECT generate_series(1, 5)",
            "INSERT INTO chosen VALUES (2), (4), (5)",
            "DELETE FROM chosen WHERE n = 1",
            "DELETE FROM high WHERE id = 4",
            "ALTER TYPE mood RENAME VALUE 'a' TO 'b'",
            "TRUNCATE high")) {
      base.run(change);
      assertTrue(poll(fetcher), change);
      assertEquals(
          base.rows("SELECT id, v::text FROM t WHERE " + condition + " ORDER BY 1"),
          device.rows("TABLE t ORDER BY 1"));
      poll(fetcher);
      assertFalse(poll(fetcher), change);
    }
    for (String change : List.of("DELETE FROM t", "ALTER TABLE t DROP v", "DROP TABLE t")) {
      device.run(change);
      poll(fetcher);
      assertEquals(List.of("2|b"), device.rows("TABLE t"));
      poll(fetcher);
    }
    for (String timed :
        List.of(
            "to_timestamp(id) < now()",
            "EXISTS (SELECT FROM chosen WHERE current_date > '2000-01-01')")) {
      publish("t", timed);
      for (int i = 0; i < 3; i++) {
        assertTrue(poll(fetcher), timed);
      }
      assertEquals(2, device.number("SELECT count(*) FROM t"));
    }
  }

  @Test
  void a_pass_is_reported_at_once_only_if_it_has_news() throws SQLException {
    numbers(3);
    publish("t", "to_timestamp(id) < now()");
    receive("t");
    TableFetcher fetcher = fetcher(2);
    for (String change : List.of("SELECT 'restarted'", "UPDATE t SET v = 'x'")) {
      List<String> earlier = completeAt();
      base.run(change);
      poll(fetcher);
      assertEquals(Messages.REPORT, requests.getLast()[1]);
      List<String> later = completeAt();
      assertNotEquals(earlier, later);
      assertTrue(poll(fetcher));
      assertEquals(later, completeAt());
    }
  }

  private List<String> completeAt() {
    return device.rows("SELECT complete_at FROM varve_received.status");
  }

  @Test
  void rows_outside_the_requested_range_are_rejected() throws SQLException {
    numbers(6);
    List<byte[]> fetched = new ArrayList<>();
    Node.Direct repeating =
        message -> {
          if (message[1] != Messages.FETCH) {
            return link.call(message);
          }
          fetched.add(link.call(message));
          return fetched.getFirst();
        };
    receive("t");
    base.run("UPDATE t SET v = 'x' WHERE id IN (2, 5)");
    TableFetcher fetcher = fetcher(1);
    assertFails("not in order", () -> fetcher.compare(repeating, Comparison.Mode.REPAIR));
    assertEquals(6, device.number("SELECT count(*) FROM t"));
    poll(fetcher);
    assertSame("TABLE t ORDER BY 1");
  }

  @Test
  @Tag("slow")
  void only_differences_travel() {
    numbers(21_000);
    publish("t", "id > 20500");
    receive("t");
    publish("t", "true");
    assertEquals(20_500, receive("t").sent());
    base.run("UPDATE t SET v = 'x' WHERE id = 17000", "DELETE FROM t WHERE id = 5");
    requests.clear();
    TableStatus status = receive("t");
    assertEquals(2, status.sent());
    assertTrue(status.bytes() < 500, status::toString);
    assertTrue(requests.stream().mapToInt(request -> request.length).sum() < 8000);
    assertSame("SELECT md5(string_agg(v, '' ORDER BY id)) FROM t");
  }

  @Test
  @Tag("slow")
  void values_and_keys_of_each_kind_arrive_once() {
    base.run(
        "CREATE TYPE mood AS ENUM ('z', 'm', 'a')",
        "CREATE DOMAIN small AS int",
        "CREATE TYPE pair AS (a int, b text)");
    String kinds =
        """
        mood|z|m|a
        text COLLATE "de-x-icu"|a|B|ä
        small|1|10|9
        pair|(9,a)|(10,b)|(1,)
        numeric|1.50|10|NaN
        real|0.1|-0|NaN
        char(3)|a|a b|
        bytea|\\xff|\\x00|\\x
        timestamptz(3)|infinity|2020-01-01 00:00:00.123Z|0001-01-01 BC
        interval|1 month|29 days|-1 second
        int[]|{10}|{9,NULL}|{}
        inet|10.0.0.9|10.0.0.10|::1
        jsonb|{"a": 1.0}|[]|null\
        """;
    for (String line : kinds.lines().toList()) {
      Object[] parts = line.split("\\|", -1);
      base.run(
          "DROP TABLE IF EXISTS t",
          "CREATE TABLE t (k %s PRIMARY KEY, g geometry DEFAULT 'POINT(0.1 2)', e vector(2) DEFAULT '[0.1,2]', \"a\"\"?\" int GENERATED ALWAYS AS (7))"
              .formatted(parts[0]),
          "INSERT INTO t VALUES ('%s'), ('%s'), ('%s')".formatted(parts[1], parts[2], parts[3]));
      publish("t", "true");
      try (Sync sync = device.open(Node.builder("r1").receive("t").rangeRows(1), link)) {
        sync.once();
        assertEquals(List.of(new TableCheck("t", 3, 0, 0, 0)), sync.check(), line);
        base.run("UPDATE t SET e = NULL");
        sync.once();
      }
      assertSame("SELECT k::text COLLATE \"C\", g, e, \"a\"\"?\" FROM t ORDER BY 1");
    }
  }

  @Test
  void the_copy_follows_schema_changes_and_keeps_its_own_columns() throws SQLException {
    numbers(9);
    TableFetcher fetcher = fetcher(2);
    poll(fetcher);
    device.run("ALTER TABLE t ADD seen int", "UPDATE t SET seen = 1");
    for (String change :
        List.of(
            "ALTER TABLE t ADD n int DEFAULT 7",
            "CREATE TEXT INDEX words ON t (v)",
            "ALTER TABLE t ALTER id TYPE text",
            "DROP INDEX words; ALTER TABLE t ALTER v TYPE int USING id::int * 2",
            "ALTER TABLE t RENAME n TO m",
            "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (m, v); ALTER TABLE t ALTER id"
                + " DROP NOT NULL; UPDATE t SET id = NULL",
            "ALTER TABLE t DROP id",
            "DROP TABLE t; CREATE TABLE t (ts timestamp PRIMARY KEY) TIMESERIES(ts); INSERT INTO t"
                + " VALUES ('2020-01-01')")) {
      assertEquals(9, device.number("SELECT sum(seen) FROM t"), change);
      base.run(change.split(";", -1));
      poll(fetcher);
      assertSame("SELECT (to_jsonb(t) - 'seen')::text FROM t ORDER BY 1");
      assertSame("SELECT count(*) FROM pg_indexes WHERE indexname = 'words'");
    }
  }

  @Test
  void check_changes_nothing_and_only_repair_replaces_rows_of_the_device() {
    numbers(4);
    try (Sync sync = open("t")) {
      assertEquals(List.of(new TableCheck("t", 4, 4, 0, 0)), sync.check());
      device.run(
          "CREATE TABLE t (id int PRIMARY KEY, v text)",
          "INSERT INTO t VALUES (1, md5('1')), (2, 'x'), (7, ''), (8, ''), (9, '')");
      assertFails("has rows of its own", sync::once);
      assertEquals(List.of(new TableCheck("t", 4, 2, 1, 3)), sync.check());
      assertEquals(List.of(new TableCheck("t", 4, 2, 1, 3)), sync.repair());
      assertFalse(sync.check().getFirst().differs());
    }
    assertSame("TABLE t ORDER BY 1");
    assertFails(
        "both sent and received",
        () -> device.open(Node.builder("r1", "public.t").receive("t"), link));
    device.open(Node.builder("r1", "t"), link).close();
    assertFails("--forget", () -> open("t"));
  }

  @Test
  void rows_that_the_device_rejects_do_not_hold_up_the_others() {
    numbers(6);
    base.run("CREATE TABLE parent (id int PRIMARY KEY)", "INSERT INTO parent SELECT id FROM t");
    publish("parent", "true");
    device.run(
        "CREATE TABLE parent (id int PRIMARY KEY)",
        "CREATE TABLE t (id int PRIMARY KEY REFERENCES parent CONSTRAINT c CHECK (id <> 2), v"
            + " text)",
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.v = NULL; RETURN NEW;"
            + " END'",
        "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.id = 5) EXECUTE FUNCTION f()");
    assertFails("the device has rejected 2 rows", () -> receive("t", "parent"));
    assertEquals(List.of("1", "3", "4", "6"), device.rows("SELECT id FROM t ORDER BY 1"));
    assertEquals(2, base.number("SELECT sum(rejected) FROM varve_sync.deliveries"));
    device.run("ALTER TABLE t DROP CONSTRAINT c", "DROP TRIGGER g ON t");
    assertEquals(2, receive("t").sent());
  }

  @Test
  @Tag("slow")
  void a_distributed_table_is_read_from_all_shards() throws SQLException {
    try (TestShards shards = new TestShards(3)) {
      Node cluster = new Node(shards.coordinator());
      cluster.run(
          "CREATE USER r1",
          "CREATE TABLE t (id int PRIMARY KEY) DISTRIBUTE BY (id)",
          "SELECT sync_publish('r1', 'r1', 't', 'id % 5 > 0')");
      Node.Direct toCluster = message -> cluster.receive("r1", message);
      TableFetcher fetcher = fetcher(2);
      for (int id = 1; id < 10; id++) {
        cluster.run("INSERT INTO t VALUES (" + id + ")");
        for (int steps = 0; steps < 6; steps++) {
          fetcher.step(toCluster, Outbox.Scope.ALL);
        }
        assertEquals(
            cluster.rows("SELECT id FROM t WHERE id % 5 > 0 ORDER BY 1"),
            device.rows("TABLE t ORDER BY 1"));
      }
    }
  }

  /// Every version of a row has a new number, which a trigger on the device logs.
  @Test
  @Tag("slow")
  void each_change_applies_once_across_lost_replies_kills_and_restores() throws SQLException {
    Random random = new Random(Long.getLong("varve.seed", 1));
    base.run(
        "CREATE TABLE t (a int, b text, device text, version serial, PRIMARY KEY (a, b))",
        "SELECT sync_publish('r1', 'r1', 't')");
    receive("t");
    device.run(
        "CREATE TABLE log (version int, device text)",
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES"
            + " (NEW.version, NEW.device); RETURN NEW; END'",
        "CREATE TRIGGER g AFTER INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f()");
    device.store.sync();
    MemoryFileSystem backup = device.backUp();
    TableFetcher fetcher = fetcher(1);
    for (int step = 1; step <= Integer.getInteger("varve.steps", 300); step++) {
      int choice = random.nextInt(40);
      if (choice < 12) {
        change(random);
      } else if (choice == 12) {
        base.restart();
      } else if (choice < 15) {
        List.<Runnable>of(device::restart, device::cutPower, () -> device.restore(backup))
            .get(random.nextInt(3))
            .run();
        fetcher = fetcher(1 + random.nextInt(4));
      } else if (choice < 19) {
        stepWithLoss(fetcher, random);
      } else {
        fetcher.step(link, Outbox.Scope.ALL);
      }
      if (step % 30 == 0) {
        poll(fetcher);
        poll(fetcher);
        assertEquals(
            base.rows("SELECT * FROM t WHERE device = 'r1' ORDER BY 1, 2"),
            device.rows("TABLE t ORDER BY 1, 2"));
        assertEquals(
            List.of(),
            device.rows(
                "SELECT version FROM log GROUP BY 1 HAVING count(*) > 1 OR max(device) <> 'r1'"));
      }
    }
    assertTrue(device.number("SELECT count(*) FROM log") > 0);
  }

  private void change(Random random) {
    int first = random.nextInt(400);
    int last = first + random.nextInt(80);
    if (random.nextInt(4) == 0) {
      base.rows("DELETE FROM t WHERE b::int BETWEEN ? AND ?", first, last);
    } else {
      base.rows(
          "INSERT INTO t SELECT n % 7, n::text, ?::text FROM generate_series(?::int, ?::int) n ON"
              + " CONFLICT (a, b) DO UPDATE SET device = excluded.device, version ="
              + " excluded.version",
          random.nextInt(4) == 0 ? "r2" : "r1", first, last);
    }
  }

  private void stepWithLoss(TableFetcher fetcher, Random random) {
    Node.Direct lossy =
        message -> {
          byte[] reply = link.call(message);
          if (random.nextBoolean()) {
            throw new SQLException("cut", "08006");
          }
          return reply;
        };
    try {
      fetcher.step(lossy, Outbox.Scope.ALL);
    } catch (SQLException e) {
      assertEquals("cut", e.getMessage());
    }
  }

  @Test
  @Tag("slow")
  void damaged_requests_and_replies_cause_ordinary_errors() {
    numbers(12);
    Random random = new Random(Long.getLong("varve.seed", 1));
    Node.Direct damaging = message -> damage(link.call(damage(message, random)), random);
    for (int round = 0; round < 150; round++) {
      base.run("UPDATE t SET v = '%d' WHERE id %% 5 = %d".formatted(round, round % 5));
      TableFetcher fetcher = fetcher(2);
      try {
        fetcher.compare(damaging, Comparison.Mode.REPAIR);
      } catch (SQLException e) {
        assertFalse(e.getSQLState().startsWith("XX"), e::toString);
      } catch (SqlException e) {
        assertFalse(e.code().startsWith("XX"), e::toString);
      }
      fetcher.close();
    }
    receive("t");
    assertSame("SELECT id, v FROM t ORDER BY 1");
  }

  private static byte[] damage(byte[] message, Random random) {
    Messages.Opened opened = Messages.open(message, _ -> {});
    ByteBuffer body = opened.body().buffer();
    if (body.hasRemaining() && random.nextInt(8) == 0) {
      body.put(random.nextInt(body.limit()), (byte) random.nextInt(random.nextBoolean() ? 3 : 256));
    }
    Bytes.Out out = new Bytes.Out();
    out.write(body.array(), body.arrayOffset(), body.limit());
    return Messages.seal(opened.kind(), out);
  }
}
