package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Removes tables that are larger than the cache.
@Tag("slow")
final class LargeDropTest {
  private volatile Runnable onRead = () -> {};
  private final FaultFileSystem files =
      new FaultFileSystem(
          new MemoryFileSystem(),
          operation -> {
            if (operation.kind() == FileOperation.Kind.READ) {
              onRead.run();
            }
          });

  private Database open() {
    return Database.owning(
        Varve.open(
            files,
            Path.of("/store"),
            StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(4)),
            ProgressListener.NONE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE old", "TRUNCATE old"})
  void others_commit_while_the_table_is_read(String removal) {
    try (Database database = open();
        Session session = database.session()) {
      session.execute("CREATE TABLE busy (n int)").close();
      session
          .execute("CREATE TABLE old (id int PRIMARY KEY, body text) WITH (engine = btree)")
          .close();
      session
          .execute("INSERT INTO old SELECT g, repeat('x', 1000) FROM generate_series(1, 8000) g")
          .close();
      database.store().flush();
    }
    try (Database database = open();
        Session session = database.session();
        Session other = database.session();
        ExecutorService pool = Executors.newSingleThreadExecutor()) {
      Thread remover = Thread.currentThread();
      AtomicInteger reads = new AtomicInteger();
      onRead =
          () -> {
            if (Thread.currentThread().equals(remover) && reads.incrementAndGet() % 100 == 50) {
              CompletableFuture.runAsync(
                      () -> other.execute("INSERT INTO busy VALUES (1)").close(), pool)
                  .orTimeout(30, TimeUnit.SECONDS)
                  .join();
            }
          };
      session.execute(removal).close();
      onRead = () -> {};
      assertTrue(reads.get() > 150, reads::toString);
      assertEquals(List.of(), database.verify().problems());
    }
  }
}
