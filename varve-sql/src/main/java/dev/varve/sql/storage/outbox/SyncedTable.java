package dev.varve.sql.storage.outbox;

import dev.varve.kv.KeyRange;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.OlderFormats;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StagedCommit;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// State that a synced table's writers share with its [Outbox] during one *run*: the time for which
/// the store is open.
///
/// @threads safe
public final class SyncedTable {
  static final byte REJECTED = 0;
  static final byte STATE = 1;
  static final byte LOSSES = 2;
  static final byte SELECTION = 3;
  static final byte MARK = 4;
  static final byte RUN = 5;
  static final byte FIXED_ID = 6;
  static final byte FIRST_TIME = 7;
  static final byte DELETIONS = 8;

  /// The least and the greatest of some times.
  static final class Times {
    long least = Long.MAX_VALUE;
    long greatest = Long.MIN_VALUE;

    void add(long time) {
      least = Math.min(least, time);
      greatest = Math.max(greatest, time);
    }

    void add(Times other) {
      least = Math.min(least, other.least);
      greatest = Math.max(greatest, other.greatest);
    }
  }

  /// An open transaction that writes to the table.
  static final class Writer {
    /// Its rows have greater ids.
    final long floor;

    final long startNanos = System.nanoTime();

    /// The times of its rows.
    final Times own = new Times();

    /// The times of the rows that were committed while it held the horizon back.
    final Times passed = new Times();

    /// The least of its marks whose rows are pinned.
    byte @Nullable [] pinnedMark;

    Writer(long floor) {
      this.floor = floor;
    }
  }

  /// Every row up to `id` has been committed or rolled back, and so has every transaction that
  /// ended before `nanos`. The rows since the last horizon have times in `times`.
  record Horizon(long id, Times times, long nanos) {}

  final OlderFormats older;
  final SpaceState space;
  final RowIdentity identity;

  /// The least number that gets this run's sync ids, and what is added to such a number.
  final long first;

  final long offset;
  final AtomicBoolean hasReader = new AtomicBoolean();
  volatile boolean runStored;

  /// The greatest id in a span that has returned from a failed batch. Its rows that changed in
  /// flight have marks, and can reach the base before the span does.
  volatile long returnedThrough;

  /// Whether rows have been updated or deleted since the last batch. The lock on the state guards
  /// it.
  volatile boolean edited;

  /// Whether a row of a time series from before the first run may have moved.
  volatile boolean hasFirstTimes;

  /// The marks of the batch in flight, with their values.
  volatile Map<ByteBuffer, byte[]> offered = Map.of();

  /// The pins that the reader saw last.
  volatile List<PinAccess.Range> pins = List.of();

  private final byte[] prefix;
  private final TreeMap<Long, Long> runs = new TreeMap<>();
  private final long firstStamp;
  private final AtomicLong stamps = new AtomicLong();
  private final Map<WriteSet, Writer> writers = new HashMap<>();
  private Times unsent = new Times();
  private byte @Nullable [] sweepFrom;

  private SyncedTable(SqlStore store, Table table) {
    older = store.older;
    space = store.open(space(table.id()));
    prefix = Keys.start(space.space).toByteArray();
    identity = RowIdentity.of(table);
    SecureRandom random = new SecureRandom();
    offset = random.nextLong();
    firstStamp = random.nextLong();
    try (Entries stored = space.committed(KeyRange.prefix(key(RUN)))) {
      while (stored.next()) {
        runs.put(
            lastLong(stored.key()) ^ Long.MIN_VALUE,
            ByteBuffer.wrap(stored.value().toArray()).getLong());
      }
    }
    try (Entries stored = space.committed(KeyRange.prefix(key(FIRST_TIME)))) {
      hasFirstTimes = stored.next();
    }
    long last = lastNumber(store.open(table.space()), table);
    first = Math.max(last == Long.MAX_VALUE ? last : last + 1, runs.isEmpty() ? 1 : runs.lastKey());
    if (last < first) {
      runs.put(first, offset);
    }
    runStored = last >= first;
    forgetTimes();
  }

  private long lastNumber(SpaceState rows, Table table) {
    if (identity != RowIdentity.SERIAL) {
      // The stored counter lacks ids that were taken and rolled back.
      byte[] state = space.read(key(STATE));
      return rows.lastRowId.accumulateAndGet(
          state == null ? 0 : OutboxState.decode(state).horizon, Math::max);
    }
    boolean descending = table.indexes().getFirst().descending().getFirst();
    try (Entries greatest = rows.committed(Keys.all(table.space()), !descending)) {
      return greatest.next() ? number(table, greatest.key()) : 0;
    }
  }

  /// Returns null unless a committed entry says that the table is synced.
  static @Nullable SyncedTable find(SqlStore store, int id) {
    Entry entry = store.schema().catalog().find(id);
    return entry == null || !entry.flags().contains(Entry.Flag.SYNCED)
        ? null
        : Outboxes.of(store)
            .tables
            .computeIfAbsent(id, _ -> new SyncedTable(store, (Table) entry.definition()));
  }

