package dev.varve.sql.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every other writer waits while a batch is applied, so a busy store must get only small ones.
@Tag("slow")
final class BusyCommitTest {
  private static final String UPDATE = "UPDATE t SET n = 1";

  private final Store store =
      Varve.builder(Path.of("/db"))
          .fileSystem(new MemoryFileSystem())
          .options(StoreOptions.defaults().with("memory", "256MiB"))
          .open();
  private int largestBatch;
  private final Database database =
      Database.through(
          new Storage() {
            @Override
            public Store store() {
              return store;
            }

            @Override
            public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
              largestBatch = Math.max(largestBatch, batch.size());
              return Storage.super.commit(batch, alone);
            }
          });
  private final Session session = database.session();
  private final Session other = database.session();

  @AfterEach
  void close() {
    session.close();
    other.close();
    database.close();
    store.close();
  }

  private void begin(String statement) {
    session.execute("CREATE TABLE log (n int)").close();
    session.execute("CREATE TABLE t (id int PRIMARY KEY, n int, s text)").close();
    session
        .execute("INSERT INTO t SELECT g, 0, repeat('x', 40) FROM generate_series(1, 120000) g")
        .close();
    session.execute("BEGIN").close();
    session.execute(statement).close();
    largestBatch = 0;
  }

  private void commit(long rows) {
    session.execute("COMMIT").close();
    try (SqlResult result = other.execute("SELECT count(*) FILTER (WHERE n = 1) FROM t")) {
      assertEquals(rows, result.next()[0]);
    }
    try (SqlResult result = other.execute("SELECT count(*) FROM t")) {
      assertEquals(rows, result.next()[0]);
    }
  }

  @ParameterizedTest
  @CsvSource({UPDATE + ", 120000", "DELETE FROM t, 0"})
  void a_large_commit_is_applied_in_steps_if_another_session_writes(String statement, long rows) {
    begin(statement);
    other.execute("INSERT INTO log VALUES (1)").close();
    commit(rows);
    assertTrue(largestBatch < 60_000, largestBatch + " keys in one batch");
  }

  @Test
  void a_writer_of_a_keyspace_counts_too() {
    begin(UPDATE);
    store.keyspace("plain").put(new byte[] {1}, new byte[] {1});
    commit(120_000);
    assertTrue(largestBatch < 60_000, largestBatch + " keys in one batch");
  }

  @Test
  void an_idle_store_writes_the_rows_only_once() {
    begin(UPDATE);
    commit(120_000);
    assertTrue(largestBatch >= 120_000);
  }
}
