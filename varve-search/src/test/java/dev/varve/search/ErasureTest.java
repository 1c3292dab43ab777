package dev.varve.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// After `VACUUM FULL`, no file of a running store holds a deleted value.
@Tag("slow")
final class ErasureTest {
  /// No part of it occurs elsewhere, so compression leaves it legible.
  private static final String SECRET = "qzjxkvwypf";

  private static final float MARK = Float.intBitsToFloat(0x3f5a_6b7c);

  @TempDir Path directory;

  private Sql open(String... options) {
    StoreOptions all = StoreOptions.defaults().with("segment", "64KiB");
    for (int i = 0; i < options.length; i += 2) {
      all = all.with(options[i], options[i + 1]);
    }
    return new Sql(Database.owning(Varve.builder(directory).options(all).open()));
  }

  private List<String> holders() throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          String bytes = new String(Files.readAllBytes(file), ISO_8859_1);
          if (bytes.contains(SECRET) || bytes.contains("|kZ?") || bytes.contains("?Zk|")) {
            found.add(file.getFileName().toString());
          }
        } catch (NoSuchFileException _) {
          // The store has deleted it meanwhile.
        }
      }
    }
    return found;
  }

  private static void fill(Sql sql, String options) {
    sql.run(
        "CREATE TABLE t (k TEXT NOT NULL, ts TIMESTAMP NOT NULL, s TEXT, v VECTOR(2), extra TEXT) "
            + options);
    if (options.startsWith("PARTITION")) {
      sql.run("CREATE TABLE few PARTITION OF t FOR VALUES IN ('1', '2')");
      sql.run("CREATE TABLE rest PARTITION OF t DEFAULT");
    }
    sql.run("CREATE INDEX ON t (s)");
    sql.run("CREATE INDEX ON t USING hash (k)");
    sql.run("CREATE INDEX ON t USING brin (k)");
    sql.run("CREATE INDEX ON t ((s || '!')) WHERE k <> ''");
    sql.run("CREATE INDEX ON t USING gin ((ARRAY[s]))");
    sql.run("CREATE INDEX ON t USING gin (to_jsonb(s))");
    sql.run("CREATE INDEX ON t USING gin (to_tsvector('simple', s))");
    sql.run("CREATE TEXT INDEX words ON t (s) WITH (tenant = k)");
    sql.run("CREATE VECTOR INDEX near ON t (v)");
    sql.run(
        "INSERT INTO t SELECT i % 7, now(), 'note ' || i, [i, 1] FROM generate_series(1, 3000) i");
    sql.run("INSERT INTO t VALUES (?1, now(), ?1, ?2)", SECRET, new float[] {MARK, 0});
    sql.optimize("words");
    sql.optimize("near");
    sql.database().store().flush();
  }

  private static String vacuum(Sql sql) {
    sql.run("VACUUM FULL t");
    return sql.session().takeNotices().stream()
        .map(Notice::message)
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "WITH (engine = lsm)",
        "WITH (engine = rbtree)",
        "WITH (engine = columnar)",
        "TIMESERIES(ts)",
        "PARTITION BY LIST (k)"
      })
  void a_deleted_row_leaves_no_trace_while_others_write(String options) throws Exception {
    try (Sql sql = open()) {
      fill(sql, options);
      assertNotEquals(List.of(), holders());
      sql.run("DELETE FROM t WHERE k = ?", SECRET);
      AtomicBoolean stop = new AtomicBoolean();
      CompletableFuture<Integer> written =
          CompletableFuture.supplyAsync(() -> {
            int rows = 0;
            try (Sql other = sql.other()) {
              for (; !stop.get(); rows++) {
                other.run("INSERT INTO t VALUES ('new', now(), 'note', [1, 2])");
              }
            }
            return rows;
          });
      String warnings = vacuum(sql);
      stop.set(true);
      assertEquals(
          String.valueOf(3000 + written.get()),
          sql.run("SELECT count(*) FROM t WHERE MATCH(s) AGAINST('note')"));
      assertEquals("", warnings);
      assertEquals(List.of(), holders());
    }
    try (Sql sql = open()) {
      sql.verify();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "UPDATE t SET extra = NULL",
        "ALTER TABLE t DROP extra",
        "TRUNCATE t",
        "DROP TABLE t; CREATE TABLE t ()"
      })
  void other_ways_to_delete_and_an_earlier_process(String deletion) throws IOException {
    try (Sql sql = open()) {
      fill(sql, "");
      sql.run("DELETE FROM t WHERE k = ?", SECRET);
      sql.run(
          "UPDATE t SET extra = ?1 || (SELECT string_agg(md5(i::text), '') FROM generate_series(1,"
              + " 9000) i) WHERE s = 'note 1'",
          SECRET);
      sql.run("UPDATE t SET extra = ? WHERE s = 'note 2'", SECRET);
      List.of(deletion.split(";")).forEach(sql::run);
    }
    try (Sql sql = open()) {
      assertNotEquals(List.of(), holders());
      assertEquals("", vacuum(sql));
      assertEquals(List.of(), holders());
      sql.verify();
    }
  }

  @Test
  void it_erases_the_last_table_after_a_drop() throws IOException {
    try (Sql sql = open()) {
      fill(sql, "");
      sql.run("DROP TABLE t");
      sql.run("VACUUM FULL");
      assertEquals(List.of(), holders());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WITH (engine = lsm)", "WITH (engine = columnar)", "TIMESERIES(ts)"})
  void long_values_leave_no_trace(String options) throws IOException {
    try (Sql sql = open()) {
      sql.run("CREATE TABLE t (id INT, ts TIMESTAMP NOT NULL, b BYTEA) " + options);
      Random random = new Random(1);
      for (int bytes : List.of(5000, 70_000, 3 << 20)) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        sql.run("INSERT INTO t VALUES (1, now(), ?)", (Object) value.clone());
        System.arraycopy(SECRET.getBytes(ISO_8859_1), 0, value, bytes - 99, SECRET.length());
        sql.run("INSERT INTO t VALUES (2, now(), ?)", (Object) value);
      }
      sql.database().store().flush();
      sql.run("DELETE FROM t WHERE id = 2");
      assertNotEquals(List.of(), holders());
      assertEquals("", vacuum(sql));
      assertEquals(List.of(), holders());
      sql.verify();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "PARTITION BY LIST (k)"})
  void the_statistics_forget_deleted_values(String options) throws IOException {
    try (Sql sql = open()) {
      fill(sql, options);
      sql.run("INSERT INTO t SELECT ?1, now(), ?1 FROM generate_series(1, 50)", SECRET);
      sql.run("ANALYZE");
      sql.run("DELETE FROM t WHERE k = ?", SECRET);
      String statistics = "SELECT most_common_vals::text, histogram_bounds::text FROM pg_stats";
      assertTrue(sql.run(statistics).contains(SECRET));
      assertEquals("", vacuum(sql));
      assertFalse(sql.run(statistics).contains(SECRET));
      assertEquals(List.of(), holders());
    }
  }

  @Test
  void a_read_only_session_is_rejected() {
    try (Sql sql = open()) {
      sql.run("SET default_transaction_read_only = on");
      sql.rejects("read-only", "VACUUM FULL");
    }
  }

  @Test
  void a_cluster_rejects_it() {
    record Replicated(Store store) implements Storage {
      @Override
      public boolean isLocal() {
        return false;
      }
    }
    try (Store store = Varve.inMemory();
        Sql sql = new Sql(Database.through(new Replicated(store)))) {
      sql.run("CREATE TABLE t (n INT)");
      sql.rejects("cannot erase deleted values in a cluster", "VACUUM FULL t");
      sql.run("VACUUM t");
    }
  }

  @Test
  void it_names_what_still_holds_values() throws Exception {
    try (Sql sql = open();
        Sql reader = sql.other()) {
      Store store = sql.database().store();
      sql.run("CREATE PUBLICATION everything FOR ALL TABLES");
      sql.run("SELECT pg_create_logical_replication_slot('slow', 'pgoutput')");
      store.changes(FeedOptions.after(0).withConsumer("lagging")).close();
      fill(sql, "");
      sql.run("ALTER TABLE t REPLICA IDENTITY FULL");
      store.createSnapshot("monday");
      reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      reader.run("SELECT count(*) FROM t");
      sql.run("DELETE FROM t WHERE k = ?", SECRET);
      String warnings = vacuum(sql);
      for (String holder : List.of("open transactions", "\"monday\"", "\"slow\"", "\"lagging\"")) {
        assertTrue(warnings.contains(holder), warnings);
      }
      assertEquals(SECRET, reader.run("SELECT s FROM t WHERE MATCH(s) AGAINST(?)", SECRET));
      reader.rejects("inside a transaction block", "VACUUM (FULL, ANALYZE) t");
      reader.run("ROLLBACK");
      store.dropSnapshot("monday");
      store.forgetConsumer("lagging");
      sql.run("SELECT pg_drop_replication_slot('slow')");
      assertEquals("", vacuum(sql));
      assertEquals(List.of(), holders());
    }
  }
}
