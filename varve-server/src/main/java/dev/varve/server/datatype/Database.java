package dev.varve.server.datatype;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Scan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One numbered database: its keys, their count and their expiry index.
///
/// Stored keys start with a generation rather than the database's index, so a flush or swap changes
/// one record. A key's position, its slot and a hash, comes next and serves as the `SCAN` cursor.
public final class Database {
  public static final int KEY_BYTES_MAX = 65_000;

  /// The most keys that [#prefetch] takes.
  public static final int PREFETCH_MAX = 16;

  static final int KEY_PREFIX = 10;
  private static final int EXPIRY_PREFIX = 12;
  private static final long POSITIONS = (long) Slots.COUNT << 32;
  private static final int RANDOM_SAMPLE = 16;

  private final Databases owner;
  private final Storage storage;
  private final int index;
  private final byte[] stateKey;
  private int generation;
  private long size;
  private long expiring;

  /// No entry of the expiry index is lower. Starting here skips the tombstones of earlier steps.
  private byte[] expiryFloor = Bytes.EMPTY;

  Database(Databases owner, int index) {
    this.owner = owner;
    this.index = index;
    storage = owner.storage;
    stateKey = new byte[] {'d', (byte) index};
  }

  void load() {
    int initial = index == Databases.INTERNAL ? Integer.MAX_VALUE : index;
    byte[] state =
        Objects.requireNonNullElse(storage.state.get(stateKey), Bytes.ofLongs(initial, 0, 0));
    generation = (int) Bytes.longAt(state, 0);
    size = Bytes.longAt(state, 8);
    expiring = Bytes.longAt(state, 16);
    expiryFloor = prefix();
  }

  void replace(int newGeneration, long newSize, long newExpiring) {
    storage.state.put(stateKey, Bytes.ofLongs(newGeneration, newSize, newExpiring));
    load();
  }

  int index() {
    return index;
  }

  int generation() {
    return generation;
  }

  byte[] prefix() {
    return ByteBuffer.allocate(Integer.BYTES).putInt(generation).array();
  }

  Databases owner() {
    return owner;
  }

  Storage storage() {
    return storage;
  }

  /// Returns the current command's time in milliseconds since the epoch.
  public long now() {
    return owner.now();
  }

  public Tuning tuning() {
    return storage.tuning;
  }

  public Allowance allowance() {
    return storage.allowance;
  }

  /// Returns the number of keys, including expired keys that were not removed yet.
  public long size() {
    return size;
  }

  /// Returns the number of keys that have an expiry time.
  public long expiring() {
    return expiring;
  }

  public boolean exists(byte[] key) {
    return entry(key).exists();
  }

  /// Returns the expiry time of a key, or 0 if it has none or does not exist.
  public long expiresAt(byte[] key) {
    return entry(key).expiresAt();
  }

  /// Reads a key, which need not exist.
  public Entry entry(byte[] key) {
    Entry entry = lookUp(key);
    if (owner.access != null) {
      owner.access.accessed(key, entry, now());
    }
    return entry;
  }

  /// Like [#entry], but does not count as an access.
  public Entry load(byte[] key) {
    return lookUp(key);
  }

  /// Announces that the first `count` keys will be read in this order. It keeps the array.
  public void prefetch(byte[][] keys, int count) {
    owner.upcoming.set(this, keys, count);
  }

  /// Announces lookups in a hash, a set or a sorted set, and overwrites both arrays.
  ///
  /// @param fields the names if the key holds a hash or a set
  /// @param members the names if it holds a sorted set
  public void prefetchMembers(byte[] key, byte[][] fields, byte[][] members, int count) {
    byte[] storedKey = storedKey(key);
    byte[] record = storage.keys.peek(storedKey);
    Entry entry = new Entry(this, key, storedKey, record);
    if (entry.isInline()) {
      return;
    }
    if (entry.type() == Type.ZSET) {
      Packed body = entry.packed(Type.ZSET);
      if (body.size() > 1) {
        new MemberMap(entry.parts(), new Packed(body.get(1))).prefetch(members, count);
      }
    } else if (entry.type() == Type.HASH || entry.type() == Type.SET) {
      new MemberMap(entry.parts(), entry.packed(entry.type())).prefetch(fields, count);
    }
  }