  /// Entries count up from 1, so their outboxes count down from the greatest id.
  public static Space space(int table) {
    return new Space(Integer.MAX_VALUE - table, TableEngine.DEFAULT);
  }

  /// Adds to a commit what follows from its changes of tables. The caller holds the commit lock.
  ///
  /// @param decision the commit's own staged writes
  static void followChanges(
      SqlStore store,
      WriteBatch batch,
      List<Catalog.Change> changes,
      @Nullable StagedCommit decision) {
    for (Catalog.Change change : changes) {
      Entry before = change.before();
      Entry after = change.after();
      if (before == null || !(before.definition() instanceof Table table)) {
        continue;
      }
      boolean wasSynced = before.flags().contains(Entry.Flag.SYNCED);
      if (after == null) {
        drop(store, batch, table);
        deleteStaged(store, batch, table, Keys.all(space(table.id())), decision);
      } else if (wasSynced && !after.flags().contains(Entry.Flag.SYNCED)) {
        // The sync ids stay, so that a later sync recognizes the rows.
        byte[] prefix = Keys.start(space(table.id())).toByteArray();
        KeyRange keys = KeyRange.of(prefix, Keys.concat(prefix, new byte[] {RUN}));
        batch.deleteRange(store.keyspace(TableEngine.DEFAULT), keys);
        deleteStaged(store, batch, table, keys, decision);
        batch.deleteRange(
            store.keyspace(TableEngine.DEFAULT),
            KeyRange.prefix(Keys.concat(prefix, new byte[] {DELETIONS})));
      } else if (wasSynced && !RowIdentity.isSame(table, (Table) after.definition())) {
        throw keyChanged(table);
      }
    }
  }

  private static void deleteStaged(
      SqlStore store,
      WriteBatch batch,
      Table table,
      KeyRange keys,
      @Nullable StagedCommit decision) {
    Space outbox = space(table.id());
    StagedCommit earlier = store.staged.of(outbox);
    if (earlier != null) {
      earlier.supersede(batch, outbox, keys);
      // A step that has already read these writes must read again.
      store.open(outbox).lastCommit = store.committer.visible() + 1;
    }
    if (decision != null) {
      decision.supersede(batch, outbox, keys);
    }
  }

