package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An embedded database subscribes to a server.
@NullMarked
@Timeout(600)
final class SubscriptionTest {
  private final Database published = Database.inMemory();
  private final Session source = published.session();
  private final VarveServer server =
      VarveServer.start(
          published.store(),
          ServerConfig.defaults().with("port", "0").with("http-port", "off").with("pg-port", "0"));
  private MemoryFileSystem disk = new MemoryFileSystem();
  private volatile Runnable onFileOperation = () -> {};
  private Database database = open();
  private Session target = database.session();

  private Database open() {
    return Database.owning(
        Varve.open(
            new FaultFileSystem(disk, _ -> onFileOperation.run()),
            Path.of("/store"),
            StoreOptions.defaults(),
            ProgressListener.NONE));
  }

  @AfterEach
  void stop() {
    database.close();
    server.close();
    published.close();
  }

  private static String run(Session session, String... statements) {
    String rows = "";
    for (String sql : statements) {
      try (SqlResult result = session.execute(sql)) {
        rows = result.toList().toString();
      }
    }
    return rows;
  }

  private void both(String... statements) {
    run(source, statements);
    run(target, statements);
  }

  private String failure(String... statements) {
    return assertThrows(SqlException.class, () -> run(target, statements)).code();
  }

  private String subscription() {
    return "CREATE SUBSCRIPTION s CONNECTION 'postgresql://default:hush@127.0.0.1:"
        + server.pgPort().orElseThrow()
        + "/varve' PUBLICATION p";
  }

  private void subscribe() {
    run(source, "CREATE PUBLICATION p FOR ALL TABLES WITH (publish_via_partition_root)");
    run(target, subscription());
    await("[[r]]", "SELECT DISTINCT srsubstate FROM pg_subscription_rel");
  }

  private void await(String expected, String query) {
    long start = System.nanoTime();
    while (!run(target, query).equals(expected)
        && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(90)) {
      LockSupport.parkNanos(10_000_000);
    }
    assertEquals(expected, run(target, query), this::error);
  }

  private String error() {
    return run(target, "SELECT last_error FROM pg_stat_subscription");
  }

  private void awaitSame(String query) {
    await(run(source, query), query);
  }

  private void restartFrom(MemoryFileSystem image) {
    database.close();
    disk = image;
    database = open();
    target = database.session();
  }

  @Test
  void rows_without_a_key_arrive_once_across_restarts_and_a_refresh() {
    both("CREATE TABLE a (n int)");
    subscribe();
    both("CREATE TABLE b (n int)");
    for (int i = 0; i < 60; i++) {
      run(
          source,
          "BEGIN",
          "INSERT INTO a VALUES (" + i + ")",
          "INSERT INTO b VALUES (" + i + ")",
          "COMMIT");
      switch (i) {
        case 10 -> run(target, "ALTER SUBSCRIPTION s DISABLE");
        case 20 ->
            run(target, "ALTER SUBSCRIPTION s REFRESH PUBLICATION", "ALTER SUBSCRIPTION s ENABLE");
        case 30, 49 -> awaitSame("SELECT count(*) FROM b");
        case 21, 35, 50 -> restartFrom(disk);
        default -> {}
      }
    }
    awaitSame("TABLE a UNION ALL TABLE b ORDER BY 1");
    run(target, "DROP SUBSCRIPTION s");
    assertEquals("[]", run(source, "TABLE pg_replication_slots"));
  }

