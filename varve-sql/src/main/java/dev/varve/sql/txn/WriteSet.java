package dev.varve.sql.txn;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// One transaction's uncommitted writes and locks in one space, sorted by key.
///
/// This is a skip list with constant-time appends. Nodes are never unlinked, so open scans survive
/// later writes. Other transactions search it for locks, so nodes are added and their locks changed
/// only under the monitor of [#space].
public final class WriteSet {
  /// Keeps others from writing the key.
  public static final int WRITE = 1;

  /// Keeps others from removing the key, because a foreign key refers to it.
  public static final int REFERENCE = 2;

  /// Marks a key that is being removed, and keeps others from referring to it.
  public static final int REMOVE = 4;

  /// Keeps others from writing the key, and lets them share it.
  public static final int SHARE = 8;

  static final int LOCK_BITS = 4;

  private static final int LEVELS = 12;
  private static final Node[] NO_LINKS = {};

  /// A value, or null for a deletion, and the change it makes to the number of rows.
  public record Version(
      byte @Nullable [] value, int statement, int rowDelta, @Nullable Version older) {}

  /// A key with its versions and locks. Only this package changes it.
  public static final class Node {
    public final WriteSet set;
    public final byte[] key;
    private final @Nullable Node[] links;
    public @Nullable Node next;
    public @Nullable Node previous;
    public @Nullable Version version;
    public byte locks;

    /// The value of `locks` before each of its additions, the latest in the lowest bits.
    short earlierLocks;

    Node(WriteSet set, byte[] key, int height) {
      this.set = set;
      this.key = key;
      links = height == 0 ? NO_LINKS : new Node[height];
    }

    /// Returns the last version written before a statement.
    public @Nullable Version before(int statement) {
      Version found = version;
      while (found != null && found.statement() >= statement) {
        found = found.older();
      }
      return found;
    }

    private @Nullable Node link(int level) {
      return level == 0 ? next : links[level - 1];
    }

    private void link(int level, @Nullable Node node) {
      if (level == 0) {
        next = node;
      } else {
        links[level - 1] = node;
      }
    }
  }

  public final Transaction owner;
  public final SharedSpace space;
  public long rowDelta;

  /// The number of keys that were written, once the nodes are [discarded][#discard]; -1 before.
  private int discardedChanges = -1;

  private final Node head = new Node(this, new byte[0], LEVELS - 1);
  private final Node[] tails = new Node[LEVELS];
  private final Node[] path = new Node[LEVELS];

  WriteSet(Transaction owner, SharedSpace space) {
    this.owner = owner;
    this.space = space;
    Arrays.fill(tails, head);
  }

  /// Frees the nodes of a committing transaction. Every key of the space then counts as locked.
  void discard() {
    discardedChanges = changes();
    for (int level = 0; level < LEVELS; level++) {
      head.link(level, null);
    }
    Arrays.fill(tails, head);
    Arrays.fill(path, head);
  }

  /// Returns whether the nodes have been freed.
  public boolean isDiscarded() {
    return discardedChanges >= 0;
  }

  /// Returns the number of keys that were written.
  public int changes() {
    int changes = Math.max(0, discardedChanges);
    for (Node node = first(); node != null; node = node.next) {
      changes += node.version == null ? 0 : 1;
    }
    return changes;
  }

  /// Returns the locks that exclude any of the given ones.
  static int conflicts(int locks) {
    return ((locks & WRITE) != 0 ? WRITE | SHARE : 0)
        | ((locks & SHARE) != 0 ? WRITE : 0)
        | ((locks & REFERENCE) != 0 ? REMOVE : 0)
        | ((locks & REMOVE) != 0 ? REFERENCE : 0);
  }

  /// Returns the node with the least key, or null.
  public @Nullable Node first() {
    return head.next;
  }

  /// Returns a key's node, or null.
  public @Nullable Node find(byte[] key) {
    Node node = atLeast(key);
    return node != null && Arrays.equals(node.key, key) ? node : null;
  }

  /// Returns the first node at or after a key, or null.
  public @Nullable Node atLeast(byte[] key) {
    return below(key).next;
  }

  /// Returns the last node before the key, or the head, whose empty key is in no range.
  public Node below(byte[] key) {
    return isBefore(tails[0], key) ? tails[0] : search(key, false);
  }

  private static boolean isBefore(Node node, byte[] key) {
    return Arrays.compareUnsigned(node.key, key) < 0;
  }

  private Node search(byte[] key, boolean recordPath) {
    Node node = head;
    for (int level = LEVELS - 1; level >= 0; level--) {
      for (Node next = node.link(level);
          next != null && isBefore(next, key);
          next = node.link(level)) {
        node = next;
      }
      if (recordPath) {
        path[level] = node;
      }
    }
    return node;
  }

  /// Returns the key's node, adding it if necessary.
  Node node(byte[] key) {
    if (isBefore(tails[0], key)) {
      return insert(key, tails);
    }
    Node found = search(key, true).next;
    return found != null && Arrays.equals(found.key, key) ? found : insert(key, path);
  }

  private Node insert(byte[] key, Node[] before) {
    owner.owe(key.length + 72L);
    int height =
        Math.min(
            LEVELS - 1, Integer.numberOfTrailingZeros(ThreadLocalRandom.current().nextInt()) / 2);
    Node node = new Node(this, key, height);
    node.previous = before[0];
    for (int level = 0; level <= height; level++) {
      Node after = before[level].link(level);
      node.link(level, after);
      before[level].link(level, node);
      if (after == null) {
        tails[level] = node;
      }
    }
    if (node.next != null) {
      node.next.previous = node;
    }
    return node;
  }

  /// Returns the latest value of a locked key, including this transaction's own writes.
  public byte @Nullable [] latest(Node node) {
    return node.version != null ? node.version.value() : space.committed(node.key);
  }
}
