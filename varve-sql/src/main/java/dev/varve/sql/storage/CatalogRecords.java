package dev.varve.sql.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.Zone;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads and writes the catalog keyspace: a header, the entries and each table's counters.
public record CatalogRecords(Keyspace keyspace) {
  static final String NAME = "catalog";

  /// The format that this code writes.
  public static final int FORMAT = 3;

  private static final int COUNTER_BYTES = 24;
  private static final int POSITION_BYTES = 20;
  private static final byte[] HEADER = {'h'};
  private static final byte[] TRANSACTION_LIMIT = {'x'};
  private static final byte[] UPGRADES = {'r'};
  private static final byte[] ZONE = {'l'};

  /// The number of upgrade steps, which a new catalog does not need.
  public static final int UPGRADE_STEPS = 3;

  /// 2025-01-01, from which transaction ids count microseconds until a limit is stored.
  private static final long EPOCH_MILLIS = 1_735_689_600_000L;

  /// Returns a store's records, unless it has never had a table.
  public static Optional<CatalogRecords> of(Store store) {
    return store.findLayerKeyspace(Storage.LAYER, NAME).map(CatalogRecords::new);
  }

  /// Returns the number of upgrade steps that the tables have had or do not need.
  public int readUpgrades() {
    byte[] steps = keyspace.get(UPGRADES);
    if (steps == null) {
      return keyspace.contains(HEADER) ? 0 : UPGRADE_STEPS;
    }
    return ByteBuffer.wrap(steps).getInt();
  }

  /// Records the last upgrade step that is complete.
  public void putUpgrades(WriteBatch batch, int steps) {
    batch.put(keyspace, UPGRADES, encode(steps));
  }

  /// Likewise in the commit of a transaction.
  public static void putUpgrades(SqlTransaction transaction, int steps) {
    SpaceState catalog = transaction.store().catalog();
    transaction.write(
        catalog.lock(transaction.writes(catalog), UPGRADES, WriteSet.WRITE), encode(steps), 0);
  }

