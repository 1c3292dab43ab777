package dev.varve.engine.lsm;

import dev.varve.engine.EmptyRanges;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.StoreClosedException;
import java.lang.ref.Reference;

/// A cursor that moves on to the tree's current files after a flush or a compaction. Its snapshot
/// is pinned, so they have the same entries for it.
///
/// It keeps the memtables reachable only during a move. Otherwise each idle cursor would hold one
/// in the heap after its flush, when the budget no longer counts it.
///
/// @threads one at a time
final class LsmCursor implements EngineCursor {
  private final LsmState state;
  private final KeyRange range;
  private final long sequence;
  private final String name;
  private final ReadLoad load;
  private final EmptyRanges.Scan deleted;
  private MergingCursor merge;

  LsmCursor(
      LsmState state,
      KeyRange range,
      long sequence,
      String name,
      ReadLoad load,
      EmptyRanges.Scan deleted) {
    this.state = state;
    this.range = range;
    this.sequence = sequence;
    this.name = name;
    this.load = load;
    this.deleted = deleted;
    merge = new MergingCursor(state.holdAll(), range, sequence, name, load, deleted);
  }

  /// Returns a state that has all memtables of [#merge], which may lose its position.
  private ReadState update() {
    ReadState now = state.now();
    if (!merge.isOutdated(now)) {
      return now;
    }
    now = state.holdAll();
    MergingCursor next = new MergingCursor(now, range, sequence, name, load, deleted);
    if (state.isClosed()) {
      // A closed tree looks empty, which would end the scan early.
      next.close();
      throw new StoreClosedException("keyspace '" + name + "' was dropped, or its store closed");
    }
    MergingCursor old = merge;
    merge = next;
    old.close();
    return now;
  }

  /// Keeps a state reachable until a move, which is evaluated after it, has returned.
  @SuppressWarnings("ReachabilityFenceUsage") // A move that is bound to throw needs no memtable.
  private static boolean during(ReadState read, boolean moved) {
    Reference.reachabilityFence(read);
    return moved;
  }

  @Override
  public boolean seekToFirst() {
    return during(update(), merge.seekToFirst());
  }

  @Override
  public boolean seekToLast() {
    return during(update(), merge.seekToLast());
  }

  @Override
  public boolean seek(byte[] key) {
    return during(update(), merge.seek(key));
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    return during(update(), merge.seekForPrevious(key));
  }

  @Override
  public boolean next() {
    ReadState now = state.now();
    return merge.isOutdated(now) ? resume(true) : during(now, merge.next());
  }

  @Override
  public boolean previous() {
    ReadState now = state.now();
    return merge.isOutdated(now) ? resume(false) : during(now, merge.previous());
  }

  private boolean resume(boolean forward) {
    byte[] key = merge.key();
    return during(update(), forward ? merge.seekBehind(key) : merge.seekBackward(key, true));
  }

  @Override
  public byte[] key() {
    return merge.key();
  }

  @Override
  public byte[] value() {
    return merge.value();
  }

  @Override
  public long valueSize() {
    return merge.valueSize();
  }

  @Override
  public ByteSlice borrowKey(ByteSlice slice) {
    return merge.borrowKey(slice);
  }

  @Override
  public ByteSlice borrowValue(ByteSlice slice) {
    return merge.borrowValue(slice);
  }

  @Override
  public void close() {
    merge.close();
  }
}
