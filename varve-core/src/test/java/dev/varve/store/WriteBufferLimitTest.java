package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WriteBufferLimitTest {
  @Test
  void limited_keyspace_flushes_early_and_others_do_not() {
    try (Store store = Varve.inMemory()) {
      Keyspace limited = store.keyspace("limited");
      Keyspace other = store.keyspace("other");
      limited.limitWriteBuffer(ByteSize.ofBytes(0));
      for (int i = 0; i < 100; i++) {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
        limited.put(key, new byte[1000]);
        other.put(key, new byte[1000]);
      }
      awaitFlush(limited);
      assertEquals(0, other.stats().fileBytes());
    }
  }

  @Test
  @Tag("slow")
  void limited_keyspace_flushes_after_many_overwrites() {
    try (Store store = Varve.inMemory()) {
      Keyspace limited = store.keyspace("limited");
      limited.limitWriteBuffer(ByteSize.ofBytes(64 << 20));
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < 1000; i++) {
        batch.put(limited, ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[1]);
      }
      for (int i = 0; i < 599; i++) {
        store.write(batch);
      }
      assertEquals(0, limited.stats().fileBytes());
      store.write(batch);
      awaitFlush(limited);
    }
  }

  private static void awaitFlush(Keyspace keyspace) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (keyspace.stats().fileBytes() == 0) {
      assertTrue(System.nanoTime() < deadline, "the memtable was never flushed");
      LockSupport.parkNanos(1_000_000);
    }
  }
}