  @Test
  void every_kind_of_change_finds_its_row() {
    both(
        "CREATE TABLE keyed (id int GENERATED ALWAYS AS IDENTITY, k char(3) PRIMARY KEY, n int"
            + " UNIQUE DEFERRABLE, g int GENERATED ALWAYS AS (-n) STORED)",
        "CREATE TABLE heap (a int, b text[]) PARTITION BY LIST (a)",
        "CREATE TABLE one PARTITION OF heap FOR VALUES IN (1)",
        "CREATE TABLE rest PARTITION OF heap DEFAULT");
    List.of("heap", "one", "rest")
        .forEach(table -> run(source, "ALTER TABLE " + table + " REPLICA IDENTITY FULL"));
    run(
        source,
        "INSERT INTO keyed (k, n) VALUES ('a', 1), ('b', 2)",
        "INSERT INTO heap VALUES (1, NULL), (1, NULL), (2, '{x}')");
    run(target, "ALTER TABLE keyed ADD extra int DEFAULT 5");
    subscribe();
    run(
        source,
        "UPDATE keyed SET n = 3 - n, k = upper(k)",
        "DELETE FROM one WHERE ctid = (SELECT min(ctid) FROM one)",
        "UPDATE heap SET a = 3 WHERE a = 2");
    awaitSame("SELECT heap::text FROM heap ORDER BY 1");
    awaitSame("SELECT id, k, n, g FROM keyed ORDER BY 1");
    run(source, "TRUNCATE heap, keyed", "INSERT INTO keyed (k) VALUES ('c')");
    await("[[3, 5, 0]]", "SELECT id, extra, (SELECT count(*) FROM heap) FROM keyed");
  }

  @Test
  @Tag("slow")
  void a_conflict_stops_at_its_transaction_until_that_is_skipped() {
    both("CREATE TABLE t (id int PRIMARY KEY)");
    subscribe();
    run(
        target,
        "INSERT INTO t VALUES (2)",
        "ALTER SUBSCRIPTION s DISABLE",
        "ALTER SUBSCRIPTION s SET (disable_on_error)");
    run(
        source,
        "INSERT INTO t VALUES (1)",
        "INSERT INTO t VALUES (9), (2)",
        "INSERT INTO t VALUES (3)");
    run(target, "ALTER SUBSCRIPTION s ENABLE");
    await("[[false]]", "SELECT subenabled FROM pg_subscription");
    assertEquals("[[1], [2]]", run(target, "TABLE t"));
    run(
        target,
        "ALTER SUBSCRIPTION s SKIP (lsn = '" + error().replaceAll(".*lsn |\\)]]", "") + "')",
        "ALTER SUBSCRIPTION s ENABLE");
    await("[[1], [2], [3]]", "TABLE t");
  }

  @Test
  void a_local_key_finds_changed_rows_and_missing_ones_are_counted() {
    both("CREATE TABLE t (id int PRIMARY KEY, v text)");
    run(
        source,
        "ALTER TABLE t REPLICA IDENTITY FULL",
        "INSERT INTO t SELECT generate_series(1, 4), 'old'");
    subscribe();
    run(target, "UPDATE t SET v = 'local'", "DELETE FROM t WHERE id > 2");
    run(source, "UPDATE t SET v = 'new'", "DELETE FROM t WHERE id IN (2, 3)");
    await("[[1, new]]", "TABLE t");
    assertEquals(
        "[[2, 1]]",
        run(
            target,
            "SELECT confl_update_missing, confl_delete_missing FROM pg_stat_subscription_stats"));
  }

  @Test
  void a_missing_column_holds_changes_back_until_it_is_added() {
    both("CREATE TABLE t (id int PRIMARY KEY)");
    subscribe();
    run(source, "ALTER TABLE t ADD v int", "INSERT INTO t VALUES (1, 2)");
    await(
        "[[true]]",
        "SELECT last_error LIKE '%lacks the replicated column%' FROM pg_stat_subscription");
    run(target, "ALTER TABLE t ADD v int");
    awaitSame("TABLE t");
    await("[[null]]", "SELECT last_error FROM pg_stat_subscription");
    assertEquals(
        "[[true, 0]]",
        run(
            target,
            "SELECT apply_error_count > 0, sync_error_count FROM pg_stat_subscription_stats"));
  }

