package dev.varve.server.datatype;

import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The items of a sorted set: a [PageTree] and, while a large set is busy, a [Journal] of changes.
///
/// A change then appends one entry and reads no page. The pending changes are applied in runs of
/// neighboring items, so that one write of a page serves many of them. Reads merge both.
final class SortedTree {
  /// The tag of a set's body while it has a journal.
  static final int JOURNAL_TAG = 1;

  /// Too few larger items share a page to gain from waiting. This is part of the stored format: a
  /// larger item is changed in the tree, so no journal may hold it.
  private static final int ITEM_BYTES_MAX = 512;

  private static final int WINDOW_BYTES = 1 << 20;

  private final Entry entry;
  private final Parts parts;
  private final Tuning tuning;
  private @Nullable PageTree pages;
  private @Nullable Journal journal;
  private Journals.@Nullable State state;

  /// With a journal, the root is a page of its own, so that the record stays small.
  private long rootNumber;

  private long size;

  SortedTree(Entry entry, Packed body) {
    this.entry = entry;
    this.parts = entry.parts();
    this.tuning = parts.tuning();
    if (body.tag() == JOURNAL_TAG) {
      rootNumber = body.longAt(0, 0);
      size = body.longAt(0, 8);
      journal = new Journal(parts, state(), body.get(2), body.get(3));
    } else {
      pages = new PageTree(parts, body.size() == 0 ? body : new Packed(body.get(0)), true);
      size = pages.size();
    }
  }

  /// Returns the set's body.
  ///
  /// @param scores the encoded map of scores, if there is one
  Packed encode(@Nullable Packed scores) {
    assert journal != null || size == pages().size()
        : "a set of " + size + " has " + pages().size() + " items";
    if (scores == null) {
      return Packed.of(0, pages().root().bytes());
    }
    return journal == null
        ? Packed.of(0, pages().root().bytes(), scores.bytes())
        : Packed.of(
            JOURNAL_TAG,
            Bytes.ofLongs(rootNumber, size),
            scores.bytes(),
            journal.encodePosition(),
            journal.tail());
  }

  /// Returns the tree, without the changes in the journal.
  PageTree pages() {
    if (pages == null) {
      pages = new PageTree(parts, parts.page(rootNumber), true);
    }
    return pages;
  }

  private Journals.State state() {
    if (state == null) {
      state = entry.storage().journals.of(entry);
    }
    return state;
  }

  long size() {
    return size;
  }

  /// Returns the number of items less than `value`.
  long rank(byte[] value) {
    return pages().rank(value) + (journal == null ? 0 : journal.pending().netBefore(value));
  }

  byte[] get(long index) {
    if (journal == null) {
      return pages().get(index);
    }
    List<byte[]> found = new ArrayList<>(1);
    visit(index, index + 1, false, found::add);
    return found.getFirst();
  }

  /// See [PageTree#visit].
  void visit(long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    if (journal == null) {
      pages().visit(from, to, reverse, visitor);
    } else if (reverse) {
      visitBackward(Math.max(0, from), Math.min(to, size), visitor);
    } else if (Math.max(0, from) < Math.min(to, size)) {
      new Merge(journal.pending(), visitor).run(Math.max(0, from), to);
    }
  }

  /// Reads windows of items forward, and visits each backward.
  private void visitBackward(long from, long to, Predicate<byte[]> visitor) {
    int wanted = tuning.get(Threshold.BACKWARD_WINDOW_ITEMS);
    for (long end = to; end > from; ) {
      long start = Math.max(from, end - wanted);
      List<byte[]> window = new ArrayList<>();
      long[] bytes = {0};
      visit(
          start, end, false, item -> window.add(item) && (bytes[0] += item.length) < WINDOW_BYTES);
      if (window.size() < end - start) {
        wanted = Math.max(1, window.size() / 2);
      } else if (window.reversed().stream().allMatch(visitor)) {
        assert start == from || tuning.marks.hit(Threshold.BACKWARD_WINDOW_ITEMS);
        end = start;
      } else {
        return;
      }
    }
  }

  /// Visits stored and added items in order, and leaves out removed ones.
  private final class Merge {
    private final PendingItems pending;
    private final Predicate<byte[]> visitor;
    private long toSkip;
    private long left;

    Merge(PendingItems pending, Predicate<byte[]> visitor) {
      this.pending = pending;
      this.visitor = visitor;
    }

    void run(long from, long to) {
      PageTree.Anchor start = pages().anchor(from, pending::netBefore);
      PendingItems.Cursor changes = pending.from(start.value());
      toSkip = from - start.rank() - pending.netBefore(start.value());
      left = to - from;
      pages().visit(start.rank(), pages().size(), false, stored -> visitUpTo(stored, changes));
      for (; left > 0 && changes.hasItem(); changes.advance()) {
        offer(changes.item());
      }
    }

