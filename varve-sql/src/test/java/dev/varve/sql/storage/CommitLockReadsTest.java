package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A commit reads what it needs before it takes the lock that all commits share.
@Tag("slow")
final class CommitLockReadsTest {
  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Thread caller = Thread.currentThread();
  private Consumer<FileOperation> onRead = _ -> {};

  private Database open(String memory) {
    FileSystem files =
        new FaultFileSystem(
            disk,
            operation -> {
              if (operation.kind() == FileOperation.Kind.READ
                  && Thread.currentThread().equals(caller)) {
                onRead.accept(operation);
              }
            });
    return Database.owning(
        Varve.builder(Path.of("/db"))
            .fileSystem(files)
            .options(StoreOptions.defaults().with("memory", memory))
            .open());
  }

  private void fill(String options) {
    try (Database database = open("64MiB");
        Session session = database.session()) {
      run(session, "CREATE TABLE t " + options);
      run(session, "CREATE INDEX ON t (body)");
      run(session, "CREATE TABLE other (n int)");
      run(
          session,
          "INSERT INTO t SELECT 2 * g, repeat(md5(g::text), 8) FROM generate_series(1, 20000) g");
      database.store().flush();
    }
  }

  /// A server's readers wait for a commit that holds the lock.
  @Test
  void a_commit_waits_for_disk_space_and_is_rejected_without_the_lock() {
    StoreOptions small = StoreOptions.defaults().with("disk", "8MiB");
    try (Database database =
            Database.owning(Varve.builder(Path.of("/db")).fileSystem(disk).options(small).open());
        Session session = database.session()) {
      run(session, "CREATE EXTENSION pgcrypto");
      run(session, "CREATE TABLE t (body bytea)");
      String insert = "INSERT INTO t SELECT gen_random_bytes(1000) FROM generate_series(1, ?)";
      assertThrows(
          SqlException.class,
          () -> {
            while (true) {
              session.execute(insert, 100).close();
            }
          });
      SqlException full = assertThrows(SqlException.class, () -> session.execute(insert, 1200));
      assertEquals(SqlState.DISK_FULL, full.state());
      assertTrue(full.getCause() instanceof DiskFullException);
      assertFalse(
          Stream.of(full.getCause().getStackTrace())
              .anyMatch(frame -> frame.getMethodName().equals("decide")));
    }
  }

  private static boolean holdsCommitLock() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame ->
                        frame.getClassName().equals(SqlStore.class.getName())
                            && frame.getMethodName().equals("decide")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "btree | INSERT INTO t SELECT -g, md5(g::text) FROM generate_series(1, 100) g",
        "btree | DROP TABLE t",
        "btree | TRUNCATE t",
        "columnar | INSERT INTO t VALUES (1, 'a')",
        "columnar | DELETE FROM t WHERE id < 400"
      })
  void the_first_commit_after_opening_reads_nothing_new_under_the_lock(String engine, String sql) {
    fill("(id int, body text) WITH (engine = " + engine + ")");
    Set<String> seen = new HashSet<>();
    List<FileOperation> late = new ArrayList<>();
    onRead =
        read -> {
          // The first commit also starts the log.
          if (!read.path().toString().endsWith(".seg")
              && seen.add(read.path() + "@" + read.position())
              && holdsCommitLock()) {
            late.add(read);
          }
        };
    try (Database database = open("64MiB");
        Session session = database.session()) {
      run(session, sql);
    }
    assertEquals(List.of(), late);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "UPDATE t SET body = '' WHERE id = 4 | false",
        "UPDATE t SET body = '' WHERE id = 102 | true",
        "INSERT INTO t VALUES (39999, '') | true",
        "INSERT INTO t SELECT g, '' FROM generate_series(50000, 51000) g | true",
        "DELETE FROM t WHERE id = 200 | true"
      })
  void others_commit_while_a_serializable_transaction_compares_its_reads(
      String sql, boolean conflicts) {
    fill("(id int PRIMARY KEY, body text) WITH (engine = lsm)");
    try (Database database = open("4MiB");
        Session session = database.session();
        Session writer = database.session()) {
      run(session, "BEGIN ISOLATION LEVEL SERIALIZABLE");
      run(session, "INSERT INTO other SELECT count(body) FROM t WHERE id > 100");
      run(writer, "DELETE FROM t WHERE id = 2");
      AtomicInteger reads = new AtomicInteger();
      onRead =
          _ -> {
            assertFalse(holdsCommitLock() && !conflicts);
            if (reads.incrementAndGet() == 6) {
              CompletableFuture.runAsync(() -> run(writer, sql))
                  .orTimeout(30, TimeUnit.SECONDS)
                  .join();
            }
          };
      if (conflicts) {
        assertEquals(
            SqlState.SERIALIZATION_FAILURE,
            assertThrows(SqlException.class, () -> session.execute("COMMIT")).state());
      } else {
        session.execute("COMMIT").close();
      }
      assertTrue(reads.get() >= 6);
    }
  }
}