  @Test
  void a_truncation_leaves_local_tables_that_refer_to_its_table() {
    both("CREATE TABLE t (id int PRIMARY KEY)");
    run(source, "INSERT INTO t VALUES (1)");
    subscribe();
    run(target, "CREATE TABLE notes (id int REFERENCES t)", "INSERT INTO notes VALUES (NULL)");
    run(source, "TRUNCATE t");
    await("[]", "TABLE t");
    assertEquals("[[null]]", run(target, "TABLE notes"));
  }

  @Test
  @Tag("slow")
  void a_kill_keeps_the_copy_of_a_table_only_with_its_position() {
    both("CREATE TABLE t (n int)");
    run(source, "INSERT INTO t VALUES (1)");
    List<MemoryFileSystem> images = new CopyOnWriteArrayList<>(List.of(disk.kill()));
    onFileOperation = () -> images.add(disk.kill());
    subscribe();
    await("[[1]]", "TABLE t");
    onFileOperation = () -> {};
    images.add(disk.kill());
    server.close();
    Set<String> states = new HashSet<>();
    for (MemoryFileSystem image : images) {
      restartFrom(image);
      states.add(
          run(
              target,
              "SELECT count(*), (SELECT count(*) FROM t) FROM pg_subscription_rel WHERE srsubstate"
                  + " = 'r'"));
    }
    assertEquals(Set.of("[[0, 0]]", "[[1, 1]]"), states);
  }

  @Test
  void a_truncation_waits_while_local_rows_refer_to_its_table() {
    both("CREATE TABLE t (id int PRIMARY KEY)");
    run(source, "INSERT INTO t VALUES (1)");
    subscribe();
    run(target, "CREATE TABLE notes (id int REFERENCES t)", "INSERT INTO notes VALUES (1)");
    run(source, "TRUNCATE t");
    await("[[true]]", "SELECT last_error LIKE '%notes%refer%' FROM pg_stat_subscription");
    assertEquals("[[1]]", run(target, "TABLE t"));
    run(target, "DELETE FROM notes");
    await("[]", "TABLE t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "DISTRIBUTE BY HASH (k)",
        "DISTRIBUTE BY REPLICATION",
        "WITH (engine = columnar)"
      })
  @Tag("slow")
  void a_rounded_key_finds_its_row_and_long_values_stay(String kind) {
    run(
        source,
        "CREATE TABLE t (k numeric PRIMARY KEY, n int, body bytea, id int GENERATED ALWAYS AS"
            + " IDENTITY)");
    run(
        target,
        "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY, body bytea, n int, k numeric(3, 1)"
            + " PRIMARY KEY) "
            + kind);
    subscribe();
    run(
        source,
        "INSERT INTO t VALUES (1.26, 0, repeat('x', 1100000)::bytea), (2.26, 0, '')",
        "UPDATE t SET n = 1",
        "DELETE FROM t WHERE k > 2");
    await("[[1.3, 1, 1100000]]", "SELECT k, n, length(body) FROM t");
  }

  @Test
  @Tag("slow")
  void a_whole_row_tells_null_from_a_row_of_nulls_and_fires_row_triggers() {
    both(
        "CREATE TYPE pair AS (a int, b int)",
        "CREATE TABLE t (p pair, n int)",
        "CREATE INDEX ON t (p)",
        "ALTER TABLE t REPLICA IDENTITY FULL");
    run(source, "INSERT INTO t VALUES ('(,)', 0), (NULL, 0), ('(1,)', 0)");
    subscribe();
    run(
        target,
        "CREATE TABLE fired (level text)",
        "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.fired"
            + " VALUES (TG_LEVEL); RETURN NULL; END'",
        "CREATE TRIGGER a AFTER UPDATE OF n ON t FOR EACH ROW EXECUTE FUNCTION note()",
        "CREATE TRIGGER b AFTER UPDATE ON t EXECUTE FUNCTION note()",
        "ALTER TABLE t ENABLE ALWAYS TRIGGER a, ENABLE ALWAYS TRIGGER b");
    run(source, "UPDATE t SET n = 1 WHERE p::text IS NULL", "DELETE FROM t WHERE (p).a = 1");
    awaitSame("SELECT t::text FROM t ORDER BY 1");
    assertEquals("[[ROW]]", run(target, "TABLE fired"));
  }

