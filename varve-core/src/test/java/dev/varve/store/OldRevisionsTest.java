package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.testing.Samples;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// An in-memory keyspace keeps the revisions that snapshots can read, and few others.
@ParameterizedClass
@EnumSource(
    value = EngineKind.class,
    names = {"ARRAY", "HASH", "RBTREE"})
final class OldRevisionsTest {
  private final Store store =
      Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16)));
  private final Keyspace keyspace;

  OldRevisionsTest(EngineKind engine) {
    keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private void assertMemoryBelow(long bytes) {
    assertTrue(keyspace.stats().memoryBytes() < bytes, () -> keyspace.stats().toString());
  }

  @Test
  void a_large_value_can_be_replaced_often() {
    for (int i = 0; i < 24; i++) {
      keyspace.put(key(1), new byte[1_000_000]);
      assertMemoryBelow(4_500_000);
    }
  }

  @Test
  void a_large_write_gets_the_memory_of_what_was_just_deleted() {
    for (int i = 0; i < 14; i++) {
      keyspace.put(key(i), new byte[1_000_000]);
    }
    keyspace.deleteRange(KeyRange.all());
    keyspace.put(key(1), new byte[4_000_000]);
    assertMemoryBelow(4_500_000);
  }

  @Test
  void an_old_snapshot_keeps_one_revision_of_a_key_that_changes_often() {
    keyspace.put(key(1), key(7));
    try (Snapshot old = store.snapshot()) {
      for (int i = 0; i < 5000; i++) {
        keyspace.put(key(1), new byte[1000]);
      }
      assertMemoryBelow(1 << 20);
      assertArrayEquals(key(7), keyspace.at(old).get(key(1)));
    }
  }

  @Test
  void an_old_snapshot_does_not_keep_what_only_later_ones_could_read() {
    try (Snapshot old = store.snapshot()) {
      for (int i = 0; i < 5000; i++) {
        keyspace.put(key(i), new byte[1000]);
        try (Snapshot _ = store.snapshot()) {
          keyspace.delete(key(i));
          keyspace.put(key(-1), key(i));
        }
      }
      assertMemoryBelow(1 << 20);
      assertEquals(0, keyspace.at(old).count());
    }
  }

  @Test
  void snapshots_of_any_age_read_their_own_state() {
    Random random = new Random(Samples.seed());
    byte[][] values = new byte[300][];
    Snapshot[] snapshots = new Snapshot[12];
    byte[][][] expected = new byte[snapshots.length][][];
    for (int round = 0; round < 600; round++) {
      // Each slot keeps its snapshot twice as long as the one before.
      int slot = Integer.numberOfTrailingZeros(random.nextInt(1, 1 << snapshots.length));
      checkAndClose(snapshots[slot], expected[slot]);
      snapshots[slot] = store.snapshot();
      expected[slot] = values.clone();
      for (int change = random.nextInt(40); change > 0; change--) {
        int number = random.nextInt(1 + random.nextInt(values.length));
        if (random.nextInt(3) == 0) {
          values[number] = null;
          keyspace.delete(key(number));
        } else {
          values[number] = Arrays.copyOf(key(random.nextInt()), 4 + random.nextInt(1000));
          keyspace.put(key(number), values[number]);
        }
      }
    }
    for (int slot = 0; slot < snapshots.length; slot++) {
      checkAndClose(snapshots[slot], expected[slot]);
    }
    checkAndClose(store.snapshot(), values);
  }

  private void checkAndClose(Snapshot snapshot, byte[][] expected) {
    if (snapshot != null) {
      for (int number = 0; number < expected.length; number++) {
        assertArrayEquals(expected[number], keyspace.at(snapshot).get(key(number)));
      }
      assertEquals(
          Arrays.stream(expected).filter(Objects::nonNull).count(), keyspace.at(snapshot).count());
      snapshot.close();
    }
  }
}
