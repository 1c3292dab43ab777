package dev.varve.engine.lsm;

import dev.varve.base.Bytes;
import dev.varve.engine.EmptyRanges;
import dev.varve.engine.EngineCursor;
import dev.varve.engine.lsm.blob.BlobReference;
import dev.varve.engine.lsm.blob.BlobWindow;
import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Walks over the entries that a reader sees of memtables and sstables together.
///
/// It reads no file whose range the walk does not come to, and no block that has only keys outside
/// its own range.
///
/// @threads one at a time
/// @lifetime until [#close], which lets go of the files
final class MergingCursor implements EngineCursor {
  /* Every source stands, in the direction of the walk, on its first key at or past the entry, or
   * deferred on a bound past it. Of those that stand on the same key the greatest sequence number
   * counts: whatever order the sources have, so a cursor over sstables of which the levels are
   * unknown is right too.
   *
   * The direction changes by seeking anew. */

  private static final long STEPS_TOLD_AFTER = 8L * ReadLoad.TOLD_AFTER;

  private final byte @Nullable [] from;
  private final byte @Nullable [] to;
  private final long fromHead;
  private final long toHead;
  private final long sequence;
  private final String name;
  private final FileSet files;

  /** The first `count` are there. */
  private final EntrySource[] sources;

  private int count;
  private final SourceQueue queue;
  private final EmptyRanges.Scan deleted;
  private boolean hasRanges;

  /** The range tombstones around the last key that was checked. */
  private @Nullable Coverage coverage;

  private @Nullable BlobWindow window;
  private boolean forward;
  private boolean closed;

  /** The head of the range's end, in the order of the scan: keys with lower heads are in range. */
  private long limit;

  /** Whether the first source of the queue is positioned at the cursor's entry. */
  private boolean valid;

  private final ReadLoad load;

  /** What it did and has not told of. */
  private long steps;

  /// @param state what to read; its files are held by the caller for this cursor, which gives them
  ///   back. The caller keeps its memtables reachable during each move.
  /// @param name the keyspace, for messages
  /// @param load told of what it reads
  MergingCursor(
      ReadState state,
      KeyRange range,
      long sequence,
      String name,
      ReadLoad load,
      EmptyRanges.Scan deleted) {
    this.load = load;
    this.deleted = deleted;
    this.from = range.from();
    this.to = range.to();
    this.sequence = sequence;
    this.name = name;
    this.files = state.files();
    SstableRun[] runs = files.runs();
    int most = 1 + state.sealed().size() + state.ingested().size() + runs.length;
    this.sources = new EntrySource[most];
    add(state.active());
    for (int i = 0; i < state.sealed().size(); i++) {
      add(state.sealed().get(i));
    }
    for (int i = 0; i < state.ingested().size(); i++) {
      sources[count++] = new SstableSource(state.ingested().get(i).run(), range, sequence);
    }
    for (SstableRun run : runs) {
      hasRanges |= run.hasRanges();
      sources[count++] = new SstableSource(run, range, sequence);
    }
    this.queue = new SourceQueue(sources, count, from, to);
    this.fromHead = head(from);
    this.toHead = head(to);
  }

  /// Returns whether the cursor is open, and a flush or compaction has replaced its files.
  boolean isOutdated(ReadState now) {
    return now.files() != files && !closed;
  }

  private long head(byte @Nullable [] key) {
    return key == null ? 0 : queue.head(key, 0, key.length);
  }

  private void add(Memtable memtable) {
    if (!memtable.isEmpty()) {
      sources[count++] = new MemtableSource(memtable, sequence);
    }
    hasRanges |= memtable.rangeTombstones().count() > 0;
  }

  @Override
  public boolean seekToFirst() {
    return seekForward(from);
  }

  @Override
  public boolean seekToLast() {
    return seekBackward(to, true);
  }

  @Override
  public boolean seek(byte[] key) {

    if (to != null && Arrays.compareUnsigned(key, to) >= 0) {
      return nothing(true);
    }
    return seekForward(from != null && Arrays.compareUnsigned(key, from) < 0 ? from : key);
  }

