package dev.varve.expiry;

import dev.varve.base.Clock;
import dev.varve.kv.Durability;
import dev.varve.kv.Entry;
import dev.varve.kv.ExpiryClock;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.Limits;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The stored form of an expiring keyspace: entries with deadlines, and an index by deadline in the
/// same keyspace. `docs/format/expiry.md` describes the bytes.
///
/// All writes of a key hold its lock, so the sweep cannot delete an entry that was just renewed.
///
/// @threads safe
final class ExpiryTable {
  static final long NEVER = Long.MAX_VALUE;

  private static final byte INDEX = 1;
  private static final byte DATA = 2;
  private static final byte[] CLOCK = {3};
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + Long.BYTES;
  private static final int STRIPES = 32;
  private static final int SWEEP_ENTRIES = 256;

  static final KeyRange ALL_DATA = KeyRange.prefix(new byte[] {DATA});

  private final Store store;
  private final Keyspace keyspace;
  private final Clock clock;
  private final ReentrantLock[] locks = new ReentrantLock[STRIPES];
  private final AtomicLong writes = new AtomicLong();

  private @Nullable ExpiryClock expiry;

  /** Whether the last sweep left expired entries. */
  private volatile boolean behind;

  /// A value and the wall-clock millisecond at which it expires.
  record Stamped(long deadline, byte[] value) {}

  ExpiryTable(Store store, Keyspace keyspace, Clock clock) {
    this.store = store;
    this.keyspace = keyspace;
    this.clock = clock;
    Arrays.setAll(locks, _ -> new ReentrantLock());
  }

  Keyspace keyspace() {
    return keyspace;
  }

  long now() {
    return Math.max(0, clock.wallMillis());
  }

  static byte[] dataKey(byte[] key) {
    if (key.length > Limits.KEY_BYTES_MAX - HEADER_BYTES) {
      throw new LimitException(
          "an expiring key may have at most "
              + (Limits.KEY_BYTES_MAX - HEADER_BYTES)
              + " bytes; this one has "
              + key.length);
    }
    return ByteBuffer.allocate(1 + key.length).put(DATA).put(key).array();
  }

  static byte[] userKey(byte[] dataKey) {
    return Arrays.copyOfRange(dataKey, 1, dataKey.length);
  }

  private static byte[] pack(byte tag, long deadline, byte[] payload) {
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .put(tag)
        .putLong(deadline)
        .put(payload)
        .array();
  }

  private Stamped unpack(byte tag, byte[] bytes) {
    if (bytes.length < HEADER_BYTES || bytes[0] != tag) {
      throw new UsageException(
          "keyspace '"
              + keyspace.name()
              + "' has an entry in an unknown format; it may need a newer Varve");
    }
    return new Stamped(
        ByteBuffer.wrap(bytes).getLong(1), Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }

  Stamped parse(byte[] value) {
    return unpack(VERSION, value);
  }

  /// Returns the stored entry, expired or not.
  @Nullable Stamped read(byte[] key) {
    byte[] value = keyspace.get(dataKey(key));
    return value == null ? null : parse(value);
  }

  @Nullable Stamped live(@Nullable Stamped entry) {
    return entry != null && entry.deadline > now() ? entry : null;
  }

  /// Atomically replaces the live entry, null meaning none, and returns it. The caller then waits
  /// for durability. The function returns its argument to write nothing.
  @Nullable Stamped update(byte[] key, UnaryOperator<@Nullable Stamped> function) {
    // Writers that outrun the background sweep delete two entries for each that they add.
    if (behind && writes.incrementAndGet() % (SWEEP_ENTRIES / 2) == 0) {
      sweep();
    }
    ReentrantLock lock = lockOf(key);
    lock.lock();
    try {
      Stamped stored = read(key);
      Stamped current = live(stored);
      Stamped updated = function.apply(current);
      if (updated != current) {
        store.write(replacement(key, stored, updated), Durability.NONE);
      }
      return current;
    } finally {
      lock.unlock();
    }
  }

  /// Deletes all entries and the index. The caller then waits for durability. Holding every lock
  /// keeps an update from writing back an entry that it read before.
  void clear() {
    Arrays.stream(locks).forEach(ReentrantLock::lock);
    try {
      store.write(new WriteBatch().deleteRange(keyspace, KeyRange.all()), Durability.NONE);
    } finally {
      Arrays.stream(locks).forEach(ReentrantLock::unlock);
    }
  }

  private WriteBatch replacement(byte[] key, @Nullable Stamped old, @Nullable Stamped updated) {
    WriteBatch batch = new WriteBatch();
    if (old != null && old.deadline != NEVER) {
      batch.delete(keyspace, pack(INDEX, old.deadline, key));
    }
    if (updated == null) {
      return batch.delete(keyspace, dataKey(key));
    }
    if (updated.deadline != NEVER) {
      batch.put(keyspace, pack(INDEX, updated.deadline, key), new byte[0]);
    }
    return batch.put(keyspace, dataKey(key), pack(VERSION, updated.deadline, updated.value));
  }

  /// Deletes some of the expired entries that no jump of the clock has put on hold, and returns
  /// whether more may remain.
  synchronized boolean sweep() {
    ExpiryClock state = expiry != null ? expiry : new ExpiryClock(0, keyspace.get(CLOCK), now());
    expiry = state;
    state.advance(now(), clock.nanos());
    long from = 0;
    boolean more = false;
    for (ExpiryClock.Hold hold : state.holds()) {
      more |= sweep(from, Math.min(hold.after(), state.now()));
      from = hold.through() + 1;
    }
    behind = sweep(from, state.now()) || more;
    storeClock(state);
    return behind;
  }

  /// The clock is stored only while an entry has a deadline, so that an idle store writes nothing.
  private void storeClock(ExpiryClock state) {
    boolean needed = !keyspace.entries(KeyRange.prefix(new byte[] {INDEX}), 1).isEmpty();
    boolean stored = keyspace.get(CLOCK) != null;
    if (needed && (!stored || state.isUnstored())) {
      WriteBatch batch = new WriteBatch().put(keyspace, CLOCK, state.encode());
      store.write(batch.markFreesSpace(), Durability.NONE);
      state.markStored();
    } else if (stored && !needed) {
      store.write(new WriteBatch().delete(keyspace, CLOCK), Durability.NONE);
    }
  }

  /// Deletes some of the entries with deadlines from `first` to `last`, and returns whether more
  /// may remain.
  synchronized boolean sweep(long first, long last) {
    if (first > last) {
      return false;
    }
    KeyRange deadlines =
        KeyRange.of(pack(INDEX, first, new byte[0]), pack(INDEX, last + 1, new byte[0]));
    List<Entry> due = keyspace.entries(deadlines, SWEEP_ENTRIES);
    due.forEach(entry -> deleteDue(entry.key()));
    return due.size() == SWEEP_ENTRIES;
  }

  /** Needs no sync: if a crash undoes the delete, the entry is still expired and still indexed. */
  private void deleteDue(byte[] indexKey) {
    Stamped due = unpack(INDEX, indexKey);
    ReentrantLock lock = lockOf(due.value);
    lock.lock();
    try {
      WriteBatch batch = new WriteBatch().delete(keyspace, indexKey);
      Stamped stored = read(due.value);
      if (stored != null && stored.deadline == due.deadline) {
        batch.delete(keyspace, dataKey(due.value));
      }
      store.write(batch, Durability.NONE);
    } finally {
      lock.unlock();
    }
  }

  private ReentrantLock lockOf(byte[] key) {
    return locks[Arrays.hashCode(key) & (STRIPES - 1)];
  }
}
