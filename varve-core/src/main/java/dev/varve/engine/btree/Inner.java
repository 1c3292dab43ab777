package dev.varve.engine.btree;

import dev.varve.base.BranchNode;
import dev.varve.base.Bytes;
import dev.varve.base.HeapLayout;
import dev.varve.base.Prefetch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An inner node: children, and between each two of them a separator.
///
/// @threads one writer, which calls [#setChild] and makes new nodes; readers call the others and
///   never wait
final class Inner implements BranchNode {
  /* N1: separators rise and never change.
   * N2: child i covers the keys from separator i - 1 on and before separator i. It may be replaced,
   *     but only by a node that covers the same keys.
   * N3: a node that was replaced stays as it is, but for children that were replaced before.
   *
   * Beside each separator stands its head: the eight bytes behind what all of them share. */

  /** So many bytes in common, or fewer, are left in the heads. */
  private static final int SKIP_WORTH = 3;

  private static final VarHandle CHILDREN = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final VarHandle ENTRIES = MethodHandles.arrayElementVarHandle(LeafEntries[].class);

  private static final VarHandle WORDS = MethodHandles.arrayElementVarHandle(long[][].class);

  private final int skip;
  private final boolean aboveLeaves;
  private final long[] heads;
  private final byte[][] separators;

  /** Each a [Leaf] or a node of this class. */
  private final Object[] children;

  /**
   * Above leaves: the entries of the child beside it, or null. They count unless they are stale: a
   * reader who finds them here need not look at the leaf, which is far from all that he looks at.
   */
  private final @Nullable LeafEntries[] entries;

  /** The words of the entries beside it, or what was there before: whoever takes both compares. */
  private final long[] @Nullable [] words;

  Inner(byte[][] separators, Object[] children) {
    this(separators, children, skipOf(separators));
    takeHeads(0, separators.length);
  }

  /** A node whose heads are still to be filled in. */
  private Inner(byte[][] separators, Object[] children, int skip) {
    this.separators = separators;
    this.children = children;
    this.skip = skip;
    this.heads = new long[separators.length];
    this.entries = new LeafEntries[children[0] instanceof Leaf ? children.length : 0];
    this.words = new long[entries.length][];
    this.aboveLeaves = entries.length > 0;
  }

  private static int skipOf(byte[][] separators) {
    int last = separators.length - 1;
    int common = last < 1 ? 0 : Arrays.mismatch(separators[0], separators[last]);
    return common > SKIP_WORTH ? common : 0;
  }

  private void takeHeads(int from, int to) {
    for (int i = from; i < to; i++) {
      heads[i] = Bytes.signedHead(separators[i], skip, separators[i].length - skip);
    }
  }

  /// What the node takes, without separators, which are their leaves', and children.
  long memoryBytes() {
    return HeapLayout.bytesOfObject(5, Integer.BYTES + 1)
        + HeapLayout.bytesOf(heads)
        + HeapLayout.bytesOf(entries)
        + HeapLayout.bytesOf(words)
        + HeapLayout.bytesOf(separators)
        + HeapLayout.bytesOf(children);
  }

  @Override
  public int childCount() {
    return children.length;
  }

  /// The separator behind child `index`.
  byte[] separator(int index) {
    return separators[index];
  }

  @Override
  public Object child(int index) {
    return CHILDREN.getAcquire(children, index);
  }

  /// The entries of the leaf that child `index` is, where they are known here and count; else null.
  @Nullable LeafEntries entries(int index) {
    LeafEntries found = (LeafEntries) ENTRIES.getAcquire(entries, index);
    return found == null || found.isStale() ? null : found;
  }

  /// The words of what [#entries] answered, without a look at these; others', seldom. They are on
  /// their way into the processor's cache then.
  long @Nullable [] words(int index) {
    long[] found = (long[]) WORDS.getAcquire(words, index);
    if (found != null) {
      Prefetch.words(found);
    }
    return found;
  }

  /// Returns the entries noted for a child without touching them; they may be stale.
  @Nullable LeafEntries notedEntries(int index) {
    return (LeafEntries) ENTRIES.getAcquire(entries, index);
  }

  /// Returns the words noted for a child without touching them; they may be stale.
  long @Nullable [] notedWords(int index) {
    return words[index];
  }

  /// Notes the entries of the leaf that child `index` is. Any thread; others may be noted at once.
  void note(int index, LeafEntries of) {
    WORDS.setRelease(words, index, of.words());
    ENTRIES.setRelease(entries, index, of);
  }

  /// Forgets these entries of the leaf that child `index` is.
  void forget(int index, LeafEntries of) {
    boolean _ = ENTRIES.compareAndSet(entries, index, of, null);
    boolean _ = WORDS.compareAndSet(words, index, of.words(), null);
  }

