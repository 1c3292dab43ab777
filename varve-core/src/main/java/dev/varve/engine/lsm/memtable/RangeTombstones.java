package dev.varve.engine.lsm.memtable;

import dev.varve.base.Bytes;
import dev.varve.base.HeapLayout;
import dev.varve.filter.KeyHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The deleted ranges of a memtable. Adding one and looking up a key, at any sequence number, take
/// expected O(log n) time however the ranges overlap.
///
/// @threads immutable; only the newest instance may be extended
/// @source Seidel and Aragon, Randomized search trees, Algorithmica 16 (1996); persistent by path
///   copying
public final class RangeTombstones {
  /* Each commit has a tree of boundaries that shares all but a few paths with the previous commit's.
   * A boundary holds the newest tombstone over the keys up to the next one, or 0. A new range
   * replaces the boundaries within it; older readers find them in an older tree. */

  private static final long NODE_BYTES =
      HeapLayout.bytesOfObject(3, 2 * Long.BYTES + 2 * Integer.BYTES);

  /// No ranges.
  public static final RangeTombstones NONE = new RangeTombstones(new Node[0], 0, null, 0, 0);

  /// Receives range tombstones.
  public interface Sink {
    /// Receives the tombstone of [from, to); null is no end. The arrays must not be modified.
    void accept(byte[] from, byte @Nullable [] to, long sequence);
  }

  /** A boundary, created by {@code commit} like {@code fresh} nodes of its subtree. */
  private record Node(
      byte[] key,
      long tombstone,
      int priority,
      @Nullable Node left,
      @Nullable Node right,
      long commit,
      int fresh) {
    Node with(@Nullable Node newLeft, @Nullable Node newRight, long now) {
      return new Node(
          key,
          tombstone,
          priority,
          newLeft,
          newRight,
          now,
          1 + created(newLeft, now) + created(newRight, now));
    }
  }

  /** The roots of earlier commits, oldest first. Later instances append to the same array. */
  private final Node[] history;

  private final int historySize;
  private final @Nullable Node root;
  private final int count;
  private final long treeBytes;

  private RangeTombstones(
      Node[] history, int historySize, @Nullable Node root, int count, long treeBytes) {
    this.history = history;
    this.historySize = historySize;
    this.root = root;
    this.count = count;
    this.treeBytes = treeBytes;
  }

  /// Returns these ranges plus [from, to), deleted by the newest commit; null is no end.
  RangeTombstones with(byte[] from, byte @Nullable [] to, long sequence) {
    long random = KeyHash.mix(count + 1L);
    Node tree =
        join(
            before(root, from, sequence),
            new Node(from, sequence, (int) random, null, null, sequence, 1),
            sequence);
    long bytes = treeBytes + HeapLayout.bytesOf(from);
    if (to != null) {
      Node end =
          new Node(
              to,
              covering(to, 0, to.length, sequence),
              (int) (random >>> 32),
              null,
              null,
              sequence,
              1);
      tree = join(tree, join(end, after(root, to, sequence), sequence), sequence);
      bytes += HeapLayout.bytesOf(to);
    }
    bytes += NODE_BYTES * (created(tree, sequence) - created(root, sequence));
    if (root == null || root.commit == sequence) {
      return new RangeTombstones(history, historySize, tree, count + 1, bytes);
    }
    Node[] roots =
        historySize < history.length ? history : Arrays.copyOf(history, 2 * historySize + 2);
    roots[historySize] = root;
    return new RangeTombstones(roots, historySize + 1, tree, count + 1, bytes);
  }

  private static int created(@Nullable Node node, long commit) {
    return node != null && node.commit == commit ? node.fresh : 0;
  }

  private static @Nullable Node before(@Nullable Node node, byte[] key, long now) {
    if (node == null) {
      return null;
    }
    return Bytes.compare(node.key, key) < 0
        ? node.with(node.left, before(node.right, key, now), now)
        : before(node.left, key, now);
  }

  private static @Nullable Node after(@Nullable Node node, byte[] key, long now) {
    if (node == null) {
      return null;
    }
    return Bytes.compare(node.key, key) > 0
        ? node.with(after(node.left, key, now), node.right, now)
        : after(node.right, key, now);
  }

  private static @Nullable Node join(@Nullable Node low, @Nullable Node high, long now) {
    if (low == null || high == null) {
      return low == null ? high : low;
    }
    return low.priority > high.priority
        ? low.with(low.left, join(low.right, high, now), now)
        : high.with(join(low, high.left, now), high.right, now);
  }

  /// Returns how many ranges were added.
  public int count() {
    return count;
  }

  long memoryBytes() {
    return count == 0 ? 0 : treeBytes + HeapLayout.bytesOf(history);
  }

  private @Nullable Node rootAt(long sequence) {
    if (root == null || root.commit <= sequence) {
      return root;
    }
    int low = 0;
    int high = historySize;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (history[middle].commit <= sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? null : history[low - 1];
  }

  /// Returns the newest commit up to `sequence` that deleted a key, or 0.
  public long covering(byte[] key, int offset, int length, long sequence) {
    return root == null ? 0 : covering(key, offset, length, sequence, null);
  }

  /// Returns the same, and narrows `around` to the boundaries next to the key.
  public long covering(
      byte[] key, int offset, int length, long sequence, @Nullable Coverage around) {
    Node floor = null;
    byte[] end = null;
    for (Node node = rootAt(sequence); node != null; ) {
      if (Bytes.compare(node.key, 0, node.key.length, key, offset, length) <= 0) {
        floor = node;
        node = node.right;
      } else {
        end = node.key;
        node = node.left;
      }
    }
    if (around != null) {
      around.endAt(end);
      if (floor != null) {
        around.beginAt(floor.key);
      }
    }
    return floor == null ? 0 : floor.tombstone;
  }

  /// Reports, in no order, the tombstones that readers need: at most two for each added range.
  ///
  /// @param readable ascending; readers are at one of these sequence numbers or after the last
  public void forEachNeeded(long[] readable, Sink sink) {
    long done = 0;
    for (long sequence : readable) {
      report(rootAt(sequence), null, done, sink);
      done = sequence;
    }
    for (int i = 0; i < historySize; i++) {
      report(history[i], null, done, sink);
      done = Math.max(done, history[i].commit);
    }
    report(root, null, done, sink);
  }

  /** Reports the tombstones newer than {@code done} in a subtree that ends at {@code end}. */
  private static void report(@Nullable Node node, byte @Nullable [] end, long done, Sink sink) {
    if (node == null || node.commit <= done) {
      return;
    }
    report(node.left, node.key, done, sink);
    if (node.tombstone > done) {
      byte[] to = end;
      for (Node next = node.right; next != null; next = next.left) {
        to = next.key;
      }
      sink.accept(node.key, to, node.tombstone);
    }
    report(node.right, end, done, sink);
  }
}
