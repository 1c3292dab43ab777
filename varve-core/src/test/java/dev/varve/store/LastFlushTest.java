package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a store writes to files when it closes, so that it is open again soon.
@ExtendWith(StoreGuard.class)
final class LastFlushTest {
  private static final int VALUE_BYTES = 10_000;

  /** Enough for a flush. */
  private static final int MANY = 600;

  private static byte[] key(int i) {
    return ("key " + i).getBytes(StandardCharsets.US_ASCII);
  }

  private static Store open(FileSystem fs) {
    StoreOptions options =
        StoreOptions.defaults()
            .withDurability(Durability.NONE)
            .withMemory(ByteSize.ofMebibytes(256));
    return StoreFixture.openInline(fs, options, new InlineBackground());
  }

  private static void fill(Store store, EngineKind engine, int entries) {
    Keyspace keyspace = store.keyspace("of " + engine, KeyspaceOptions.of(engine));
    for (int i = 0; i < entries; i++) {
      byte[] value = new byte[VALUE_BYTES];
      value[0] = (byte) i;
      keyspace.put(key(i), value);
    }
  }

  private static void requireFilled(Store store, EngineKind engine, int entries) {
    Keyspace keyspace = store.keyspace("of " + engine);
    assertEquals(entries, keyspace.count());
    for (int i = 0; i < entries; i++) {
      byte[] value = keyspace.get(key(i));
      assertNotNull(value);
      assertEquals((byte) i, value[0]);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void after_a_close_there_is_no_long_log_to_read(EngineKind engine) throws Exception {
    MemoryFileSystem fs = StoreFixture.memory();
    try (Store store = open(fs)) {
      fill(store, engine, MANY);
    }
    try (Store store = open(fs)) {
      RecoveryReport recovery = store.recovery();
      assertEquals(0, recovery.commits());
      assertTrue(recovery.logBytes() < 10_000, recovery::toString);
      requireFilled(store, engine, MANY);
    }
    List<String> before = fs.list(StoreFixture.DIRECTORY);
    try (Store store = open(fs)) {
      requireFilled(store, engine, MANY);
    }
    assertEquals(before, fs.list(StoreFixture.DIRECTORY), "whoever only reads writes nothing");
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM", "RBTREE"})
  void behind_a_flush_no_long_segment_is_left(EngineKind engine) throws Exception {
    MemoryFileSystem fs = StoreFixture.memory();
    try (Store store = open(fs)) {
      fill(store, engine, MANY);
      store.flush();
    }
    try (Store store = open(fs)) {
      assertEquals(0, store.recovery().commits());
      assertTrue(store.recovery().logBytes() < 10_000, () -> store.recovery().toString());
      requireFilled(store, engine, MANY);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void one_change_in_memory_does_not_keep_the_log_of_a_flushed_load(EngineKind engine) {
    MemoryFileSystem fs = StoreFixture.memory();
    StoreOptions small =
        StoreOptions.defaults().withDurability(Durability.NONE).withMemory(ByteSize.ofMebibytes(8));
    try (Store store = StoreFixture.openInline(fs, small, new InlineBackground())) {
      fill(store, EngineKind.RBTREE, 1);
      fill(store, engine, MANY);
    }
    try (Store store = open(fs)) {
      assertTrue(store.recovery().logBytes() < 10_000, store.recovery()::toString);
      requireFilled(store, EngineKind.RBTREE, 1);
      requireFilled(store, engine, MANY);
    }
  }

  @Test
  void what_is_read_soon_or_would_have_much_written_beside_stays_in_the_log() {
    MemoryFileSystem few = StoreFixture.memory();
    try (Store store = open(few)) {
      fill(store, EngineKind.LSM, 100);
    }
    MemoryFileSystem beside = StoreFixture.memory();
    try (Store store = open(beside)) {
      fill(store, EngineKind.LSM, MANY);
      fill(store, EngineKind.RBTREE, 2 * MANY);
    }
    try (Store one = open(few);
        Store other = open(beside)) {
      assertEquals(101, one.recovery().commits());
      assertEquals(2 + 3 * MANY, other.recovery().commits());
      requireFilled(other, EngineKind.LSM, MANY);
      requireFilled(other, EngineKind.RBTREE, 2 * MANY);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void a_full_device_keeps_no_store_from_closing(EngineKind engine) {
    MemoryFileSystem memory = StoreFixture.memory();
    FaultFileSystem fs = new FaultFileSystem(memory);
    try (Store store = open(fs)) {
      fill(store, engine, MANY);
      FaultRule.Condition files = FaultRule.path(".*(sst|heap|map|manifest).*");
      fs.with(
          FaultRule.when(FaultRule.changes().and(files))
              .then(new Fault.Refused(Fault.Errno.ENOSPC)));
    }
    try (Store store = open(memory)) {
      assertEquals(MANY + 1, store.recovery().commits());
      requireFilled(store, engine, MANY);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void a_power_cut_at_any_step_of_it_loses_nothing(EngineKind engine) {
    int entries = 430;
    MemoryFileSystem memory = StoreFixture.memory();
    int[] steps = {-1};
    FaultFileSystem fs =
        new FaultFileSystem(
            memory,
            _ -> {
              if (steps[0] >= 0) {
                CrashImage cut = new CrashImage(steps[0]++, CrashImage.Mode.SYNCED_ONLY);
                try (Store after = open(memory.crash(cut))) {
                  requireFilled(after, engine, entries);
                }
              }
            });
    try (Store store = open(fs)) {
      fill(store, engine, entries);
      store.sync();
      steps[0] = 0;
    }
    assertTrue(steps[0] > 20, steps[0] + " steps");
  }
}
