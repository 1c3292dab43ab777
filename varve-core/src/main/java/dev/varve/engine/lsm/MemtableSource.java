package dev.varve.engine.lsm;

import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.memtable.MemtableCursor;
import dev.varve.engine.lsm.sstable.Stamp;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Objects;

/// The entries of a memtable, to which it refers weakly; see [LsmCursor].
///
/// @threads one at a time
final class MemtableSource extends EntrySource {
  private final WeakReference<Memtable> memtable;
  private final long sequence;

  /// Any collection may clear it. The next step then seeks the current key again.
  private WeakReference<MemtableCursor> position;

  MemtableSource(Memtable memtable, long sequence) {
    this.memtable = memtable.weakReference();
    this.sequence = sequence;
    position = new WeakReference<>(memtable.cursor(sequence, true));
  }

  private Memtable memtable() {
    return Objects.requireNonNull(memtable.get());
  }

  private MemtableCursor cursor() {
    MemtableCursor cursor = position.get();
    return cursor != null ? cursor : reopen();
  }

  private MemtableCursor reopen() {
    MemtableCursor cursor = memtable().cursor(sequence, true);
    position = new WeakReference<>(cursor);
    if (valid) {
      boolean _ = cursor.seek(Arrays.copyOfRange(keyArray, keyOffset, keyOffset + keyLength));
    }
    return cursor;
  }

  private boolean take(MemtableCursor cursor, boolean found) {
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
    MemtableCursor cursor = cursor();
    return take(cursor, cursor.seekToFirst());
  }

  @Override
  boolean seekToLast() {
    MemtableCursor cursor = cursor();
    return take(cursor, cursor.seekToLast());
  }

  @Override
  boolean seek(byte[] target) {
    MemtableCursor cursor = cursor();
    return take(cursor, cursor.seek(target));
  }

  @Override
  boolean seekForPrevious(byte[] target) {
    MemtableCursor cursor = cursor();
    return take(cursor, cursor.seekForPrevious(target));
  }

  @Override
  boolean seekBefore(byte[] target) {
    MemtableCursor cursor = cursor();
    boolean found = cursor.seekForPrevious(target);
    return take(cursor, (found && cursor.compareKey(target) == 0) ? cursor.previous() : found);
  }

  @Override
  boolean step(int direction) {
    MemtableCursor cursor = cursor();
    return take(cursor, direction > 0 ? cursor.next() : cursor.previous());
  }

  @Override
  boolean resolve() {
    return valid;
  }

  @Override
  long largestSequence() {
    return memtable().largestSequence();
  }

  @Override
  void cover(byte[] key, Coverage coverage) {
    coverage.cover(memtable().rangeTombstones().covering(key, 0, key.length, sequence, coverage));
  }

  @Override
  public void close() {}
}
