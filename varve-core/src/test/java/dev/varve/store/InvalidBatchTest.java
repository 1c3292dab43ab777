package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Limits;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A batch whose encoding was modified is validated before it reaches the log.
class InvalidBatchTest {
  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void invalid_batch_is_rejected_and_the_store_reopens(EngineKind engine) {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options())) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int id = keyspace.id();
      store.createSnapshot("creates internal keyspaces");
      List<Consumer<MutationWriter>> faults =
          List.of(
              w -> w.put(999, b("a"), b("a")),
              w -> w.delete(-1, b("a")),
              w -> w.put(id + 2, b("a"), b("a")),
              w -> w.put(id, new byte[0], b("a")),
              w -> w.delete(id, new byte[Limits.KEY_BYTES_MAX + 1]),
              w -> w.deleteRange(id, KeyRange.of(b("z"), b("a"))),
              w -> w.createKeyspace(id, "k", keyspace.options()),
              w -> w.dropKeyspace(id),
              w -> w.ingest(id, List.of()),
              w -> w.array()[MutationWriter.HEADROOM_BYTES] = 99);
      for (Consumer<MutationWriter> fault : faults) {
        WriteBatch batch = new WriteBatch().put(keyspace, b("rejected"), b("1"));
        fault.accept(MutationWriter.of(batch));
        assertThrows(UsageException.class, () -> store.write(batch));
        assertThrows(UsageException.class, () -> store.writeAsync(batch));
      }
      WriteBatch valid = new WriteBatch();
      MutationWriter.of(valid).put(id, b("kept"), b("1"));
      store.write(valid);
    }
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options())) {
      assertEquals(
          List.of(new Entry(b("kept"), b("1"))), store.keyspace("k").entries(KeyRange.all(), 9));
    }
  }
}