  byte[] storedKey(byte[] key) {
    CRC32C hash = new CRC32C();
    hash.update(key, 0, key.length);
    return storedKey(((long) Slots.of(key) << 32) | hash.getValue(), key);
  }

  private Entry lookUp(byte[] key) {
    byte[] storedKey = owner.upcoming.storedKey(this, key);
    return new Entry(
        this, key, storedKey, key.length > KEY_BYTES_MAX ? null : storage.keys.get(storedKey));
  }

  private byte[] storedKey(long position, byte[] key) {
    byte[] stored = Bytes.after(KEY_PREFIX, key);
    // The position has six bytes; the generation overwrites its two leading zeros.
    Bytes.putLong(stored, 2, position);
    Bytes.putInt(stored, 0, generation);
    return stored;
  }

  /// Returns the stored keys of the slots from `first` to `last`.
  KeyRange slots(int first, int last) {
    return KeyRange.of(
        storedKey((long) first << 32, Bytes.EMPTY), storedKey((last + 1L) << 32, Bytes.EMPTY));
  }

  private byte[] expiryKey(long time, byte[] key) {
    byte[] stored = Bytes.after(EXPIRY_PREFIX, key);
    Bytes.putInt(stored, 0, generation);
    Bytes.putLong(stored, Integer.BYTES, time);
    return stored;
  }

  /// Updates the counts and the expiry index after a key's record changed.
  void changed(byte[] key, Header before, Header after) {
    if (before.dueAt() != after.dueAt()) {
      reindex(key, before.dueAt(), after.dueAt());
    }
    int added = Boolean.compare(after.type() != Type.NONE, before.type() != Type.NONE);
    int addedExpiring = Boolean.compare(after.expiresAt() != 0, before.expiresAt() != 0);
    if (added != 0 || addedExpiring != 0) {
      if (size == 0) {
        storage.saveHeader(); // Records the format version with the first key.
      }
      size += added;
      expiring += addedExpiring;
      assert 0 <= expiring && expiring <= size : expiring + " of " + size + " keys expire";
      storage.state.put(stateKey, Bytes.ofLongs(generation, size, expiring));
    }
  }

  void notifyChanged(byte[] key) {
    owner.listener.changed(index, key);
  }

  void announce(EventClass type, String event, byte[] key) {
    if (owner.listener.wants(type) && !owner.quiet && index != Databases.INTERNAL) {
      owner.listener.announced(new KeyEvent(type, event, new DatabaseKey(index, key)));
    }
  }

  private void reindex(byte[] key, long before, long after) {
    if (before != 0) {
      storage.expiry.delete(expiryKey(before, key));
    }
    if (after != 0) {
      byte[] indexKey = expiryKey(after, key);
      storage.expiry.put(indexKey, Bytes.EMPTY);
      if (Arrays.compareUnsigned(indexKey, expiryFloor) < 0) {
        expiryFloor = indexKey;
      }
    }
  }

  /// Removes expired keys and fields until their [Storage#weight] reaches `limit`, and returns that
  /// weight.
  int removeExpired(int limit) {
    byte[] end = expiryKey(now(), Bytes.EMPTY);
    if (size == 0 || Arrays.compareUnsigned(expiryFloor, end) >= 0) {
      return 0;
    }
    int removed = 0;
    try (Scan scan = storage.expiry.scan(KeyRange.of(expiryFloor, end), false)) {
      for (; removed < limit && scan.next(); removed += Storage.weight(expiryFloor)) {
        expiryFloor = scan.key();
        byte[] key = Bytes.tail(expiryFloor, EXPIRY_PREFIX);
        if (owner.reserved.test(key)) {
          return removed;
        }
        Entry entry = entry(key);
        if (entry.exists()) {
          removed += Members.hash(entry).removeExpired(limit - removed);
        } else {
          entry.delete();
        }
      }
    }
    if (removed < limit) {
      expiryFloor = end;
    }
    return removed;
  }