  @Test
  @Tag("slow")
  void a_failing_copy_holds_back_only_its_table() {
    both(
        "CREATE TABLE a (id int PRIMARY KEY)",
        "CREATE TABLE b (id int)",
        "INSERT INTO a VALUES (1)");
    run(source, "CREATE PUBLICATION p FOR ALL TABLES");
    run(target, subscription());
    await("[[true]]", "SELECT last_error LIKE '%duplicate key%' FROM pg_stat_subscription");
    run(source, "INSERT INTO a VALUES (2)", "INSERT INTO b VALUES (2)");
    awaitSame("TABLE b");
    assertEquals("[[1]]", run(target, "TABLE a"));
    run(target, "DELETE FROM a");
    awaitSame("TABLE a");
    run(source, "INSERT INTO a VALUES (3)");
    awaitSame("TABLE a");
    await("[[null]]", "SELECT last_error FROM pg_stat_subscription");
  }

  @Test
  @Tag("slow")
  void permuted_unique_keys_arrive_in_an_order_that_can_be_applied() {
    both("CREATE TABLE t (id int PRIMARY KEY, a int UNIQUE, b int UNIQUE)");
    run(
        source,
        "INSERT INTO t SELECT g, g * 37 % 101, -(g * 37 % 101) FROM generate_series(0, 100) g");
    subscribe();
    run(target, "ALTER TABLE t ADD note text", "UPDATE t SET note = 'kept'");
    run(source, "UPDATE t SET a = a + 1, b = b - 3", "UPDATE t SET id = id + 1");
    awaitSame("SELECT id, a, b, 'kept' FROM t ORDER BY 1");
    assertEquals("[[101]]", run(target, "SELECT count(note) FROM t"));
    Random random = new Random(1);
    for (int i = 0; i < 20; i++) {
      run(
          source,
          "UPDATE t SET a = (id * %d) %% 103, b = (id * %d) %% 211"
              .formatted(1 + random.nextInt(102), 1 + random.nextInt(210)));
    }
    run(
        source,
        "UPDATE t SET a = id",
        "MERGE INTO t USING generate_series(1, 102) g ON id = g WHEN MATCHED THEN UPDATE SET a = a"
            + " + 1 WHEN NOT MATCHED THEN INSERT VALUES (g, 1)");
    awaitSame("SELECT id, a, b FROM t ORDER BY 1");
  }

  @Test
  @Tag("slow")
  void a_checkpoint_leaves_the_slot_alone_until_it_is_enabled() {
    both("CREATE TABLE t (id int)");
    subscribe();
    database.close();
    Path copy = Path.of("/copy");
    try (Store store = Varve.builder(Path.of("/store")).fileSystem(disk).open()) {
      store.checkpoint(copy);
    }
    run(source, "INSERT INTO t VALUES (1)");
    database = Database.owning(Varve.builder(copy).fileSystem(disk).open());
    target = database.session();
    await(
        "[[true]]", "SELECT last_error LIKE '%restored or plain copy%' FROM pg_stat_subscription");
    assertEquals("[]", run(target, "TABLE t"));
    run(target, "ALTER SUBSCRIPTION s ENABLE");
    awaitSame("TABLE t");
  }

