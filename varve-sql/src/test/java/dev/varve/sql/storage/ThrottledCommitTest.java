package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.engine.WriteThrottle;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Writers that outpace the disk wait without the commit lock, which others need meanwhile.
@Tag("slow")
final class ThrottledCommitTest {
  /// The larger update is staged.
  @ParameterizedTest
  @CsvSource({"200, 100", "20000, 1"})
  void a_throttled_writer_does_not_hold_the_commit_lock(int rows, int updates) throws Exception {
    FileSystem slow =
        new FaultFileSystem(new MemoryFileSystem())
            .with(
                FaultRule.when(
                        FaultRule.path(".*\\.sst.*").and(FaultRule.kind(FileOperation.Kind.SYNC)))
                    .then(new Fault.Slow(Duration.ofMillis(250))));
    StoreOptions options = StoreOptions.defaults().with("memory", "8MiB");
    Store store = Varve.builder(Path.of("/db")).fileSystem(slow).options(options).open();
    // Without a snapshot, overwrites reuse the memtable's space and may never fill it.
    try (Database database = Database.owning(store);
        Session session = database.session();
        Snapshot _ = store.snapshot()) {
      run(session, "CREATE TABLE t (id int PRIMARY KEY, body text) WITH (engine = lsm)");
      run(session, "INSERT INTO t (id) SELECT generate_series(1, " + rows + ")");
      FutureTask<Void> work =
          new FutureTask<>(() -> {
            for (int i = 0; i < updates; i++) {
              run(session, "UPDATE t SET body = repeat('x', 600) || " + i);
            }
            return null;
          });
      long[] writer = {Thread.ofPlatform().start(work).threadId()};
      boolean throttled = false;
      for (; !work.isDone(); Thread.sleep(2)) {
        ThreadInfo state =
            ManagementFactory.getThreadMXBean().getThreadInfo(writer, true, false)[0];
        if (state != null
            && String.valueOf(state.getLockName()).startsWith(WriteThrottle.class.getName())) {
          throttled = true;
          assertFalse(
              Arrays.stream(state.getLockedMonitors())
                  .anyMatch(lock -> lock.getClassName().equals(SqlStore.class.getName())),
              () -> Arrays.toString(state.getStackTrace()));
        }
      }
      work.get();
      assertTrue(throttled);
    }
  }
}