  /// Examines about `count` keys from `cursor` on and visits those that have not expired.
  ///
  /// @return the next cursor, which is below 2^46, or 0 at the end
  public long scan(long cursor, long count, BiConsumer<byte[], Type> visitor) {
    if (size == 0 || cursor < 0 || cursor >= POSITIONS) {
      return 0;
    }
    KeyRange range = KeyRange.of(storedKey(cursor, Bytes.EMPTY), storedKey(POSITIONS, Bytes.EMPTY));
    try (Scan scan = storage.keys.scan(range, false)) {
      long previous = -1;
      for (long seen = 0; scan.next(); seen++) {
        ByteSlice stored = scan.borrowKey();
        long position = Bytes.longAt(stored.array(), stored.offset() + 2) & (POSITIONS - 1);
        if (seen >= count && position != previous) {
          return position;
        }
        previous = position;
        Header header = Header.timesOf(scan);
        if (header.isLiveAt(now())) {
          visitor.accept(Bytes.tail(stored, KEY_PREFIX), header.type());
        }
      }
    }
    return 0;
  }

  /// Receives a key and its expiry time, or 0, and returns whether to continue.
  @FunctionalInterface
  interface TimeVisitor {
    boolean visit(byte[] key, long expiresAt);
  }

  /// Visits up to `count` stored keys from a position on, and returns the position at which to
  /// continue. The first position is empty, and follows the last.
  byte[] visitFrom(byte[] position, int count, TimeVisitor visitor) {
    byte[] from = Bytes.after(Integer.BYTES, position);
    Bytes.putInt(from, 0, generation);
    try (Scan scan =
        storage.keys.scan(KeyRange.of(from, storedKey(POSITIONS, Bytes.EMPTY)), false)) {
      boolean more = true;
      for (int seen = 0; scan.next(); seen++) {
        if (!more || seen == count) {
          return Bytes.tail(scan.key(), Integer.BYTES);
        }
        more = visitor.visit(Bytes.tail(scan.key(), KEY_PREFIX), Header.timesOf(scan).expiresAt());
      }
    }
    return Bytes.EMPTY;
  }

  /// Visits the keys of the expiry index, soonest first.
  void visitExpiring(TimeVisitor visitor) {
    try (Scan scan =
        storage.expiry.scan(
            KeyRange.prefix(prefix()).intersect(KeyRange.atLeast(expiryFloor)), false)) {
      boolean more = true;
      for (boolean first = true; more && scan.next(); first = false) {
        expiryFloor = first ? scan.key() : expiryFloor;
        byte[] key = Bytes.tail(scan.key(), EXPIRY_PREFIX);
        more = visitor.visit(key, Header.of(lookUp(key).record()).expiresAt());
      }
    }
  }

  /// Returns a random key, or null if there is none.
  public byte @Nullable [] randomKey(RandomGenerator random) {
    List<byte[]> sample = sampleFrom(random.nextLong(POSITIONS));
    if (sample.isEmpty()) {
      return null;
    }
    int slot = Slots.of(sample.getLast());
    if (slot == Slots.of(sample.get(sample.size() / 2))) {
      // Keys that share a hash tag crowd one slot, which a random position rarely falls inside.
      sample.addAll(sampleFrom(((long) slot << 32) | random.nextLong(1L << 32)));
    }
    return sample.get(random.nextInt(sample.size()));
  }

  private List<byte[]> sampleFrom(long position) {
    List<byte[]> sample = new ArrayList<>();
    long cursor = position;
    for (int ends = 0; sample.isEmpty() && ends < 2; ends += cursor == 0 ? 1 : 0) {
      cursor = scan(cursor, RANDOM_SAMPLE, (key, type) -> sample.add(key));
    }
    return sample;
  }
}
