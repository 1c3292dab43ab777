package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.engine.CommitMemory;
import dev.varve.engine.EmptyRanges;
import dev.varve.engine.KeyBatch;
import dev.varve.engine.Visibility;
import dev.varve.engine.WritePlan;
import dev.varve.engine.btree.heap.StoredObject;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Applies mutations to the leaves, and keeps the tree in shape.
///
/// @threads the writer: whoever applies a commit, one at a time
final class TreeWriter {
  private static final int RESIDENT_FETCHES_MAX = 4096;

  /** A leaf with less than this part of the order of entries is joined with one beside it. */
  private static final int SPARSE_SHIFT = 2;

  /** How many leaves without entries are looked at between two epochs. */
  private static final int SWEEP_MAX = 2000;

  /** How many of them may be read from the device: all writers wait meanwhile. */
  private static final int SWEEP_READS_MAX = 32;

  /** How many are looked at whenever there is another one. */
  private static final int SWEEP_EACH = 2;

  private final Tree tree;
  private final LeafCache cache;
  private final LeafLoader loader;
  private final FlushEpochs epochs;
  private final Visibility visibility;
  private final BtreeSettings settings;
  private final LeafPlanner planner;
  private final LeafChanges leaves;
  private final LeafPrefetch prefetch;
  private final TreePath path = new TreePath();
  private final AppendPoint appends;
  private final EmptyLeaves emptied = new EmptyLeaves();

  private long entries;
  private long keyBytes;
  private long valueBytes;
  private long nextValue;
  private final LongAdder merges = new LongAdder();
  private final LongAdder splits = new LongAdder();
  private int changes;

  /** The commit that is being applied, or [Long#MAX_VALUE] between two. */
  private long applying = Long.MAX_VALUE;

  /// How many fetches in a row found their leaf in memory. A lost update only shifts a read.
  private int residentFetches;

  TreeWriter(
      Tree tree,
      LeafCache cache,
      LeafLoader loader,
      FlushEpochs epochs,
      Visibility visibility,
      BtreeSettings settings,
      Totals totals) {
    this.tree = tree;
    this.cache = cache;
    this.loader = loader;
    this.epochs = epochs;
    this.visibility = visibility;
    this.settings = settings;
    this.planner = new LeafPlanner(tree, loader, visibility, settings);
    this.leaves = new LeafChanges(tree, cache, loader, epochs);
    this.prefetch = new LeafPrefetch(tree);
    this.appends = new AppendPoint(tree);
    this.entries = totals.entries();
    this.keyBytes = totals.keyBytes();
    this.valueBytes = totals.valueBytes();
    this.nextValue = totals.nextValue();
  }

  /// Is told that a commit was applied.
  void finish() {
    prefetch.clear();
    appends.forget();
    applying = Long.MAX_VALUE;
    if (settings.adaptiveOrder() && changes >= OrderPolicy.CHANGES) {
      changes = 0;
      tree.setOrder(OrderPolicy.next(tree.order(), entries, tree.leafCount()));
    }
  }

  /// What there is now.
  Totals totals() {
    return new Totals(entries, keyBytes, valueBytes, nextValue);
  }

  long splits() {
    return splits.sum();
  }

  long merges() {
    return merges.sum();
  }

  // Plans.

  /// Reads a key's leaf before its writer takes a lane. After many needless calls that is left to
  /// [#prepare], until a leaf is missing there. Any thread.
  void fetch(byte[] key, int offset, int length) {
    if (residentFetches < RESIDENT_FETCHES_MAX) {
      Leaf leaf = tree.find(key, offset, length);
      residentFetches++;
      if (leaf.entries() == null) {
        residentFetches = 0;
        LeafEntries _ = loader.entries(leaf);
      }
    }
  }

