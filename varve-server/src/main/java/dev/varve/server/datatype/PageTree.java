package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// A sequence of byte strings in a B+Tree whose inner pages count the items below each child.
///
/// Access by index or, in a sorted tree, by value takes one point read per level. No operation
/// scans the store, so the tombstones that a busy queue leaves in an LSM tree never slow it down.
///
/// The owner stores the root. A page's tag is its level, 0 for a leaf. An item of an inner page is
/// a link: the child's number, its count and, in a sorted tree, a lower bound of its items. The
/// bound of a page's first link is ignored.
final class PageTree {
  private static final int COUNT_AT = 8;
  private static final int BOUND_AT = 16;

  private final Parts parts;
  private final boolean sorted;
  private Packed root;
  private long size;

  /// Where a write lands. Splits at either end leave full pages behind.
  private enum Place {
    FIRST,
    INSIDE,
    LAST
  }

  /// A child of an inner page, and the number of items in the children before it.
  private record Step(int child, long before) {}

  /// A value and the number of items less than it.
  record Anchor(byte[] value, long rank) {}

  PageTree(Parts parts, Packed root, boolean sorted) {
    this.parts = parts;
    this.root = root;
    this.sorted = sorted;
    size = count(root);
  }

  Packed root() {
    assert size == count(root) : "a tree of " + size + " items counts " + count(root);
    return root;
  }

  long size() {
    return size;
  }

  byte[] get(long index) {
    Packed page = root;
    long rest = index;
    while (page.tag() > 0) {
      Step step = stepTo(page, rest);
      rest -= step.before;
      page = child(page, step.child);
    }
    return page.get((int) rest);
  }

  /// Returns the number of items less than `value` in a sorted tree.
  long rank(byte[] value) {
    Packed page = root;
    long rank = 0;
    while (page.tag() > 0) {
      Step step = stepTo(page, value);
      rank += step.before;
      page = child(page, step.child);
    }
    return rank + search(page, value);
  }