  /// Forgets all entries that are stale.
  void forgetStale() {
    for (int index = 0; index < entries.length; index++) {
      LeafEntries found = (LeafEntries) ENTRIES.getAcquire(entries, index);
      if (found != null && found.isStale()) {
        forget(index, found);
      }
    }
  }

  /// Whether the children are leaves.
  boolean isAboveLeaves() {
    return aboveLeaves;
  }

  /// Replaces a child by a node that covers the same keys.
  void setChild(int index, Object child) {
    CHILDREN.setRelease(children, index, child);
  }

  /// Which child covers a key.
  int childFor(byte[] key, int offset, int length) {
    int from = 0;
    if (skip > 0) {
      int common = Math.min(skip, length);
      int order = Arrays.compareUnsigned(key, offset, offset + common, separators[0], 0, common);
      if (order != 0) {
        return order < 0 ? 0 : heads.length;
      }
      if (length < skip) {
        return 0;
      }
      from = skip;
    }
    long head = Bytes.signedHead(key, offset + from, length - from);
    int less = Bytes.countLess(heads, head);
    int high = less;
    while (high < heads.length && heads[high] == head) {
      high++;
    }
    // Composite keys often share their heads.
    while (less < high) {
      int middle = (less + high) >>> 1;
      if (Bytes.compare(key, offset, length, separators[middle], 0, separators[middle].length)
          >= 0) {
        less = middle + 1;
      } else {
        high = middle;
      }
    }
    return less;
  }

  /// Which child covers the keys just before `key`.
  int childBefore(byte[] key) {
    int child = childFor(key, 0, key.length);
    return child > 0 && Arrays.equals(separators[child - 1], key) ? child - 1 : child;
  }

  /// A copy of the children.
  Object[] children() {
    Object[] copy = new Object[children.length];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = child(i);
    }
    return copy;
  }

  /// This node with its children from `index` on, `removed` of them, replaced by `added`.
  ///
  /// @param between the separators between the added ones, and none around them
  Inner with(int index, int removed, Object[] added, byte[]... between) {
    Object[] newChildren = new Object[children.length - removed + added.length];
    byte[][] newSeparators = new byte[newChildren.length - 1][];
    System.arraycopy(children, 0, newChildren, 0, index);
    System.arraycopy(added, 0, newChildren, index, added.length);
    int behind = index + removed;
    System.arraycopy(children, behind, newChildren, index + added.length, children.length - behind);
    int separatorsBefore = Math.min(index, newSeparators.length);
    System.arraycopy(separators, 0, newSeparators, 0, separatorsBefore);
    System.arraycopy(between, 0, newSeparators, index, between.length);
    int rest = separators.length - (behind - 1);
    if (rest > 0) {
      System.arraycopy(separators, behind - 1, newSeparators, index + between.length, rest);
    }
    Inner made = new Inner(newSeparators, newChildren, skipOf(newSeparators));
    if (made.skip == skip) {
      // Each separator is elsewhere in memory: those that stay are not looked at.
      System.arraycopy(heads, 0, made.heads, 0, index);
      made.takeHeads(index, index + between.length);
      System.arraycopy(heads, behind - 1, made.heads, index + between.length, rest);
    } else {
      made.takeHeads(0, newSeparators.length);
    }
    made.noteAll(0, this, 0, index);
    made.noteAll(index + added.length, this, behind, children.length);
    return made;
  }

  /** Notes from `to` on what another node knows of its children from `from` to before `end`. */
  private void noteAll(int to, Inner other, int from, int end) {
    if (entries.length > 0 && other.entries.length > 0) {
      System.arraycopy(other.entries, from, entries, to, end - from);
      System.arraycopy(other.words, from, words, to, end - from);
      // What readers have noted there is passed on as they released it.
      VarHandle.acquireFence();
    }
  }

  /// The part of this node with the children from `from` to before `to`.
  Inner part(int from, int to) {
    Inner made =
        new Inner(
            Arrays.copyOfRange(separators, from, to - 1), Arrays.copyOfRange(children(), from, to));
    made.noteAll(0, this, from, to);
    return made;
  }

  /// This node and the one behind it as one.
  Inner join(byte[] separator, Inner behind) {
    Object[] all = Arrays.copyOf(children(), children.length + behind.children.length);
    System.arraycopy(behind.children(), 0, all, children.length, behind.children.length);
    byte[][] between = Arrays.copyOf(separators, all.length - 1);
    between[children.length - 1] = separator;
    System.arraycopy(behind.separators, 0, between, children.length, behind.separators.length);
    Inner made = new Inner(between, all);
    made.noteAll(0, this, 0, children.length);
    made.noteAll(children.length, behind, 0, behind.children.length);
    return made;
  }
}
