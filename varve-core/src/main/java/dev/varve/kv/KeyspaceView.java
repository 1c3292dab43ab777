package dev.varve.kv;

import dev.varve.base.EntryChecksum;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Read access to a keyspace: its latest state ([Keyspace]) or a snapshot ([Keyspace#at]).
///
/// Ordered operations throw [UsageException] on an unordered engine ([EngineKind#isOrdered]). Every
/// method throws [StoreClosedException] once the store, snapshot or keyspace is closed or dropped,
/// and [LimitException] for a key of 0 or more than 65,536 bytes.
///
/// @threads safe; readers do not take the commit lock
public interface KeyspaceView {
  /// The value of `key`, or null when there is none.
  byte @Nullable [] get(byte[] key);

  /// Like [#get(byte\[\])], with the key in memory of any kind.
  default byte @Nullable [] get(MemorySegment key) {
    return get(key.toArray(ValueLayout.JAVA_BYTE));
  }

  /// Like [#get(byte\[\])], with the key in the remaining bytes of a buffer, which is left as it
  /// was.
  default byte @Nullable [] get(ByteBuffer key) {
    return get(MemorySegment.ofBuffer(key));
  }

  /// Returns whether `key` has a value.
  boolean contains(byte[] key);

  /// Returns the values of `keys` from one snapshot, in order, with null for missing keys.
  List<byte @Nullable []> getAll(Collection<byte[]> keys);

  /// The entry with the smallest key, or null when there is none. Needs an ordered engine.
  default @Nullable Entry first() {
    return first(KeyRange.all());
  }

  /// The entry with the smallest key in `range`, or null. Needs an ordered engine.
  default @Nullable Entry first(KeyRange range) {
    try (Cursor cursor = cursor(range)) {
      return cursor.seekToFirst() ? new Entry(cursor.key(), cursor.value()) : null;
    }
  }

  /// The entry with the greatest key, or null when there is none. Needs an ordered engine.
  default @Nullable Entry last() {
    return last(KeyRange.all());
  }

  /// The entry with the greatest key in `range`, or null. Needs an ordered engine.
  default @Nullable Entry last(KeyRange range) {
    try (Cursor cursor = cursor(range)) {
      return cursor.seekToLast() ? new Entry(cursor.key(), cursor.value()) : null;
    }
  }

  /// The entry with the greatest key that is less than `key`, or null. Needs an ordered engine.
  default @Nullable Entry below(byte[] key) {
    Limits.checkKey(key);
    return last(KeyRange.lessThan(key));
  }

  /// The entry with the smallest key that is greater than `key`, or null. Needs an ordered engine.
  default @Nullable Entry above(byte[] key) {
    Limits.checkKey(key);
    return first(KeyRange.greaterThan(key));
  }

  /// Returns the exact number of entries. This scans the whole keyspace on [EngineKind#LSM], and on
  /// every engine at a snapshot or in a transaction; [#estimate] does not.
  long count();

  /// Estimates the number and size of the entries in `range` from the engine's indexes.
  ///
  /// The result is exact for up to 128 entries. Larger results describe the latest state, even at a
  /// snapshot, and on [EngineKind#LSM] they include overwritten and range-deleted entries until
  /// compaction removes them. In a transaction the estimate ignores uncommitted writes and never
  /// causes a conflict. A range other than [KeyRange#all] needs an ordered engine.
  default RangeEstimate estimate(KeyRange range) {
    long count = 0;
    long bytes = 0;
    try (Cursor cursor = cursor(range)) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        count++;
        bytes += cursor.borrowKey().length() + cursor.valueSize();
      }
    }
    return new RangeEstimate(count, bytes);
  }

  /// Returns how many entries there are in `range`, counted one by one. A range other than
  /// [KeyRange#all] needs an ordered engine.
  default long count(KeyRange range) {
    long count = 0;
    try (Cursor cursor = cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /// Returns a checksum of all entries, for comparing keyspaces or snapshots; see
  /// [#checksum(KeyRange)].
  default long checksum() {
    return checksum(KeyRange.all());
  }

  /// Scans `range` and returns a checksum that is independent of engine and order; 0 if empty. A
  /// range other than [KeyRange#all] requires an ordered engine.
  ///
  /// The checksum is the sum modulo 2^64 of SipHash-1-3 of each value, keyed with (h, 0), where h
  /// is SipHash-1-3 of the entry's key, keyed with (0, 0).
  default long checksum(KeyRange range) {
    EntryChecksum checksum = new EntryChecksum();
    try (Cursor cursor = cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        checksum.add(cursor.key(), cursor.value());
      }
    }
    return checksum.value();
  }

  /// Returns whether there is no entry.
  default boolean isEmpty() {
    try (Cursor cursor = cursor()) {
      return !cursor.seekToFirst();
    }
  }

  /// A cursor over all entries.
  default Cursor cursor() {
    return cursor(KeyRange.all());
  }

  /// A cursor over the entries in `range`. A range other than [KeyRange#all] needs an ordered
  /// engine.
  Cursor cursor(KeyRange range);

  /// The entries of `range`, at most `limit` of them, in order where the engine has one.
  default List<Entry> entries(KeyRange range, int limit) {
    List<Entry> entries = new ArrayList<>();
    try (Cursor cursor = cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid() && entries.size() < limit; cursor.next()) {
        entries.add(new Entry(cursor.key(), cursor.value()));
      }
    }
    return entries;
  }

  /// Returns a lazy stream of the entries that [#cursor(KeyRange)] would return now.
  ///
  /// @lifetime it holds a cursor until it is closed or consumed to its end
  default Stream<Entry> stream(KeyRange range) {
    Cursor cursor = cursor(range);
    return StreamSupport.stream(new CursorSpliterator(cursor), false).onClose(cursor::close);
  }
}
