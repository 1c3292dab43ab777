package dev.varve.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.btree.BtreeEngine;
import dev.varve.engine.lsm.LsmEngine;
import dev.varve.engine.memory.MemoryEngine;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The work that deleted entries and ranges cause, on every ordered engine. An open snapshot keeps
/// them from being removed.
class DeletedEntriesTest {
  private static final byte[] VALUE = new byte[20];
  private static final int OPERATIONS = 4_000;
  private static final long SKIPS_PER_OPERATION = 64;

  private static EngineFixture fixture(EngineKind kind) {
    return EngineFixture.stepping(
        kind,
        context ->
            switch (kind) {
              case LSM -> LsmEngine.of(context);
              case BTREE -> BtreeEngine.of(context);
              case RBTREE, HASH, ARRAY -> MemoryEngine.of(context);
            },
        new MemoryFileSystem(),
        new MemoryBudget(256 << 20));
  }

  private static byte[] key(int prefix, int number) {
    return ByteBuffer.allocate(5).put((byte) prefix).putInt(number).array();
  }

  private static byte @Nullable [] end(
      EngineFixture f, KeyRange range, boolean first, long sequence) {
    try (EngineCursor cursor = f.engine.cursor(range, sequence)) {
      return (first ? cursor.seekToFirst() : cursor.seekToLast()) ? cursor.key() : null;
    }
  }

  private static void flush(EngineFixture f) throws IOException {
    f.engine.prepareFlush();
    byte[] _ = f.engine.flush(f.visibleThrough(), ProgressListener.NONE);
  }

