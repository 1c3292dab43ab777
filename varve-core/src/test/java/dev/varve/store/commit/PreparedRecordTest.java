package dev.varve.store.commit;

import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.base.Expect;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Store;
import dev.varve.store.OpenStore;
import dev.varve.store.StoreFixture;
import dev.varve.store.TransactionFixture;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.OwnKeyspaces;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The record of a prepared transaction, whole and damaged.
@ExtendWith(StoreGuard.class)
final class PreparedRecordTest {
  private final MemoryFileSystem fs = new MemoryFileSystem();

  private static PreparedRecord record() {
    MutationWriter writes = new MutationWriter(100);
    writes.put(3, b("key"), b("value"));
    writes.deleteRange(3, KeyRange.lessThan(b("k")));
    MutationWriter dependencies = new MutationWriter(100);
    dependencies.delete(4, b("read"));
    return PreparedRecord.of(1_700_000_000_000L, writes, dependencies);
  }

  @Test
  void it_is_read_as_it_was_written() {
    PreparedRecord record = record();
    PreparedRecord read = PreparedRecord.decode(record.bytes());
    assertEquals(record, read);
    assertNotNull(read);
    assertEquals(1_700_000_000_000L, read.preparedMillis());
    assertTrue(read.writes().next() && read.held().next());
  }

  @Test
  void whatever_the_bytes_they_are_a_record_or_none() {
    byte[] whole = record().bytes();
    int none = 0;
    for (int at = 0; at < whole.length; at++) {
      byte[] cut = Arrays.copyOf(whole, at);
      none += PreparedRecord.decode(cut) == null ? 1 : 0;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] flipped = whole.clone();
        flipped[at] ^= (byte) (1 << bit);
        none += PreparedRecord.decode(flipped) == null ? 1 : 0;
      }
    }
    assertTrue(none > whole.length, none + " of " + whole.length);
    assertNull(PreparedRecord.decode(new byte[0]));
  }

  @Test
  void a_store_whose_prepared_transaction_makes_no_sense_is_not_opened() {
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options())) {
      store.begin(Isolation.SNAPSHOT).put(store.keyspace("k"), b("a"), b("a")).prepare("one");
      StoreCore core = ((OpenStore) store).core();
      KeyspaceState own = core.keyspaceTable().find(OwnKeyspaces.PREPARED);
      assertNotNull(own);
      MutationWriter writer = new MutationWriter(100);
      writer.put(own.id(), new byte[] {1, 'x'}, new byte[] {1, 2, 3});
      core.pipeline().lockAll();
      long _ = core.pipeline().commit(0, writer, Durability.NONE, false);
      core.pipeline().unlockAll();
    }
    var _ =
        Expect.failure(
            CorruptionException.class,
            () -> StoreFixture.openThreaded(fs, TransactionFixture.options()),
            "prepared transaction");
  }
}
