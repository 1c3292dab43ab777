package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.closure.InternalClosure;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RaftPoolsTest {
  private static final String GROUP = "busy";

  @Test
  void a_thread_does_not_keep_the_buffers_of_its_appends() {
    RaftPools.register(GROUP);
    ByteBufferCollector used = ByteBufferCollector.allocateByRecyclers(1 << 20);
    used.recycle();
    assertNotSame(used, ByteBufferCollector.allocateByRecyclers(10));
  }

  @ParameterizedTest
  @ValueSource(strings = {"group", "internal", "rpc", "closure"})
  @SuppressWarnings("deprecation") // JRaft still calls it.
  void a_busy_pool_loses_no_task_and_stays_bounded(String pool) throws InterruptedException {
    RaftPools.register(GROUP);
    int threadsMax = 16 + Math.max(100, 5 * Utils.cpus());
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    CountDownLatch done = new CountDownLatch(3 * threadsMax);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Runnable task =
        () -> {
          threads.add(Thread.currentThread());
          release.join();
          done.countDown();
        };
    try {
      for (int i = 0; i < 3 * threadsMax; i++) {
        var _ =
            switch (pool) {
              case "group" -> ThreadPoolsFactory.runInThread(GROUP, task);
              case "internal" ->
                  ThreadPoolsFactory.runClosureInThread(GROUP, (InternalClosure) _ -> task.run());
              case "rpc" -> RpcUtils.runInThread(task);
              default -> Utils.runInThread(task);
            };
      }
    } finally {
      release.complete(true);
    }
    assertTrue(done.await(3, TimeUnit.MINUTES));
    assertTrue(threads.size() <= threadsMax, () -> threads.size() + " threads");
  }
}
