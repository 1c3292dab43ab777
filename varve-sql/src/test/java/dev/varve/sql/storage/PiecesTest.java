package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares tables whose long values are in pieces with tables that keep them in their rows.
class PiecesTest {
  private static final String STATE =
      "SELECT id, n, md5(a), md5(b) FROM t UNION ALL SELECT id, -1, md5(a), '' FROM h ORDER BY 1,"
          + " 2, 3, 4";

  /// `#` is an id, and `@` a value.
  private static final List<String> STATEMENTS =
      """
      INSERT INTO t (id, n, a, b) VALUES (#, 0, @, @)
      INSERT INTO t (id, n, a) VALUES (#, 1, @) RETURNING a
      INSERT INTO t (id, n, a) VALUES (#, -1, @)
      INSERT INTO t (id, n, a) SELECT # + g, g, @ FROM generate_series(1, 3) g
      INSERT INTO t (id, n, a, b) SELECT id + 1, n, b, b FROM t WHERE id = #
      INSERT INTO t (id, n, a) VALUES (#, 1, @) ON CONFLICT (id) DO UPDATE SET b = excluded.a
      INSERT INTO t (id, n) VALUES (#, 1) ON CONFLICT (id) DO UPDATE SET b = t.a || 'x'::bytea
      INSERT INTO h SELECT id, a FROM t WHERE id = #
      UPDATE t SET n = n + 1 WHERE id < #
      UPDATE t SET a = b, b = a WHERE id > #
      UPDATE t SET b = a WHERE id = #
      UPDATE t SET a = @ WHERE id = #
      UPDATE t SET a = NULL WHERE id = #
      UPDATE t SET id = 20 - id
      UPDATE t SET ts = ts + interval '1 day' WHERE id > #
      UPDATE t SET a = set_byte(a, 0, 7) WHERE id = #
      UPDATE t SET b = (SELECT max(a) FROM h) WHERE id = #
      MERGE INTO h USING t ON h.id = t.id WHEN NOT MATCHED THEN INSERT VALUES (t.id, t.b)
      WITH gone AS (DELETE FROM t WHERE id = # RETURNING id, a) INSERT INTO h TABLE gone
      WITH old AS (UPDATE t SET a = @ WHERE id = # RETURNING md5(old.a) m) SELECT min(m) FROM old
      DELETE FROM t WHERE id % 3 = # % 3
      DELETE FROM h WHERE id > #
      TRUNCATE h
      ALTER TABLE t DROP b, ADD b bytea
      ALTER TABLE t ALTER n TYPE bigint USING n + coalesce(length(a), 0) % 2
      ALTER TABLE h ADD PRIMARY KEY (id)
      ALTER TABLE h DROP CONSTRAINT h_pkey
      ANALYZE t
      SELECT a, b FROM t WHERE id = # ORDER BY md5(a), md5(b)
      SELECT count(a), sum(length(a)), sum(crc32(b)), count(*) FILTER (WHERE a < b), sum(v) FROM t
      SELECT substr(a, 1047550, 5), substr(a, -2, 6), get_byte(a, length(a) - 1) FROM t ORDER BY 1, 2, 3
      SELECT count(DISTINCT a), md5(max(b)), md5(string_agg(a, b ORDER BY a, b)) FROM t
      SELECT count(*) FROM t JOIN h USING (a)
      SELECT md5(h.a), md5(t.b) FROM t JOIN h USING (id) ORDER BY 1, 2
      SELECT count(*) FROM t WHERE a IN (SELECT a FROM h) OR EXISTS (SELECT FROM h WHERE h.a = t.b)
      SELECT max(md5(t::text)), max(length(ARRAY[a]::text)) FROM t WHERE id = #
      """
          .lines()
          .toList();