  /// Reads the leaf of a put or a delete, and counts what it is likely to keep in memory. Any
  /// thread.
  void prepare(MutationReader m, CommitMemory memory) {
    if (memory.covers(this, m.array(), m.keyOffset(), m.keyLength())) {
      return;
    }
    Leaf leaf = tree.find(m.array(), m.keyOffset(), m.keyLength());
    if (memory.isLast(leaf)) {
      Tree.Place place = new Tree.Place();
      tree.place(m.key(), place);
      memory.cover(this, place.low(), place.high());
      return;
    }
    LeafEntries resident = leaf.entries();
    if (resident == null) {
      residentFetches = 0;
    }
    LeafEntries in = resident == null ? loader.entries(leaf) : resident;
    if (leaf.isCovered() || in.find(m.array(), m.keyOffset(), m.keyLength()) != 0) {
      memory.add(leaf, rebuiltBytes(in));
    } else if (m.kind() == MutationReader.Kind.PUT) {
      // A leaf that is split stays beside its halves until the flush.
      memory.add(leaf, in.memoryBytes() + rebuiltBytes(in));
    }
  }

  /** Entries that are made anew have room for half as much again. */
  private static long rebuiltBytes(LeafEntries in) {
    return in.memoryBytes() + in.recordBytes() / 2;
  }

  /// Finds the leaves of the next mutations.
  boolean prefetch(KeyBatch keys) {
    if (appends.isActive()) {
      return false;
    }
    prefetch.run(keys);
    return true;
  }

  /// What plans for this writer. Any thread.
  LeafPlanner planner() {
    return planner;
  }

  /**
   * A plan whose entries are dirty and have room, or lack the key that is to be deleted: the one
   * that was made beside the writer, if that holds, or else the writer's own.
   */
  private LeafPlan ready(
      @Nullable LeafPlan planned, byte[] key, int offset, int length, int valueLength) {
    LeafPlan given = planned != null && planned.holds(key, offset, length) ? planned : null;
    for (; ; given = null) {
      LeafPlan plan = given == null ? planner.plan(key, offset, length, valueLength) : given;
      if (plan != null && isReady(plan, valueLength)) {
        return plan;
      }
      Leaf leaf = tree.find(key, offset, length);
      LeafEntries in = writable(leaf);
      // They may have been evicted and brought back; now they stay.
      if (plan != null && plan.entries() == in) {
        LeafRoom room = plan.room();
        if (room == null) {
          return plan;
        }
        makeRoom(leaf, room);
      }
    }
  }

  private boolean isReady(LeafPlan plan, int valueLength) {
    return (plan.room() == null && leaves.isDirty(plan.entries()))
        || (valueLength == WritePlan.DELETE && !plan.entries().hasValue(plan.slot()));
  }

  private void makeRoom(Leaf leaf, LeafRoom room) {
    switch (room) {
      case LeafRoom.Rebuilt rebuilt -> leaves.replaceEntries(leaf, rebuilt.entries(), applying);
      case LeafRoom.Appended appended -> {
        prefetch.clear();
        split(leaf, leaves.add(appended.separator(), appended.right()));
      }
      case LeafRoom.Split halves -> {
        split(
            leaves.add(leaf.low(), halves.left()), leaves.add(halves.separator(), halves.right()));
        leaves.leave(leaf, applying);
      }
    }
  }

  private void split(Leaf left, Leaf right) {
    Leaf _ = tree.descend(right.low(), 0, right.low().length, path);
    splits.increment();
    tree.split(path, left, right);
  }

  // Puts.

  /// Sets a value.
  ///
  /// @param planned what was planned for it, if anything
  void put(long sequence, MutationReader m, @Nullable LeafPlan planned) {
    applying = sequence;
    LeafEntries known = prefetch.take(m);
    LeafEntries last = m.valueLength() > settings.inlineBytesMax() ? null : appends.find(m);
    if (last != null && leaves.isDirty(last)) {
      put(sequence, m, last, -1 - last.count(), null);
    } else if (known == null || !putInPlace(sequence, m, known)) {
      putByPlan(sequence, m, planned);
    }
  }

