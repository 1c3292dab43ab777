package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RDeque;
import org.redisson.api.RLock;
import org.redisson.api.RMap;
import org.redisson.api.RedissonClient;
import org.redisson.api.queue.DequeMoveArgs;
import org.redisson.client.RedisException;
import org.redisson.client.codec.IntegerCodec;
import org.redisson.config.Config;

/// Kills the server while BullMQ and Redisson are at work. No accepted job may be lost.
@Tag("acceptance")
@Timeout(300)
class JobQueuesTest {
  private static final int JOBS = 300;

  @TempDir Path directory;
  private Process server;
  private int port;

  /// The process to kill. It prints its port and runs until its input ends.
  static void main(String[] arguments) throws IOException {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(32));
    try (TestServer server =
        new TestServer(
            Varve.open(Path.of(arguments[0]), options), "http-port=off", "port=" + arguments[1])) {
      System.out.println(server.server.port());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                JobQueuesTest.class.getName(),
                directory.toString(),
                "" + port)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    port = Integer.parseInt(server.inputReader().readLine());
  }

  @AfterEach
  void kill() throws InterruptedException {
    server.destroyForcibly().waitFor();
  }

  @Test
  void bullmq() throws Exception {
    Process node = new ProcessBuilder("node", "-", "" + port).redirectErrorStream(true).start();
    try {
      var _ =
          node.onExit()
              .completeOnTimeout(node, 4, TimeUnit.MINUTES)
              .thenAccept(Process::destroyForcibly);
      try (OutputStream program = node.getOutputStream()) {
        program.write(Programs.resource("bullmq.cjs").getBytes(UTF_8));
      }
      assertEquals("halfway", node.inputReader().readLine());
      kill();
      start();
      assertEquals("done", node.inputReader().lines().collect(Collectors.joining("\n")));
    } finally {
      node.destroyForcibly();
    }
  }

  /// Repeats an idempotent step until the server has acknowledged it.
  private static void insist(Runnable step) {
    TestServer.await(
        () -> {
          try {
            step.run();
            return true;
          } catch (RedisException e) {
            return false;
          }
        });
  }

  @Test
  void redisson() throws Exception {
    Config config = new Config().setNettyThreads(2).setThreads(2).setCodec(IntegerCodec.INSTANCE);
    config
        .useSingleServer()
        .setAddress("redis://" + ScratchServer.HOST + ":" + port)
        .setConnectionMinimumIdleSize(1);
    RedissonClient redisson = Redisson.create(config);
    try {
      RLock leader = redisson.getLock("leader");
      assertTrue(leader.tryLock(0, 10, TimeUnit.MINUTES));
      RDeque<Integer> waiting = redisson.getDeque("waiting");
      RDeque<Integer> active = redisson.getDeque("active");
      RMap<Integer, Integer> results = redisson.getMap("results");
      AtomicInteger accepted = new AtomicInteger();
      CompletableFuture<?> producer =
          CompletableFuture.runAsync(
              () -> {
                for (; accepted.get() < JOBS; accepted.incrementAndGet()) {
                  insist(() -> waiting.add(accepted.get()));
                }
              },
              Thread.ofVirtual()::start);
      Runnable work =
          () -> {
            var _ = waiting.move(DequeMoveArgs.pollFirst().addLastTo("active"));
            for (int job : active.readAll()) {
              results.put(job, job * job);
              active.remove(job);
            }
          };
      CompletableFuture<?> worker =
          CompletableFuture.runAsync(
              () -> {
                AtomicBoolean finished = new AtomicBoolean();
                while (!finished.get()) {
                  insist(work);
                  insist(
                      () ->
                          finished.set(producer.isDone() && waiting.isEmpty() && active.isEmpty()));
                }
              },
              Thread.ofVirtual()::start);
      TestServer.await(() -> accepted.get() >= JOBS / 2);
      kill();
      start();
      producer.join();
      worker.join();
      insist(
          () ->
              assertEquals(
                  IntStream.range(0, JOBS)
                      .boxed()
                      .collect(Collectors.toMap(job -> job, job -> job * job)),
                  results.readAllMap()));
      insist(() -> assertTrue(leader.isHeldByCurrentThread()));
      assertFalse(CompletableFuture.supplyAsync(leader::tryLock).join());
      leader.unlock();
      assertTrue(CompletableFuture.supplyAsync(leader::tryLock).join());
    } finally {
      redisson.shutdown(0, 5, TimeUnit.SECONDS);
    }
  }
}