  private record Counted(Store store, Tuning tuning, AtomicLong logged) implements Storage {
    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      logged.addAndGet(batch.byteSize());
      return Storage.super.commit(batch, alone);
    }
  }

  private volatile Consumer<FileOperation> observer = _ -> {};
  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Store store =
      open(new FaultFileSystem(disk, operation -> observer.accept(operation)));
  private final AtomicLong logged = new AtomicLong();
  private final Random random = new Random(Long.getLong("seed", 1));

  private static Store open(FileSystem files) {
    StoreOptions options =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(64))
            .withSegment(ByteSize.ofKibibytes(256));
    return Varve.builder(Path.of("db")).fileSystem(files).options(options).open();
  }

  private Database database(Store on, Map<Threshold, Integer> forced) {
    return Database.through(new Counted(on, new Tuning(forced, Set.of()), logged));
  }

  private byte[] bytes(int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return value;
  }

  private long storedEntries() {
    return store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow().count();
  }

  private static Object only(Session session, String sql, Object... parameters) {
    return session.execute(sql, parameters).toList().getFirst().getFirst();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ", PRIMARY KEY (id))",
        ", UNIQUE (id)) WITH (engine = lsm)",
        ") TIMESERIES(ts)",
        ") WITH (engine = columnar); CREATE INDEX ON t (md5(a), (reverse(b) > 'a'))",
        ", PRIMARY KEY (id)) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES"
            + " FROM (0) TO (9); CREATE TABLE high PARTITION OF t DEFAULT",
        ", PRIMARY KEY (id)); ALTER TABLE h ADD FOREIGN KEY (id) REFERENCES t ON UPDATE CASCADE ON"
            + " DELETE CASCADE",
        "); CREATE CONSTRAINT TRIGGER k AFTER DELETE ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE"
            + " FUNCTION keep()"
      })
  @Tag("slow")
  void random_transactions_equal_those_without_pieces(String definition) {
    compare(definition, Threshold.STREAMED_BYTES, sql -> sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ", PRIMARY KEY (id))",
        ", UNIQUE (id)) WITH (engine = lsm); CREATE INDEX ON t (md5(a))",
        ", PRIMARY KEY (id)); ALTER TABLE h ADD FOREIGN KEY (id) REFERENCES t ON UPDATE CASCADE ON"
            + " DELETE CASCADE"
      })
  @Tag("slow")
  void random_transactions_on_text_equal_those_without_pieces(String definition) {
    compare(
        definition,
        Threshold.SEPARATE_BYTES,
        sql -> sql.replace("bytea", "text").replace("convert_to(", "concat("));
  }

  private void compare(String definition, Threshold path, UnaryOperator<String> typed) {
    random.setSeed(random.nextLong() + definition.hashCode());
    Map<Threshold, Integer> forced =
        Map.of(
            Threshold.STREAMED_BYTES,
            10,
            Threshold.RUN_BYTES,
            5000,
            Threshold.STAGED_BYTES,
            100_000,
            Threshold.GATHERED_ROWS,
            3,
            Threshold.APPENDED_ROWS,
            3,
            Threshold.COLUMN_DECODING_ROWS,
            1,
            Threshold.SPILL_BYTES,
            2000);
    try (Store memory = Varve.inMemory();
        Database reference = database(memory, Map.of(Threshold.SEPARATE_BYTES, Integer.MAX_VALUE));
        Database database = database(store, forced)) {
      Session expected = reference.session();
      Session session = database.session();
      for (Session each : List.of(expected, session)) {
        run(each, typed.apply("CREATE TABLE h (id int, a bytea)"));
        run(
            each,
            "CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO h"
                + " VALUES (OLD.id, OLD.a); RETURN NULL; END$$");
        for (String sql :
            ("CREATE TABLE t (id int, ts timestamp DEFAULT '2020-01-01', n int CHECK (n >= 0), a"
                 + " bytea CHECK (length(a) > 0), v int GENERATED ALWAYS AS (length(a)) VIRTUAL, b"
                 + " bytea"
                    + definition)
                .split(";", -1)) {
          run(
              each,
              sql.contains("TIMESERIES") ? sql.replace("VIRTUAL", "STORED") : typed.apply(sql));
        }
      }
      Consumer<String> both =
          sql ->
              assertEquals(
                  brief(expected, typed.apply(sql)), brief(session, typed.apply(sql)), sql);
      for (int round = Integer.getInteger("rounds", Samples.size(12, 200)); round > 0; round--) {
        List.of(statement(4), "BEGIN", "SAVEPOINT s").forEach(both);
        for (int step = random.nextInt(12); step >= 0; step--) {
          int choice = random.nextInt(12);
          both.accept(
              choice == 0
                  ? "ROLLBACK TO s"
                  : choice == 1 ? "SAVEPOINT s" : statement(STATEMENTS.size()));
        }
        both.accept(STATE);
        (switch (random.nextInt(5)) {
              case 0 -> List.of("ROLLBACK");
              case 1 -> List.of("PREPARE TRANSACTION 'p'", "COMMIT PREPARED 'p'");
              default -> List.of("COMMIT");
            })
            .forEach(both);
        List.of(STATE, round % 10 == 0 ? "TRUNCATE t, h" : statement(STATEMENTS.size()))
            .forEach(both);
        assertEquals(List.of(), database.verify().problems());
      }
      assertTrue(session.runStatement(StatementContext::tuning).marks.wasHit(path));
      run(session, "DROP TABLE h, t");
    }
    assertEquals(0, storedEntries());
  }

  private static String brief(Session session, String sql) {
    String text = outcome(session, sql);
    assertTrue(!text.startsWith("!XX") && !text.startsWith("!42601"), sql + text);
    return text.startsWith("!")
        ? text.substring(0, 6)
        : text.length() > 5000 ? "#" + text.hashCode() : text;
  }

  private String statement(int among) {
    int[] lengths = {1, 6, 6, 50, 50, 127, 3000, 9000, 70_000, 530_000};
    return Pattern.compile("[#@]")
        .matcher(STATEMENTS.get(random.nextInt(among)))
        .replaceAll(
            mark ->
                mark.group().equals("#")
                    ? "" + random.nextInt(20)
                    : "convert_to(repeat('%d', %d), 'utf8')"
                        .formatted(
                            10 + random.nextInt(9), lengths[random.nextInt(lengths.length)]));
  }

  @Test
  void a_value_bypasses_the_log_and_is_not_written_again_with_its_row() {
    byte[] frame = bytes(5_000_001);
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      run(session, "CREATE TABLE t (id int PRIMARY KEY, note text, image bytea)");
      logged.set(0);
      session.execute("INSERT INTO t VALUES (1, '', ?)", frame).close();
      long written = store.diskSpace().usedBytes();
      run(session, "UPDATE t SET note = 'seen'");
      assertTrue(logged.get() < 2000 && store.diskSpace().usedBytes() < written + 1_000_000);
      assertTrue((Long) only(session, "SELECT pg_total_relation_size('t')") > 4_000_000);
      assertArrayEquals(frame, (byte[]) only(session, "SELECT image FROM t"));
      Map.of(
              "SELECT image FROM t WHERE id = 1",
              true,
              "SELECT image FROM t WHERE length(image) > 1 ORDER BY note",
              true,
              "SELECT image FROM t GROUP BY image",
              false)
          .forEach(
              (sql, streamed) -> {
                try (SqlResult result = session.execute(sql)) {
                  result.streamValues();
                  Object value = result.next()[0];
                  assertEquals(streamed, value instanceof StreamedBytes, sql);
                  assertArrayEquals(frame, StreamedBytes.whole(value));
                }
              });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "varchar(9999)", "json", "jsonb", "vector", "bytea"})
  void a_counter_is_logged_without_the_long_value_beside_it(String type) {
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      run(session, "CREATE TABLE t (id int PRIMARY KEY, n int, v " + type + ")");
      run(
          session,
          "INSERT INTO t SELECT g, 0, ('[' || repeat('12,', 800) || g || ']')::"
              + type
              + " FROM generate_series(1, 300) g");
      String digest = "SELECT md5(string_agg(v::text, '' ORDER BY id)) FROM t";
      String before = run(session, digest);
      logged.set(0);
      run(session, "UPDATE t SET n = n + 1");
      run(
          session,
          "INSERT INTO t SELECT * FROM t ON CONFLICT (id) DO UPDATE SET n = 7, v = excluded.v");
      assertTrue(logged.get() < 600 * 100, logged::toString);
      assertEquals(before, run(session, digest));
      run(session, "ALTER TABLE t DROP v");
      assertEquals(List.of(), database.verify().problems());
      run(session, "UPDATE t SET n = 0");
      assertEquals(300, storedEntries());
    }
  }

  @Test
  void a_copy_borrows_the_pieces_of_its_template() {
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      List.of(
              "CREATE DATABASE a",
              "USE a",
              "CREATE TABLE t AS SELECT g AS id, repeat(g::text, 3000) AS s FROM generate_series(1,"
                  + " 4) g",
              "USE varve",
              "CREATE DATABASE b TEMPLATE a")
          .forEach(sql -> run(session, sql));
      assertEquals(8, storedEntries());
      List.of("USE a", "DELETE FROM t WHERE id = 1", "USE b", "DROP DATABASE a")
          .forEach(sql -> run(session, sql));
    }
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      List.of(
              "USE b",
              "UPDATE t SET s = s || 'x' WHERE id = 2",
              "DELETE FROM t WHERE id = 3",
              "CREATE TABLE u AS TABLE t")
          .forEach(sql -> run(session, sql));
      assertEquals("1x4", run(session, "SELECT string_agg(right(s, 1), '' ORDER BY id) FROM u"));
      assertTrue(session.schema().findTable("u").id() < 1000);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void snapshots_and_copies_keep_a_value_that_is_deleted_after_a_reopen() {
    byte[] frame = bytes(1 << 20);
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      List.of("CREATE DATABASE a", "USE a", "CREATE TABLE t (image bytea)", "BEGIN")
          .forEach(sql -> run(session, sql));
      session.execute("INSERT INTO t VALUES (?)", (Object) frame).close();
      run(session, "PREPARE TRANSACTION 'p'");
    }
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      List.of("USE a", "COMMIT PREPARED 'p'").forEach(sql -> run(session, sql));
    }
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      Session reader = database.session();
      List.of("CREATE DATABASE b TEMPLATE a", "USE a").forEach(sql -> run(session, sql));
      List.of("USE a", "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT count(*) FROM t")
          .forEach(sql -> run(reader, sql));
      List.of("DELETE FROM t", "USE b").forEach(sql -> run(session, sql));
      store.flush();
      assertArrayEquals(frame, (byte[]) only(reader, "TABLE t"));
      assertArrayEquals(frame, (byte[]) only(session, "TABLE t"));
      assertEquals(1 + 2, storedEntries());
    }
  }

  @Test
  void pieces_count_toward_the_size_limit_of_a_time_series() {
    try (Database database = database(store, Map.of(Threshold.STREAMED_BYTES, 100_000))) {
      Session session = database.session();
      run(
          session,
          "CREATE TABLE t (ts bigint, image bytea) TIMESERIES(ts) WITH (max_size = '2MB')");
      for (int i = 1; i <= 40; i++) {
        session.execute("INSERT INTO t VALUES (?, ?)", i, bytes(200_000)).close();
        long kept = (Long) only(session, "SELECT count(*) FROM t");
        assertTrue(kept <= 10 && kept >= Math.min(i, 8), kept + " of " + i);
      }
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void a_missing_piece_fails_its_read_and_the_verification() {
    try (Database database = database(store, Map.of())) {
      Session session = database.session();
      run(session, "CREATE TABLE t AS SELECT repeat('x', 1100000)::bytea AS image");
      Keyspace rows = store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
      rows.delete(rows.entries(KeyRange.all(), 100).getLast().key());
      assertTrue(outcome(session, "TABLE t").startsWith("!XX001"));
      assertTrue(database.verify().problems().toString().contains("missing or stray pieces"));
      run(session, "DELETE FROM t");
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  @Tag("slow")
  void a_power_cut_at_every_step_keeps_the_old_value_or_the_new() {
    List<MemoryFileSystem> cuts = new CopyOnWriteArrayList<>();
    List<String> states = new ArrayList<>();
    int acknowledged;
    try (Database database =
        database(store, Map.of(Threshold.STREAMED_BYTES, 1000, Threshold.RUN_BYTES, 100_000))) {
      Session session = database.session();
      run(session, "CREATE TABLE t (ts bigint, image bytea) TIMESERIES(ts)");
      session.execute("INSERT INTO t VALUES (1, ?)", (Object) bytes(300_000)).close();
      states.add(run(session, "SELECT md5(image) FROM t"));
      CrashImage.Mode[] modes = CrashImage.Mode.values();
      observer =
          operation -> {
            if (operation.kind().changes()) {
              cuts.add(disk.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])));
            }
          };
      session.execute("UPDATE t SET image = ?", (Object) bytes(1_100_000)).close();
      acknowledged = cuts.size();
      store.flush();
      observer = _ -> {};
      states.add(run(session, "SELECT md5(image) FROM t"));
    }
    Set<Integer> seen = new HashSet<>();
    for (int i = 0; i < cuts.size(); i++) {
      try (Database recovered = Database.owning(open(cuts.get(i)))) {
        int state = states.indexOf(run(recovered.session(), "SELECT md5(image) FROM t"));
        assertTrue(state >= (i > acknowledged ? 1 : 0), "cut " + i);
        assertEquals(List.of(), recovered.verify().problems());
        seen.add(state);
      }
    }
    assertEquals(Set.of(0, 1), seen);
  }
}
