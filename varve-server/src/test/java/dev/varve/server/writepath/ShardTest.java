package dev.varve.server.writepath;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.tuning.Tuning;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the write path with a committer that applies batches late, as a replicated log does.
@Timeout(120)
final class ShardTest {
  private static final byte[] KEY = {1};

  private final Store store = Varve.inMemory();
  private final DelayedCommitter committer = new DelayedCommitter();
  private final Shard shard = new Shard(store, committer, 0, 1 << 20, Tuning.STANDARD);
  private final Table table = shard.view().table("test", KeyspaceOptions.of(EngineKind.RBTREE));

  private record Proposal(WriteBatch batch, CompletableFuture<Boolean> done) {}

  private static final class DelayedCommitter implements Committer {
    final BlockingQueue<Proposal> proposals = new LinkedBlockingQueue<>();
    volatile boolean rejects;
    volatile long term;

    @Override
    public long term() {
      return term;
    }

    @Override
    public CompletableFuture<?> commit(long evaluatedIn, WriteBatch batch) {
      if (rejects) {
        throw new LimitException("rejected");
      }
      Proposal proposal = new Proposal(batch, new CompletableFuture<>());
      proposals.add(proposal);
      return proposal.done;
    }

    @Override
    public CompletableFuture<?> readBarrier(long evaluatedIn, boolean plainKeyspaces) {
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean appliesImmediately() {
      return false;
    }
  }

  private void apply(Proposal proposal) {
    store.write(proposal.batch);
    proposal.done.complete(true);
  }

  @AfterEach
  void close() {
    shard.close();
    store.close();
  }

  @Test
  @Tag("slow")
  void view_matches_a_sorted_map_across_rollbacks_rejections_and_late_applies() {
    Random random = new Random(1);
    TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    for (int batch = 0; batch < 1500; batch++) {
      TreeMap<byte[], byte[]> beforeBatch = new TreeMap<>(model);
      for (int command = 0; command < 4; command++) {
        TreeMap<byte[], byte[]> beforeCommand = new TreeMap<>(model);
        int savepoint = shard.view().savepoint();
        for (int i = 0; i < 8; i++) {
          step(random, model);
        }
        if (random.nextInt(5) == 0) {
          shard.view().rollback(savepoint);
          model = beforeCommand;
        }
      }
      committer.rejects = random.nextInt(10) == 0;
      shard.submit();
      model = committer.rejects ? beforeBatch : model;
      while (committer.proposals.size() > random.nextInt(3)) {
        apply(committer.proposals.remove());
      }
    }
  }

  @Test
  void work_that_nobody_waits_for_is_committed_without_another_command() throws Exception {
    shard.start();
    CompletableFuture<Boolean> committed = new CompletableFuture<>();
    shard.execute(() -> {
      table.put(KEY, KEY);
      shard.afterLateCommit(failure -> committed.complete(failure == null));
    });
    Proposal proposal = committer.proposals.take();
    assertFalse(committed.isDone());
    apply(proposal);
    assertTrue(committed.get());
  }

  @Test
  void thread_that_ends_a_round_syncs_its_batch(@TempDir Path directory) {
    try (Store durable = Varve.open(directory);
        Shard local =
            new Shard(durable, new LocalCommitter(durable), 0, 1 << 20, Tuning.STANDARD)) {
      Table written = local.view().table("test", KeyspaceOptions.of(EngineKind.RBTREE));
      local.start();
      // The evaluator's thread submits whatever is open when it first runs.
      local.call(() -> true).join();
      List<Thread> completers = new CopyOnWriteArrayList<>();
      while (!completers.contains(Thread.currentThread())) {
        long syncs = durable.stats().log().syncs();
        CompletableFuture<Long> syncsAtReply = new CompletableFuture<>();
        boolean ran =
            local.tryRun(() -> {
              written.put(KEY, KEY);
              local.afterCommit(_ -> {
                completers.add(Thread.currentThread());
                syncsAtReply.complete(durable.stats().log().syncs());
              });
            });
        local.endRound(() -> local.execute(() -> {}));
        assertTrue(!ran || syncsAtReply.join() > syncs);
      }
    }
  }

  @Test
  void a_waiting_client_ends_the_lingering_of_a_batch() {
    table.put(KEY, KEY);
    shard.afterLateCommit(_ -> {});
    assertTrue(shard.isUnhurried());
    shard.afterCommit(_ -> {});
    assertTrue(shard.submitIfDue(() -> {}, null));
    assertFalse(shard.isUnhurried());
    apply(committer.proposals.remove());
  }

  private void step(Random random, Map<byte[], byte[]> model) {
    byte[] key = {(byte) (100 + random.nextInt(60))};
    byte[] other = {(byte) (100 + random.nextInt(60))};
    KeyRange range =
        List.of(KeyRange.of(key, other), KeyRange.atLeast(key), KeyRange.atMost(key))
            .get(random.nextInt(3));
    int choice = random.nextInt(150);
    if (choice == 0) {
      table.deleteRange(range);
      model.keySet().removeIf(range::contains);
    } else if (choice < 45) {
      byte[] value = new byte[random.nextInt(4) * random.nextInt(900)];
      Arrays.fill(value, (byte) random.nextInt());
      table.put(key, value);
      model.put(key, value);
    } else if (choice < 60) {
      table.delete(key);
      model.remove(key);
    } else if (choice < 130) {
      assertArrayEquals(model.get(key), table.get(key));
    } else {
      compareScan(random, model, range);
    }
  }

