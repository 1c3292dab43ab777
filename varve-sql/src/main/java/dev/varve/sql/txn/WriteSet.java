package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One transaction's uncommitted writes and locks in one space, sorted by key.
///
/// This is a skip list with constant-time appends. A large transaction [spills][Spill] it and
/// starts a new one, and a node then reads its key's earlier writes from the staging keyspace.
/// Other transactions search the set for locks, so nodes are added and their locks changed only
/// under the monitor of [#space].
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
  private static final int FLAT_NODES_MAX = 4;
  private static final byte[] NO_KEY = {};
  private static final Node[] NO_LINKS = {};

  /// A value, or null for a deletion, and the change it makes to the number of rows.
  ///
  /// @param position the number of the transaction's writes before this one
  public record Version(
      byte @Nullable [] value,
      int statement,
      int rowDelta,
      long position,
      @Nullable Version older) {}

  private enum State {
    COMPLETE,
    /// The key's staged writes have not been read.
    UNREAD,
    /// The node was spilled, and stands for whatever the set now holds for its key.
    SPILLED
  }

  /// A key with its versions and locks. Only this package changes it.
  public static final class Node {
    public final WriteSet set;
    public final byte[] key;
    private @Nullable Node[] links;
    public @Nullable Node next;
    public @Nullable Node previous;
    public byte locks;
    @Nullable Version version;
    byte stagedLocks;
    private State state = State.COMPLETE;

    /// The value of `locks` before each of its additions, the latest in the lowest bits.
    short earlierLocks;

    /// The key's first twelve bytes, which spare a search most reads of other keys.
    private final long first;

    private final int second;

    Node(WriteSet set, byte[] key, int height) {
      this.set = set;
      this.key = key;
      first = word(key, 0, Long.BYTES);
      second = (int) word(key, Long.BYTES, Integer.BYTES);
      links = height == 0 ? NO_LINKS : new Node[height];
    }

    /// Returns the last version, or null if the key is only locked.
    public @Nullable Version version() {
      return state == State.COMPLETE ? version : set.complete(this);
    }

    /// Returns the position of the last write, or -1.
    public long lastWrite() {
      Version last = version();
      return last == null ? -1 : last.position();
    }

    /// Returns whether the node has left its set.
    boolean isSpilled() {
      return state == State.SPILLED;
    }

    /// Returns the last version written before a statement.
    public @Nullable Version before(int statement) {
      Version found = version();
      if (set.staged != null) {
        return set.staged.before(found, statement);
      }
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

  /// The new keys that are not in this set, if there have been any.
  public @Nullable Appended appended;

  @Nullable StagedPart staged;
  int spills;

  /// The same as [#appended], unless the space is columnar.
  @Nullable BulkWrites bulk;

  /// The number of keys that were written, once the nodes are [discarded][#discard]; -1 before.
  private int discardedChanges = -1;

  /// The [#filterBit] of every node, so that other writers seldom search a small set.
  private long filter;

  private final Node head = new Node(this, NO_KEY, 0);

  /// The last node of each level. A set starts with one level, because most stay small.
  private Node[] tails = {head};

  private Node[] path = {head};
  private int inserted;

  WriteSet(Transaction owner, SharedSpace space) {
    this.owner = owner;
    this.space = space;
  }

  /// Frees the nodes of a committing transaction. Every key of the space then counts as locked.
  void discard() {
    discardedChanges = changes();
    unlink();
  }

  private void unlink() {
    for (int level = 0; level < tails.length; level++) {
      head.link(level, null);
    }
    Arrays.fill(tails, head);
    Arrays.fill(path, head);
  }

  /// Frees the nodes that have been staged.
  ///
  /// @param firstWrite the position of the first write that was not staged before
  void spilled(Spill spill, long firstWrite) {

    Node node = first();
    if (node == null) {
      return;
    }
    StagedPart part = staged == null ? new StagedPart(spill, node.key) : staged;
    staged = part;
    part.add(node.key, tails[0].key);
    while (node != null) {
      for (Version each = node.version;
          each != null && each.position() >= firstWrite;
          each = each.older()) {
        part.firstStatement = Math.min(part.firstStatement, each.statement());
        part.writes++;
        part.bytes += each.value() == null ? 0 : node.key.length + each.value().length;
      }
      // A caller may keep the node, which must not keep the others.
      Node next = node.next;
      node.next = null;
      node.previous = null;
      node.version = null;
      node.state = State.SPILLED;
      Arrays.fill(node.links, null);
      node = next;
    }
    unlink();
    spills++;
  }

  private @Nullable Version complete(Node node) {
    if (node.isSpilled()) {
      return version(node.key, Integer.MAX_VALUE);
    }
    StagedPart part = requireNonNull(staged);
    byte[] entry = part.entry(node.key);
    owner.hold(entry == null ? 0 : entry.length + 96L);
    node.version = part.read(entry, Integer.MAX_VALUE);
    node.stagedLocks = (byte) StagedWrites.locks(entry);
    node.state = State.COMPLETE;
    return node.version;
  }

  /// Returns the version that a write replaces. No statement or savepoint can return to one of the
  /// same statement, so those need not be read unless the key has locks to keep.
  @Nullable Version replaced(Node node, int statement) {
    if (node.state == State.UNREAD
        && node.locks == 0
        && requireNonNull(staged).firstStatement >= statement) {
      node.state = State.COMPLETE;
    }
    return node.version();
  }

  /// Drops the staged versions that a rollback has undone from the nodes that have read them.
  void forgetUndone() {
    for (Node node = first(); staged != null && node != null; node = node.next) {
      node.version = staged.before(node.version, Integer.MAX_VALUE);
    }
  }

  /// Returns the last write to a key before a statement, or null.
  public @Nullable Version version(byte[] key, int statement) {

    Node node = find(key);
    if (node != null) {
      return node.before(statement);
    }
    return staged == null || statement <= staged.firstStatement
        ? null
        : staged.read(staged.entry(key), statement);
  }

  /// Scans the keys in a bounded range, with their last writes before a statement.
  public WriteScan scan(KeyRange range, boolean reverse, int statement) {

    return new WriteSetScan(this, range, reverse, statement);
  }

  /// Passes each key with a write in memory to an action, in any order. Bulk inserts count only if
  /// the commit puts them in its batch.
  public void forEachWritten(Consumer<byte[]> action) {
    for (Node node = first(); node != null; node = node.next) {
      if (node.version() != null) {
        action.accept(node.key);
      }
    }
    PackedWrites packed =
        bulk == null || bulk.staged || bulk.adopted != null ? null : bulk.entries.packed;
    for (int entry = 0; packed != null && entry < packed.count(); entry++) {
      action.accept(packed.key(entry));
    }
  }

  static long filterBit(byte[] key) {
    return 1L << ((Arrays.hashCode(key) * 0x9E3779B9) >>> 26);
  }

  /// Returns false if no key with this [#filterBit] has [#locks].
  boolean mayLock(long bit) {
    return (filter & bit) != 0 || staged != null || bulk != null || isDiscarded();
  }

  /// Returns the locks on a key. The caller holds the monitor of the space.
  int locks(byte[] key) {
    if (isDiscarded()) {
      return WRITE | REFERENCE | REMOVE | SHARE;
    }
    Node node = find(key);
    return (node == null ? 0 : node.locks)
        | (staged == null ? 0 : staged.locks(key))
        | (bulk == null ? 0 : bulk.locks(key));
  }

  /// Returns whether the set has no keys, in memory or staged.
  public boolean isEmpty() {
    return first() == null
        && staged == null
        && (bulk == null ? appended == null : bulk.entries.count() == 0);
  }

  /// Returns whether some writes are staged, so that the nodes are not all of them.
  public boolean hasStagedWrites() {
    return staged != null && staged.writes > 0;
  }

  /// Returns the size of the staged keys and values, at most.
  public long stagedBytes() {
    return staged == null ? 0 : staged.bytes;
  }

  /// Returns whether the nodes have been freed.
  public boolean isDiscarded() {
    return discardedChanges >= 0;
  }

  /// Returns the number of keys that were written. It may be too high after a spill.
  public int changes() {
    int changes =
        Math.max(0, discardedChanges)
            + (staged == null ? 0 : (int) Math.min(staged.writes, 1 << 30));
    for (Node node = first(); node != null; node = node.next) {
      changes += node.version == null ? 0 : 1;
    }
    return changes + (bulk == null ? 0 : (int) Math.min(bulk.entries.count(), 1 << 29));
  }

  /// Asserts the order of the keys and of each key's versions. It takes linear time.
  boolean isValid() {
    Node before = head;
    for (Node node = first(); node != null; node = node.next) {
      assert node.previous == before && !node.isSpilled() : "a node is linked wrongly";
      assert before == head || isBefore(before, node.key) : "keys are out of order";
      for (Version each = node.version; each != null; each = each.older()) {
        Version older = each.older();
        assert each.position() < owner.writeCount() : "an undone write is still visible";
        assert older == null
                || (older.position() < each.position() && older.statement() <= each.statement())
            : "versions are out of order";
      }
      before = node;
    }
    assert tails[0] == before : "the last node is not the tail";

    return true;
  }

  /// Returns the locks that exclude any of the given ones.
  static int conflicts(int locks) {
    return ((locks & WRITE) != 0 ? WRITE | SHARE : 0)
        | ((locks & SHARE) != 0 ? WRITE : 0)
        | ((locks & REFERENCE) != 0 ? REMOVE : 0)
        | ((locks & REMOVE) != 0 ? REFERENCE : 0);
  }

  /// Returns the node with the least key in memory, or null.
  public @Nullable Node first() {
    return head.next;
  }

  /// Returns a key's node, or null.
  @Nullable Node find(byte[] key) {
    Node node = atLeast(key);
    return node != null && Arrays.equals(node.key, key) ? node : null;
  }

  /// Returns the first node at or after a key, or null.
  public @Nullable Node atLeast(byte[] key) {
    return below(key).next;
  }

  /// Returns the last node before the key, or the head, whose empty key is in no range.
  Node below(byte[] key) {
    return isBefore(tails[0], key) ? tails[0] : search(key, false);
  }

  private static boolean isBefore(Node node, byte[] key) {
    return Arrays.compareUnsigned(node.key, key) < 0;
  }

  /// Returns some bytes of a key as an unsigned number, padded with zeros.
  private static long word(byte[] key, int from, int count) {
    long word = 0;
    for (int at = from; at < from + count; at++) {
      word = word << Byte.SIZE | (at < key.length ? key[at] & 0xff : 0);
    }
    return word;
  }

  private static boolean isBefore(Node node, byte[] key, long first, int second) {
    if (node.first != first) {
      return Long.compareUnsigned(node.first, first) < 0;
    }
    return node.second != second
        ? Integer.compareUnsigned(node.second, second) < 0
        : isBefore(node, key);
  }

  private Node search(byte[] key, boolean recordPath) {
    long first = word(key, 0, Long.BYTES);
    int second = (int) word(key, Long.BYTES, Integer.BYTES);
    Node node = head;
    for (int level = tails.length - 1; level >= 0; level--) {
      for (Node next = node.link(level);
          next != null && isBefore(next, key, first, second);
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
    owner.hold(key.length + 80L);
    if (filter != -1) {
      filter |= filterBit(key);
    }
    int height =
        Math.min(
            tails.length - 1,
            Integer.numberOfTrailingZeros(ThreadLocalRandom.current().nextInt()) / 2);
    Node node = new Node(this, key, height);
    if (staged != null && staged.mayHold(key)) {
      node.state = State.UNREAD;
    }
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
    if (tails.length == 1 && ++inserted == FLAT_NODES_MAX) {
      addLevels();
    }
    return node;
  }

  private void addLevels() {
    head.links = new Node[LEVELS - 1];
    path = new Node[LEVELS];
    tails = Arrays.copyOf(tails, LEVELS);
    Arrays.fill(tails, 1, LEVELS, head);
  }

  /// Sets a key of an [unshared][Transaction#unshared] set.
  public void put(byte[] key, byte @Nullable [] value) {
    node(key).version = new Version(value, 0, 0, 0, null);
  }

  /// Returns the latest value of a locked key whose node is not at hand.
  public byte @Nullable [] latest(byte[] key) {
    Version version = version(key, Integer.MAX_VALUE);
    return version != null ? version.value() : unwritten(key);
  }

  /// Returns the latest value of a locked key, including this transaction's own writes.
  public byte @Nullable [] latest(Node node) {
    Version version = node.version();
    return version != null ? version.value() : unwritten(node.key);
  }

  private byte @Nullable [] unwritten(byte[] key) {
    Version version = appended == null ? null : appended.version(key, Integer.MAX_VALUE);
    return version != null ? version.value() : space.committed(key);
  }

  /// Like [#version], and also finds an appended row.
  public @Nullable Version visible(byte[] key, int statement) {
    Version version = version(key, statement);
    return version == null && appended != null ? appended.version(key, statement) : version;
  }
}