  /** Appends a short value to a dirty leaf that has space for it, or returns false. */
  private boolean putInPlace(long sequence, MutationReader m, LeafEntries in) {
    if (m.valueLength() > settings.inlineBytesMax() || !leaves.isDirty(in)) {
      return false;
    }
    int slot = in.locate(m.array(), m.keyOffset(), m.keyLength());
    int suffixLength = m.keyLength() - LeafWords.skip(in.words());
    if (slot == LeafEntries.NO_PREFIX
        || (slot < 0 && !in.hasSlot())
        || !in.hasRoom(LeafRecord.bytes(slot >= 0, suffixLength, m.valueLength()))) {
      return false;
    }
    appends.note(slot == -1 - in.count() ? in : null, m);
    put(sequence, m, in, slot, null);
    return true;
  }

  private void putByPlan(long sequence, MutationReader m, @Nullable LeafPlan planned) {
    LargeValue large = m.valueLength() > settings.inlineBytesMax() ? large(m) : null;
    LeafPlan plan = ready(planned, m.array(), m.keyOffset(), m.keyLength(), m.valueLength());
    appends.note(plan.slot() == -1 - plan.entries().count() ? plan.entries() : null, m);
    put(sequence, m, plan.entries(), plan.slot(), large);
    if (large != null) {
      // Its number takes room in the leaf.
      cache.charge(tree.find(m.array(), m.keyOffset(), m.keyLength()), plan.entries());
    }
  }

  private LargeValue large(MutationReader m) {
    LargeValue value = new LargeValue(nextValue++, m.value());
    epochs.add(value);
    cache.useApart(value.length());
    return value;
  }

  private void put(
      long sequence, MutationReader m, LeafEntries into, int slot, @Nullable LargeValue large) {
    byte[] array = m.array();
    int skip = LeafWords.skip(into.words());
    int older = slot < 0 ? 0 : into.newestAt(slot);
    int suffix = m.keyOffset() + skip;
    int suffixLength = m.keyLength() - skip;
    int record =
        large == null
            ? into.append(
                sequence, older, array, suffix, suffixLength, m.valueOffset(), m.valueLength())
            : into.appendLarge(sequence, older, array, suffix, suffixLength, large);
    if (slot >= 0) {
      forget(into, older, m.keyLength());
      into.setNewest(slot, record);
    } else {
      into.insert(-1 - slot, array, m.keyOffset(), m.keyLength(), record);
    }
    count(into, 1, m.keyLength(), m.valueLength());
    LeafWords.changed(into.words());
  }

  /** Takes the entry that a record stood for, if any, out of the totals. */
  private void forget(LeafEntries of, int record, int keyLength) {
    if (!LeafRecord.isTombstone(of.records(), record)) {
      count(of, -1, keyLength, LeafRecord.valueLength(of.records(), record));
    }
  }

  private void count(LeafEntries of, int change, long keyLength, long valueLength) {
    changes++;
    of.count(change, keyLength, valueLength);
    entries += change;
    keyBytes += change * keyLength;
    valueBytes += change * valueLength;
  }

  // Ingests.

  /// Links consecutive leaves of a sorted run into a gap between the keys of one leaf.
  void link(long sequence, List<LoadedLeaf> loaded) {
    applying = sequence;
    appends.forget();
    prefetch.clear();
    byte[] first = loaded.getFirst().first();
    divide(tree.find(first, 0, first.length), first, loaded.getLast().last());
    List<Leaf> linked = loaded.stream().map(Leaf::new).toList();
    linked.forEach(cache::found);
    tree.insert(path, linked);
    splits.add(linked.size());
    for (LoadedLeaf each : loaded) {
      entries += each.keys();
      keyBytes += each.keyBytes();
      valueBytes += each.valueBytes();
    }
  }

  /// Moves a leaf's keys after a gap to a leaf of their own, and drops its obsolete keys.
  private void divide(Leaf leaf, byte[] first, byte[] last) {
    LeafEntries in = loader.entries(leaf);
    if (!leaf.isCovered() && in.live() > 0 && Bytes.compare(in.lastKey(), first) < 0) {
      return;
    }
    LeafRebuild all = new LeafRebuild(Retention.of(visibility)).add(writable(leaf), Leaf.NO_COVER);
    int at = all.rankOf(first);
    LeafEntries left = all.build(0, at, null, tree.order(), 0);
    makeRoom(
        leaf,
        at == all.keys()
            ? new LeafRoom.Rebuilt(left)
            : new LeafRoom.Split(
                left,
                LeafRebuild.separator(last, all.key(at)),
                all.build(at, all.keys(), null, tree.order(), 0)));
    if (at == 0) {
      emptied.add(leaf.low());
    }
  }

