package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Walks over an engine's entries with a transaction's writes over them.
///
/// @threads one at a time
final class MergedCursor implements EngineCursor {
  /* The base is at or past the cursor's key, in the direction of the last move, and has passed only
   * entries that the writes hide. Writes are looked up by key at each move, so they may change in
   * between. The base is sought again only when the direction changes or a write is undone. */

  /** A run of this many hidden entries is remembered, so that later seeks jump over it. */
  private static final int REMEMBERED_RUN = 8;

  private final long version;
  private final EngineCursor base;
  private final KeyRange range;
  private final byte @Nullable [] from;
  private final byte @Nullable [] to;
  private final KeyspaceAccess access;
  private final KeyspaceWrites writes;

  /** The engine's entry, or null when it has no more in this direction. */
  private byte @Nullable [] baseKey;

  private byte @Nullable [] key;

  /** What is written there, or null when the entry is the engine's. */
  private byte @Nullable [] value;

  private boolean ascending = true;
  private long undosSeen;
  private @Nullable RangeRead read;

  MergedCursor(EngineCursor base, KeyRange range, KeyspaceAccess access, long version) {
    this.version = version;
    this.base = base;
    this.range = range;
    this.from = range.from();
    this.to = range.to();
    this.access = access;
    this.writes = access.writes();
  }

  @Override
  public boolean seekToFirst() {
    begin(true, base.seekToFirst());
    read = access.track(from, to, false);
    return settleUp(from, true);
  }

  @Override
  public boolean seekToLast() {
    begin(false, base.seekToLast());
    read = access.track(from, to, false);
    return settleDown(to, false);
  }

  @Override
  public boolean seek(byte[] target) {
    if (range.isBelow(target)) {
      return seekToFirst();
    }
    begin(true, base.seek(target));
    byte[] low = target.clone();
    read = range.isAbove(target) ? null : access.track(low, to, false);
    return settleUp(low, true);
  }

  @Override
  public boolean seekForPrevious(byte[] target) {
    if (range.isAbove(target)) {
      return seekToLast();
    }
    begin(false, base.seekForPrevious(target));
    byte[] high = target.clone();
    read = range.isBelow(target) ? null : access.track(from, high, true);
    return settleDown(high, true);
  }

  private void begin(boolean up, boolean found) {
    ascending = up;
    undosSeen = writes.undos();
    baseKey = found ? base.key() : null;
  }

  private byte[] standing() {
    if (key == null) {
      throw new IllegalStateException("the cursor stands on no entry");
    }
    return key;
  }

  /** Has the base stand behind the cursor's key in a direction. */
  private void advanceBase(byte[] at, boolean up) {
    if (ascending != up || undosSeen != writes.undos()) {
      begin(up, up ? base.seek(at) : base.seekForPrevious(at));
    }
    if (baseKey != null && Bytes.compare(baseKey, at) == 0) {
      moveBase();
    }
  }

  private void moveBase() {
    baseKey = (ascending ? base.next() : base.previous()) ? base.key() : null;
  }

  /** Moves the base to its next visible entry, but no further than needed to reach `written`. */
  private void skipHidden(Map.@Nullable Entry<byte[], byte[]> written) {
    byte @Nullable [] first = baseKey;
    int steps = 0;
    for (; baseKey != null && precedes(baseKey, written) && writes.find(baseKey) != null; steps++) {
      KeyRange hidden = writes.hiddenRange(baseKey, version);
      if (hidden == null) {
        moveBase();
      } else {
        jumpOver(hidden);
      }
    }
    if (first != null && steps >= REMEMBERED_RUN) {
      KeyRange since = ascending ? KeyRange.atLeast(first) : KeyRange.atMost(first);
      KeyRange until =
          baseKey == null
              ? range
              : ascending ? KeyRange.lessThan(baseKey) : KeyRange.greaterThan(baseKey);
      writes.noteHidden(since.intersect(until), version);
    }
  }

  private boolean precedes(byte[] at, Map.@Nullable Entry<byte[], byte[]> written) {
    if (written == null) {
      return true;
    }
    int order = Bytes.compare(at, written.getKey());
    return ascending ? order < 0 : order > 0;
  }

  private void jumpOver(KeyRange hidden) {
    byte @Nullable [] end = ascending ? hidden.to() : hidden.from();
    begin(ascending, end != null && (ascending ? base.seek(end) : base.seekForPrevious(end)));
    if (baseKey != null && hidden.contains(baseKey)) {
      moveBase();
    }
  }

  @Override
  public boolean next() {
    byte[] at = standing();
    advanceBase(at, true);
    return settleUp(at, false);
  }

  @Override
  public boolean previous() {
    byte[] at = standing();
    advanceBase(at, false);
    return settleDown(at, false);
  }

  private boolean settleUp(byte @Nullable [] bound, boolean inclusive) {
    Map.Entry<byte[], byte[]> written = writes.isEmpty() ? null : writes.above(bound, inclusive);
    if (written != null && range.isAbove(written.getKey())) {
      written = null;
    }
    skipHidden(written);
    boolean own =
        written != null && (baseKey == null || Bytes.compare(written.getKey(), baseKey) <= 0);
    stand(own ? written : null);
    if (read != null) {
      read.endAt(key == null ? to : key, key != null);
    }
    return key != null;
  }

  private boolean settleDown(byte @Nullable [] bound, boolean inclusive) {
    Map.Entry<byte[], byte[]> written = writes.isEmpty() ? null : writes.below(bound, inclusive);
    if (written != null && range.isBelow(written.getKey())) {
      written = null;
    }
    skipHidden(written);
    boolean own =
        written != null && (baseKey == null || Bytes.compare(written.getKey(), baseKey) >= 0);
    stand(own ? written : null);
    if (read != null) {
      read.beginAt(key == null ? from : key);
    }
    return key != null;
  }

  private void stand(Map.@Nullable Entry<byte[], byte[]> written) {
    key = written == null ? baseKey : written.getKey();
    value = written == null ? null : written.getValue();
  }

  @Override
  public byte[] key() {
    return standing().clone();
  }

  @Override
  public byte[] value() {
    return value == null ? base.value() : value.clone();
  }

  @Override
  public ByteSlice borrowKey(ByteSlice slice) {
    return slice.wrap(standing());
  }

  @Override
  public ByteSlice borrowValue(ByteSlice slice) {
    return value == null ? base.borrowValue(slice) : slice.wrap(value);
  }

  @Override
  public long valueSize() {
    return value == null ? base.valueSize() : value.length;
  }

  @Override
  public void close() {
    base.close();
  }
}
