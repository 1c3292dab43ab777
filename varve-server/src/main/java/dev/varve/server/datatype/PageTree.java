package dev.varve.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.varve.server.tuning.Threshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sequence of byte strings in a B+Tree whose inner pages count the items below each child.
///
/// Access by index or, in a sorted tree, by value takes one point read per level. No operation
/// scans the store, so the tombstones that a busy queue leaves in an LSM tree never slow it down.
///
/// The owner stores the root. A page's tag is its level, 0 for a leaf. An item of an inner page is
/// a link: the child's number, its count and, in a sorted tree, a lower bound of its items. The
/// bound of a page's first link is ignored.
public final class PageTree implements SortedItems {
  private static final int COUNT_AT = 8;
  private static final int BOUND_AT = 16;

  private final Parts parts;
  private final boolean sorted;
  private Page root;
  private long size;

  /// Where a write lands. Splits at either end leave full pages behind.
  private enum Place {
    FIRST,
    INSIDE,
    LAST
  }

  /// A child of an inner page, and the number of items in the children before it.
  private record Step(int child, long before) {}

  public PageTree(Parts parts, Packed root, boolean sorted) {
    this.parts = parts;
    this.root = new Page(Page.ROOT, root.bytes());
    this.sorted = sorted;
    size = count(root);
  }

  @Override
  public Packed encodeSet(@Nullable Packed scores) {
    return scores == null
        ? Packed.of(0, root().bytes())
        : Packed.of(0, root().bytes(), scores.bytes());
  }

