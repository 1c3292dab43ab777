package dev.varve.store;

import dev.varve.engine.Engine;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Limits;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What can be read of a keyspace, at one moment or at the newest.
///
/// @threads safe
abstract class EngineView implements KeyspaceView {
  /** An estimate counts this many entries before it consults the indexes, which are coarser. */
  private static final int EXACT_ENTRIES = 128;

  /// The store.
  abstract StoreCore store();

  /// The keyspace that is read.
  abstract KeyspaceState keyspace();

  /// The moment that is read, which is pinned, or [Engine#LATEST].
  abstract long sequence();

  /// Pins the moment that is read, or the newest.
  abstract Moments.Pin pin();

  /// Checks that reading is possible still. Asked before and after each read: what was read of a
  /// snapshot while another thread closed it is no answer.
  abstract void requireReadable();

  /// The value of a key at a moment that is pinned, or at [Engine#LATEST].
  byte @Nullable [] read(byte[] key, long sequence) {
    return ofEngine(key, sequence);
  }

  /**
   * What the engine has at a key. One that was switched meanwhile may be closed: it is asked again.
   */
  final byte @Nullable [] ofEngine(byte[] key, long sequence) {
    while (true) {
      KeyspaceState keyspace = keyspace();
      try {
        byte @Nullable [] value = keyspace.at(sequence).engine().get(key, sequence);
        if (!keyspace.isSucceeded()) {
          return value;
        }
      } catch (RuntimeException e) {
        if (!keyspace.isSucceeded()) {
          if (e instanceof StoreClosedException) {
            // A snapshot that ended meanwhile says why it did.
            requireReadable();
          }
          throw e;
        }
      }
    }
  }

  /** As [#ofEngine], without the value. */
  final boolean isInEngine(byte[] key, long sequence) {
    while (true) {
      KeyspaceState keyspace = keyspace();
      try {
        boolean contains = keyspace.at(sequence).engine().contains(key, sequence);
        if (!keyspace.isSucceeded()) {
          return contains;
        }
      } catch (RuntimeException e) {
        if (!keyspace.isSucceeded()) {
          throw e;
        }
      }
    }
  }

  /// Whether a key has a value at a moment that is pinned, or at [Engine#LATEST].
  boolean has(byte[] key, long sequence) {
    return isInEngine(key, sequence);
  }

  /// Walks over the entries of a range at a moment that stays pinned.
  EngineCursor walk(KeyRange range, long sequence) {
    return keyspace().at(sequence).engine().cursor(range, sequence);
  }

  /// Whether nothing lies over what the engine has.
  boolean isEngineAlone() {
    return true;
  }

  /// Checks that the engine keeps an order.
  void requireOrder(String call) {
    requireOrder(call, sequence());
  }

  /// Checks that the engine keeps an order that is read at a moment.
  void requireOrder(String call, long sequence) {
    KeyspaceState keyspace = keyspace().at(sequence);
    if (!keyspace.options().engine().isOrdered()) {
      keyspace.refused();
      throw new UsageException(
          call
              + " needs ordered keys, but the engine "
              + keyspace.options().engine()
              + " of keyspace '"
              + keyspace.name()
              + "' is unordered; use an ordered engine such as RBTREE");
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Limits.checkKey(key);
    requireReadable();
    byte @Nullable [] value = read(key, sequence());
    requireReadable();
    return value;
  }

  @Override
  public boolean contains(byte[] key) {
    Limits.checkKey(key);
    requireReadable();
    boolean contains = has(key, sequence());
    requireReadable();
    return contains;
  }

  @Override
  public List<byte @Nullable []> getAll(Collection<byte[]> keys) {
    for (byte[] key : keys) {
      Limits.checkKey(key);
    }
    requireReadable();
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    try (Moments.Pin pin = pin()) {
      for (byte[] key : keys) {
        values.add(read(key, pin.sequence()));
      }
    }
    return values;
  }

  private @Nullable Entry end(KeyRange range, boolean first, String call) {
    requireReadable();
    try (Moments.Pin pin = pin()) {
      requireOrder(call, pin.sequence());
      return end(range, first, pin.sequence());
    }
  }

  private @Nullable Entry end(KeyRange range, boolean first, long sequence) {
    try (EngineCursor cursor = walk(range, sequence)) {
      return (first ? cursor.seekToFirst() : cursor.seekToLast())
          ? new Entry(cursor.key(), cursor.value())
          : null;
    }
  }

  @Override
  public @Nullable Entry first(KeyRange range) {
    return end(range, true, "first");
  }

  @Override
  public @Nullable Entry last(KeyRange range) {
    return end(range, false, "last");
  }

  @Override
  public long count() {
    requireReadable();
    boolean known =
        isEngineAlone() && sequence() == Engine.LATEST && keyspace().options().engine().isCounted();
    return known ? keyspace().engine().count() : countOneByOne(KeyRange.all());
  }

  @Override
  public long count(KeyRange range) {
    if (range.isAll()) {
      return count();
    }
    requireReadable();
    return countOneByOne(range);
  }

  private long countOneByOne(KeyRange range) {
    try (Moments.Pin pin = pin()) {
      if (!range.isAll()) {
        requireOrder("count of a range", pin.sequence());
      }
      return countOneByOne(range, pin.sequence());
    }
  }

  private long countOneByOne(KeyRange range, long sequence) {
    long count = 0;
    try (EngineCursor cursor = walk(range, sequence)) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        count++;
      }
    }
    return count;
  }

  @Override
  public boolean isEmpty() {
    requireReadable();
    try (Moments.Pin pin = pin();
        EngineCursor cursor = walk(KeyRange.all(), pin.sequence())) {
      return !cursor.seekToFirst();
    }
  }

  @Override
  public RangeEstimate estimate(KeyRange range) {
    requireReadable();
    try (Moments.Pin pin = pin()) {
      if (!range.isAll()) {
        requireOrder("an estimate of a range", pin.sequence());
      }
      Engine engine = keyspace().at(pin.sequence()).engine();
      RangeEstimate counted = countFirstEntries(engine, range, pin.sequence());
      if (counted.count() <= EXACT_ENTRIES) {
        return counted;
      }
      RangeEstimate estimate = engine.estimate(range);
      return new RangeEstimate(
          Math.max(counted.count(), estimate.count()), Math.max(counted.bytes(), estimate.bytes()));
    }
  }

  private static RangeEstimate countFirstEntries(Engine engine, KeyRange range, long sequence) {
    long count = 0;
    long bytes = 0;
    ByteSlice key = new ByteSlice();
    try (EngineCursor cursor = engine.cursor(range, sequence)) {
      for (boolean valid = cursor.seekToFirst();
          valid;
          valid = count <= EXACT_ENTRIES && cursor.next()) {
        count++;
        bytes += cursor.borrowKey(key).length() + cursor.valueSize();
      }
    }
    return new RangeEstimate(count, bytes);
  }

  @Override
  public Cursor cursor(KeyRange range) {
    requireReadable();
    return StoreCursor.open(this, range);
  }
}
