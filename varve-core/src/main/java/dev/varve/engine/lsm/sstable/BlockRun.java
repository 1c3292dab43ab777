package dev.varve.engine.lsm.sstable;

import dev.varve.kv.ByteSlice;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Consecutive entries of one block that a scan can return without merging or checking them: live,
/// visible, stored inline, and before the next key of any other source.
///
/// A step is a counter update, so the caller's loop is small and is compiled early.
///
/// @threads one at a time
/// @lifetime until its cursor moves
public final class BlockRun {
  private final SstableCursor cursor;
  private final EntryBlock block;
  private int at;
  private int last;
  private int step;

  BlockRun(SstableCursor cursor, EntryBlock block) {
    this.cursor = cursor;
    this.block = block;
  }

  /// Starts at entry `first` and extends to the end of the block.
  void start(int first, boolean forward) {
    at = first;
    step = forward ? 1 : -1;
    last = forward ? block.count() - 1 : 0;
  }

  /// Ends the run before it reaches `key`; null is no limit.
  public void stopAt(byte @Nullable [] key) {
    if (key != null) {
      stopAt(key, 0, key.length);
    }
  }

  /// Ends the run before it reaches a key.
  public void stopAt(byte[] key, int offset, int length) {
    last =
        step > 0
            ? Math.clamp(block.find(key, offset, length, Long.MAX_VALUE) - 1L, at, last)
            : Math.clamp(block.find(key, offset, length, -1), last, at);
  }

  /// Ends the run before the first entry that is not an inline value, the newest of its key, with a
  /// sequence number from `oldest` to `newest`.
  public void keepValues(long oldest, long newest) {
    SstableReader file = cursor.reader();
    boolean unique = file.info().properties().keys() == file.info().properties().entries();
    for (int i = at; i != last; i += step) {
      int next = i + step;
      long stamp = file.stampOf(block.stamp(next));
      if (Stamp.kind(stamp) != Stamp.VALUE
          || Stamp.sequence(stamp) > newest
          || Stamp.sequence(stamp) < oldest
          || (!unique && (!EntryBlock.isInGroupBefore(next) || block.repeatsKey(next)))) {
        last = i;
        return;
      }
    }
  }

  /// Returns how many steps are left.
  public int remaining() {
    return Math.abs(last - at);
  }

  /// Moves to the next entry of the run; returns false at its end.
  public boolean advance() {
    if (at == last) {
      return false;
    }
    at += step;
    return true;
  }

  /// Positions the cursor at the run's current entry.
  public void positionCursor() {
    boolean _ = cursor.stand(at);
  }

  /// Returns a copy of the key.
  public byte[] key() {
    return block.key(at);
  }

  /// Returns a copy of the value.
  public byte[] value() {
    int offset = block.valueOffset(at);
    return Arrays.copyOfRange(block.array(), offset, offset + valueLength());
  }

  /// Returns the length of the value.
  public int valueLength() {
    return block.valueLength(at);
  }

  /// Points `slice` at the key.
  public ByteSlice borrowKey(ByteSlice slice) {
    positionCursor();
    return slice.wrap(cursor.keyArray(), 0, cursor.keyLength());
  }

  /// Points `slice` at the value.
  public ByteSlice borrowValue(ByteSlice slice) {
    return slice.wrap(block.array(), block.valueOffset(at), valueLength());
  }
}
