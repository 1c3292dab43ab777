package dev.varve.engine.btree;

import dev.varve.base.HeapLayout;
import dev.varve.engine.btree.heap.ObjectOwner;
import dev.varve.engine.btree.heap.StoredObject;
import org.jspecify.annotations.Nullable;

/// A leaf of the tree: its place there, its entries while they are in memory, and its object on the
/// device.
///
/// @threads as each field says. "The writer" is who applies a commit
final class Leaf implements ObjectOwner {
  /* A leaf is clean, or dirty in the open epoch, or in the one that is being flushed, or in both.
   *
   * F1: the writer pins a leaf, under the monitor, before it changes its entries: they change by him
   *     alone then, and nobody evicts them until they are flushed.
   * F2: entries go from memory only while the leaf is in the tree and not pinned; then its object has
   *     them. A cover changes no entries, so it makes a leaf dirty without pinning it.
   * F3: what the leaf is to be written with for the epoch that is being flushed is, until the flush
   *     takes it, in the leaf, or was handed over when the writer replaced it (DirtyLeaf).
   * F4: a leaf that has left the tree keeps its entries: a reader that is late finds there what there
   *     was when it left.
   *
   * A reader takes the cover, then the entries, and then what is visible. A cover comes before its commit
   * is visible, and goes once the writer has made entries that have it inside: so a covered leaf is known
   * to have nothing, without a look at the device. */

  static final long NO_COVER = 0;

  private static final int SIZE_BITS = 24;
  private static final long SIZE_MASK = (1L << SIZE_BITS) - 1;

  private final byte[] low;

  /** Written under the monitor; by the writer alone while dirty in the open epoch. */
  private volatile @Nullable LeafEntries entries;

  /** Written by the writer, under the monitor. */
  private volatile long cover = NO_COVER;

  /** Written under the monitor. */
  private volatile @Nullable StoredObject stored;

  /** The values that are kept apart and that the page on the device refers to; the monitor. */
  private LargeValue[] storedValues = LeafEntries.NO_LARGE_VALUES;

  /** Guarded by the monitor; the writer reads what it wrote itself. */
  private @Nullable DirtyLeaf dirty;

  /** Written under the monitor. */
  private volatile boolean gone;

  /** Whether a scan has read it without caching it. A lost update is harmless. */
  private boolean streamed;

  /** The cache's. */
  private byte queue;

  /** The number of the eviction that it went with from the small queue, or 0; the cache's. */
  private int evictedAt;

  // Its neighbours in the cache's queue; LeafQueue's.
  @Nullable Leaf queuedBefore;
  @Nullable Leaf queuedBehind;

  /** What the cache has for the entries in its account; under the monitor. */
  private int chargedBytes;

  /// The keys, key bytes and value bytes of an ingested or evicted page until it changes, or 0.
  private volatile long totals;

  /// A leaf that has entries and no object.
  Leaf(byte[] low, LeafEntries entries) {
    this.low = low;
    this.entries = entries;
  }

  /// A leaf that is on the device.
  Leaf(StoredObject stored) {
    this.low = stored.name();
    this.stored = stored;
    stored.own(this);
  }

  /// Creates the leaf for a page of a sorted run.
  Leaf(LoadedLeaf page) {
    this(page.object());
    storedValues = page.values();
    keepTotals(page.keys(), page.keyBytes(), page.valueBytes());
  }

  /// Remembers the totals of a clean leaf, if they fit, so that a range delete need not read it.
  void keepTotals(long keys, long keyBytes, long valueBytes) {
    if (keys > 0 && keys <= Character.MAX_VALUE && (keyBytes | valueBytes) <= SIZE_MASK) {
      totals = (keys << SIZE_BITS | keyBytes) << SIZE_BITS | valueBytes;
    }
  }

  /// Returns the totals of the entries if they are known without reading them, else null.
  @Nullable Totals knownTotals() {
    long all = totals;
    return all == 0
        ? null
        : new Totals(all >>> (2 * SIZE_BITS), (all >>> SIZE_BITS) & SIZE_MASK, all & SIZE_MASK, 0);
  }

  /// What a leaf takes, without its entries and its object.
  long memoryBytes() {
    return HeapLayout.bytesOfObject(7, 2 * Long.BYTES + 2 * Integer.BYTES + 3)
        + HeapLayout.bytesOf(low);
  }

  /// The least key that it covers; empty for the first leaf. Not to be changed.
  byte[] low() {
    return low;
  }

  /// The entries, if they are in memory.
  @Nullable LeafEntries entries() {
    return entries;
  }

  /// The commit that deleted all that [#entries] have, or [#NO_COVER]; to be taken before these.
  long cover() {
    return cover;
  }

  boolean isCovered() {
    return cover != NO_COVER;
  }

  /// Revisions before which number a cover hides from a moment.
  static long hidden(long cover, long moment) {
    return cover <= moment ? cover : 0;
  }

  /// The object on the device, if there is one.
  @Nullable StoredObject stored() {
    return stored;
  }

  /// Returns the object if the leaf is neither cached nor covered, else null. The object then has
  /// every revision that a snapshot pinned before this call can see.
  @Nullable StoredObject storedOnly() {
    return cover == NO_COVER && entries == null ? stored : null;
  }

  boolean wasStreamed() {
    return streamed;
  }

  void markStreamed() {
    streamed = true;
  }

  byte queue() {
    return queue;
  }

  void setQueue(byte number) {
    queue = number;
  }

  int evictedAt() {
    return evictedAt;
  }

  void setEvictedAt(int eviction) {
    evictedAt = eviction;
  }

  /// What the cache has for the entries in its account; under the monitor.
  int chargedBytes() {
    return chargedBytes;
  }

  void setChargedBytes(int bytes) {
    chargedBytes = bytes;
  }

  // Under the monitor.

  /// Whether it has left the tree.
  boolean isGone() {
    return gone;
  }

  @Nullable DirtyLeaf dirty() {
    return dirty;
  }

  /// Whether a flush needs its entries.
  boolean isPinned() {
    return dirty != null && dirty.state() != DirtyLeaf.State.COVERED;
  }

  void setDirty(@Nullable DirtyLeaf value) {
    dirty = value;
    totals = 0;
  }

  /// Sets the entries: those that were loaded, or none.
  void setEntries(@Nullable LeafEntries value) {
    entries = value;
  }

  void setCover(long value) {
    cover = value;
  }

  /// Has the leaf leave the tree.
  void leave() {
    gone = true;
  }

  /// Is told which object has it now, durably, and to which values that refers.
  void setStored(StoredObject object, LargeValue[] values) {
    object.own(this);
    stored = object;
    storedValues = values;
  }

  /// The values that are kept apart and that the page on the device refers to; known once the page
  /// was read.
  LargeValue[] storedValues() {
    return storedValues;
  }

  void setStoredValues(LargeValue[] values) {
    storedValues = values;
  }

  @Override
  public synchronized void moved(StoredObject from, StoredObject to) {
    // It may have got another meanwhile: then that one counts.
    if (stored == from) {
      stored = to;
    }
  }
}
