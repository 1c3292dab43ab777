package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A batch of rows must find a duplicate wherever the other key is at that time.
final class BulkDuplicatesTest {
  private final class Observed implements Storage {
    @Override
    public Store store() {
      return store;
    }

    @Override
    public Tuning tuning() {
      return tuning;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      beforeBatch.run();
      return Storage.super.commit(batch, alone);
    }
  }

  private volatile Runnable beforeBatch = () -> {};
  private final Store store = Varve.inMemory();
  private final Tuning tuning =
      new Tuning(Map.of(Threshold.STAGED_BYTES, 60_000, Threshold.BULK_WRITES, 1), Set.of());
  private final Database database = Database.through(new Observed());
  private final Session session = ToolSession.open(database);
  private final Session other = ToolSession.open(database);

  @BeforeEach
  void create() {
    run(session, "CREATE TABLE t (id int PRIMARY KEY, s text)");
    run(session, "INSERT INTO t VALUES (0)");
    run(other, "SET lock_timeout = 1");
  }

  @AfterEach
  void close() {
    try (store;
        database) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  /// Inserts multiples of 1,000. The clause keeps them out of the sink.
  private void begin(int rows, int bytes) {
    run(session, "BEGIN");
    run(
        session,
        "INSERT INTO t SELECT 1000 * g, repeat('x', %d) FROM generate_series(1, %d) g ON CONFLICT DO NOTHING"
            .formatted(bytes, rows));
  }

  /// Returns the error code of a load around one key.
  private static String load(Session into, int key) {
    return outcome(
            into, "INSERT INTO t SELECT generate_series(%d, %d)".formatted(key - 150, key + 150))
        .split(" ", -1)[0];
  }

  @ParameterizedTest
  @CsvSource({"1, 10", "1, 70000", "3, 70000", "200, 1000"})
  void uncommitted_keys_are_found_in_memory_and_staged(int rows, int bytes) {
    begin(rows, bytes);
    for (int key : List.of(1000, 1000 * rows)) {
      assertEquals("!23505", load(session, key));
      assertEquals("!55P03", load(other, key));
    }
    assertEquals("", load(session, 1500));
    assertTrue(tuning.marks.wasHit(Shortcut.BATCHED_ROWS));
    run(session, "COMMIT");
    assertEquals("" + (302 + rows), run(other, "SELECT count(*) FROM t"));
  }

  @Test
  void a_key_is_found_at_every_step_of_a_staged_commit() {
    begin(200, 1000);
    Thread test = Thread.currentThread();
    // A snapshot would wait for the deciding batch, which this thread is committing.
    AtomicBoolean deciding = new AtomicBoolean();
    run(other, "BEGIN");
    Set<String> outcomes = new TreeSet<>();
    beforeBatch =
        () -> {
          if (Thread.currentThread() == test && !deciding.getAndSet(false)) {

            outcomes.add(load(other, 200_000));
          }
        };
    CommitAdditions.during(() -> run(session, "COMMIT"), _ -> deciding.set(true));
    beforeBatch = () -> {};
    run(other, "ROLLBACK");
    assertEquals(Set.of("!23505", "!55P03"), outcomes);
  }
}
