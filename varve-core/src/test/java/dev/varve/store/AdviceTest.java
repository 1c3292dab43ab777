package dev.varve.store;

import static dev.varve.store.TransactionFixture.n;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.StoreGuard;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Advice;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.store.state.KeyspaceState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What an open store counts for its advice; `AdvisorTest` has what comes of it.
@ExtendWith(StoreGuard.class)
final class AdviceTest {
  private static final int READS = 20_000;

  private final MemoryFileSystem fs = new MemoryFileSystem();

  @Test
  void calls_that_need_an_order_are_counted_until_the_engine_has_one() {
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options())) {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(EngineKind.HASH));
      keyspace.put(n(1), n(1));
      assertEquals(List.of(), store.advice());
      assertThrows(UsageException.class, keyspace::first);
      assertThrows(UsageException.class, keyspace::popFirst);
      Advice advice = store.advice().getFirst();
      assertEquals(EngineKind.RBTREE, advice.engine());
      assertEquals(
          new Advice.Figure("refused calls", 2, Advice.Unit.COUNT), advice.figures().get(0));
      store.switchEngine(keyspace, EngineKind.RBTREE);
      assertEquals(List.of(), store.advice());
    }
  }

  @Test
  void writes_and_reads_of_an_engine_with_files_are_counted_and_a_copy_is_no_use() {
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options())) {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(EngineKind.HASH));
      for (int i = 0; i < 3_000; i++) {
        keyspace.put(n(i), n(i));
      }
      store.switchEngine(keyspace, EngineKind.LSM);
      KeyspaceState state = ((StoreKeyspace) keyspace).keyspace();
      assertEquals(0, state.writes());
      keyspace.put(n(1), n(1));
      keyspace.delete(n(2));
      assertEquals(2, state.writes());
      assertEquals(List.of(), store.advice());
      for (int i = 0; i < READS; i++) {
        byte[] _ = keyspace.get(n(i % 100 + 10));
      }
      Advice advice = store.advice().getFirst();
      assertEquals(EngineKind.RBTREE, advice.engine());
      assertEquals("things", advice.keyspace());
    }
  }
}
