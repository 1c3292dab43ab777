package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.kv.MutationReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Keys and ranges, each with a holder. They may overlap. Finding a holder that a mutation touches
/// takes logarithmic time, however many holders there are.
///
/// @param <H> the type of the holders
/// @threads lookups may run concurrently with one another, but not with changes
public final class HeldRanges<H> {
  /* One interval tree for each keyspace: a treap ordered by lower bound, in which each node knows
   * the greatest upper bound of its subtree. Upper bounds are exclusive, and null is unbounded. */

  private final Map<Integer, Node<H>> roots = new HashMap<>();
  private final Map<H, List<Node<H>>> byHolder = new HashMap<>();
  private final Random priorities = new Random(1);
  private long serial;

  private static final class Node<H> {
    final H holder;
    final int keyspace;
    final byte[] from;
    final byte @Nullable [] to;

    /** Orders nodes with equal lower bounds. */
    final long serial;

    final int priority;
    byte @Nullable [] greatestTo;
    @Nullable Node<H> left;
    @Nullable Node<H> right;

    Node(H holder, MutationReader mutation, long serial, int priority) {
      this.holder = holder;
      this.keyspace = mutation.keyspace();
      this.from = from(mutation);
      this.to = to(mutation, from);
      this.serial = serial;
      this.priority = priority;
    }

    boolean precedes(Node<H> other) {
      int order = Bytes.compare(from, other.from);
      return order == 0 ? serial < other.serial : order < 0;
    }

    Node<H> with(@Nullable Node<H> newLeft, @Nullable Node<H> newRight) {
      left = newLeft;
      right = newRight;
      greatestTo = to;
      include(left);
      include(right);
      return this;
    }

    private void include(@Nullable Node<H> child) {
      if (child != null && greatestTo != null && isBelow(greatestTo, child.greatestTo)) {
        greatestTo = child.greatestTo;
      }
    }
  }

  /// Records that `holder`, which holds nothing yet, holds the keys and ranges of `mutations`.
  public void add(H holder, MutationReader mutations) {
    List<Node<H>> nodes = new ArrayList<>();
    byHolder.put(holder, nodes);
    while (mutations.next()) {
      Node<H> node = new Node<>(holder, mutations, serial++, priorities.nextInt());
      nodes.add(node);
      roots.put(node.keyspace, insert(roots.get(node.keyspace), node));
    }
  }

  /// Removes everything that `holder` holds.
  public void remove(H holder) {
    for (Node<H> node : Objects.requireNonNull(byHolder.remove(holder))) {
      Node<H> root = delete(roots.remove(node.keyspace), node);
      if (root != null) {
        roots.put(node.keyspace, root);
      }
    }
  }

  /// Returns a holder of any key that `mutations` touch, or null.
  public @Nullable H find(MutationReader mutations) {
    while (!roots.isEmpty() && mutations.next()) {
      Node<H> root = roots.get(mutations.keyspace());
      H holder = root == null ? null : overlapping(root, mutations);
      if (holder != null) {
        return holder;
      }
    }
    return null;
  }

  /// Returns the most nodes that one lookup in a keyspace visits.
  int height(int keyspace) {
    return height(roots.get(keyspace));
  }

  private int height(@Nullable Node<H> node) {
    return node == null ? 0 : 1 + Math.max(height(node.left), height(node.right));
  }

  private @Nullable H overlapping(Node<H> root, MutationReader mutation) {
    byte[] from = from(mutation);
    byte @Nullable [] to = to(mutation, from);
    Node<H> node = root;
    while (node != null) {
      if (!isBelow(node.from, to)) {
        node = node.left;
      } else if (isBelow(from, node.to)) {
        return node.holder;
      } else {
        node = node.left != null && isBelow(from, node.left.greatestTo) ? node.left : node.right;
      }
    }
    return null;
  }

  private Node<H> insert(@Nullable Node<H> root, Node<H> node) {
    if (root == null) {
      return node.with(null, null);
    }
    if (node.precedes(root)) {
      Node<H> child = insert(root.left, node);
      return child.priority > root.priority
          ? child.with(child.left, root.with(child.right, root.right))
          : root.with(child, root.right);
    }
    Node<H> child = insert(root.right, node);
    return child.priority > root.priority
        ? child.with(root.with(root.left, child.left), child.right)
        : root.with(root.left, child);
  }

  private @Nullable Node<H> delete(@Nullable Node<H> subtree, Node<H> node) {
    Node<H> root = Objects.requireNonNull(subtree);
    if (root == node) {
      return join(node.left, node.right);
    }
    return node.precedes(root)
        ? root.with(delete(root.left, node), root.right)
        : root.with(root.left, delete(root.right, node));
  }

  private @Nullable Node<H> join(@Nullable Node<H> low, @Nullable Node<H> high) {
    if (low == null || high == null) {
      return low == null ? high : low;
    }
    return low.priority > high.priority
        ? low.with(low.left, join(low.right, high))
        : high.with(join(low, high.left), high.right);
  }

  private static boolean isBelow(byte[] key, byte @Nullable [] bound) {
    return bound == null || Bytes.compare(key, bound) < 0;
  }

  private static byte[] from(MutationReader mutation) {
    return switch (mutation.kind()) {
      case PUT, DELETE -> mutation.key();
      case DELETE_RANGE -> RangeSet.from(mutation.range());
      case INGEST, CREATE_KEYSPACE, DROP_KEYSPACE -> new byte[0];
    };
  }

  private static byte @Nullable [] to(MutationReader mutation, byte[] from) {
    return switch (mutation.kind()) {
      case PUT, DELETE -> Arrays.copyOf(from, from.length + 1);
      case DELETE_RANGE -> mutation.range().to();
      case INGEST, CREATE_KEYSPACE, DROP_KEYSPACE -> null;
    };
  }
}
