package dev.varve.engine.lsm;

import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.engine.lsm.sstable.Stamp;
import java.io.IOException;

/// Iterates over one part of a keyspace, a memtable or a run of sstables, up to a sequence number.
/// It yields the newest entry of each key, which may be a tombstone. Range tombstones are reported
/// by [#cover].
///
/// A move returns whether there may be an entry, and leaves that entry in the fields, so the merge
/// makes one virtual call per entry.
///
/// A source may defer the read of its next entry. Its key is then a bound that no remaining entry
/// precedes in the direction of the move, and it has no stamp or value until [#resolve].
///
/// @threads one at a time
/// @lifetime until [#close]. The arrays are valid until it moves
abstract class EntrySource implements AutoCloseable {
  private static final byte[] NONE = {};

  boolean valid;
  boolean deferred;
  byte[] keyArray = NONE;
  int keyOffset;
  int keyLength;

  /// The sequence number and kind; see [Stamp].
  long stamp;

  byte[] valueArray = NONE;
  int valueOffset;
  int valueLength;

  abstract boolean seekToFirst() throws IOException;

  abstract boolean seekToLast() throws IOException;

  /// Moves to the first key at or after `target`.
  abstract boolean seek(byte[] target) throws IOException;

  /// Moves to the last key at or before `target`.
  abstract boolean seekForPrevious(byte[] target) throws IOException;

  /// Moves to the last key before `target`.
  abstract boolean seekBefore(byte[] target) throws IOException;

  /// Moves to the next key if `direction` is 1, or to the previous one if it is -1.
  abstract boolean step(int direction) throws IOException;

  /// As [#step] if that is cheap and ends at an entry. Otherwise returns false without moving.
  boolean stepInBlock(int direction) {
    return false;
  }

  /// Reads the deferred entry. Afterwards the source is at an entry, exhausted, or deferred with
  /// another bound.
  abstract boolean resolve() throws IOException;

  /// Returns an upper bound of the sequence numbers of its entries.
  abstract long largestSequence();

  /// Adds its range tombstones around `key` to `coverage`, wherever it is positioned.
  abstract void cover(byte[] key, Coverage coverage);

  /// Prefetches the values of the next few entries.
  void fetchValues() {}

  final long sequence() {
    return Stamp.sequence(stamp);
  }

  final boolean isTombstone() {
    return Stamp.kind(stamp) == Stamp.TOMBSTONE;
  }

  /// Returns whether the value is a reference into a blob file.
  final boolean isBlob() {
    return Stamp.kind(stamp) == Stamp.BLOB;
  }

  @Override
  public abstract void close() throws IOException;
}
