package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.Table;
import org.jspecify.annotations.Nullable;

/// The access to a shard's stored records that [OlderFormats] has.
public final class RawData {
  /// The version of today's format.
  public static final long VERSION = 4;

  private final Databases databases;

  RawData(Databases databases) {
    this.databases = databases;
  }

  /// Returns the table of records, for reading.
  public Table keys() {
    return databases.storage.keys;
  }

  public Table state() {
    return databases.storage.state;
  }

  /// Returns the oldest format version that any of the data may have.
  public long version() {
    return databases.storage.version;
  }

  public void saveVersion(long version) {
    databases.storage.version = version;
    databases.storage.saveHeader();
  }

  /// Returns how many entries one step of background work may handle.
  public int stepEntries() {
    return databases.storage.tuning.get(Threshold.CLEANUP_STEP);
  }

  /// Returns the tag of a sorted set's body, or 0 for another record or an empty one.
  public static int sortedSetTag(byte[] record) {
    Header header = record.length == 0 ? Header.ABSENT : Header.of(record);
    return header.type() == Type.ZSET ? record[header.length()] : 0;
  }

  /// Returns whether a transaction holds a key, or its slot is not being served.
  public boolean isReserved(byte[] storedKey) {
    return databases.reserved.test(Bytes.tail(storedKey, Database.KEY_PREFIX));
  }

  /// Returns the sorted set under a stored key, or null if it has expired or was flushed.
  public @Nullable SortedSetValue findSortedSet(byte[] storedKey) {
    DatabaseKey key = databases.keyOf(storedKey);
    Entry entry = key == null ? null : databases.entry(key);
    return entry == null || entry.type() != Type.ZSET ? null : new SortedSetValue(entry);
  }

  /// Returns how much heap the values that are not in use may keep.
  public long idleHeapBytesMax() {
    return databases.storage.live.heapBytesMax / 3;
  }

  /// Announces that a value is read into this much heap. Throws if the reader may not do that.
  public void beginReplay(long heapBytes) {
    databases.view.proceed();
    databases.storage.live.replayMemory.accept(heapBytes);
  }
}