  @Test
  @Tag("slow")
  void a_plain_copy_leaves_the_slot_alone_and_a_moved_store_goes_on(@TempDir Path root)
      throws IOException, InterruptedException {
    Files.createDirectory(root.resolve("original"));
    // A file system shows that it knows the time of creation only after a later change.
    Thread.sleep(50);
    reopen(root.resolve("original"));
    both("CREATE TABLE t (id int)");
    subscribe();
    database.close();
    Path moved = Files.move(root.resolve("original"), root.resolve("moved"));

    Path copy = Files.createDirectory(root.resolve("copy"));
    try (var files = Files.newDirectoryStream(moved)) {
      for (Path file : files) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    run(source, "INSERT INTO t VALUES (1)");
    reopen(copy);
    await("[[true]]", "SELECT last_error LIKE '%plain copy%' FROM pg_stat_subscription");
    assertEquals("[]", run(target, "TABLE t"));
    reopen(moved);
    awaitSame("TABLE t");
    database.close();
  }

  private void reopen(Path directory) {
    database.close();
    database = Database.open(directory);
    target = database.session();
  }

  @Test
  void a_restored_store_notices_the_changes_that_it_has_missed() {
    both("CREATE TABLE t (id int)");
    subscribe();
    MemoryFileSystem backup = disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
    run(source, "INSERT INTO t VALUES (1)");
    while (!run(
            source, "SELECT confirmed_flush_lsn = pg_current_wal_lsn() FROM pg_replication_slots")
        .equals("[[true]]")) {
      LockSupport.parkNanos(10_000_000);
    }
    restartFrom(backup);
    await("[[true]]", "SELECT last_error LIKE '%subscribe again' FROM pg_stat_subscription");
  }

  @Test
  void a_subscription_that_is_ahead_of_its_publisher_is_disabled() {
    both("CREATE TABLE t (id int)");
    subscribe();
    run(source, "INSERT INTO t SELECT generate_series(1, 100)");
    await("[[100]]", "SELECT count(*) FROM t");
    try (Database other = Database.inMemory();
        Session session = other.session();
        VarveServer replacement =
            VarveServer.start(
                other.store(),
                ServerConfig.defaults()
                    .with("port", "0")
                    .with("http-port", "off")
                    .with("pg-port", "0"))) {
      run(
          session,
          "CREATE PUBLICATION p FOR ALL TABLES",
          "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
      run(
          target,
          "ALTER SUBSCRIPTION s CONNECTION 'postgresql://default:hush@127.0.0.1:%d/varve'"
              .formatted(replacement.pgPort().orElseThrow()));
      await("[[false]]", "SELECT subenabled FROM pg_subscription");
      await(
          "[[true]]", "SELECT last_error LIKE '%restored or replaced%' FROM pg_stat_subscription");
    }
  }

  @Test
  void users_get_neither_the_password_nor_the_privileges_of_a_subscription() {
    both("CREATE TABLE t (id int)");
    run(
        target,
        "CREATE ROLE ann",
        "ALTER TABLE t ADD who text DEFAULT current_user",
        "ALTER TABLE t OWNER TO ann");
    assertEquals("42704", failure(subscription()));
    assertFalse(target.activity().query().contains("hush"));
    assertEquals("25001", failure("BEGIN", subscription()));
    run(target, "ROLLBACK");
    run(source, "INSERT INTO t VALUES (1)");
    subscribe();
    run(source, "INSERT INTO t VALUES (2)");
    await("[[1, ann], [2, ann]]", "TABLE t");
    assertEquals("42501", failure("ALTER SUBSCRIPTION s OWNER TO ann"));
    assertEquals("[[s]]", run(target, "SET ROLE ann", "SELECT subname FROM pg_subscription"));
    for (String sql :
        List.of(
            "TABLE pg_subscription",
            "SELECT s::text FROM pg_subscription s",
            "DROP SUBSCRIPTION s",
            subscription())) {
      assertEquals("42501", failure(sql), sql);
    }
  }

  @Test
  void a_copied_database_has_the_publications_and_no_subscription() {
    run(
        target,
        "CREATE TABLE t (id int PRIMARY KEY)",
        "ALTER TABLE t REPLICA IDENTITY USING INDEX t_pkey",
        "CREATE PUBLICATION q FOR TABLE t WHERE (id > 0)",
        subscription() + " WITH (connect = false)",
        "CREATE DATABASE d TEMPLATE varve",
        "USE d",
        "DELETE FROM t");
    assertEquals(
        "[[t, 1]]",
        run(
            target,
            "SELECT tablename, (SELECT count(*) FROM pg_subscription) FROM pg_publication_tables"));
  }
}
