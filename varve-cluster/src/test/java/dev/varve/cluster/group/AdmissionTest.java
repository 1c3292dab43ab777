package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A tree of 6 MB against limits that are scaled to it.
final class AdmissionTest {
  private static final int ENTRIES = 60_000;

  private Store store;
  private Keyspace tree;

  @BeforeEach
  void fill(@TempDir Path directory) {
    store = Varve.open(directory);
    tree = store.layerKeyspace("sql", "btree", KeyspaceOptions.of(EngineKind.BTREE));
    store.write(puts(tree, 0, 1, ENTRIES), Durability.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static WriteBatch puts(Keyspace keyspace, long first, long step, int count) {
    WriteBatch batch = new WriteBatch();
    LongStream.range(0, count)
        .forEach(i -> batch.put(keyspace, Codecs.LONG.encode(first + i * step), new byte[92]));
    return batch;
  }

  @Test
  void a_small_batch_that_changes_too_many_leaves_is_rejected() {
    Admission admission = new Admission(4 << 20);
    WriteBatch deletes = new WriteBatch();
    LongStream.range(0, 1000).forEach(i -> deletes.delete(tree, Codecs.LONG.encode(i * 60)));
    for (WriteBatch scattered : List.of(puts(tree, 0, 60, 1000), deletes)) {
      LimitException e =
          assertThrows(LimitException.class, () -> admission.check(scattered, store));
      assertTrue(e.getMessage().contains("B+Tree leaves"), e.getMessage());
    }

    Keyspace lsm = store.keyspace("other", KeyspaceOptions.of(EngineKind.LSM));
    assertDoesNotThrow(() -> admission.check(puts(tree, 500, 1, 2000), store));
    assertDoesNotThrow(() -> admission.check(puts(tree, ENTRIES, 60, 2000), store));
    assertDoesNotThrow(() -> admission.check(puts(tree, 0, 600, 100), store));
    assertDoesNotThrow(() -> admission.check(puts(lsm, 0, 60, 2000), store));
  }

  @Test
  void batches_share_a_log_entry_only_if_it_fits_as_a_whole() {
    Admission admission = new Admission(4 << 20);
    Deque<Proposer.Round> rounds = new ArrayDeque<>();
    Proposer proposer =
        new Proposer(
            new Proposer.Consensus() {
              @Override
              public void append(long raftTerm, Proposer.Round round) {
                rounds.add(round);
              }

              @Override
              public void confirm(long raftTerm, Consumer<Boolean> result) {}
            },
            () -> null,
            batch -> admission.check(batch, store),
            Duration.ZERO);
    proposer.leaderStarted(2);
    proposer.apply(rounds.remove(), 1, () -> {});
    for (int i = 0; i < 1000; i++) {
      var _ = proposer.commit(proposer.term(), puts(tree, i * 60L, 1, 1));
    }

    List<Integer> sizes = new ArrayList<>();
    while (!rounds.isEmpty()) {
      WriteBatch entry = new WriteBatch();
      for (Change change : rounds.element().changes) {
        entry.put(tree, ((Change.Put) change).key(), ((Change.Put) change).value());
      }
      assertDoesNotThrow(() -> admission.check(entry, store));
      sizes.add(entry.size());
      proposer.apply(rounds.remove(), 1, () -> {});
    }
    assertEquals(1000, sizes.stream().mapToInt(size -> size).sum());
    assertTrue(sizes.size() < 20, sizes::toString);
  }

  @Test
  void small_commits_are_rejected_soon_after_the_inner_nodes_fill_their_share() {
    long share = tree.stats().btree().tree().innerBytes();
    Admission admission = new Admission(4 * share);
    assertDoesNotThrow(() -> admission.check(puts(tree, ENTRIES, 1, 1), store));
    assertFalse(admission.areTreesFull(store));
    store.write(puts(tree, ENTRIES, 1, ENTRIES));
    assertTrue(admission.areTreesFull(store));
    LimitException e =
        assertThrows(
            LimitException.class,
            () ->
                LongStream.range(0, 256)
                    .forEach(i -> admission.check(puts(tree, -1, 1, 1), store)));
    assertTrue(e.getMessage().contains("inner nodes"), e.getMessage());
    assertThrows(LimitException.class, () -> admission.check(puts(tree, -1, 1, 1), store));
  }

  @Test
  void long_values_count_toward_the_share_of_the_inner_nodes() {
    IntStream.range(0, 100).forEach(i -> tree.put(new byte[] {(byte) i}, new byte[9000]));
    store.flush();
    Admission admission = new Admission(4 * (tree.stats().btree().tree().innerBytes() + 1000));
    LimitException e =
        assertThrows(LimitException.class, () -> admission.check(puts(tree, -1, 1, 1), store));
    assertTrue(e.getMessage().contains("long values"), e.getMessage());
  }

  @Test
  void trees_whose_inner_nodes_fill_their_share_can_only_shrink() {
    Admission admission = new Admission(2 * tree.stats().btree().tree().innerBytes());
    assertThrows(LimitException.class, () -> admission.check(puts(tree, 0, 1, 1), store));

    // SQL updates a row count with each deletion.
    Keyspace counts = store.keyspace("counts", KeyspaceOptions.of(EngineKind.LSM));
    WriteBatch deletion = puts(counts, 0, 1, 1).delete(tree, Codecs.LONG.encode(1L));
    assertDoesNotThrow(() -> admission.check(deletion, store));
  }
}
