package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import dev.varve.server.writepath.Vitals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A server notices a dead thread, and closes without it.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LostThreadTest {
  /// Throws an error where the shard's thread does not catch it.
  private record Failing(Committer local, AtomicBoolean armed) implements Committer {
    @Override
    public long term() {
      return 0;
    }

    @Override
    public CompletableFuture<?> commit(long term, WriteBatch batch) {
      if (armed.get()) {
        throw new InternalError("injected");
      }
      return local.commit(term, batch);
    }

    @Override
    public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
      return local.readBarrier(term, plainKeyspaces);
    }

    @Override
    public boolean appliesImmediately() {
      return true;
    }
  }

  @Test
  @Tag("slow")
  void dead_shard_fails_the_server_and_its_callers() {
    AtomicBoolean armed = new AtomicBoolean();
    try (Store store = Varve.inMemory();
        VarveServer server =
            VarveServer.start(
                store,
                TestServer.config("pg-port=0"),
                new Failing(new LocalCommitter(store), armed));
        TestClient client = new TestClient(server.port())) {
      client.expect("SET k 1", "OK");
      assertFalse(server.hasFailed());
      armed.set(true);
      client.send("SET k 2");
      TestServer.await(server::hasFailed);
      assertTrue(server.failure().orElseThrow().startsWith("the thread varve-shard has died"));
      assertTrue(server.redis().shard.call(() -> true).isCompletedExceptionally());
    }
  }

  @Test
  @Tag("slow")
  void closing_does_not_wait_for_a_step_that_never_ends() {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    try (TestServer server = new TestServer()) {
      server.service().sql().workers().execute(release::join);
      server.service().vitals().watch("varve-test", () -> true);
      server.server.close();
      assertFalse(server.server.isRunning());
    } finally {
      release.complete(true);
    }
  }

  @Test
  void threads_and_periodic_tasks_are_watched() throws InterruptedException {
    Vitals vitals = new Vitals();
    AtomicBoolean stopping = new AtomicBoolean();
    Thread loop =
        vitals
            .watching(Thread.ofPlatform().name("loop").factory(), stopping::get)
            .newThread(() -> {});
    assertNull(vitals.loss());
    loop.start();
    loop.join();
    assertEquals("the thread loop has died", vitals.loss());
    stopping.set(true);
    vitals.watch("timer", CompletableFuture.failedFuture(new OutOfMemoryError("injected")));
    assertEquals("the periodic task of timer has died", vitals.loss());
  }
}