  public Packed root() {
    assert size == count(root) : "a tree of " + size + " items counts " + count(root);
    return root;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public byte[] get(long index) {
    Page page = root;
    long rest = index;
    for (long total = size; page.tag() > 0; ) {
      Step step = stepTo(page, total, rest);
      rest -= step.before;
      total = count(page, step.child);
      page = child(page, step.child, false);
    }
    return page.get((int) rest);
  }

  @Override
  public long rank(byte[] value) {
    Page page = root;
    long rank = 0;
    for (long total = size; page.tag() > 0; ) {
      int at = search(page, value) - 1;
      rank += at <= page.size() / 2 ? count(page, 0, at) : total - count(page, at, page.size());
      total = count(page, at);
      page = child(page, at, false);
    }
    return rank + search(page, value);
  }

  @Override
  public boolean visit(long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    return visit(root, size, from, to, reverse, visitor);
  }

  private boolean visit(
      Page page, long total, long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    long low = Math.max(0, from);
    long high = Math.min(total, to);
    if (page.tag() == 0) {
      for (long i = low; i < high; i++) {
        if (!visitor.test(page.get((int) (reverse ? low + high - 1 - i : i)))) {
          return false;
        }
      }
      return true;
    }
    while (low < high) {
      Step step = stepTo(page, total, reverse ? high - 1 : low);
      long count = count(page, step.child);
      Page child = child(page, step.child, false);
      if (!visit(child, count, low - step.before, high - step.before, reverse, visitor)) {
        return false;
      }
      low = reverse ? low : step.before + count;
      high = reverse ? step.before : high;
    }
    return true;
  }

  /// Returns the item that starts with `id`, or null, in a sorted tree whose items all differ
  /// within that length.
  byte @Nullable [] find(byte[] id) {
    Page page = root;
    while (page.tag() > 0) {
      page = child(page, search(page, id) - 1, false);
    }
    int at = search(page, id);
    byte[] item = at < page.size() ? page.get(at) : null;
    return item != null && Arrays.equals(item, 0, id.length, id, 0, id.length) ? item : null;
  }

  /// Returns a range of decoded items, charged to `allowance`.
  <T> List<T> range(
      long from, long to, boolean reverse, Allowance allowance, Function<byte[], T> decoder) {
    List<T> items = new ArrayList<>();
    visit(
        from,
        to,
        reverse,
        item -> {
          allowance.chargeLoaded(item.length);
          return items.add(decoder.apply(item));
        });
    return items;
  }

  @Override
  public void add(byte[] item) {
    insert(0, item);
  }

  /// Inserts an item at an index. In a sorted tree, the item alone decides its place.
  void insert(long index, byte[] item) {
    growRoot(write(root, size, index, item, 1, true, true));
    size++;
  }

  /// Replaces an item of a tree that is not sorted.
  void set(long index, byte[] item) {
    growRoot(write(root, size, index, item, 0, false, false));
  }

  private void growRoot(Place place) {
    if (isOverfull(root) || isTooLargeForRecord(root)) {
      Page child = parts.putPage(parts.newNumber(), root);
      byte[][] links =
          isOverfull(child)
              ? split(child, Bytes.EMPTY, place)
              : new byte[][] {link(child, Bytes.EMPTY)};
      root = new Page(Page.ROOT, Packed.of(child.tag() + 1, links).bytes());
    }
  }

  /// Every change rewrites the root with the key's record. A hot value therefore keeps a long root
  /// in a page, whose changes are logged, under a root of one link.
  private boolean isTooLargeForRecord(Page page) {
    return parts.log() != null
        && page.tag() > 0
        && page.size() > 2
        && parts.tuning().exceeds(Threshold.LIVE_ROOT_BYTES, page.length());
  }

  /// Writes an item below a page that has `total` items. The caller splits that page if necessary.
  ///
  /// @param added 1 to insert the item, or 0 to replace one
  /// @param first whether the page is the first of its level
  /// @param last whether it is the last
  private Place write(
      Page page, long total, long index, byte[] item, int added, boolean first, boolean last) {
    if (page.tag() == 0) {
      int at = sorted ? search(page, item) : (int) index;
      parts.replace(page, at, at + 1 - added, item);
      assert !sorted || isInOrder(page, at, item) : "item " + at + " of a leaf is out of order";
      return last && at == total ? Place.LAST : first && at == 0 ? Place.FIRST : Place.INSIDE;
    }
    Step step = sorted ? new Step(search(page, item) - 1, 0) : stepTo(page, total, index);
    int at = step.child;
    Page child = child(page, at, true);
    boolean isLast = last && at == page.size() - 1;
    Place place =
        write(child, count(page, at), index - step.before, item, added, first && at == 0, isLast);
    if (isOverfull(child)) {
      parts.replace(page, at, at + 1, split(child, bound(page, at), place));
    } else if (added != 0) {
      parts.add(page, page.start(at) + COUNT_AT, added);
    }
    return place;
  }

  private boolean isOverfull(Page page) {
    return page.size() >= (page.tag() == 0 ? 2 : 4)
        && parts.tuning().exceeds(Threshold.PAGE_BYTES, page.length());
  }

  /// Moves the end of a page to a new one, and returns the links to both.
  private byte[][] split(Page page, byte[] bound, Place place) {
    int at =
        switch (place) {
          case FIRST -> 1;
          case INSIDE -> page.size() / 2;
          case LAST -> page.size() - 1;
        };
    byte[] rightBound = sorted ? bound(page, at) : Bytes.EMPTY;
    Page right = parts.putPage(parts.newNumber(), page.splice(0, at));
    parts.replace(page, at, page.size());
    return new byte[][] {link(page, bound), link(right, rightBound)};
  }

  private static byte[] link(Page page, byte[] bound) {
    return Bytes.prefixed(bound, page.number, count(page));
  }

  /// Returns a link's bound, or the shortest prefix that separates an item from the one before it.
  private static byte[] bound(Packed page, int at) {
    byte[] item = page.get(at);
    return page.tag() > 0
        ? Bytes.tail(item, BOUND_AT)
        : Arrays.copyOf(item, Arrays.mismatch(page.get(at - 1), item) + 1);
  }

  @Override
  public void remove(byte[] item) {
    remove(root, item);
    size--;
    shrinkRoot();
  }

  @Override
  public void remove(long from, long to) {
    if (from < to) {
      remove(root, size, from, to);
      size -= to - from;
      shrinkRoot();
    }
  }

  private void remove(Page page, byte[] item) {
    int at = search(page, item);
    if (page.tag() > 0) {
      Page child = child(page, at - 1, true);
      remove(child, item);
      recount(page, at - 1, child, 1);
    } else if (at < page.size() && page.compare(at, 0, item) == 0) {
      parts.replace(page, at, at + 1);
    } else {
      throw new IllegalStateException("a tree lacks an item that its value lists");
    }
  }

  private void remove(Page page, long total, long from, long to) {
    if (page.tag() == 0) {
      parts.replace(page, (int) from, (int) to);
      return;
    }
    for (long done = 0; done < to - from; ) {
      Step step = stepTo(page, total - done, from);
      int at = step.child;
      long count = count(page, at);
      long offset = from - step.before;
      long removed = Math.min(to - from - done, count - offset);
      if (removed == count) {
        deleteChild(page, at);
        parts.replace(page, at, at + 1);
      } else {
        Page child = child(page, at, true);
        remove(child, count, offset, offset + removed);
        recount(page, at, child, removed);
      }
      done += removed;
    }
  }

  private void shrinkRoot() {
    if (size == 0) {
      root = new Page(Page.ROOT, Packed.EMPTY.bytes());
    }
    while (root.tag() > 0 && root.size() == 1) {
      Page child = child(root, 0, false);
      if (isTooLargeForRecord(child)) {
        return;
      }
      root = new Page(Page.ROOT, child.bytes());
      parts.deletePage(child.number);
    }
    if (isTooLargeForRecord(root)) {
      growRoot(Place.INSIDE);
    }
  }

  /// Updates the link to a child that has lost items.
  private void recount(Page parent, int at, Page child, long removed) {
    if (child.size() == 0 || (child.tag() == 0 && at > 0 && mergeLeft(parent, at, child))) {
      parts.deletePage(child.number);
      parts.replace(parent, at, at + 1);
    } else {
      parts.add(parent, parent.start(at) + COUNT_AT, -removed);
    }
  }

  /// Copies a small leaf into its left neighbor, and returns whether it fitted.
  private boolean mergeLeft(Page parent, int at, Page leaf) {
    if (leaf.length() > parts.tuning().get(Threshold.MERGED_LEAF_BYTES)) {
      return false;
    }
    Page left = child(parent, at - 1, false);
    if (left.length() + leaf.length() > parts.tuning().get(Threshold.PAGE_BYTES)) {
      return false;
    }
    assert parts.tuning().marks.hit(Threshold.MERGED_LEAF_BYTES);
    parts.replace(left, left.size(), left.size(), leaf.items());
    parts.add(parent, parent.start(at - 1) + COUNT_AT, leaf.size());
    return true;
  }

  private void deleteChild(Page parent, int at) {
    if (parent.tag() > 1) {
      Page inner = child(parent, at, false);
      for (int i = 0; i < inner.size(); i++) {
        deleteChild(inner, i);
      }
    }
    parts.deletePage(number(parent, at));
  }

  /// Finds the child that has an index, from the nearer end of a page with `total` items below it.
  private static Step stepTo(Page inner, long total, long index) {
    int at = index > total / 2 ? inner.size() - 1 : 0;
    long before = at == 0 ? 0 : total - count(inner, at);
    while (before > index) {
      before -= count(inner, --at);
    }
    for (int last = inner.size() - 1; at < last && before + count(inner, at) <= index; at++) {
      before += count(inner, at);
    }
    return new Step(at, before);
  }

  /// Returns the first item not less than `value`, or the first link with a greater bound.
  private static int search(Page page, byte[] value) {
    if (page.tag() > 0) {
      return page.search(1, BOUND_AT, value, false);
    }
    page.prefetch();
    return page.search(0, 0, value, true);
  }

  private Page child(Page inner, int at, boolean changing) {
    Page child = requireNonNull(parts.findPage(number(inner, at), changing), "missing page");
    assert child.tag() == inner.tag() - 1
        : "a page of level " + child.tag() + " is below level " + inner.tag();
    assert count(child) == count(inner, at) && child.size() > 0
        : "a link counts " + count(inner, at) + " of " + count(child) + " items";
    assert !sorted || child.tag() > 0 || isWithinBounds(inner, at, child)
        : "a leaf exceeds its bounds";
    return child;
  }

  private static boolean isWithinBounds(Packed parent, int at, Packed leaf) {
    return (at == 0 || parent.compare(at, BOUND_AT, leaf.get(0)) <= 0)
        && (at == parent.size() - 1
            || parent.compare(at + 1, BOUND_AT, leaf.get(leaf.size() - 1)) > 0);
  }

  private static boolean isInOrder(Packed leaf, int at, byte[] item) {
    return (at == 0 || leaf.compare(at - 1, 0, item) < 0)
        && (at == leaf.size() - 1 || leaf.compare(at + 1, 0, item) > 0);
  }

  private static long number(Packed inner, int at) {
    return inner.longAt(at, 0);
  }

  private static long count(Packed page) {
    return page.tag() == 0 ? page.size() : count(page, 0, page.size());
  }

  private static long count(Packed inner, int at) {
    return inner.longAt(at, COUNT_AT);
  }

  private static long count(Packed inner, int from, int to) {
    long total = 0;
    for (int i = from; i < to; i++) {
      total += inner.longAt(i, COUNT_AT);
    }
    return total;
  }
}