  // Deletes.

  /// Makes a key absent.
  ///
  /// @param planned what was planned for it, if anything
  void delete(long sequence, MutationReader m, @Nullable LeafPlan planned) {
    applying = sequence;
    LeafEntries _ = prefetch.take(m);
    delete(sequence, m.array(), m.keyOffset(), m.keyLength(), planned);
  }

  private void delete(
      long sequence, byte[] key, int offset, int length, @Nullable LeafPlan planned) {
    LeafPlan plan = ready(planned, key, offset, length, WritePlan.DELETE);
    LeafEntries from = plan.entries();
    if (!from.hasValue(plan.slot())) {
      return;
    }
    bury(sequence, from, plan.slot(), key, offset, length);
    if (!isMendDue(from.live())) {
      return;
    }
    Leaf leaf = tree.find(key, offset, length);
    mend(leaf, from);
    if (from.live() == 0) {
      // Whoever reads the past may need it for a while, if it is there still.
      emptied.add(leaf.low());
      boolean _ = sweep(SWEEP_EACH, 0);
    }
  }

  /// An attempt reads two leaves, and fails while their deleted entries are still readable, as they
  /// are throughout a batch. A sparse leaf is therefore tried again only when it has halved.
  private boolean isMendDue(int live) {
    int sparse = Math.max(1, tree.order() >> SPARSE_SHIFT);
    return live < sparse && (live == sparse - 1 || live < 4 || Integer.bitCount(live + 1) == 1);
  }

  private void bury(
      long sequence, LeafEntries in, int slot, byte[] array, int keyOffset, int keyLength) {
    int skip = in.prefix().length;
    int older = in.newestAt(slot);
    int record = in.append(sequence, older, array, keyOffset + skip, keyLength - skip, 0, -1);
    forget(in, older, keyLength);
    in.setNewest(slot, record);
    LeafWords.changed(in.words());
  }

  /** What is done with a leaf that has keys of a range. */
  private interface InRange {
    /**
     * @param whole whether all keys of the leaf are in the range
     */
    void take(Leaf leaf, boolean whole);
  }

  private void forEach(KeyRange range, EmptyRanges.Scan deleted, InRange action) {
    byte @Nullable [] from = range.from();
    byte @Nullable [] to = range.to();
    Tree.Place place = new Tree.Place();
    byte @Nullable [] next = from == null ? new byte[0] : from;
    while (next != null && (to == null || Bytes.compare(next, to) < 0)) {
      tree.place(next, place);
      byte @Nullable [] high = place.high();
      boolean whole =
          (from == null || Bytes.compare(place.low(), from) >= 0)
              && (to == null || (high != null && Bytes.compare(high, to) <= 0));
      action.take(place.leaf(), whole);
      byte @Nullable [] jump =
          whole && high != null && deleted.skip() ? deleted.jump(high, true) : null;
      next = jump == null ? high : jump;
    }
    deleted.end();
  }

  /// Reads the leaves of a range whose totals are unknown. Any thread.
  void fetchRange(KeyRange range, EmptyRanges.Scan deleted) {
    forEach(
        range,
        deleted,
        (leaf, whole) -> {
          if (needsEntries(leaf, whole) && leaf.entries() == null) {
            LeafEntries _ = loader.entries(leaf);
          }
        });
  }

  private static boolean needsEntries(Leaf leaf, boolean whole) {
    return !leaf.isCovered() && !(whole && leaf.knownTotals() != null);
  }

  /// Reads what [#deleteRange] needs, which is in memory then as far as there is room. Any thread.
  void prepareDelete(KeyRange range, CommitMemory memory, EmptyRanges.Scan deleted) {
    forEach(
        range,
        deleted,
        (leaf, whole) -> {
          if (needsEntries(leaf, whole)) {
            LeafEntries in = loader.entries(leaf);
            if (!whole) {
              memory.add(leaf, rebuiltBytes(in));
            }
          }
        });
  }

