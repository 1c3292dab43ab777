package dev.varve.sql.storage.commit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.UnsyncedCommits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitterTest {
  private static final byte[] KEY = {1};

  private final Store store = Varve.inMemory();
  private final Keyspace keyspace = store.keyspace("rows");
  private final List<String> steps = new ArrayList<>();
  private final Committer committer =
      new Committer(() -> store, new UnsyncedCommits(Tuning.STANDARD), _ -> steps.add("batch"));

  private record Plain(WriteBatch batch, List<Contributor> contributors) implements Commit {}

  /// Records its steps, and fails in the one that it is given.
  private class Part implements Contributor {
    private final String name;
    private final String failing;

    Part(String name, String failing) {
      this.name = name;
      this.failing = failing;
    }

    private void step(String step) {
      assertTrue(committer.isSerial());
      steps.add(name + " " + step + (keyspace.contains(KEY) ? "*" : ""));
      if (step.equals(failing)) {
        throw new IllegalStateException(step);
      }
    }

    @Override
    public void validate() {
      step("validate");
    }

    @Override
    public void contribute(WriteBatch batch, long number) {
      batch.put(keyspace, KEY, new byte[] {(byte) number});
      step("contribute");
    }

    @Override
    public void complete(WriteBatch batch, long number) {
      step("complete");
    }

    @Override
    public void storing(long number) {
      step("storing");
    }

    @Override
    public void applied() {
      step("applied");
    }

    @Override
    public void ended() {
      step("ended");
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void commit(Contributor... parts) {
    committer.commit(new Plain(new WriteBatch(), List.of(parts))).join();
  }

  /// A star marks the steps at which the batch is visible.
  @Test
  void all_parts_take_each_step_before_the_next() {
    commit(new Part("a", ""), new Part("b", ""));
    assertEquals(
        "a validate, b validate, a contribute, b contribute, a complete, b complete, batch,"
            + " a storing, b storing, a applied*, b applied*, a ended*, b ended*",
        String.join(", ", steps));
    assertEquals(1, committer.visible());
    assertFalse(committer.isSerial());
  }

  @ParameterizedTest
  @ValueSource(strings = {"validate", "contribute", "complete", "storing"})
  void a_rejected_commit_writes_nothing_and_takes_no_number(String step) {
    assertThrows(IllegalStateException.class, () -> commit(new Part("a", ""), new Part("b", step)));
    assertEquals(
        List.of("b " + step, "a ended", "b ended"), steps.subList(steps.size() - 3, steps.size()));
    assertNull(keyspace.get(KEY));
    assertEquals(0, committer.visible());
    commit(new Part("c", ""));
    assertArrayEquals(new byte[] {1}, keyspace.get(KEY));
  }

  @Test
  void concurrent_commits_get_consecutive_numbers() throws InterruptedException {
    List<Long> numbers = new ArrayList<>();
    Contributor counting =
        new Contributor() {
          @Override
          public void contribute(WriteBatch batch, long number) {
            assertEquals(number - 1, committer.visible());
            numbers.add(number);
            batch.put(keyspace, KEY, KEY);
          }
        };
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      threads.add(
          Thread.ofPlatform().start(() -> LongStream.range(0, 100).forEach(_ -> commit(counting))));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(LongStream.rangeClosed(1, 400).boxed().toList(), numbers);
  }

  @Test
  void a_replicated_commit_waits_for_its_round_without_the_lock() throws InterruptedException {
    List<CompletableFuture<Void>> rounds = new ArrayList<>();
    CompletableFuture<Void> bothSubmitted = new CompletableFuture<>();
    CommitTarget replicated =
        new CommitTarget() {
          @Override
          public Store store() {
            return store;
          }

          @Override
          public boolean mayPipeline() {
            return true;
          }

          @Override
          public CompletableFuture<Void> submit(WriteBatch batch) {
            CompletableFuture<Void> round = new CompletableFuture<>();
            rounds.add(round);
            if (rounds.size() == 2) {
              bothSubmitted.complete(null);
            }
            return round;
          }
        };
    Committer leader = new Committer(replicated, new UnsyncedCommits(Tuning.STANDARD), _ -> {});
    Runnable keyed = () -> leader.commit(new Keyed(new WriteBatch(), List.of())).join();
    List<Thread> writers =
        List.of(Thread.ofPlatform().start(keyed), Thread.ofPlatform().start(keyed));
    bothSubmitted.join();
    leader.awaitCurrent();
    assertEquals(0, leader.visible());
    rounds.getFirst().complete(null);
    assertEquals(1, leader.visible());
    rounds.getLast().complete(null);
    for (Thread writer : writers) {
      writer.join();
    }
    assertEquals(2, leader.visible());
  }

  private record Keyed(WriteBatch batch, List<Contributor> contributors) implements Commit {
    @Override
    public boolean followsFromKeys() {
      return true;
    }
  }
}
