package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("slow")
final class PgDurabilityTest {
  private static final StoreOptions SMALL =
      StoreOptions.defaults()
          .withMemory(ByteSize.ofMebibytes(32))
          .withSegment(ByteSize.ofKibibytes(256));

  @TempDir Path directory;

  private TestServer serve(FileSystem files) {
    return new TestServer(Varve.open(files, directory, SMALL, ProgressListener.NONE), "pg-port=0");
  }

  /// The power fails just after a reader has seen a value, while writers wait for slow syncs.
  @Test
  void a_power_cut_undoes_nothing_that_a_client_has_seen() throws Exception {
    MemoryFileSystem disk = new MemoryFileSystem();
    FaultRule slow =
        FaultRule.when(FaultRule.kind(FileOperation.Kind.SYNC, FileOperation.Kind.FORCE))
            .then(new Fault.Slow(Duration.ofMillis(20)));
    Map<MemoryFileSystem, Long> cuts = new LinkedHashMap<>();
    AtomicBoolean writing = new AtomicBoolean(true);
    try (TestServer server = serve(new FaultFileSystem(disk).with(slow));
        Connection reader = connect(server);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      run(reader, "CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 0)");
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        writers.add(
            threads.submit(
                () -> {
                  try (Connection connection = connect(server, "options=-c%20lock_timeout=0")) {
                    while (writing.get()) {
                      run(connection, "UPDATE t SET n = n + 1 WHERE id = 1");
                    }
                  }
                  return null;
                }));
      }
      try {
        List<String> reads =
            List.of(
                "SELECT n FROM t WHERE id = 1",
                "SELECT max(n) FROM t",
                "UPDATE t SET n = n WHERE id = 1 RETURNING n");
        for (long last = 0; cuts.size() < 9; ) {
          boolean locks = cuts.size() % 3 == 2;
          reader.setAutoCommit(!locks);
          long seen = Long.parseLong(run(reader, reads.get(cuts.size() % 3)));
          if (seen > last) {
            cuts.put(disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)), seen);
          }
          last = seen;
          if (locks) {
            reader.rollback();
          }
        }
      } finally {
        writing.set(false);
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
    for (Map.Entry<MemoryFileSystem, Long> cut : cuts.entrySet()) {
      try (TestServer server = serve(cut.getKey());
          Connection connection = connect(server)) {
        assertTrue(Long.parseLong(run(connection, "SELECT n FROM t")) >= cut.getValue());
      }
    }
  }
}
