package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.FrozenView;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.View;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The numbered databases of one shard.
public final class Databases {
  public static final int COUNT = 16;

  /// The index of a database that clients cannot select. It holds the replies to request ids.
  public static final int INTERNAL = COUNT;

  /// A snapshot keeps about this much of the live values besides the one that it is reading.
  private static final int SNAPSHOT_LIVE_BYTES = 96 << 10;

  final Storage storage;
  final OlderFormats older;
  final RawData raw = new RawData(this);
  KeyListener listener;

  /// Keys that expiry must leave alone for now.
  Predicate<byte[]> reserved = _ -> false;

  long expiredKeys;
  long expiredFields;
  boolean quiet;
  @Nullable AccessListener access;

  final View view;
  final UpcomingKeys upcoming = new UpcomingKeys();
  private final Evictor evictor;
  private final Database[] databases = new Database[COUNT + 1];
  private long epoch;
  private long now;

  /// The database in which expiry continues. Taking turns keeps one from starving the others.
  private int turn;

  /// Opens the databases.
  ///
  /// @param readLimitBytes the most data that one command may hold in memory
  /// @throws dev.varve.kv.UsageException if a newer release wrote the data
  public Databases(View view, OlderFormats older, KeyListener listener, long readLimitBytes) {
    this.older = older;
    this.view = view;
    this.listener = listener;
    storage = new Storage(view, new Allowance(readLimitBytes));
    Arrays.setAll(databases, index -> new Database(this, index));
    evictor = new Evictor(this);
    load();
  }

  /// Opens the databases of a snapshot.
  ///
  /// @param replayMemory receives the heap that replayed change logs take in total, as it changes,
  ///   and may refuse by throwing
  public static Databases ofSnapshot(
      FrozenView view, OlderFormats older, long readLimitBytes, LongConsumer replayMemory) {
    Databases databases = new Databases(view, older, KeyListener.NONE, readLimitBytes);
    databases.chargeReplays(replayMemory);
    return databases;
  }

  /// Keeps little besides the last replayed value from now on. `memory` receives the heap that
  /// replays take in total, and may refuse by throwing.
  public void chargeReplays(LongConsumer memory) {
    limitLiveValues(0, SNAPSHOT_LIVE_BYTES);
    storage.live.replayMemory = memory;
  }

  private void load() {
    storage.load();
    for (Database database : databases) {
      database.load();
    }
    epoch = view.epoch();
  }

  /// Starts a command that sees `nowMillis` as the current time.
  public void begin(long nowMillis) {
    now = nowMillis;
    access = null;
    storage.allowance.reset();
    if (epoch != view.epoch()) {
      load();
    }
  }

  /// Reports the lookups of the command that has just begun.
  public void reportAccess(AccessListener receiver) {
    access = receiver;
  }

  /// Runs `work` without keyspace events.
  public <T> T quietly(Supplier<T> work) {
    boolean before = quiet;
    quiet = true;
    try {
      return work.get();
    } finally {
      quiet = before;
    }
  }

  /// Reports a keyspace event that no [Entry] is at hand for.
  public void announce(KeyEvent event) {
    get(event.key().database()).announce(event.type(), event.name(), event.key().key());
  }

  /// Lowers the limits on the bytes of one value's change log, and on the heap of all live values.
  public void limitLiveValues(long logBytes, long heapBytes) {
    storage.live.limit(logBytes, heapBytes);
  }

  /// Returns the heap that the live forms of hot values take.
  public long liveBytes() {
    return storage.live.heapBytes() + older.heapBytes();
  }

  long now() {
    return now;
  }

  public Database get(int index) {
    return databases[index];
  }

  /// Makes [#maintain] stop at an expired key that `test` accepts.
  public void reserve(Predicate<byte[]> test) {
    reserved = test;
  }

  /// Returns the key under a stored key, or null if its database was flushed.
  @Nullable DatabaseKey keyOf(byte[] stored) {
    for (int index = 0; index < databases.length; index++) {
      if (databases[index].generation() == Bytes.intAt(stored, 0)) {
        return new DatabaseKey(index, Bytes.tail(stored, Database.KEY_PREFIX));
      }
    }
    return null;
  }

  Entry entry(DatabaseKey key) {
    return get(key.database()).entry(key.key());
  }

  /// Returns the number of keys in a slot of a database.
  public long countInSlot(int index, int slot) {
    long[] count = {0};
    visitSlot(index, slot, _ -> ++count[0] > 0);
    return count[0];
  }

  /// Visits the keys in a slot of a database until the visitor returns false.
  public void visitSlot(int index, int slot, Predicate<byte[]> visitor) {
    try (Scan scan = storage.keys.scan(get(index).slots(slot, slot), false)) {
      boolean more = true;
      while (more && scan.next()) {
        more =
            !Header.timesOf(scan).isLiveAt(now)
                || visitor.test(Bytes.tail(scan.key(), Database.KEY_PREFIX));
      }
    }
  }

  /// Removes all data of all databases at once.
  public void clear() {
    for (Database database : databases) {
      database.replace(database.generation(), 0, 0);
    }
    storage.discardAll();
  }

  /// Removes a bounded number of expired keys and deleted elements. Returns whether more remain.
  public boolean maintain(long nowMillis) {
    begin(nowMillis);
    int step = storage.tuning.get(Threshold.CLEANUP_STEP);
    int left = step;
    for (int i = 0; i < databases.length && left > 0; i++) {
      left -= databases[turn].removeExpired(left);
      turn = (turn + 1) % databases.length;
    }
    return storage.clean(step) || left <= 0;
  }

  /// Writes back some pages of an idle value and converts some data of an older format. Returns
  /// whether more may remain. Unlike [#maintain], this needs disk space.
  public boolean writeBack(long nowMillis) {
    begin(nowMillis);
    boolean more = storage.live.maintain(this);
    begin(nowMillis);
    return older.convertSome(raw) || more;
  }

  /// Returns the number of expired keys that were removed since startup or [#resetStatistics].
  public long expiredKeys() {
    return expiredKeys;
  }

  /// Like [#expiredKeys], for the fields of hashes.
  public long expiredFields() {
    return expiredFields;
  }

  public void resetStatistics() {
    expiredKeys = 0;
    expiredFields = 0;
    evictor.resetStatistics();
  }

  public Evictor evictor() {
    return evictor;
  }

  /// Returns the number of deleted values and flushed databases that await cleanup.
  public long cleanupBacklog() {
    return storage.backlog();
  }

  /// Empties a database in constant time.
  public void flush(int index) {
    Database database = databases[index];
    if (database.size() == 0) {
      listener.flushedEmpty();
      return;
    }
    byte[] prefix = database.prefix();
    int newest = Arrays.stream(databases, 0, COUNT).mapToInt(Database::generation).max().orElse(0);
    database.replace(Math.incrementExact(newest), 0, 0);
    if (Arrays.stream(databases).allMatch(each -> each.size() == 0)) {
      storage.discardAll();
    } else {
      storage.discardDatabase(prefix);
    }
    listener.replaced(index);
  }

  /// Exchanges the contents of two databases in constant time.
  public void swap(int first, int second) {
    Database a = databases[first];
    Database b = databases[second];
    int generation = a.generation();
    long size = a.size();
    long expiring = a.expiring();
    a.replace(b.generation(), b.size(), b.expiring());
    b.replace(generation, size, expiring);
    listener.replaced(first);
    listener.replaced(second);
  }
}
