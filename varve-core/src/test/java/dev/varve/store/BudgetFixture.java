package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.base.RandomSource;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.ResourcePool;
import dev.varve.store.state.StoreEnvironment;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Opens stores on one memory budget and records its peak use at every file operation.
final class BudgetFixture {
  static final int MIB = 1 << 20;
  static final StoreOptions OPTIONS =
      StoreOptions.defaults()
          .withDurability(Durability.NONE)
          .withSegment(ByteSize.ofKibibytes(256));

  private final ResourcePool pool;
  private final AtomicLong peak = new AtomicLong();
  private final boolean threads;

  BudgetFixture(long bytes, boolean threads) {
    this.pool = new ResourcePool(bytes);
    this.threads = threads;
  }

  Store open(FileSystem fs) {
    FileSystem observed =
        new FaultFileSystem(fs, _ -> peak.accumulateAndGet(pool.budget().used(), Math::max));
    var environment =
        new StoreEnvironment(
            observed,
            Clock.SYSTEM,
            RandomSource.seeded(1),
            onFailure ->
                threads
                    ? new BackgroundThreads("varve-background", 2, onFailure)
                    : new InlineBackground(),
            StoreFixture.engines(),
            false);
    return StoreOpener.open(
        environment.withPool(pool), StoreFixture.DIRECTORY, OPTIONS, ProgressListener.NONE);
  }

  /// Allows an eighth more for the buffers of flushes under way.
  void assertWithinBudget() {
    assertTrue(peak.get() <= pool.budget().bytesMax() / 8 * 9, "peak of " + peak + " bytes");
  }

  static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  static byte[] value(int number) {
    byte[] value = new byte[1000];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  static void fill(Keyspace keyspace, int from, int to) {
    for (int i = from; i < to; i++) {
      keyspace.put(key(i), value(i));
    }
  }

  /// Checks that the keyspace holds exactly the entries below `count`.
  static void assertFilled(Keyspace keyspace, int count) {
    assertEquals(count, keyspace.count(), keyspace.name());
    for (int i = 0; i < count; i++) {
      assertArrayEquals(value(i), keyspace.get(key(i)));
    }
  }
}
