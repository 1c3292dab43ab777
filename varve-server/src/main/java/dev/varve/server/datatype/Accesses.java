package dev.varve.server.datatype;

import dev.varve.server.config.EvictionPolicy;
import dev.varve.server.writepath.KeyHash;
import java.util.concurrent.ThreadLocalRandom;

/// When and how often keys were used, for the LRU and LFU policies.
///
/// The table has a fixed size and is only in memory, so a read writes nothing. It forgets the
/// coldest keys first, and a key that it does not know counts as colder than all others. An entry
/// is a fingerprint of the name (16 bits), a logarithmic counter (8) and a time (40).
public final class Accesses {
  private static final int WAYS = 8;
  private static final int TIME_BITS = 40;
  private static final long TIME_MASK = (1L << TIME_BITS) - 1;
  private static final int FINGERPRINT_SHIFT = 48;
  private static final long[] OFF = {};

  // The counter behaves as with Redis's default settings.
  private static final int COUNTER_START = 5;
  private static final int COUNTER_MAX = 255;
  private static final int COUNTER_FACTOR = 10;
  private static final long DECAY_MILLIS = 60_000;

  /// The clock starts here, so that `RESTORE` can set earlier times.
  private static final long START_MILLIS = 1L << 38;

  private final int capacity;
  private EvictionPolicy policy = EvictionPolicy.NOEVICTION;
  private volatile long[] entries = OFF;
  private long origin;

  /// @param bytesMax the heap that the table may take while a policy needs it
  public Accesses(long bytesMax) {
    capacity = Integer.highestOneBit(Math.clamp(bytesMax / Long.BYTES, WAYS, 1 << 30));
  }

  public EvictionPolicy policy() {
    return policy;
  }

  /// Changes the policy, and creates or drops the table.
  public void use(EvictionPolicy changed, long now) {
    policy = changed;
    if (!changed.usesRecency() && !changed.usesFrequency()) {
      entries = OFF;
    } else if (!isOn()) {
      entries = new long[capacity];
      origin = now - START_MILLIS;
    }
  }

  public boolean isOn() {
    return entries.length > 0;
  }

  public long heapBytes() {
    return (long) entries.length * Long.BYTES;
  }

  /// Records a use. The table must be on, as for the following methods.
  ///
  /// @param existed false if the use creates the key
  public void touch(byte[] key, boolean existed, long now) {
    long hash = KeyHash.of(key);
    long entry = existed ? get(hash) : 0;
    int counter = entry == 0 ? COUNTER_START : counter(entry, now);
    if (entry != 0
        && counter < COUNTER_MAX
        && ThreadLocalRandom.current()
                .nextInt(Math.max(0, counter - COUNTER_START) * COUNTER_FACTOR + 1)
            == 0) {
      counter++;
    }
    put(hash, counter, now, now);
  }

  /// Sets what `RESTORE` states about a key.
  public void restore(byte[] key, long idleMillis, int frequency, long now) {
    put(
        KeyHash.of(key),
        frequency < 0 ? COUNTER_START : frequency,
        now - Math.min(idleMillis, START_MILLIS - 1),
        now);
  }

  /// Returns the time since the last use or, for an unknown key, since the table was created.
  public long idleMillis(byte[] key, long now) {
    long entry = get(KeyHash.of(key));
    return Math.max(0, now - origin - (entry == 0 ? START_MILLIS : entry & TIME_MASK));
  }

  public int frequency(byte[] key, long now) {
    return counter(get(KeyHash.of(key)), now);
  }

  /// Returns a number that is lowest for the key to evict first.
  long rank(byte[] key, long now) {
    return rank(get(KeyHash.of(key)), now);
  }

  private long rank(long entry, long now) {
    return (policy.usesFrequency() ? (long) counter(entry, now) << TIME_BITS : 0)
        | (entry & TIME_MASK);
  }

  private int counter(long entry, long now) {
    long idle = Math.max(0, now - origin - (entry & TIME_MASK));
    return (int) Math.max(0, ((entry >>> TIME_BITS) & COUNTER_MAX) - idle / DECAY_MILLIS);
  }

  private int firstWay(long hash) {
    return (int) hash & (entries.length - WAYS);
  }

  private int find(long hash) {
    for (int at = firstWay(hash), end = at + WAYS; at < end; at++) {
      if (entries[at] != 0 && (entries[at] ^ hash) >>> FINGERPRINT_SHIFT == 0) {
        return at;
      }
    }
    return -1;
  }

  private long get(long hash) {
    int at = find(hash);
    return at < 0 ? 0 : entries[at];
  }

  private void put(long hash, int counter, long time, long now) {
    int at = find(hash);
    if (at < 0) {
      at = firstWay(hash);
      for (int way = at + 1, end = at + WAYS; way < end; way++) {
        at = rank(entries[way], now) < rank(entries[at], now) ? way : at;
      }
    }
    entries[at] =
        (hash >>> FINGERPRINT_SHIFT << FINGERPRINT_SHIFT)
            | ((long) counter << TIME_BITS)
            | Math.clamp(time - origin, 1, TIME_MASK);
  }
}