  private static void assertSkips(EngineFixture f, long most) {
    assertTrue(f.engine.skippedEntries() <= most, f.engine.skippedEntries() + " entries skipped");
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  @Tag("slow")
  void pops_at_both_ends_of_several_prefixes_take_constant_work(EngineKind kind)
      throws IOException {
    EngineFixture f = fixture(kind);
    for (int i = 0; i < 3 * OPERATIONS; i++) {
      f.put(key(i % 3, i / 3), VALUE).commit();
    }
    long snapshot = f.pin();
    for (int i = 0; i < 3 * OPERATIONS; i++) {
      boolean first = i % 3 != 1;
      byte[] expected = key(i % 3, first ? i / 3 : OPERATIONS - 1 - i / 3);
      long sequence = f.pin();
      // A producer commits between each consumer's snapshot and its read.
      f.put(key(9, i), VALUE).commit();
      assertArrayEquals(
          expected, end(f, KeyRange.prefix(new byte[] {expected[0]}), first, sequence));
      f.unpin(sequence);
      f.delete(expected).commit();
      if (i == OPERATIONS) {
        flush(f);
      }
    }
    assertSkips(f, 3 * OPERATIONS * SKIPS_PER_OPERATION);
    assertArrayEquals(key(0, 0), end(f, KeyRange.all(), true, snapshot));
  }

  @Test
  void stack_over_deleted_entries_takes_constant_work() {
    EngineFixture f = fixture(EngineKind.LSM);
    f.put(key(0, 0), VALUE).commit();
    for (int i = 1; i <= OPERATIONS; i++) {
      f.put(key(0, i), VALUE).commit();
      assertArrayEquals(key(0, 0), end(f, KeyRange.all(), false, f.delete(key(0, i)).commit()));
    }
    assertSkips(f, OPERATIONS * SKIPS_PER_OPERATION);
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  void trimming_a_prefix_takes_constant_work_and_memory(EngineKind kind) throws IOException {
    EngineFixture f = fixture(kind);
    for (int i = 0; i <= 4 * OPERATIONS; i++) {
      f.put(key(0, i), VALUE).commit();
    }
    long snapshot = f.pin();
    long memory = f.budget.used();
    for (int i = 1; i <= OPERATIONS; i++) {
      long sequence = f.deleteRange(KeyRange.lessThan(key(0, 4 * i))).commit();
      assertArrayEquals(key(0, 4 * i), end(f, KeyRange.all(), true, sequence));
    }
    assertSkips(f, 2 * OPERATIONS * SKIPS_PER_OPERATION);
    assertTrue(f.budget.used() - memory < 2048L * OPERATIONS, f.budget.used() - memory + " bytes");
    flush(f);
    assertTrue(f.engine.stats().fileBytes() < 4 << 20);
    assertArrayEquals(key(0, 0), end(f, KeyRange.all(), true, snapshot));
  }

  @ParameterizedTest
  @ValueSource(strings = {"disjoint", "growing", "shrinking", "sliding"})
  void range_deletes_take_logarithmic_memory_and_linear_space(String shape) throws IOException {
    EngineFixture f = fixture(EngineKind.LSM);
    int n = OPERATIONS;
    for (int i = 0; i < n; i++) {
      f.deleteRange(
              switch (shape) {
                case "disjoint" -> KeyRange.of(key(0, 2 * i), key(0, 2 * i + 1));
                case "growing" -> KeyRange.of(key(0, n - i), key(0, n + i + 1));
                case "shrinking" -> KeyRange.of(key(0, i), key(0, 2 * n - i));
                default -> KeyRange.of(key(0, i), key(0, n + i));
              })
          .commit();
      if (i % 10 == 0) {
        long _ = f.pin();
      }
    }
    assertTrue(f.budget.used() < 2048L * n, f.budget.used() + " bytes");
    flush(f);
    assertTrue(f.engine.stats().fileBytes() < 40L * n, f.engine.stats().fileBytes() + " bytes");
  }

  @Test
  void scan_seeks_past_a_deleted_range_of_older_files() throws IOException {
    EngineFixture f = fixture(EngineKind.LSM);
    for (int i = 0; i < OPERATIONS; i++) {
      f.put(key(0, i), VALUE).commit();
    }
    flush(f);
    long sequence =
        f.deleteRange(KeyRange.lessThan(key(0, 3000)))
            .deleteRange(KeyRange.greaterThan(key(0, 3000)))
            .commit();
    assertArrayEquals(key(0, 3000), end(f, KeyRange.all(), true, sequence));
    assertArrayEquals(key(0, 3000), end(f, KeyRange.all(), false, sequence));
    assertSkips(f, 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  @Tag("slow")
  void scans_of_mostly_deleted_keys_match_a_model(EngineKind kind) throws IOException {
    SplittableRandom random = new SplittableRandom(19);
    EngineFixture f = fixture(kind);
    TreeSet<Integer> live = new TreeSet<>();
    TreeMap<Long, TreeSet<Integer>> snapshots = new TreeMap<>();
    for (int step = 0; step < 1_000; step++) {
      do {
        change(f, live, random);
      } while (random.nextInt(3) == 0);
      f.commit();
      snapshots.put(f.pin(), new TreeSet<>(live));
      List<Long> open = List.copyOf(snapshots.keySet());
      for (long sequence : List.of(open.get(random.nextInt(open.size())), open.getLast())) {
        assertScan(f, sequence, Objects.requireNonNull(snapshots.get(sequence)), random);
      }
      if (open.size() > 20) {
        long closed = open.get(random.nextInt(open.size()));
        snapshots.remove(closed);
        f.unpin(closed);
      }
      if (random.nextInt(100) == 0) {
        flush(f);
      }
    }
    assertTrue(f.engine.skippedEntries() > 0);
  }

  private static void change(EngineFixture f, NavigableSet<Integer> live, SplittableRandom random) {
    int from = random.nextInt(4_000);
    int choice = random.nextInt(10);
    int to = from + (choice < 5 ? 1 : 1 + random.nextInt(choice == 9 ? 3_000 : 300));
    for (int i = from; i < to && choice < 8; i++) {
      if (choice < 7) {
        f.put(key(0, i), VALUE);
        live.add(i);
      } else {
        f.delete(key(0, i));
        live.remove(i);
      }
    }
    if (choice >= 8) {
      f.deleteRange(KeyRange.of(key(0, from), key(0, to)));
      live.subSet(from, to).clear();
    }
  }

  private static void assertScan(
      EngineFixture f, long sequence, NavigableSet<Integer> live, SplittableRandom random) {
    int from = random.nextInt(4_000);
    int to = from + random.nextInt(2_000);
    boolean forward = random.nextBoolean();
    List<Integer> found = new ArrayList<>();
    try (EngineCursor cursor = f.engine.cursor(KeyRange.of(key(0, from), key(0, to)), sequence)) {
      for (boolean valid = forward ? cursor.seekToFirst() : cursor.seekToLast();
          valid;
          valid = forward ? cursor.next() : cursor.previous()) {
        found.add(ByteBuffer.wrap(cursor.key()).getInt(1));
      }
    }
    assertEquals(List.copyOf(live.subSet(from, to)), forward ? found : found.reversed());
    assertEquals(live.contains(from), f.engine.contains(key(0, from), sequence));
  }
}