  /// Makes the keys of a range absent.
  void deleteRange(long sequence, KeyRange range, EmptyRanges.Scan deleted) {
    applying = sequence;
    forEach(range, deleted, (leaf, whole) -> deleteIn(sequence, leaf, whole, range));
  }

  private void deleteIn(long sequence, Leaf leaf, boolean whole, KeyRange range) {
    if (leaf.isCovered()) {
      return;
    }
    Totals known = whole ? leaf.knownTotals() : null;
    if (known != null) {
      cover(sequence, leaf, known);
      return;
    }
    LeafEntries in = loader.entries(leaf);
    if (whole && in.count() > 0 && in.newestSequence() < sequence) {
      cover(sequence, leaf, new Totals(in.live(), in.liveKeyBytes(), in.liveValueBytes(), 0));
      return;
    }
    for (int record : LeafOrder.newestOf(in)) {
      if (!LeafRecord.isTombstone(in.records(), record)) {
        byte[] key = in.key(record);
        if (!range.isBelow(key) && !range.isAbove(key)) {
          delete(sequence, key, 0, key.length, null);
        }
      }
    }
  }

  /** Deletes all that a leaf has with one number. */
  private void cover(long sequence, Leaf leaf, Totals live) {
    entries -= live.entries();
    keyBytes -= live.keyBytes();
    valueBytes -= live.valueBytes();
    leaves.cover(leaf, sequence);
    emptied.add(leaf.low());
  }

  // Leaves.

  /** The entries of a leaf, which is dirty, with all that was deleted from it as a whole inside. */
  private LeafEntries writable(Leaf leaf) {
    LeafEntries in = leaves.markDirty(leaf);
    long cover = leaf.cover();
    if (cover == Leaf.NO_COVER) {
      return in;
    }
    LeafRebuild rebuild = new LeafRebuild(Retention.of(visibility)).add(in, cover);
    LeafEntries next = rebuild.build(0, rebuild.keys(), null, tree.order(), 0);
    leaves.replaceEntries(leaf, next, applying);
    return next;
  }

  // Leaves with few entries.

  /** Joins a leaf that has few entries with one beside it, or takes some from there. */
  private void mend(Leaf leaf, LeafEntries in) {
    if (tree.descend(leaf.low(), 0, leaf.low().length, path) != leaf || path.depth() == 0) {
      return;
    }
    int level = path.depth() - 1;
    Inner parent = path.node(level);
    int index = path.index(level);
    Leaf next = index + 1 < parent.childCount() ? (Leaf) parent.child(index + 1) : null;
    Leaf before = index > 0 ? (Leaf) parent.child(index - 1) : null;
    if (before != null && isEmpty(leaf, in)) {
      path.back();
      merges.increment();
      LeafEntries _ = leaves.markDirty(leaf);
      tree.removeBehind(path, before, leaf);
      leaves.leave(leaf, applying);
    } else if (next != null && !loader.needsDevice(next)) {
      join(leaf, next);
    } else if (before != null && !loader.needsDevice(before)) {
      path.back();
      join(before, leaf);
    }
  }

  /** Whether nobody reads anything of a leaf any more; the writer's. */
  private boolean isEmpty(Leaf leaf, LeafEntries in) {
    return in.live() == 0
        && (loader.isDeletedForAll(leaf)
            || new LeafRebuild(Retention.of(visibility)).add(in, leaf.cover()).keys() == 0);
  }