  private static byte[] encode(int steps) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(steps).array();
  }

  /// Returns the time zone of sessions that name none, or null if an upgraded catalog has none yet.
  /// A new catalog takes the JVM's zone.
  public @Nullable Zone readZone() {
    byte[] name = keyspace.get(ZONE);
    if (name == null) {
      return keyspace.contains(HEADER) ? null : Zone.ofJvm();
    }
    return Zone.find(new String(name, UTF_8));
  }

  /// Records the zone that [#readZone] returns.
  public void putZone(WriteBatch batch, Zone zone) {
    batch.put(keyspace, ZONE, zone.name().getBytes(UTF_8));
  }

  /// Returns the ids of the spaces that have counters.
  public Set<Integer> countedSpaces() {
    return byId('c').keySet();
  }

  /// Returns the catalog's format, or throws if it is unknown.
  public int readFormat() {
    byte[] header = keyspace.get(HEADER);
    int format = header == null ? FORMAT : ByteBuffer.wrap(header).getInt();
    if (format < 1 || format > FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the tables have format "
              + format
              + ", but this release reads format "
              + FORMAT
              + "; upgrade Varve");
    }
    return format;
  }

  /// Returns the last id in use.
  public int readLastId() {
    byte[] header = keyspace.get(HEADER);
    return header == null ? 0 : ByteBuffer.wrap(header).getInt(Integer.BYTES);
  }

  /// Returns the records of the entries by id.
  public Map<Integer, byte[]> readEntries() {
    return byId('e');
  }

  /// Decodes a catalog of today's format. Without a header, it is that of a new database.
  public Catalog readCatalog() {
    return keyspace.contains(HEADER)
        ? Catalog.of(EntryCodec.decodeAll(readEntries(), EntryCodec::decode))
        : Catalog.initial();
  }

  /// Returns a digest of the entries, which is the same on every replica.
  static byte[] digest(KeyspaceView records) {
    try (Cursor entries = records.cursor(range('e'))) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (boolean more = entries.seekToFirst(); more; more = entries.next()) {
        digest.update(entries.value());
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Reads one role, without decoding the other entries.
  @Nullable Role readRole(String name) {
    return readEntries().values().stream()
        .map(EntryCodec::decodeRole)
        .filter(role -> role != null && role.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  boolean hasCounters(Space space) {
    return keyspace.contains(key('c', space.id()));
  }

  void readCounters(SpaceState state) {
    byte[] counters = keyspace.get(key('c', state.space.id()));
    if (counters != null) {
      ByteBuffer in = ByteBuffer.wrap(counters);
      state.rows = in.getLong();
      state.lastRowId.set(in.getLong());
      state.lastAutoIncrement.set(in.getLong());
    }
  }

  /// Returns the positions that other spaces' counters hold, by the ids of those spaces.
  ///
  /// @param sequences those that exist, by the ids of their spaces
  Map<Integer, SequenceCounter.Stored> readPositions(Map<Integer, SequenceCounter> sequences) {
    Map<Integer, SequenceCounter.Stored> positions = new HashMap<>();
    byId('c')
        .forEach((space, counters) -> {
          ByteBuffer in = ByteBuffer.wrap(counters).position(COUNTER_BYTES);
          SequenceCounter counter = in.hasRemaining() ? sequences.get(in.getInt()) : null;
          if (counter != null) {
            positions.put(
                space, new SequenceCounter.Stored(counter, in.getLong(), true, in.getLong()));
          }
        });
    return positions;
  }

  void putCounters(WriteBatch batch, WriteSet table) {
    SpaceState state = SpaceState.of(table);
    putCounters(
        batch,
        state.space,
        state.rows + table.rowDelta,
        state.lastRowId.get(),
        state.lastAutoIncrement.get(),
        state.positionAfterCommit());
  }

  void putCounters(
      WriteBatch batch,
      Space space,
      long rows,
      long lastRowId,
      long lastNumber,
      SequenceCounter.@Nullable Stored position) {
    ByteBuffer out = ByteBuffer.allocate(COUNTER_BYTES + (position == null ? 0 : POSITION_BYTES));
    out.putLong(rows).putLong(lastRowId).putLong(lastNumber);
    if (position != null) {
      out.putInt(position.counter().sequence().space().id())
          .putLong(position.last())
          .putLong(position.step());
    }
    batch.put(keyspace, key('c', space.id()), out.array());
  }

  void changeCounters(WriteBatch batch, CounterChange change) {
    byte[] key = key('c', change.space());
    byte[] stored = keyspace.get(key);
    ByteBuffer counters = ByteBuffer.wrap(stored == null ? new byte[COUNTER_BYTES] : stored);
    counters.putLong(0, counters.getLong(0) + change.addedRows());
    counters.putLong(8, Math.max(counters.getLong(8), change.lastRowId()));
    counters.putLong(16, Math.max(counters.getLong(16), change.lastNumber()));
    batch.put(keyspace, key, counters.array());
  }

  void deleteCounters(WriteBatch batch, Space space) {
    batch.delete(keyspace, key('c', space.id()));
  }

  /// Returns a transaction id that is above all that the store has used.
  long readTransactionLimit() {
    byte[] limit = keyspace.get(TRANSACTION_LIMIT);
    return limit != null
        ? ByteBuffer.wrap(limit).getLong()
        : Math.max(2, System.currentTimeMillis() - EPOCH_MILLIS) * 1000;
  }

  void putTransactionLimit(WriteBatch batch, long limit) {
    batch.put(keyspace, TRANSACTION_LIMIT, ByteBuffer.allocate(Long.BYTES).putLong(limit).array());
  }

  /// Returns a table's [lag][ZoneLags] in seconds.
  int readLag(int table) {
    byte[] lag = keyspace.get(key('z', table));
    return lag == null ? 0 : ByteBuffer.wrap(lag).getInt();
  }

  void putLag(WriteBatch batch, int table, int seconds) {
    batch.put(keyspace, key('z', table), ByteBuffer.allocate(4).putInt(seconds).array());
  }

  /// Returns the records of the [staged commits][StagedCommit] by id.
  Map<Integer, byte[]> readStaged() {
    return byId('s');
  }

  void putStaged(WriteBatch batch, StagedCommit commit) {
    batch.put(keyspace, key('s', commit.writes.id()), commit.encode());
  }

  boolean hasStaged(int id) {
    return keyspace.contains(key('s', id));
  }

  void deleteStaged(WriteBatch batch, int id) {
    batch.delete(keyspace, key('s', id));
  }

  private Map<Integer, byte[]> byId(char kind) {
    return keyspace.entries(range(kind), Integer.MAX_VALUE).stream()
        .collect(
            Collectors.toMap(each -> ByteBuffer.wrap(each.key()).getInt(1), each -> each.value()));
  }

  /// Writes a catalog's changes. The first ones also store the entries of a new database.
  void putChanges(WriteBatch batch, Catalog after, List<Catalog.Change> changes, int lastId) {
    if (readFormat() != FORMAT) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the schema cannot change, because the disk was too full to upgrade it")
          .withHint("Free disk space, and open the store again.");
    }
    if (keyspace.contains(HEADER)) {
      changes.forEach(change -> put(batch, change.id(), change.after()));
      putHeader(batch, lastId);
    } else {
      putAll(batch, after, lastId);
      putUpgrades(batch, UPGRADE_STEPS);
      putZone(batch, Zone.ofJvm());
    }
  }

  /// Writes all entries of a catalog, and its header.
  public void putAll(WriteBatch batch, Catalog catalog, int lastId) {
    catalog.entries().forEach(entry -> put(batch, entry.id(), entry));
    putHeader(batch, lastId);
  }

  private void putHeader(WriteBatch batch, int lastId) {
    batch.put(keyspace, HEADER, ByteBuffer.allocate(8).putInt(FORMAT).putInt(lastId).array());
  }

  private void put(WriteBatch batch, int id, @Nullable Entry entry) {
    if (entry == null) {
      batch.delete(keyspace, key('e', id));
      if (readLag(id) != 0) {
        batch.delete(keyspace, key('z', id));
      }
    } else {
      batch.put(keyspace, key('e', id), EntryCodec.encode(entry));
    }
  }

  private static KeyRange range(char kind) {
    return KeyRange.prefix(new byte[] {(byte) kind});
  }

  private static byte[] key(char kind, int id) {
    return ByteBuffer.allocate(5).put((byte) kind).putInt(id).array();
  }
}