  @Override
  public boolean seekForPrevious(byte[] key) {

    if (from != null && Arrays.compareUnsigned(key, from) < 0) {
      return nothing(false);
    }

    boolean pastRange = to != null && Arrays.compareUnsigned(key, to) >= 0;
    return pastRange ? seekBackward(to, true) : seekBackward(key, false);
  }

  /** To the first key at `target` or behind; null: to the first of all. */
  private boolean seekForward(byte @Nullable [] target) {
    if (!begin(true)) {
      return false;
    }
    try {
      for (int i = 0; i < count; i++) {
        EntrySource source = sources[i];
        boolean _ = target == null ? source.seekToFirst() : source.seek(target);
        queue.add(i);
      }
      if (settle()) {
        queue.first().fetchValues();
      }
      return valid;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** To the last key at `target`, unless that is excluded, or before; null: to the last of all. */
  boolean seekBackward(byte @Nullable [] target, boolean excluded) {
    if (!begin(false)) {
      return false;
    }
    try {
      for (int i = 0; i < count; i++) {
        EntrySource source = sources[i];
        if (target == null) {
          boolean _ = source.seekToLast();
        } else {
          boolean _ = excluded ? source.seekBefore(target) : source.seekForPrevious(target);
        }
        queue.add(i);
      }
      return settle();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** To the first key behind `key`. */
  boolean seekBehind(byte[] key) {
    if (!begin(true)) {
      return false;
    }
    try {
      for (int i = 0; i < count; i++) {
        EntrySource source = sources[i];
        boolean found = source.seek(key);
        if (found && source.deferred && isOn(source, key)) {
          found = source.resolve();
        }
        if (found && !source.deferred && isOn(source, key)) {
          boolean _ = source.step(1);
        }
        queue.add(i);
      }
      return settle();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private boolean begin(boolean inForwardDirection) {
    valid = false;
    forward = inForwardDirection;
    queue.clear(inForwardDirection);
    boolean bounded = (forward ? to : from) != null;
    limit = bounded ? queue.inOrder(forward ? toHead : fromHead) : Long.MAX_VALUE;
    deleted.end();
    steps += ReadLoad.STEPS_PER_SEEK;
    if (steps >= STEPS_TOLD_AFTER) {
      tell();
    }
    return !closed;
  }

  private void tell() {
    load.addSteps(steps);
    steps = 0;
  }

  private boolean nothing(boolean inForwardDirection) {
    boolean _ = begin(inForwardDirection);
    return false;
  }

  private StoreIoException unreadable(IOException e) {
    queue.clear(forward);
    return new StoreIoException("the files of keyspace '" + name + "' cannot be read", e);
  }

  private static boolean isOn(EntrySource source, byte[] key) {
    return SourceQueue.compareKey(source, key) == 0;
  }

  @Override
  public boolean next() {
    return forward ? advance() : seekBehind(key());
  }

  @Override
  public boolean previous() {
    return forward ? seekBackward(key(), true) : advance();
  }

  private EntrySource own() {
    if (!valid) {
      throw new IllegalStateException("the cursor stands on no entry");
    }
    return queue.first();
  }

  private boolean advance() {
    EntrySource _ = own();
    valid = false;
    steps++;
    boolean moved = queue.leaveFirstKeyInBlock();
    EntrySource nearest = queue.first();
    valid =
        moved
            && queue.isFirstBefore(limit)
            && !nearest.deferred
            && !nearest.isTombstone()
            && !hasRanges;
    return valid || advanceFully(moved);
  }

  private boolean advanceFully(boolean moved) {
    try {
      if (!moved) {
        queue.leaveFirstKey();
      }
      return settle();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** Goes on to the next entry that is shown. */
  private boolean settle() throws IOException {
    while (queue.count() > 0 && !isPastRange()) {
      EntrySource nearest = queue.first();
      if (nearest.deferred) {
        if (isBeforeRange()) {
          queue.removeFirst();
        } else {
          queue.resolveFirst();
        }
      } else if (nearest.isTombstone()
          || (hasRanges && nearest.sequence() < coverage(nearest).sequence())) {
        skipDeleted(nearest);
      } else {
        valid = true;
        break;
      }
    }
    deleted.end();
    return valid;
  }

  /** Leaves a deleted key, and with it as many others as are known to be deleted. */
  private void skipDeleted(EntrySource nearest) throws IOException {
    steps++;
    byte[] end = deleted.skip() ? deleted.jump(keyOf(nearest), forward) : null;
    if (end != null) {
      jumpTo(end);
    } else if (hasRanges && nearest.largestSequence() < coverage(nearest).sequence()) {
      queue.skipFirstTo(withinRange(coverage(nearest).bound(forward)));
    } else {
      queue.leaveFirstKey();
    }
  }

  private void jumpTo(byte[] bound) throws IOException {
    queue.clear(forward);
    for (int i = 0; i < count && withinRange(bound) != null; i++) {
      boolean _ = forward ? sources[i].seek(bound) : sources[i].seekBefore(bound);
      queue.add(i);
    }
  }

  /** Returns the bound, or null if the cursor's range has no keys beyond it. */
  private byte @Nullable [] withinRange(byte @Nullable [] bound) {
    byte[] end = forward ? to : from;
    if (bound == null || end == null) {
      return bound;
    }
    int order = Bytes.compare(bound, end);
    return (forward ? order < 0 : order > 0) ? bound : null;
  }

  private boolean isPastRange() {
    byte[] bound = forward ? to : from;
    if (bound == null) {
      return false;
    }
    return forward
        ? queue.compareFirst(bound, toHead) >= 0
        : queue.compareFirst(bound, fromHead) < 0;
  }

  /**
   * Whether the nearest source, which is deferred, has only keys before the range. Others may stand
   * on the range's first key.
   */
  private boolean isBeforeRange() {
    byte[] bound = from;
    return !forward && bound != null && queue.compareFirst(bound, fromHead) == 0;
  }

  private Coverage coverage(EntrySource at) {
    Coverage known = coverage;
    if (known == null || !known.contains(at.keyArray, at.keyOffset, at.keyLength)) {
      known = new Coverage();
      byte[] key = keyOf(at);
      for (int i = 0; i < count; i++) {
        sources[i].cover(key, known);
      }
      coverage = known;
    }
    return known;
  }

  private static byte[] keyOf(EntrySource source) {
    int offset = source.keyOffset;
    return Arrays.copyOfRange(source.keyArray, offset, offset + source.keyLength);
  }

  @Override
  public byte[] key() {
    return keyOf(own());
  }

  @Override
  public byte[] value() {
    EntrySource own = own();
    if (own.isBlob()) {
      try {
        window = window == null ? new BlobWindow() : window;
        return files.blob(reference(own), window);
      } catch (IOException e) {
        throw new StoreIoException("the files of keyspace '" + name + "' cannot be read", e);
      }
    }
    int offset = own.valueOffset;
    return Arrays.copyOfRange(own.valueArray, offset, offset + own.valueLength);
  }

  @Override
  public long valueSize() {
    EntrySource own = own();
    return own.isBlob() ? reference(own).valueLength() : own.valueLength;
  }

  @Override
  public ByteSlice borrowKey(ByteSlice slice) {
    EntrySource own = own();
    return slice.wrap(own.keyArray, own.keyOffset, own.keyLength);
  }

  @Override
  public ByteSlice borrowValue(ByteSlice slice) {
    EntrySource own = own();
    return own.isBlob()
        ? slice.wrap(value())
        : slice.wrap(own.valueArray, own.valueOffset, own.valueLength);
  }

  private BlobReference reference(EntrySource own) {
    return files.reference(own.valueArray, own.valueOffset, own.valueLength);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    valid = false;
    tell();
    try {
      for (int i = 0; i < count; i++) {
        sources[i].close();
      }
      files.release();
    } catch (IOException e) {
      throw new StoreIoException("the files of keyspace '" + name + "' cannot be closed", e);
    }
  }
}
