package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.fs.SyncFailure;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that kills, power cuts and disk faults lose no acknowledged write and split no
/// transaction. With `-Dvarve.ballast=MIB`, the store holds that much other data.
@Timeout(900)
@Tag("slow")
final class DurabilityTest {
  private static final int WRITERS = 4;
  private static final int COUNTERS = 20;
  private static final int BALLAST_MIB = Integer.getInteger("varve.ballast", 1);
  private static final int BALLAST_VALUE_BYTES = 8192;
  private static final int BALLAST_KEYS = BALLAST_MIB * ((1 << 20) / BALLAST_VALUE_BYTES);
  private static final String SUM_OF_SCORES =
"""
local all, sum = redis.call('ZRANGE', KEYS[1], 0, -1, 'WITHSCORES'), 0
for i = 2, #all, 2 do sum = sum + all[i] end
return sum
""";
  private static final FaultRule.Condition SYNCS =
      FaultRule.kind(FileOperation.Kind.SYNC, FileOperation.Kind.FORCE);
  private static final StoreOptions SMALL =
      StoreOptions.defaults()
          .withMemory(ByteSize.ofMebibytes(32))
          .withSegment(ByteSize.ofKibibytes(256))
          .withCheckpointAfter(ByteSize.ofKibibytes(512));

