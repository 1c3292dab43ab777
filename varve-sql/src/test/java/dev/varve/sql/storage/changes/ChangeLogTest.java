package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.ReplicationSession;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class ChangeLogTest {
  private static final String SLOT =
      "SELECT FROM pg_create_logical_replication_slot('s', 'test_decoding')";
  private static final String CHANGES =
      "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)";
  private static final Pattern ID = Pattern.compile("id\\[integer]:(\\d+)");

  private final Map<String, String> copy = new TreeMap<>();

  private static Database open(MemoryFileSystem disk) {
    StoreOptions small =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(24))
            .withSegment(ByteSize.ofKibibytes(512));
    return Database.owning(Varve.open(disk, Path.of("/store"), small, ProgressListener.NONE));
  }

  /// Returns the first column of the last statement.
  private static List<String> run(Session session, String... statements) {
    List<String> values = List.of();
    for (String sql : statements) {
      try (SqlResult result = session.execute(sql)) {
        values =
            result.toList().stream()
                .flatMap(row -> row.stream().limit(1))
                .map(String::valueOf)
                .toList();
      }
    }
    return values;
  }

  /// Applies the slot's changes to the copy, as strictly as a table with a key would.
  private void assertCopyFollows(Session session) {
    for (String line : run(session, CHANGES)) {
      List<String> ids = ID.matcher(line).results().map(each -> each.group(1)).toList();
      String old = "";
      if (line.contains("TRUNCATE:")) {
        copy.clear();
      }
      if (line.contains("UPDATE:") || line.contains("DELETE:")) {
        old = copy.remove(ids.getFirst());
        assertNotNull(old, line);
      }
      if (line.contains("UPDATE:") || line.contains("INSERT:")) {
        assertNull(
            copy.put(
                ids.getLast(),
                line.endsWith(":unchanged-toast-datum")
                    ? old
                    : line.substring(line.indexOf('\'') + 1, line.length() - 1)));
      }
    }
    assertEquals(
        run(session, "SELECT id || v FROM t ORDER BY id::text"),
        copy.entrySet().stream().map(each -> each.getKey() + each.getValue()).toList());
  }

  private static void assertNoKeys(Database database, LogKey... kinds) {
    Keyspace keyspace = database.store().findLayerKeyspace(Storage.LAYER, "lsm").orElseThrow();
    for (LogKey kind : kinds) {
      assertTrue(keyspace.entries(kind.all(), 1).isEmpty(), kind.name());
    }
  }

  private static String statement(Random random) {
    int from = random.nextInt(200);
    String value = "repeat('%c', %d)".formatted('a' + random.nextInt(26), random.nextInt(3000));
    String insert =
        "INSERT INTO t SELECT g, %s FROM generate_series(%d, %d) g"
            .formatted(value, from, from + 90);
    return switch (random.nextInt(9)) {
      case 0 -> insert;
      case 1, 2 -> insert + " ON CONFLICT (id) DO UPDATE SET v = excluded.v";
      case 3 -> "UPDATE t SET id = id + 1 WHERE id > " + from;
      case 4 -> "UPDATE t SET v = " + value + " WHERE id < " + from;
      case 5 -> from < 40 ? "TRUNCATE t" : "DELETE FROM t WHERE id % 3 = " + from % 3;
      case 6 -> "SAVEPOINT a";
      case 7 -> "ROLLBACK TO a";
      default -> "ALTER TABLE t ALTER v TYPE text USING v || ''";
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm", "columnar"})
  @Tag("slow")
  void a_copy_follows_random_transactions_across_power_cuts(String engine) {
    Random random = new Random(Long.getLong("varve.seed", 1) + engine.hashCode());
    MemoryFileSystem disk = new MemoryFileSystem();
    for (int life = 0; life < 4; life++) {
      try (Database database = open(disk);
          Session session = ToolSession.open(database)) {
        if (life == 0) {
          run(
              session,
              "CREATE TABLE t (id int PRIMARY KEY, v text) WITH (engine = " + engine + ")",
              SLOT);
        }
        assertNoKeys(database, LogKey.OPEN);
        assertCopyFollows(session);
        for (int i = 0; i < 32; i++) {
          if (i % 8 == 0) {
            run(session, random.nextInt(4) == 0 ? "ROLLBACK" : "COMMIT", "BEGIN", "SAVEPOINT a");
          }
          try {
            run(session, statement(random));
          } catch (SqlException e) {
            assertEquals("23505", e.code());
          }
        }
        database.store().sync();
        disk = disk.crash(new CrashImage(life, CrashImage.Mode.SYNCED_ONLY));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(id int PRIMARY KEY, v text)",
        "(id int, v text)",
        "(id int, v text) WITH (engine = columnar)"
      })
  @Tag("slow")
  void a_load_beyond_memory_arrives_whole_and_is_then_deleted(String definition) {
    try (Database database = open(new MemoryFileSystem());
        Session session = database.session()) {
      run(session, "CREATE TABLE t " + definition, SLOT, "BEGIN");
      run(session, "INSERT INTO t SELECT g, repeat('x', 1000) FROM generate_series(1, 9000) g");
      String lines =
          IntStream.range(10_000, 15_000).mapToObj(i -> i + "\ty\n").collect(Collectors.joining());
      session.copyFrom("COPY t FROM STDIN", new ByteArrayInputStream(lines.getBytes(UTF_8)));
      run(session, "COMMIT");
      assertCopyFollows(session);
      assertNoKeys(database, LogKey.OPEN, LogKey.CHUNK, LogKey.LARGE, LogKey.COMMIT);
    }
  }

  @Test
  void a_slot_beyond_its_limit_is_lost_for_good_and_frees_the_log() {
    MemoryFileSystem disk = new MemoryFileSystem();
    String status = "SELECT wal_status FROM pg_replication_slots";
    try (Database database = open(disk);
        Session session = database.session()) {
      String insert = "INSERT INTO t VALUES (repeat('x', 600000))";
      run(
          session,
          "CREATE TABLE t (v text)",
          SLOT,
          "ALTER DATABASE varve SET max_slot_wal_keep_size = 1");
      assertEquals(List.of("reserved"), run(session, insert, status));
      assertEquals(List.of("lost"), run(session, insert, insert, status));
      assertNoKeys(database, LogKey.CHUNK, LogKey.COMMIT);
      run(session, "ALTER DATABASE varve SET max_slot_wal_keep_size = -1");
    }
    try (Database database = open(disk);
        Session session = database.session()) {
      assertEquals("55000", assertThrows(SqlException.class, () -> run(session, CHANGES)).code());
    }
  }

  @Test
  void a_new_slot_waits_for_a_transaction_that_has_recorded_nothing() {
    try (Database database = Database.inMemory();
        Session writer = database.session();
        Session other = database.session()) {
      run(writer, "CREATE TABLE t (id int)", "BEGIN", "INSERT INTO t VALUES (1)");
      CompletableFuture<?> created = CompletableFuture.runAsync(() -> run(other, SLOT));
      while (run(writer, "TABLE pg_replication_slots").isEmpty()) {
        LockSupport.parkNanos(1_000_000);
      }
      run(writer, "INSERT INTO t VALUES (2)", "COMMIT");
      created.join();
      assertEquals(List.of(), run(other, CHANGES));
    }
  }

  @Test
  void slots_end_with_their_database_or_session() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      try (Session other = database.session()) {
        run(other, "SELECT pg_create_logical_replication_slot('brief', 'pgoutput', true)");
        run(other, "CREATE DATABASE d", "USE d", "CREATE PUBLICATION p FOR ALL TABLES", SLOT);
        assertEquals(List.of(), run(session, "TABLE pg_publication"));
        assertEquals("55000", assertThrows(SqlException.class, () -> run(session, CHANGES)).code());
      }
      assertEquals(List.of("s"), run(session, "TABLE pg_replication_slots"));
      assertEquals(List.of(), run(session, "DROP DATABASE d", "TABLE pg_replication_slots"));
    }
  }

  @Test
  void distributed_tables_are_rejected_in_either_order() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String table = "CREATE TABLE t (id int PRIMARY KEY) DISTRIBUTE BY (id)";
      String publication = "CREATE PUBLICATION p FOR ALL TABLES";
      assertEquals(
          "0A000", assertThrows(SqlException.class, () -> run(session, table, publication)).code());
      assertEquals(
          "0A000",
          assertThrows(SqlException.class, () -> run(session, "DROP TABLE t", publication, table))
              .code());
    }
  }

  @Test
  void a_slot_of_all_tables_and_a_distributed_table_exclude_each_other() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      String table = "CREATE TABLE t (id int PRIMARY KEY) DISTRIBUTE BY (id)";
      String slot = "SELECT pg_create_logical_replication_slot('all', 'test_decoding')";
      assertEquals(
          "0A000", assertThrows(SqlException.class, () -> run(session, table, slot)).code());
      run(session, "DROP TABLE t", slot);
      assertEquals("0A000", assertThrows(SqlException.class, () -> run(session, table)).code());
    }
  }

  @Test
  void a_copy_never_resumes_a_consumer_of_its_original() {
    MemoryFileSystem disk = new MemoryFileSystem();
    MemoryFileSystem image;
    long ahead;
    try (Database database = open(disk)) {
      Session session = database.session();
      run(session, "CREATE TABLE t (id int)", SLOT);
      image = disk.kill();
      ahead =
          Lsn.parse(
              run(session, "INSERT INTO t VALUES (1)", "SELECT pg_current_wal_lsn()").getFirst());
    }
    try (Database database = open(disk)) {
      assertEquals(ahead, resume(database.session(), ahead));
    }
    for (int life = 0; life < 2; life++) {
      try (Database database = open(image)) {
        Session session = database.session();
        run(session, "INSERT INTO t SELECT generate_series(1, 99)", CHANGES.replace("get", "peek"));
        assertEquals(
            "55000", assertThrows(SqlException.class, () -> resume(session, ahead)).code());
        image = image.kill();
      }
    }
  }

  private static long resume(Session session, long start) {
    try (SlotReader reader =
        new ReplicationSession(session, new Cancellation(0)).read("s", start, Map.of())) {
      return reader.position();
    }
  }

  @Test
  void an_unchanged_long_value_is_sent_only_if_its_row_enters_a_filter() {
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      run(
          session,
          "CREATE TABLE t (id int PRIMARY KEY, v text, j jsonb)",
          "INSERT INTO t VALUES (1, repeat('x', 3000), to_jsonb(repeat('y', 3000)))",
          "CREATE PUBLICATION p FOR TABLE t WHERE (id > 2)",
          SLOT);
      assertTrue(
          run(session, "UPDATE t SET id = 2", CHANGES)
              .get(1)
              .endsWith("v[text]:unchanged-toast-datum j[jsonb]:unchanged-toast-datum"));
      assertTrue(run(session, "UPDATE t SET id = 3", CHANGES).get(1).length() > 6000);
      assertTrue(
          run(session, "UPDATE t SET v = upper(v)", CHANGES)
              .get(1)
              .endsWith("X' j[jsonb]:unchanged-toast-datum"));
    }
  }

  @Test
  @Tag("slow")
  void a_shift_beyond_memory_arrives_as_updates_in_a_valid_order() {
    try (Database database = open(new MemoryFileSystem())) {
      Session session = database.session();
      run(
          session,
          "CREATE TABLE t (id int PRIMARY KEY, v text, n int UNIQUE)",
          "ALTER TABLE t REPLICA IDENTITY FULL",
          "INSERT INTO t SELECT g, repeat('x', 30), g * 7919 % 30011 FROM generate_series(0, 30010)"
              + " g",
          SLOT);
      Set<String> taken = new HashSet<>(run(session, "SELECT n FROM t"));
      Pattern key = Pattern.compile("n\\[integer]:(\\d+)");
      for (String value :
          List.of("n + 1", "n - 1", "(n + 2) % 30011", "nullif(n, 9) + 1", "coalesce(n + 1, 1)")) {
        int deleted = 0;
        for (String line : run(session, "UPDATE t SET n = " + value, CHANGES)) {
          String[] versions = line.split("new-tuple:|INSERT:", -1);
          key.matcher(versions[0])
              .results()
              .forEach(old -> assertTrue(taken.remove(old.group(1)), line));
          key.matcher(versions.length > 1 ? versions[1] : "")
              .results()
              .forEach(now -> assertTrue(taken.add(now.group(1)), line));
          deleted += line.contains("DELETE:") ? 1 : 0;
        }
        assertEquals(value.contains("%") ? 2 : 0, deleted, value);
        assertEquals(Set.copyOf(run(session, "SELECT n FROM t WHERE n IS NOT NULL")), taken);
      }
    }
  }
}