  /** The path leads to `left`; `right` is behind it, under the same node. */
  private void join(Leaf left, Leaf right) {
    LeafEntries a = writable(left);
    LeafEntries b = loader.entries(right);
    LeafRebuild both =
        new LeafRebuild(Retention.of(visibility)).add(a, Leaf.NO_COVER).add(b, right.cover());
    // With room to grow, unless one of them is not worth a leaf whatever the other has.
    int shift = Math.min(a.live(), b.live()) == 0 ? Integer.SIZE - 1 : SPARSE_SHIFT;
    int keysMax = tree.order() - (tree.order() >> shift);
    int bytesMax = settings.leafBytesMax() - (settings.leafBytesMax() >> shift);
    if (both.keys() <= keysMax && both.bytes() <= bytesMax) {
      merges.increment();
      LeafEntries joined = both.build(0, both.keys(), null, tree.order(), 0);
      LeafEntries _ = leaves.markDirty(right);
      tree.reshape();
      // In this order: whoever comes by the new nodes finds all in the first leaf, and by the old
      // ones what the second had.
      leaves.replaceEntries(left, joined, applying);
      tree.removeBehind(path, left, right);
      leaves.leave(right, applying);
      return;
    }
    // Deleted entries that are still readable are divided too, and would leave a half as empty.
    long deletedBytes = both.bytes() - a.liveRecordBytes() - b.liveRecordBytes();
    if ((isNearlyEmpty(a) || isNearlyEmpty(b))
        && both.keys() > 3
        && deletedBytes < settings.leafBytesMax() >> SPARSE_SHIFT) {
      borrow(left, right, both);
    }
  }

  /** A leaf of a few long entries is not: each delete would replace it and its neighbour. */
  private boolean isNearlyEmpty(LeafEntries in) {
    return in.live() < tree.order() >> (SPARSE_SHIFT + 1)
        && in.liveRecordBytes() < settings.leafBytesMax() >> (SPARSE_SHIFT + 1);
  }

  private void borrow(Leaf left, Leaf right, LeafRebuild both) {
    LeafEntries _ = leaves.markDirty(right);
    LeafRoom.Split halves = both.halves(tree.order(), 0, false);
    Leaf newLeft = leaves.add(left.low(), halves.left());
    Leaf newRight = leaves.add(halves.separator(), halves.right());
    tree.replaceBoth(path, left, right, newLeft, newRight);
    leaves.leave(left, applying);
    leaves.leave(right, applying);
  }

  /// Marks for rewriting the next few leaves whose pages keep deleted entries for a snapshot that
  /// has closed. Called between commits.
  ///
  /// @return the key at which to go on, or null after the last leaf
  byte @Nullable [] scrub(byte[] from) {
    Retention retention = Retention.of(visibility);
    Tree.Place place = new Tree.Place();
    byte @Nullable [] next = from;
    for (int i = 0; i < SWEEP_READS_MAX && next != null; i++) {
      tree.place(next, place);
      Leaf leaf = place.leaf();
      next = place.high();
      StoredObject stored = leaf.stored();
      if (stored == null || stored.payloadBytes() == PageCodec.EMPTY_BYTES) {
        continue;
      }
      LeafEntries in = loader.entries(leaf);
      boolean obsolete =
          leaf.isCovered()
              ? retention.needsNoneBefore(leaf.cover())
              : (in.count() > in.live() || in.live() == 0)
                  && retention.needsNoneBefore(in.newestSequence());
      if (obsolete && writable(leaf).live() == 0) {
        emptied.add(leaf.low());
      }
    }
    return next;
  }

  /// Takes note of a leaf whose page has no keys as of a commit. Before anybody uses the tree.
  void foundEmpty(Leaf leaf, long sequence) {
    leaf.setCover(sequence);
    emptied.add(leaf.low());
  }

  /// Takes leaves that have no entries any more out of the tree, some of them at once, as far as
  /// nobody reads them; answers whether another call would go on. While nobody applies.
  boolean sweep() {
    return sweep(SWEEP_MAX, SWEEP_READS_MAX);
  }

  private boolean sweep(int leavesMax, int readsMax) {
    int reads = 0;
    for (int i = 0; i < leavesMax && !emptied.isEmpty(); i++) {
      byte[] low = emptied.first();
      Leaf leaf = tree.find(low, 0, low.length);
      if (Arrays.equals(leaf.low(), low)) {
        if (loader.needsDevice(leaf) && reads++ == readsMax) {
          break;
        }
        LeafEntries in = loader.entries(leaf);
        if (in.live() == 0) {
          if (!isEmpty(leaf, in)) {
            // Somebody reads it; what comes behind it was deleted at the same time, or later.
            return false;
          }
          mend(leaf, in);
        }
      }
      emptied.remove();
    }
    return !emptied.isEmpty();
  }
}