  @TempDir Path directory;
  private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);
  private final Random random = new Random(1);

  /// The process to kill. It prints its port and runs until its input ends.
  static void main(String[] arguments) throws IOException {
    try (TestServer server = new TestServer(Varve.open(Path.of(arguments[0]), SMALL))) {
      System.out.println(server.server.port());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Test
  void one_kill() throws Exception {
    kill(1);
  }

  @Test
  @Tag("soak")
  void fifty_kills() throws Exception {
    kill(50);
  }

  private void addBallast(FileSystem files) {
    try (TestServer server =
        new TestServer(
            Varve.open(files, directory, StoreOptions.defaults(), ProgressListener.NONE))) {
      TestClient client = server.connect();
      for (int first = 0; first < BALLAST_KEYS; first += 128) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        IntStream.range(first, first + 128)
            .forEach(key -> words.addAll(List.of("ballast" + key, ballast(key))));
        assertEquals(Reply.OK, client.resp.call(words.toArray(String[]::new)));
      }
    }
  }

  /// Returns a value that LZ4 does not compress.
  private static String ballast(int key) {
    byte[] bytes = new byte[BALLAST_VALUE_BYTES / 4 * 3];
    new SplittableRandom(key).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private void kill(int times) throws Exception {
    addBallast(OsFileSystem.INSTANCE);
    for (int i = 0; i < times; i++) {
      Process process =
          new ProcessBuilder(
                  ProcessHandle.current().info().command().orElseThrow(),
                  "-Xmx128m",
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "--enable-native-access=ALL-UNNAMED",
                  "-cp",
                  System.getProperty("java.class.path"),
                  DurabilityTest.class.getName(),
                  directory.toString())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try {
        int port = Integer.parseInt(process.inputReader().readLine());
        check(port, floors());
        underLoad(port, () -> process.toHandle().destroyForcibly());
      } finally {
        process.destroyForcibly().waitFor();
      }
    }
    try (TestServer server = new TestServer(Varve.open(directory))) {
      check(server.server.port(), floors());
    }
  }

  private TestServer serve(FileSystem files) {
    return new TestServer(Varve.open(files, directory, SMALL, ProgressListener.NONE));
  }

  /// A kill leaves the page cache intact, so only this test notices a reply before the sync.
  @Test
  void power_cuts() throws Exception {
    MemoryFileSystem disk = new MemoryFileSystem();
    addBallast(disk);
    FaultRule slowSync = FaultRule.when(SYNCS).then(new Fault.Slow(Duration.ofMillis(3)));
    Map<MemoryFileSystem, long[]> cuts = new LinkedHashMap<>();
    try (TestServer server = serve(new FaultFileSystem(disk).with(slowSync))) {
      underLoad(
          server.server.port(),
          () -> {
            for (int i = 0; i < 8; i++) {
              awaitProgress(30);
              long[] floors = floors();
              cuts.put(
                  disk.crash(
                      new CrashImage(
                          i,
                          i % 2 == 0 ? CrashImage.Mode.SYNCED_ONLY : CrashImage.Mode.TORN_SECTORS)),
                  floors);
            }
            server.server.close();
          });
    }
    cuts.forEach((image, floors) -> {
      try (TestServer server = serve(image)) {
        check(server.server.port(), floors);
      }
    });
  }

  @Test
  void full_disk_rejects_writes_serves_reads_and_recovers() {
    MemoryFileSystem disk = new MemoryFileSystem();
    try (TestServer server =
        new TestServer(
            Varve.open(
                disk,
                directory,
                SMALL.withCheckpointAfter(ByteSize.ofGibibytes(1)),
                ProgressListener.NONE))) {
      TestClient client = server.connect();
      disk.limit(2 << 20);
      // Data that compresses would fit a flush, which would release the log and end the rejections.
      byte[] incompressible = new byte[15_000];
      new Random(1).nextBytes(incompressible);
      String push = "RPUSH list " + Base64.getEncoder().encodeToString(incompressible);
      int length = 0;
      String reply = client.call(push);
      while (reply.equals(Integer.toString(length + 1))) {
        length++;
        reply = client.call(push);
      }
      assertTrue(length > 0 && reply.startsWith("-NOSPACE"), reply);
      assertTrue(client.send(push, "LLEN list").read().startsWith("-NOSPACE"));
      assertEquals(Integer.toString(length), client.read());
      assertEquals(List.of("the disk is full"), server.service().notReadyReasons());
      disk.limit(1 << 30);
      TestServer.await(() -> server.service().notReadyReasons().isEmpty());
      client.expect(push, Integer.toString(length + 1));
    }
  }

  @Test
  void write_whose_sync_failed_is_never_revealed() {
    FaultFileSystem disk = new FaultFileSystem(new MemoryFileSystem());
    try (TestServer server = serve(disk)) {
      TestClient client = server.connect();
      client.expect("SET k old", "OK");
      disk.with(FaultRule.when(SYNCS).then(new Fault.SyncFails(SyncFailure.PAGES_REVERTED)));
      client.expectPart("SET k new", "-UNCERTAIN");
      client.expectPart("GET k", "-UNCERTAIN");
      assertTrue(server.server.hasFailed());
      server.server.close();
      assertThrows(StoreFailedException.class, server.store::close);
    }
  }

  private long[] floors() {
    return IntStream.range(0, WRITERS).mapToLong(acknowledged::get).toArray();
  }

  private void awaitProgress(int transactionsMax) {
    long target = acknowledged.get(0) + random.nextInt(transactionsMax);
    TestServer.await(() -> acknowledged.get(0) > target);
  }

  private void underLoad(int port, Runnable stop) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> writers =
          IntStream.range(0, WRITERS)
              .<Future<?>>mapToObj(id -> threads.submit(() -> write(port, id)))
              .toList();
      try {
        awaitProgress(300);
      } finally {
        stop.run();
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
  }

  /// Keeps 16 transactions in flight until the connection ends.
  private void write(int port, int id) {
    try (TestClient client = new TestClient(port)) {
      for (long sent = 1; ; sent++) {
        client.send(
            "MULTI",
            "INCR count" + id,
            "RPUSH list" + id + " " + "x".repeat(100),
            "HINCRBY total all 1",
            "ZINCRBY scores 1 " + "m".repeat(200) + sent * 7919 % 500,
            "BITFIELD counters INCRBY u32 #" + sent % COUNTERS * 600 + " 1",
            "EXEC");
        if (sent >= 16) {
          IntStream.range(0, 6).forEach(_ -> client.read());
          acknowledged.set(
              id, ((Reply.Int) ((Reply.Array) client.resp.read()).items().getFirst()).value());
        }
      }
    } catch (UncheckedIOException expected) {
      // The server was stopped.
    }
  }

  private static void check(int port, long[] floors) {
    try (TestClient client = new TestClient(port)) {
      for (int key = 0; key < BALLAST_KEYS; key += BALLAST_KEYS / 64) {
        client.expect("GET ballast" + key, ballast(key));
      }
      long total = 0;
      for (int id = 0; id < WRITERS; id++) {
        long count = Long.parseLong(client.call("INCRBY count" + id + " 0"));
        assertTrue(count >= floors[id], "acknowledged " + floors[id] + ", recovered " + count);
        assertEquals(
            count,
            ((Reply.Array) client.resp.call("LRANGE", "list" + id, "0", "-1")).items().size());
        total += count;
      }
      client.expect("HINCRBY total all 0", Long.toString(total));
      assertEquals(new Reply.Int(total), client.resp.call("EVAL", SUM_OF_SCORES, "1", "scores"));
      assertEquals(
          total,
          IntStream.range(0, COUNTERS)
              .mapToObj(i -> client.resp.call("BITFIELD", "counters", "GET", "u32", "#" + i * 600))
              .mapToLong(reply -> ((Reply.Int) ((Reply.Array) reply).items().getFirst()).value())
              .sum());
    }
  }
}
