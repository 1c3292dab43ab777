package dev.varve.rigs;

import dev.varve.kv.ConflictException;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Calls everything that a store has until it is closed, interrupted or not, and knows what it was
/// told.
///
/// Each write sets the same number under one key in two keyspaces, in one commit, greater than the
/// one before.
///
/// @threads one caller at a time; each sees what the one before did
final class StormCaller {
  static final List<String> KEYSPACES = List.of("a", "b");

  private static final int KEYS = 50;

  private final int number;
  private final StormRig.Bug bug;
  private final Findings findings;

  /** What was acknowledged for each key. */
  private final long[] acknowledged = new long[KEYS];

  /** What was begun last, and may be there or not. */
  private final long[] begun = new long[KEYS];

  private long next = 1;
  private volatile @Nullable Throwable failure;

  StormCaller(int number, StormRig.Bug bug, Findings findings) {
    this.number = number;
    this.bug = bug;
    this.findings = findings;
  }

  /// What a call threw that it may not, or null.
  @Nullable Throwable failure() {
    return failure;
  }

  private byte[] key(int of) {
    return ("caller " + number + " key " + of).getBytes(StandardCharsets.US_ASCII);
  }

  /// Calls until the store is closed.
  ///
  /// @param closing whether it may be closed by now
  void call(Store store, long seed, AtomicBoolean closing) {
    SplittableRandom random = new SplittableRandom(seed);
    long calls = 0;
    try {
      while (true) {
        boolean before = Thread.currentThread().isInterrupted();
        once(store, random);
        calls++;
        if (bug == StormRig.Bug.SWALLOWS_INTERRUPT) {
          boolean _ = Thread.interrupted();
        }
        if (before && !Thread.interrupted()) {
          failure = new PromiseBroken("a call took away the interrupt of its thread");
          return;
        }
      }
    } catch (StoreClosedException e) {
      if (!closing.get() || bug == StormRig.Bug.UNTYPED) {
        failure = bug == StormRig.Bug.UNTYPED ? new IllegalStateException(e) : e;
      }
    } catch (RuntimeException | Error e) {
      failure = e;
    } finally {
      findings.count("calls", calls);
    }
  }

  private void once(Store store, SplittableRandom random) {
    Keyspace a = store.keyspace("a");
    Keyspace b = store.keyspace("b");
    int of = random.nextInt(KEYS);
    byte[] key = key(of);
    switch (random.nextInt(16)) {
      case 0 -> {
        try (Cursor cursor = a.cursor()) {
          for (boolean valid = cursor.seekToFirst(); valid && random.nextInt(40) > 0; ) {
            valid = cursor.next();
          }
        }
      }
      case 1 -> {
        try (Snapshot snapshot = store.snapshot()) {
          byte[] _ = a.at(snapshot).get(key);
        }
      }
      case 2 -> store.sync();
      case 3 -> {
        if (random.nextInt(8) == 0) {
          store.flush();
        }
      }
      case 4 -> {
        if (random.nextInt(8) == 0) {
          store.compact(a);
        }
      }
      case 5 -> {
        long _ = a.counter("counter".getBytes(StandardCharsets.US_ASCII)).increment();
      }
      case 6 -> transact(store, a, b, of, key);
      case 7, 8, 9 -> {
        byte[] _ = b.get(key);
      }
      default -> write(store, a, b, of, key, random);
    }
  }

  private void write(
      Store store, Keyspace a, Keyspace b, int of, byte[] key, SplittableRandom random) {
    long value = next++;
    begun[of] = value;
    byte[] bytes = ByteBuffer.allocate(200).putLong(value).array();
    if (bug != StormRig.Bug.FORGETS || !Thread.currentThread().isInterrupted()) {
      Durability[] levels = Durability.values();
      store.write(
          new WriteBatch().put(a, key, bytes).put(b, key, bytes),
          levels[random.nextInt(levels.length)]);
    }
    acknowledged[of] = value;
  }

  private void transact(Store store, Keyspace a, Keyspace b, int of, byte[] key) {
    long value = next++;
    begun[of] = value;
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    try {
      Object _ =
          store.transact(
              Isolation.SNAPSHOT,
              transaction -> {
                byte[] _ = transaction.get(a, key);
                transaction.put(a, key, bytes);
                transaction.put(b, key, bytes);
                return null;
              });
      acknowledged[of] = value;
    } catch (ConflictException | LimitException e) {
      // Nothing was written.
      begun[of] = acknowledged[of];
    }
  }

  /// Compares what the store has with what it said.
  ///
  /// @throws PromiseBroken when something is missing or torn
  void check(Store store) {
    for (int of = 0; of < KEYS; of++) {
      long inA = number(store.keyspace("a").get(key(of)));
      long inB = number(store.keyspace("b").get(key(of)));
      if (inA != inB || (inA != acknowledged[of] && inA != begun[of])) {
        throw new PromiseBroken(
            String.format(
                "caller %d, key %d: %d was acknowledged, %d begun; the store has %d and %d",
                number, of, acknowledged[of], begun[of], inA, inB));
      }
      acknowledged[of] = inA;
      begun[of] = inA;
    }
    findings.count("keys compared", KEYS);
  }

  private static long number(byte @Nullable [] value) {
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }
}