  /// Returns the greatest item or bound of a sorted tree whose rank, plus its `shift`, is at most
  /// `target`; or the empty value. The sum must not fall as values rise.
  Anchor anchor(long target, ToLongFunction<byte[]> shift) {
    Anchor best = new Anchor(Bytes.EMPTY, 0);
    Packed page = root;
    long before = 0;
    while (true) {
      boolean leaf = page.tag() == 0;
      int low = leaf ? 0 : 1;
      int high = page.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        byte[] value = leaf ? page.get(middle) : bound(page, middle);
        long rank = before + (leaf ? middle : countBefore(page, middle));
        if (rank + shift.applyAsLong(value) <= target) {
          best = new Anchor(value, rank);
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      if (leaf) {
        return best;
      }
      before += countBefore(page, low - 1);
      page = child(page, low - 1);
    }
  }

  /// Visits the items from `from` up to, but excluding, `to` until the visitor returns false.
  void visit(long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    if (from < to) {
      visit(root, from, to, reverse, visitor);
    }
  }

  private boolean visit(
      Packed page, long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    int direction = reverse ? -1 : 1;
    Step first = stepTo(page, Math.max(0, reverse ? to - 1 : from));
    long start = first.before;
    for (int i = first.child; i >= 0 && i < page.size(); i += direction) {
      if (i != first.child) {
        start += reverse ? -count(page, i) : count(page, i - 1);
      }
      if (start >= to || start + count(page, i) <= from) {
        break;
      }
      boolean more =
          page.tag() == 0
              ? visitor.test(page.get(i))
              : visit(child(page, i), from - start, to - start, reverse, visitor);
      if (!more) {
        return false;
      }
    }
    return true;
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

  /// Adds an item that a sorted tree does not contain yet.
  void add(byte[] item) {
    insert(rank(item), item);
  }

  /// Inserts an item. In a sorted tree, `index` must be its rank.
  void insert(long index, byte[] item) {
    Place place = index == size ? Place.LAST : index == 0 ? Place.FIRST : Place.INSIDE;
    setRoot(write(root, index, item, true, place), place);
    size++;
  }

  /// Replaces an item. In a sorted tree, both must share a prefix that no other item has.
  void set(long index, byte[] item) {
    setRoot(write(root, index, item, false, Place.INSIDE), Place.INSIDE);
  }

  private void setRoot(Packed page, Place place) {
    root =
        isOverfull(page)
            ? Packed.of(page.tag() + 1, split(page, parts.newNumber(), Bytes.EMPTY, place))
            : page;
  }

  private Packed write(Packed page, long index, byte[] item, boolean insert, Place place) {
    if (page.tag() == 0) {
      Packed leaf = page.splice((int) index, (int) index + (insert ? 0 : 1), item);
      assert !sorted || isInOrder(leaf, (int) index, item)
          : "item " + index + " of a leaf is out of order";
      return leaf;
    }
    // An index between two children fits either of them; in a sorted tree the bounds decide.
    Step step = sorted ? stepTo(page, item) : stepTo(page, index);
    int at = step.child;
    Packed old = child(page, at);
    Packed changed = write(old, index - step.before, item, insert, place);
    if (isOverfull(changed)) {
      return page.splice(at, at + 1, split(changed, number(page, at), bound(page, at), place));
    }
    if (changed != old) {
      parts.putPage(number(page, at), changed);
    }
    return insert ? page.withLong(at, COUNT_AT, count(page, at) + 1) : page;
  }

  private boolean isOverfull(Packed page) {
    return page.size() >= (page.tag() == 0 ? 2 : 4)
        && parts.tuning().exceeds(Threshold.PAGE_BYTES, page.bytes().length);
  }

  /// Stores a page as two and returns the links to them.
  private byte[][] split(Packed page, long number, byte[] bound, Place place) {
    int at =
        switch (place) {
          case FIRST -> 1;
          case INSIDE -> page.size() / 2;
          case LAST -> page.size() - 1;
        };
    return new byte[][] {
      link(number, page.splice(at, page.size()), bound),
      link(parts.newNumber(), page.splice(0, at), sorted ? bound(page, at) : Bytes.EMPTY)
    };
  }

  private byte[] link(long number, Packed page, byte[] bound) {
    parts.putPage(number, page);
    return Bytes.prefixed(bound, number, count(page));
  }

  /// Returns a link's bound, or the shortest prefix that separates an item from the one before it.
  private static byte[] bound(Packed page, int at) {
    byte[] item = page.get(at);
    return page.tag() > 0
        ? Bytes.tail(item, BOUND_AT)
        : Arrays.copyOf(item, Arrays.mismatch(page.get(at - 1), item) + 1);
  }

  /// Removes the items from `from` up to, but excluding, `to`.
  void remove(long from, long to) {
    if (from >= to) {
      return;
    }
    size -= to - from;
    setShrunkRoot(remove(root, from, to));
  }

  private void setShrunkRoot(Packed page) {
    Packed rest = page;
    while (rest.tag() > 0 && rest.size() == 1) {
      long number = number(rest, 0);
      rest = parts.page(number);
      parts.deletePage(number);
    }
    root = size == 0 ? Packed.EMPTY : rest;
  }

  private Packed remove(Packed page, long from, long to) {
    if (page.tag() == 0) {
      return page.splice((int) from, (int) to);
    }
    Packed result = page;
    for (long left = to - from; left > 0; ) {
      Step step = stepTo(result, from);
      int at = step.child;
      long count = count(result, at);
      long offset = from - step.before;
      long removed = Math.min(left, count - offset);
      if (removed == count) {
        deleteChild(result, at);
        result = result.splice(at, at + 1);
      } else {
        result = recount(result, at, remove(child(result, at), offset, offset + removed));
      }
      left -= removed;
    }
    return result;
  }

  /// Adds and removes ascending items in a sorted tree, and writes each page once.
  ///
  /// @param added which of the items are new; the others must exist
  void apply(List<byte[]> items, BitSet added) {
    size += 2L * added.cardinality() - items.size();
    Packed page = apply(root, items, added, 0, items.size());
    while (isOverfull(page)) {
      page = Packed.of(page.tag() + 1, storeSplit(page, parts.newNumber(), Bytes.EMPTY));
    }
    setShrunkRoot(page);
  }

  private Packed apply(Packed page, List<byte[]> items, BitSet added, int from, int to) {
    if (page.tag() == 0) {
      int[] places = new int[to - from];
      for (int i = from; i < to; i++) {
        int at = search(page, items.get(i));
        if (added.get(i) == (at < page.size() && page.compare(at, 0, items.get(i)) == 0)) {
          throw new IllegalStateException("a sorted set's journal does not match its tree");
        }
        places[i - from] = added.get(i) ? at : ~at;
      }
      return page.edit(places, items.subList(from, to));
    }
    Packed result = page;
    for (int end = to; end > from; ) {
      int at = search(result, items.get(end - 1)) - 1;
      int start = end - 1;
      while (start > from && (at == 0 || result.compare(at, BOUND_AT, items.get(start - 1)) <= 0)) {
        start--;
      }
      result = replaceChild(result, at, apply(child(result, at), items, added, start, end));
      end = start;
    }
    return result;
  }

  private Packed replaceChild(Packed parent, int at, Packed child) {
    if (child.size() == 0) {
      parts.deletePage(number(parent, at));
      return parent.splice(at, at + 1);
    }
    if (isOverfull(child)) {
      return parent.splice(at, at + 1, storeSplit(child, number(parent, at), bound(parent, at)));
    }
    return recount(parent, at, child);
  }

  /// Stores a changed child that still has items, and returns the parent with its new count.
  private Packed recount(Packed parent, int at, Packed child) {
    parts.putPage(number(parent, at), child);
    Packed result = parent.withLong(at, COUNT_AT, count(child));
    return child.tag() == 0
            && child.bytes().length <= parts.tuning().get(Threshold.MERGED_LEAF_BYTES)
            && at > 0
        ? mergeLeft(result, at, child)
        : result;
  }

  /// Stores a page as equal pieces that fit, and returns the links to them.
  private byte[][] storeSplit(Packed page, long number, byte[] bound) {
    if (!isOverfull(page)) {
      return new byte[][] {link(number, page, bound)};
    }
    int pieces = Math.ceilDiv(page.bytes().length, parts.tuning().get(Threshold.PAGE_BYTES));
    int least = page.tag() == 0 ? 1 : 2;
    int at = Math.clamp((long) page.size() * (pieces / 2) / pieces, least, page.size() - least);
    byte[][] left = storeSplit(page.splice(at, page.size()), number, bound);
    byte[][] right = storeSplit(page.splice(0, at), parts.newNumber(), bound(page, at));
    byte[][] links = Arrays.copyOf(left, left.length + right.length);
    System.arraycopy(right, 0, links, left.length, right.length);
    return links;
  }

  /// Moves a small leaf into its left neighbor if it fits.
  private Packed mergeLeft(Packed parent, int at, Packed leaf) {
    Packed left = child(parent, at - 1);
    if (left.bytes().length + leaf.bytes().length > parts.tuning().get(Threshold.PAGE_BYTES)) {
      return parent;
    }
    assert parts.tuning().marks.hit(Threshold.MERGED_LEAF_BYTES);
    parts.deletePage(number(parent, at));
    Packed merged = left.splice(left.size(), left.size(), leaf.items());
    return parent.splice(
        at - 1, at + 1, link(number(parent, at - 1), merged, bound(parent, at - 1)));
  }

  private void deleteChild(Packed parent, int at) {
    if (parent.tag() > 1) {
      Packed inner = child(parent, at);
      for (int i = 0; i < inner.size(); i++) {
        deleteChild(inner, i);
      }
    }
    parts.deletePage(number(parent, at));
  }

  private static Step stepTo(Packed page, long index) {
    int at = 0;
    long before = 0;
    for (int last = page.size() - 1; at < last; at++) {
      long after = before + count(page, at);
      if (after > index) {
        break;
      }
      before = after;
    }
    return new Step(at, before);
  }

  private static Step stepTo(Packed inner, byte[] value) {
    int at = search(inner, value) - 1;
    return new Step(at, countBefore(inner, at));
  }

  /// Returns the first item not less than `value`, or the first link with a greater bound.
  private static int search(Packed page, byte[] value) {
    boolean leaf = page.tag() == 0;
    int low = leaf ? 0 : 1;
    int high = page.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (leaf ? page.compare(middle, 0, value) < 0 : page.compare(middle, BOUND_AT, value) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Packed child(Packed inner, int at) {
    Packed child = parts.page(number(inner, at));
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
    return page.tag() == 0 ? page.size() : countBefore(page, page.size());
  }

  private static long count(Packed page, int at) {
    return page.tag() == 0 ? 1 : page.longAt(at, COUNT_AT);
  }

  private static long countBefore(Packed inner, int end) {
    long total = 0;
    for (int i = 0; i < end; i++) {
      total += inner.longAt(i, COUNT_AT);
    }
    return total;
  }
}