  private void compareScan(Random random, Map<byte[], byte[]> model, KeyRange range) {
    boolean reverse = random.nextBoolean();
    List<byte[]> keys = model.keySet().stream().filter(range::contains).toList();
    try (Scan scan = table.scan(range, reverse)) {
      for (byte[] key : reverse ? keys.reversed() : keys) {
        assertTrue(scan.next());
        assertArrayEquals(key, scan.key());
        assertArrayEquals(model.get(key), scan.value());
        if (random.nextInt(30) == 0) {
          table.delete(key);
          model.remove(key);
        }
      }
      assertFalse(scan.next());
    }
  }

  @Test
  void read_of_a_pending_write_is_withheld_until_the_write_commits() throws Exception {
    shard.start();
    CompletableFuture<Boolean> write = write();
    Proposal proposal = committer.proposals.take();
    CompletableFuture<Boolean> read = submittedRead();
    boolean early = write.isDone() || read.isDone();
    apply(proposal);
    assertFalse(early);
    assertTrue(read.get());
  }

  @Test
  void failed_commit_fails_dependent_reads_and_drops_its_writes() throws Exception {
    shard.start();
    CompletableFuture<Boolean> write = write();
    Proposal proposal = committer.proposals.take();
    CompletableFuture<Boolean> read = submittedRead();
    proposal.done.completeExceptionally(new IllegalStateException("stepped down"));
    assertThrows(ExecutionException.class, write::get);
    assertThrows(ExecutionException.class, read::get);
    assertFalse(submittedRead().get());
  }

  @Test
  void new_term_drops_cached_reads() throws Exception {
    shard.start();
    assertFalse(submittedRead().get());
    store.layerKeyspace("redis", "test", KeyspaceOptions.of(EngineKind.RBTREE)).put(KEY, KEY);
    committer.term = 1;
    assertTrue(submittedRead().get());
  }

  @Test
  void writes_of_one_key_in_a_batch_are_coalesced() throws Exception {
    for (int i = 0; i < 100; i++) {
      var _ = write();
    }
    shard.start();
    Proposal proposal = committer.proposals.take();
    apply(proposal);
    assertEquals(1, proposal.batch.size());
  }

  private CompletableFuture<Boolean> write() {
    return shard.call(() -> {
      table.put(KEY, KEY);
      return true;
    });
  }

  private CompletableFuture<Boolean> submittedRead() {
    CompletableFuture<Boolean> read = shard.call(() -> table.get(KEY) != null);
    CompletableFuture.runAsync(shard::submit, shard).join();
    return read;
  }

  @Test
  void a_long_task_of_one_shard_delays_the_node_but_no_other_shard() throws Exception {
    try (Store second = Varve.inMemory()) {
      Shard sibling = shard.sibling(second, new DelayedCommitter(), 0, 1 << 20);
      shard.start();
      CompletableFuture<Boolean> running = new CompletableFuture<>();
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      CompletableFuture<Boolean> ofNode = new CompletableFuture<>();
      assertTrue(
          sibling.executeAlone(() ->
              sibling.runAlone(
                  () -> {
                    running.complete(sibling.ownsAll());
                    released.join();
                  },
                  true)));
      try {
        assertFalse(running.get());
        shard.execute(() -> ofNode.complete(released.isDone()));
        assertTrue(shard.runAlone(() -> table.put(KEY, KEY), true));
        shard.endRound(() -> {});
        apply(committer.proposals.take());
        assertFalse(sibling.runAlone(() -> {}, false));
      } finally {
        released.complete(true);
      }
      assertTrue(ofNode.get());
      shard.close();
      assertFalse(sibling.runAlone(() -> {}, true));
    }
  }

  @Test
  void tasks_of_the_node_exclude_those_of_every_shard() {
    try (Store second = Varve.inMemory()) {
      List<Shard> both = List.of(shard, shard.sibling(second, new DelayedCommitter(), 0, 1 << 20));
      shard.start();
      int[] counts = new int[2];
      IntConsumer increment =
          index -> {
            int before = counts[index];
            LockSupport.parkNanos(1);
            counts[index] = before + 1;
          };
      try (ExecutorService threads = Executors.newCachedThreadPool()) {
        for (int index : List.of(0, 1)) {
          threads.execute(() -> {
            for (int i = 0; i < 200; i++) {
              both.get(index).runAlone(() -> increment.accept(index), true);
              Runnable other = () -> increment.accept(1 - index);
              if (!shard.tryRun(other)) {
                shard.execute(other);
              }
            }
          });
        }
      }
      shard.close();
      assertArrayEquals(new int[] {400, 400}, counts);
    }
  }
}
