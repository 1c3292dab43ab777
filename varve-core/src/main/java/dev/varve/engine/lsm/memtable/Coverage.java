package dev.varve.engine.lsm.memtable;

import dev.varve.base.Bytes;
import org.jspecify.annotations.Nullable;

/// The newest range tombstone over a key, and the keys around it for which the answer is the same.
/// Each memtable and sstable narrows it in turn.
///
/// @threads one at a time
public final class Coverage {
  private long sequence;
  private byte @Nullable [] from;
  private byte @Nullable [] to;

  /// Starts with all keys and no tombstone.
  public Coverage() {}

  /// Adds a tombstone that covers the key.
  public void cover(long tombstone) {
    sequence = Math.max(sequence, tombstone);
  }

  /// Adds a boundary at or before the key.
  public void beginAt(byte[] bound) {
    if (from == null || Bytes.compare(from, bound) < 0) {
      from = bound;
    }
  }

  /// Adds a boundary after the key; null is none.
  public void endAt(byte @Nullable [] bound) {
    if (bound != null && (to == null || Bytes.compare(bound, to) < 0)) {
      to = bound;
    }
  }

  /// Entries with a smaller sequence number are deleted; 0 if no tombstone covers the key.
  public long sequence() {
    return sequence;
  }

  /// Returns the exclusive upper or the inclusive lower bound, or null if there is none.
  public byte @Nullable [] bound(boolean upper) {
    return upper ? to : from;
  }

  /// Returns whether the answer also holds for this key.
  public boolean contains(byte[] key, int offset, int length) {
    return (to == null || Bytes.compare(key, offset, length, to, 0, to.length) < 0)
        && (from == null || Bytes.compare(key, offset, length, from, 0, from.length) >= 0);
  }
}