    /// A change that equals a stored item removes it, and any other adds its item.
    private boolean visitUpTo(byte[] stored, PendingItems.Cursor changes) {
      while (left > 0 && changes.hasItem()) {
        byte[] changed = changes.item();
        int order = Arrays.compareUnsigned(changed, stored);
        if (order > 0) {
          break;
        }
        changes.advance();
        if (order == 0) {
          return true;
        }
        offer(changed);
      }
      offer(stored);
      return left > 0;
    }

    private void offer(byte[] item) {
      if (toSkip > 0) {
        toSkip--;
      } else if (left > 0) {
        left = visitor.test(item) ? left - 1 : 0;
      }
    }
  }

  /// Adds an item that the set does not contain.
  void add(byte[] item) {
    change(item, true);
  }

  /// Removes an item that the set contains.
  void remove(byte[] item) {
    change(item, false);
  }

  /// Removes the items from `from` up to, but excluding, `to`.
  void remove(long from, long to) {
    int run = tuning.get(Threshold.JOURNAL_RUN_ITEMS);
    if (journal == null && (to - from > run || !isLarge())) {
      pages().remove(from, to);
      size -= to - from;
      return;
    }
    for (long left = to - from; left > 0; ) {
      List<byte[]> items = new ArrayList<>();
      visit(
          from,
          from + Math.min(left, run),
          false,
          item -> items.add(item) && item.length <= WINDOW_BYTES / run);
      items.forEach(this::remove);
      left -= items.size();
    }
  }

  /// Returns whether a set without a journal may get one. A single leaf cannot, because it also
  /// serves as the map of scores.
  private boolean isLarge() {
    return pages().root().tag() > 0 && tuning.exceeds(Threshold.UNJOURNALED_ITEMS, size);
  }

  private void change(byte[] item, boolean adds) {
    if (journal != null || isLarge()) {
      state().noteChange(entry.now());
    }
    if (journal == null && isLarge() && item.length <= ITEM_BYTES_MAX) {
      startJournalIfBusy();
    }
    size += adds ? 1 : -1;
    if (journal != null && item.length <= ITEM_BYTES_MAX) {
      record(journal, item, adds);
      return;
    }
    if (adds) {
      pages().add(item);
    } else {
      long rank = pages().rank(item);
      pages().remove(rank, rank + 1);
    }
    storeRoot();
  }

  private void startJournalIfBusy() {
    if (state().mayStartJournal()
        && entry.storage().mayUpgrade()
        && tuning.allows(Shortcut.JOURNAL)) {
      entry.storage().upgrade();
      rootNumber = parts.newNumber();
      journal = Journal.create(parts, state());
      storeRoot();
    }
  }

  private void storeRoot() {
    if (journal != null) {
      parts.putPage(rootNumber, pages().root());
    }
  }

  private void record(Journal log, byte[] item, boolean adds) {
    int block = log.record(item, adds);
    PendingItems pending = log.pending();
    if (pending.isFull(block)
        && pages().rank(pending.lastItem(block)) - pages().rank(pending.firstItem(block))
            <= tuning.get(Threshold.JOURNAL_DENSE_ITEMS)) {
      assert tuning.marks.hit(Threshold.JOURNAL_DENSE_ITEMS);
      apply(log, block, 0);
    } else if (log.bytes()
        > Math.min(tuning.get(Threshold.JOURNAL_BYTES_PER_ITEM) * size, state().bytesMax())) {
      assert tuning.marks.hit(Threshold.JOURNAL_BYTES_PER_ITEM);
      applyOldest(log);
    }
  }

  private void applyOldest(Journal log) {
    apply(log, log.pending().oldestBlock(), tuning.get(Threshold.JOURNAL_RUN_ITEMS));
    assert log.pending().oldestChunk() == PendingItems.CLEAN
        || tuning.marks.hit(Threshold.JOURNAL_RUN_ITEMS);
  }

  private void apply(Journal log, int block, int wanted) {
    PendingItems.Run run = log.take(block, wanted);
    if (!run.items().isEmpty()) {
      pages().apply(run.items(), run.added());
      assert size == pages().size() + log.pending().net()
          : "the tree and the journal do not add up to " + size;
      storeRoot();
    }
  }

  boolean hasJournal() {
    return journal != null;
  }

  /// Applies a run of the pending changes, and removes the journal after the last.
  void applyJournal() {
    Journal log = journal;
    if (log != null) {
      applyOldest(log);
      if (log.pending().oldestChunk() == PendingItems.CLEAN) {
        var _ = pages();
        assert tuning.marks.hit(Threshold.JOURNAL_IDLE_MILLIS);
        parts.deletePage(rootNumber);
        log.delete();
        journal = null;
      }
    }
  }
}
