package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Lets a read-modify-write read before it takes the lanes, and then learn whether a commit has
/// overtaken that read.
///
/// Guards are striped. Read-modify-writes of one key take turns at their guard, so they do not
/// invalidate one another. Other writers never wait for a guard. Guards are locked before lanes.
///
/// @threads safe
public final class ReadGuards {
  private static final int KEY_STRIPES = 256;
  private static final int RANGE_STRIPES = 16;

  private final Guard[] guards = new Guard[KEY_STRIPES + RANGE_STRIPES];
  private final AtomicInteger watching = new AtomicInteger();

  public ReadGuards() {
    Arrays.setAll(guards, _ -> new Guard());
  }

  /// Locks and returns the guard for reading one key.
  public Guard lockKey(int keyspace, byte[] key) {
    return keyGuard(keyspace, key).lock();
  }

  /// Locks and returns the guard for reading a range.
  public Guard lockRange(int keyspace) {
    return rangeGuard(keyspace).lock();
  }

  private Guard keyGuard(int keyspace, byte[] key) {
    return guards[(Arrays.hashCode(key) + keyspace) & (KEY_STRIPES - 1)];
  }

  private Guard rangeGuard(int keyspace) {
    return guards[KEY_STRIPES + (keyspace & (RANGE_STRIPES - 1))];
  }

  /// Reports a commit after it became visible and before its lane is released.
  public void committed(MutationWriter writer) {
    // Pairs with the fence in watch: a reader either sees the commit or is seen here.
    VarHandle.fullFence();
    if (watching.get() == 0) {
      return;
    }
    MutationReader mutation =
        new MutationReader().reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
    while (mutation.next()) {
      int keyspace = mutation.keyspace();
      switch (mutation.kind()) {
        case PUT, DELETE -> {
          byte[] key = mutation.key();
          keyGuard(keyspace, key).written(keyspace, key);
          rangeGuard(keyspace).written(keyspace, key);
        }
        case DELETE_RANGE -> written(keyspace, mutation.range());
        case INGEST -> written(keyspace, KeyRange.all());
        case CREATE_KEYSPACE, DROP_KEYSPACE -> {}
      }
    }
  }

  private void written(int keyspace, KeyRange range) {
    for (Guard guard : guards) {
      Watch watch = guard.watch;
      if (watch != null && watch.keyspace == keyspace && !watch.range.intersect(range).isEmpty()) {
        watch.rangeWritten = true;
      }
    }
  }

  /// The right to watch keys of one stripe, until [#close].
  public final class Guard implements AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable Watch watch;

    private Guard lock() {
      lock.lock();
      return this;
    }

    /// Starts recording the writes in `range`. Call it before the read.
    public void watch(int keyspace, KeyRange range) {
      watch = new Watch(keyspace, range);
      watching.incrementAndGet();
      VarHandle.fullFence();
    }

    /// Stops recording and returns whether `read` was not written. The caller holds all lanes.
    ///
    /// @param read the part that was read; it includes at least one end of the watched range
    public boolean validate(KeyRange read) {
      boolean valid = !Objects.requireNonNull(watch).touches(read);
      stop();
      return valid;
    }

    private void written(int keyspace, byte[] key) {
      Watch current = watch;
      if (current != null && current.keyspace == keyspace && current.range.contains(key)) {
        current.add(key);
      }
    }

    private void stop() {
      if (watch != null) {
        watch = null;
        watching.decrementAndGet();
      }
    }

    @Override
    public void close() {
      stop();
      lock.unlock();
    }
  }

  /** The least and greatest keys written in a range. Read under all lanes, written under one. */
  private static final class Watch {
    final int keyspace;
    final KeyRange range;
    boolean rangeWritten;
    private byte @Nullable [] least;
    private byte @Nullable [] greatest;

    Watch(int keyspace, KeyRange range) {
      this.keyspace = keyspace;
      this.range = range;
    }

    synchronized void add(byte[] key) {
      least = least == null || Bytes.compare(key, least) < 0 ? key : least;
      greatest = greatest == null || Bytes.compare(key, greatest) > 0 ? key : greatest;
    }

    boolean touches(KeyRange read) {
      return rangeWritten
          || (least != null && read.contains(least))
          || (greatest != null && read.contains(greatest));
    }
  }
}
