package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.sql.function.FunctionPlugin;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.SqlNames;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One device and its base, joined without a network.
class SyncTest {
  private static final String KEYED = "(n INT PRIMARY KEY, ts TIMESTAMPTZ, v TEXT)";
  private static final String SERIAL = "(id SERIAL PRIMARY KEY, n INT, ts TIMESTAMPTZ, v TEXT)";
  private static final String KEYLESS = "(n INT, ts TIMESTAMPTZ, v TEXT)";
  private static final String SERIES = KEYLESS + " TIMESERIES(ts)";
  private static final String COLUMNAR = KEYED + " WITH (engine = columnar)";
  private static final String CAMERA =
      "CREATE TABLE t (n INT, ts TIMESTAMPTZ, image BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')";

  private final Node device = new Node();
  private final Node base = new Node();
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    assertEquals(List.of(), device.database.verify().problems());
    assertEquals(List.of(), base.database.verify().problems());
    device.close();
    base.close();
  }

  private TableStatus sync() {
    return device.syncTo(base, Node.builder("r1", "t")).getFirst();
  }

  private void insert(int from, int to) {
    device.run(
        "INSERT INTO t (n, ts, v) SELECT g, to_timestamp(g), 'v' FROM generate_series(%d, %d) g"
            .formatted(from, to));
  }

  private void photograph(int from, int to) {
    for (int n = from; n <= to; n++) {
      byte[] image = new byte[20_000];
      random.nextBytes(image);
      var _ = device.rows("INSERT INTO t VALUES (?, ?, ?)", n, Instant.ofEpochSecond(n), image);
    }
  }

  private void assertSame(String columns) {
    String query = "SELECT " + columns + " FROM t ORDER BY n";
    assertEquals(device.rows(query), base.rows(query));
  }

  /// Counts what the device stores for sync.
  private int bookkeeping() {
    KeyRange outboxes = KeyRange.prefix(new byte[] {(byte) 254});
    return device
        .store
        .findLayerKeyspace("sql", "btree")
        .orElseThrow()
        .entries(outboxes, 9999)
        .size();
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, KEYLESS, SERIES, COLUMNAR})
  @Tag("slow")
  void rows_updates_deletes_and_schema_changes_follow(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 300);
    assertEquals(300, sync().sent());
    assertEquals(0, sync().sent());

    insert(301, 320);
    device.run(
        "UPDATE t SET v = 'changed' WHERE n % 7 = 0",
        "UPDATE t SET n = n + 1000, ts = ts - INTERVAL '1 hour' WHERE n % 11 = 0",
        "DELETE FROM t WHERE n % 5 = 0",
        "BEGIN",
        "DELETE FROM t",
        "ROLLBACK");
    device.restart();
    sync();
    assertSame("n, ts, v");

    device.run("ALTER TABLE t ADD COLUMN a INT", "UPDATE t SET a = 1 WHERE n = 1");
    assertEquals(1, sync().sent());
    device.run("ALTER TABLE t ADD COLUMN b INT DEFAULT 5");
    sync();
    assertSame("n, a, b");
    device.run("ALTER TABLE t ADD COLUMN c FLOAT DEFAULT random()", "ALTER TABLE t DROP COLUMN a");
    sync();
    assertSame("n, ts, v, b, c");

    device.run("TRUNCATE t");
    insert(1, 3);
    TableStatus status = sync();
    assertSame("n, ts, v, b, c");
    assertEquals(List.of(0L, 0L), List.of(status.pending(), status.lost()));
    assertEquals(
        List.of("r1|t|0|0"),
        base.rows("SELECT device, table_name, pending, lost FROM varve_sync.status"));

    device.run("DROP TABLE t");
    assertEquals(0, bookkeeping());
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, KEYLESS, SERIES})
  void a_restored_device_neither_repeats_nor_overwrites_rows(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 10);
    MemoryFileSystem neverSynced = device.backUp();
    insert(11, 20);
    sync();
    insert(21, 30);
    MemoryFileSystem halfSent = device.backUp();
    insert(31, 40);
    sync();

    device.restore(halfSent);
    insert(41, 50);
    device.run("UPDATE t SET v = 'x' WHERE n IN (12, 22, 42)", "DELETE FROM t WHERE n IN (13, 23)");
    sync();
    device.restore(neverSynced);
    insert(51, 60);
    sync();
    device.run("DELETE FROM t WHERE n IN (3, 53)");
    sync();

    assertEquals(List.of("56|56"), base.rows("SELECT count(*), count(DISTINCT n) FROM t"));
    assertEquals(List.of(), base.rows("SELECT n FROM t WHERE n IN (3, 13, 23, 53)"));
    assertEquals(List.of("12", "22", "42"), base.rows("SELECT n FROM t WHERE v = 'x' ORDER BY n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {SERIAL, SERIES})
  void a_base_that_has_lost_rows_gets_them_again(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 10);
    sync();
    MemoryFileSystem backup = base.backUp();
    insert(11, 20);
    sync();
    base.restore(backup);
    sync();
    assertSame("n");
    base.run("DROP TABLE t");
    sync();
    assertSame("n");

    Sync.forget(device.database, "t");
    insert(21, 30);
    sync();
    assertSame("n");
  }

  @Test
  void functions_of_an_application_or_plugin_hide_the_sync_functions() {
    FunctionRegistry functions = base.database.functions();
    functions.register(
        "sync_receive", ScalarFunction.of(SqlType.TEXT, List.of(SqlType.BYTES), _ -> "own"));
    var _ =
        functions.addPlugin(
            new FunctionPlugin() {
              @Override
              public String name() {
                return "mine";
              }

              @Override
              public void addFunctions(BiConsumer<String, ScalarFunction> sink) {
                List<SqlType> texts = List.of(SqlType.TEXT, SqlType.TEXT, SqlType.TEXT);
                sink.accept("sync_grant", ScalarFunction.of(SqlType.TEXT, texts, _ -> "plugin"));
              }
            });
    assertEquals(
        List.of("own|plugin"), base.rows("SELECT sync_receive('x'), sync_grant('a', 'b', 'c')"));
    assertEquals(
        List.of("2"),
        device.rows(
            "SELECT count(*) FROM pg_proc WHERE proname IN ('sync_grant', 'sync_receive')"));
  }

  @Test
  void every_type_and_index_arrives_and_the_base_answers_the_combined_query() {
    device.run(
        "CREATE TYPE mood AS ENUM ('calm')",
        "CREATE DOMAIN positive AS INT CHECK (VALUE > 0)",
        """
        CREATE TABLE t (n BIGSERIAL PRIMARY KEY, ts TIMESTAMPTZ, pos POINT, note TEXT UNIQUE,
          emb VECTOR(3), image BYTEA, m mood, p positive, j JSONB, a INT[], d NUMERIC(6, 2), u UUID,
          i INTERVAL, b BOOLEAN, r REAL, f FLOAT, day DATE, s SMALLINT, c VARCHAR(4), l TIMESTAMP(3),
          k TEXT COLLATE "en-US-x-icu", "odd ""name"" '" INT GENERATED ALWAYS AS (s + 1) VIRTUAL)\
        """,
        "CREATE INDEX t_ts ON t (ts DESC)",
        "CREATE INDEX t_j ON t USING gin (j jsonb_path_ops)",
        "CREATE SPATIAL INDEX t_pos ON t (pos)",
        "CREATE TEXT INDEX t_note ON t (note)",
        "CREATE VECTOR INDEX t_emb ON t (emb) WITH (metric = 'cosine')",
        """
        INSERT INTO t VALUES (DEFAULT, now(), point(0.1, -2, 1e-300), 'red mug', [0.9, 0.1, 0],
          '\\x00ff', 'calm', 1, '{"a": [1]}', '{1,NULL}', 1.5, gen_random_uuid(), '1 mon -2 s', true,
          0.1, 'NaN', '0044-03-15 BC', -7, 'é', 'infinity', 'Z')\
        """,
        "INSERT INTO t (note) VALUES ('')");
    sync();
    assertSame(
        device.session.schema().table("t").columns().stream()
            .map(column -> SqlNames.name(column.name()) + "::text || ''")
            .collect(Collectors.joining(", ")));
    device.syncTo(base, Node.builder("r2", "t"));

    String query =
        """
        SELECT device FROM t WHERE ST_RADIUS_3D(pos, 0, -2, 0, 5) AND ts > now() - INTERVAL '1 hour'
          AND MATCH(note) AGAINST('mug') ORDER BY emb <=> [1, 0, 0] LIMIT 10\
        """;
    assertEquals(List.of("r1", "r2"), base.rows(query).stream().sorted().toList());
    String indexes =
        "SELECT indexdef FROM pg_indexes WHERE indexname ~ '^t_(ts|j|pos|note|emb)$' ORDER BY 1";
    assertEquals(device.rows(indexes), base.rows(indexes));
  }

  @Test
  void eviction_does_not_follow_and_unsent_rows_are_counted() {
    device.run(CAMERA);
    photograph(1, 30);
    sync();
    photograph(31, 200);
    assertTrue(bookkeeping() <= 4);
    device.restart();
    long kept = device.number("SELECT count(*) FROM t");

    String error = assertThrows(SyncException.class, this::sync).getMessage();
    assertTrue(error.contains(170 - kept + " rows were deleted before they were sent"), error);
    assertEquals(170 - kept, sync().lost());
    assertEquals(30 + kept, base.number("SELECT count(*) FROM t"));
    assertEquals(170 - kept, base.number("SELECT lost FROM varve_sync.status"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rows_evicted_in_flight_are_lost_only_if_their_batch_is(boolean arrives) {
    device.run(CAMERA);
    sync();
    photograph(1, 3);
    Node.Direct dropping =
        message -> {
          if (message[1] == Messages.HELLO) {
            return base.receive("NONE", message);
          }
          if (arrives) {
            var _ = base.receive("NONE", message);
          }
          throw new SQLException("the device has lost power", "28000");
        };
    try (Sync sync = device.open(Node.builder("r1", "t"), dropping)) {
      assertThrows(SyncException.class, sync::once);
    }
    device.restart();
    photograph(4, 100);

    assertThrows(SyncException.class, this::sync);
    assertEquals(100, sync().lost() + base.number("SELECT count(*) FROM t"));
    assertEquals(arrives ? 3 : 0, base.number("SELECT count(*) FROM t WHERE n <= 3"));
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIES})
  void a_queue_that_is_worked_off_while_offline_leaves_nothing_behind(String definition) {
    device.run("CREATE TABLE t " + definition);
    sync();
    for (int i = 0; i < 5; i++) {
      insert(100 * i, 100 * i + 99);
      device.run("UPDATE t SET v = 'done'", "DELETE FROM t");
    }
    assertTrue(bookkeeping() <= 4);
    assertEquals(0, sync().sent());
  }

  @ParameterizedTest
  @ValueSource(strings = {SERIAL, SERIES})
  void filters_choose_rows_also_after_they_change(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 6);
    device.syncTo(base, Node.builder("r1", "t").where("t", "n % 2 = 0"));
    device.run("UPDATE t SET n = n + 11 WHERE n IN (1, 2)");
    device.syncTo(base, Node.builder("r1", "t").where("t", "n % 2 = 0"));
    assertEquals(List.of("4", "6", "12"), base.rows("SELECT n FROM t ORDER BY n"));
    sync();
    assertSame("n");

    for (String bad : List.of("absent > 1", "n +", "v || 'x'", "true) OR (true")) {
      assertThrows(
          SqlException.class, () -> device.syncTo(base, Node.builder("r1", "t").where("t", bad)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {SERIAL, SERIES})
  void pinned_rows_go_first_and_then_tables_by_priority(String definition) {
    device.run("CREATE TABLE t " + definition, "CREATE TABLE urgent " + definition);
    insert(1, 1500);
    device.run(
        "INSERT INTO urgent (n, ts, v) SELECT n, ts, v FROM t",
        "SELECT pin_range('t', to_timestamp(700), to_timestamp(709))");
    List<String> states = new ArrayList<>();
    Node.Direct watching =
        message -> {
          byte[] reply = base.receive("NONE", message);
          states.addAll(
              base.rows(
                  "SELECT string_agg(received::text, ' ' ORDER BY table_name) FROM"
                      + " varve_sync.status"));
          return reply;
        };
    try (Sync sync =
        device.open(Node.builder("r1", "t", "urgent").priority("urgent", 1), watching)) {
      sync.once();
    }
    states.removeIf(state -> state.matches("[0 ]+"));
    assertTrue(states.getFirst().matches("10( 0)?"), states.toString());
    assertTrue(states.contains("10 1500"), states.toString());
    assertEquals("1500 1500", states.getLast());
  }

  @Test
  void a_row_that_overtook_its_failed_batch_can_be_deleted() {
    device.run("CREATE TABLE t " + SERIES);
    sync();
    insert(1, 3);
    failAfter(0);
    device.run("UPDATE t SET v = 'changed' WHERE n = 1");
    failAfter(1);
    assertEquals(List.of("1"), base.rows("SELECT n FROM t"));
    device.run("UPDATE t SET v = 'changed' WHERE n = 2");
    failAfter(0);
    device.run("DELETE FROM t WHERE n = 1");
    sync();
    assertSame("n, v");
  }

  @Test
  void a_row_that_leaves_the_filter_while_its_table_is_sent_again_is_deleted() {
    device.run("CREATE TABLE t " + SERIES);
    insert(1, 3);
    Sync.Builder filtered = Node.builder("r1", "t").where("t", "v = 'v'");
    device.syncTo(base, filtered);
    device.run("ALTER TABLE t ADD COLUMN b INT DEFAULT 5");
    device.open(filtered, m -> m).close();
    device.run("UPDATE t SET v = 'private' WHERE n = 2");
    device.syncTo(base, filtered);
    assertEquals(List.of("1|5", "3|5"), base.rows("SELECT n, b FROM t ORDER BY n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIES})
  void a_power_cut_undoes_no_update_or_delete_that_the_base_has(String definition) {
    try (Node robot = new Node(Durability.NONE);
        Sync sync = open(robot, definition)) {
      sync.once();
      robot.store.sync();
      robot.run("DELETE FROM t WHERE n = 1", "UPDATE t SET ts = to_timestamp(9)");
      sync.once();
      robot.cutPower();
      robot.syncTo(base, Node.builder("r1", "t"));
      assertEquals(robot.rows("SELECT n, ts FROM t"), base.rows("SELECT n, ts FROM t"));
    }
  }

  private Sync open(Node robot, String definition) {
    robot.run("CREATE TABLE t " + definition, "INSERT INTO t VALUES (1, now()), (2, now())");
    return robot.open(Node.builder("r1", "t"), m -> base.receive("NONE", m));
  }

  @Test
  void every_table_of_a_running_sync_notices_a_restored_base() {
    device.run("CREATE TABLE first " + KEYLESS, "CREATE TABLE t " + KEYLESS);
    AtomicBoolean broken = new AtomicBoolean();
    Node.Direct link =
        message -> {
          if (broken.getAndSet(false)) {
            throw new SQLException("the connection was closed", "08006");
          }
          return base.receive("NONE", message);
        };
    try (Sync sync = device.open(Node.builder("r1", "first", "t").priority("first", 1), link)) {
      sync.once();
      MemoryFileSystem backup = base.backUp();
      insert(1, 3);
      sync.once();
      base.restore(backup);
      broken.set(true);
      device.run("INSERT INTO first VALUES (1)");
      insert(4, 6);
      sync.once();
    }
    assertSame("n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"clash", "absent"})
  void no_table_notes_its_changes_after_one_was_rejected(String rejected) {
    device.run("CREATE TABLE t " + KEYED, "CREATE TABLE clash (device TEXT)");
    assertThrows(SqlException.class, () -> device.syncTo(base, Node.builder("r1", "t", rejected)));
    insert(1, 3);
    device.run("INSERT INTO clash VALUES ('a')", "ALTER TABLE clash ADD PRIMARY KEY (device)");
    assertEquals(0, bookkeeping());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(x TEXT, n INT PRIMARY KEY, ts TIMESTAMPTZ, v TEXT)",
        "(x TEXT, n INT, ts TIMESTAMPTZ, v TEXT) TIMESERIES(ts)"
      })
  void a_waiting_deletion_survives_a_rewrite_of_its_table(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 3);
    sync();
    device.run(
        "DELETE FROM t WHERE n = 2",
        "ALTER TABLE t DROP COLUMN x",
        "ALTER TABLE t ADD COLUMN c FLOAT DEFAULT random()");
    sync();
    assertSame("n, ts, c");
  }

  /// Syncs over a link that delivers only so many batches.
  private void failAfter(int batches) {
    int[] left = {batches};
    Node.Direct link =
        message -> {
          if (message[1] == Messages.BATCH && left[0]-- <= 0) {
            throw new SQLException("the link is gone", "28000");
          }
          return base.receive("NONE", message);
        };
    try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
      assertThrows(SyncException.class, sync::once);
    }
  }

  @Test
  void rows_of_a_transaction_that_commits_late_are_not_passed_over() {
    device.run("CREATE TABLE t " + SERIES);
    sync();
    try (Session slow = device.database.session();
        Sync sync =
            device.open(
                Node.builder("r1", "t").timeout(Duration.ofMillis(100)),
                m -> base.receive("NONE", m))) {
      slow.begin();
      slow.execute("INSERT INTO t VALUES (1, to_timestamp(500), 'late')").close();
      insert(2, 4);
      assertThrows(SyncException.class, sync::once);
      slow.commit();
    }
    sync();
    assertSame("n");
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIES})
  void writers_and_a_running_sync_agree_in_the_end(String definition) throws Exception {
    device.run("CREATE TABLE t " + definition);
    AtomicBoolean failed = new AtomicBoolean();
    try (Sync sync = device.open(Node.builder("r1", "t"), m -> base.receive("NONE", m))) {
      sync.start();
      List<Thread> writers = new ArrayList<>();
      for (int w = 0; w < 3; w++) {
        int first = 1000 * w;
        writers.add(
            Thread.ofPlatform()
                .uncaughtExceptionHandler((_, _) -> failed.set(true))
                .start(() -> write(first)));
      }
      for (Thread writer : writers) {
        writer.join();
      }
      sync.once();
    }
    assertEquals(false, failed.get());
    assertSame("n, ts, v");
  }

  private void write(int first) {
    Random choices = new Random(first);
    try (Session session = device.database.session()) {
      for (int n = first; n < first + 100; n++) {
        Instant time = Instant.ofEpochSecond(choices.nextInt(1000));
        int recent = Math.max(first, n - choices.nextInt(6));
        session.begin();
        session.execute("INSERT INTO t VALUES (?, ?, 'v')", n, time).close();
        switch (choices.nextInt(5)) {
          case 0 -> session.execute("DELETE FROM t WHERE n = ?", recent).close();
          case 1 -> session.execute("UPDATE t SET v = v || '+' WHERE n = ?", recent).close();
          case 2 -> session.execute("UPDATE t SET ts = ? WHERE n = ?", time, recent).close();
          default -> {}
        }
        session.commit();
      }
    }
  }

  @Test
  void what_cannot_follow_is_rejected_and_other_tables_go_on() {
    device.run(
        "CREATE TABLE t " + KEYLESS, "CREATE TABLE u (x FLOAT)", "INSERT INTO u VALUES (0.5)");
    base.run("CREATE TABLE u (device TEXT, x INT, sync_id BIGINT, PRIMARY KEY (device, sync_id))");
    insert(1, 3);
    String message =
        assertThrows(SyncException.class, () -> device.syncTo(base, Node.builder("r1", "u", "t")))
            .getMessage();
    assertTrue(message.contains("cannot store double precision in its column \"x\""), message);
    assertSame("n");

    assertEquals(
        "0A000",
        assertThrows(SqlException.class, () -> device.run("ALTER TABLE t ADD PRIMARY KEY (n)"))
            .code());
    device.run("CREATE TABLE clash (device TEXT)", "CREATE VIEW v AS SELECT 1");
    for (String table : List.of("clash", "v", "absent")) {
      assertThrows(SqlException.class, () -> device.syncTo(base, Node.builder("r1", table)));
    }
    try (Sync _ = device.open(Node.builder("r1", "t"), m -> m)) {
      assertEquals("55006", assertThrows(SqlException.class, this::sync).code());
    }
  }
}