  static SqlException keyChanged(Table table) {
    return new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "cannot change the key of "
                + Names.quote(table.name())
                + ", because the table is synced")
        .withHint("The base identifies rows by that key. Copy the rows to a new table.");
  }

  private static void drop(SqlStore store, WriteBatch batch, Table table) {
    if (!Pins.committed(store, table.id()).isEmpty()) {
      batch.delete(store.catalog().keyspace, Pins.key(table.id()));
    }
    KeyRange keys = Keys.all(space(table.id()));
    store
        .storage
        .store()
        .findLayerKeyspace(Storage.LAYER, "btree")
        .filter(keyspace -> !keyspace.entries(keys, 1).isEmpty())
        .ifPresent(keyspace -> batch.deleteRange(keyspace, keys));
    Outboxes.of(store).tables.remove(table.id());
  }

  /// Returns the latest committed value of a key, also for a caller without a write set.
  byte @Nullable [] read(byte kind) {
    return space.read(key(kind));
  }

  /// Locks a record for writing, and returns its latest value.
  byte @Nullable [] read(StatementContext context, byte kind) {
    WriteSet writes = context.transaction().writes(space);
    return writes.latest(space.lock(writes, key(kind), WriteSet.WRITE));
  }

  /// Stores a record if it differs, or deletes it if the value is null.
  void write(StatementContext context, byte kind, byte @Nullable [] value) {
    WriteSet writes = context.transaction().writes(space);
    WriteSet.Node node = space.lock(writes, key(kind), WriteSet.WRITE);
    if (!Arrays.equals(writes.latest(node), value)) {
      context.transaction().write(node, value, 0);
    }
  }

  byte[] key(byte kind) {
    return Keys.concat(prefix, new byte[] {kind});
  }

  byte[] runKey() {
    return Keys.concat(key(RUN), bytes(first ^ Long.MIN_VALUE));
  }

  /// Keys leave out the table's space, which `TRUNCATE` and rewrites replace.
  byte[] key(byte kind, Table table, byte[] rowKey) {
    return Keys.concat(key(kind), rest(table, rowKey));
  }

  static byte[] rest(Table table, byte[] rowKey) {
    return Arrays.copyOfRange(rowKey, rowKey(table, new byte[0]).length, rowKey.length);
  }

  static byte[] rowKey(Table table, byte[] rest) {
    return Keys.concat(Keys.start(table.space()).toByteArray(), rest);
  }

  byte[] markKey(Table table, byte[] rowKey, long syncId) {
    byte[] key = key(MARK, table, rowKey);
    return identity == RowIdentity.KEY ? key : Keys.concat(key, bytes(syncId));
  }

  byte[] markedRow(Table table, byte[] markKey) {
    int end = markKey.length - (identity == RowIdentity.KEY ? 0 : Long.BYTES);
    return rowKey(table, Arrays.copyOfRange(markKey, prefix.length + 1, end));
  }

  long markedId(byte[] markKey) {
    return identity == RowIdentity.KEY ? 0 : lastLong(markKey);
  }

  static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  static long lastLong(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES);
  }

  /// Returns the row id or the serial key.
  long number(Table table, byte[] rowKey) {
    long number = lastLong(rowKey) ^ Long.MIN_VALUE;
    return identity == RowIdentity.SERIAL && table.indexes().getFirst().descending().getFirst()
        ? ~number
        : number;
  }

  /// Returns whether a row of an ordinary table is older than all runs. Its sync id is then
  /// [derived from its contents][#contentId], and stored when they first change.
  boolean hasContentId(Table table, byte[] rowKey) {
    return (identity == RowIdentity.SERIAL || identity == RowIdentity.ROW)
        && runs.floorKey(number(table, rowKey)) == null;
  }

  /// Returns whether a row of a time series is older than all runs. Its time when syncing began is
  /// then part of its identity, and is stored when it first changes.
  boolean hasFirstTime(Table table, byte[] rowKey) {
    return identity == RowIdentity.SERIES && runs.floorKey(number(table, rowKey)) == null;
  }

  byte[] firstTimeKey(Table table, byte[] rowKey) {
    return Keys.concat(key(FIRST_TIME), bytes(number(table, rowKey)));
  }

  /// Returns null unless the row [has such a time][#hasFirstTime].
  @Nullable Long firstTime(Table table, byte[] rowKey) {
    if (!hasFirstTime(table, rowKey)) {
      return null;
    }
    byte[] stored = hasFirstTimes ? space.committed(firstTimeKey(table, rowKey)) : null;
    return stored == null ? SeriesKey.of(rowKey).time() : lastLong(stored);
  }

  /// Returns the sync id of a row that has no content id.
  long numberId(Table table, byte[] rowKey) {
    if (identity == RowIdentity.KEY) {
      return 0;
    }
    long number = number(table, rowKey);
    Map.Entry<Long, Long> run = runs.floorEntry(number);
    return run == null ? number : number + run.getValue();
  }

  /// A backup from before the first sync gets the same ids as its device did, and other rows with
  /// the same numbers do not.
  long contentId(Table table, byte[] rowKey, byte[] stored) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(bytes(number(table, rowKey)));
      return ByteBuffer.wrap(digest.digest(RowCodec.withoutWriter(stored))).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  long nextStamp() {
    return firstStamp + stamps.getAndIncrement();
  }

  /// Returns whether no copy of this store can have sent a marked row.
  boolean isUnsent(byte[] markKey, OutboxState.Mark mark) {
    return mark.kind() == OutboxState.Mark.NEW
        && Long.compareUnsigned(mark.stamp() - firstStamp, stamps.get()) < 0
        && !offered.containsKey(ByteBuffer.wrap(markKey));
  }

  synchronized Writer join(WriteSet rows) {
    SpaceState.of(rows).onLeave(this::leave);
    return writers.computeIfAbsent(rows, _ -> new Writer(rows.space.lastRowId.get()));
  }

  /// Called when a transaction has ended.
  synchronized void leave(WriteSet rows) {
    Writer writer = writers.remove(rows);
    if (writer != null) {
      unsent.add(writer.own);
      unsent.add(writer.passed);
      writers.values().forEach(other -> other.passed.add(writer.own));
      sweepFrom(writer.pinnedMark);
    }
  }

  /// Notes that a row with an old id has moved to a time.
  synchronized void moved(long time) {
    unsent.add(time);
    writers.values().forEach(writer -> writer.passed.add(time));
  }

  /// Takes back the times of a horizon that has not moved.
  synchronized void keep(Times times) {
    unsent.add(times);
  }

  /// Notes that unsent rows may have any time.
  synchronized void forgetTimes() {
    unsent.add(Long.MIN_VALUE);
    unsent.add(Long.MAX_VALUE);
  }

  synchronized boolean hasUnsentTimeIn(List<PinAccess.Range> ranges) {
    return ranges.stream().anyMatch(r -> r.from() <= unsent.greatest && r.to() >= unsent.least);
  }

  /// Takes the next horizon. The caller must store it, or call [#forgetTimes].
  synchronized Horizon advance(SpaceState rows) {
    long last = rows.lastRowId.get();
    long id = last;
    long nanos = System.nanoTime();
    for (Writer writer : writers.values()) {
      if (writer.floor < last) {
        id = Math.min(id, writer.floor);
        nanos = writer.startNanos - nanos < 0 ? writer.startNanos : nanos;
      }
    }
    Times times = unsent;
    unsent = new Times();
    return new Horizon(id, times, nanos);
  }

  /// Asks the reader to look for pinned rows among the marks from a key on.
  synchronized void sweepFrom(byte @Nullable [] key) {
    if (key != null && (sweepFrom == null || Arrays.compareUnsigned(key, sweepFrom) < 0)) {
      sweepFrom = key;
    }
  }

  synchronized byte @Nullable [] takeSweep() {
    byte[] key = sweepFrom;
    sweepFrom = null;
    return key;
  }
}
