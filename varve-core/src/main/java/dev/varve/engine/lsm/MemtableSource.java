package dev.varve.engine.lsm;

import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.memtable.MemtableCursor;
import dev.varve.engine.lsm.sstable.Stamp;

/// The entries of a memtable.
///
/// @threads one at a time
final class MemtableSource extends EntrySource {
  private final Memtable memtable;
  private final long sequence;
  private final MemtableCursor cursor;

  MemtableSource(Memtable memtable, long sequence) {
    this.memtable = memtable;
    this.sequence = sequence;
    this.cursor = memtable.cursor(sequence, true);
  }

  private boolean take(boolean found) {
    valid = found;
    if (found) {
      keyArray = cursor.array();
      keyOffset = cursor.keyOffset();
      keyLength = cursor.keyLength();
      stamp = Stamp.of(cursor.sequence(), cursor.isTombstone() ? Stamp.TOMBSTONE : Stamp.VALUE);
      valueArray = keyArray;
      valueOffset = cursor.valueOffset();
      valueLength = cursor.valueLength();
    }
    return found;
  }

  @Override
  boolean seekToFirst() {
    return take(cursor.seekToFirst());
  }

  @Override
  boolean seekToLast() {
    return take(cursor.seekToLast());
  }

  @Override
  boolean seek(byte[] target) {
    return take(cursor.seek(target));
  }

  @Override
  boolean seekForPrevious(byte[] target) {
    return take(cursor.seekForPrevious(target));
  }

  @Override
  boolean seekBefore(byte[] target) {
    boolean found = cursor.seekForPrevious(target);
    return take((found && cursor.compareKey(target) == 0) ? cursor.previous() : found);
  }

  @Override
  boolean step(int direction) {
    return take(direction > 0 ? cursor.next() : cursor.previous());
  }

  @Override
  boolean resolve() {
    return valid;
  }

  @Override
  long largestSequence() {
    return memtable.largestSequence();
  }

  @Override
  void cover(byte[] key, Coverage coverage) {
    coverage.cover(memtable.rangeTombstones().covering(key, 0, key.length, sequence, coverage));
  }

  @Override
  public void close() {}
}
