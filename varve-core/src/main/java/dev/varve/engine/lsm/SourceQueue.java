package dev.varve.engine.lsm;

import dev.varve.base.Bytes;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The sources of a scan that have entries left, nearest first.
///
/// @threads one at a time
final class SourceQueue {
  /* A sorted list. With a handful of sources it is as short as a path through a heap.
   *
   * I1: sources are ordered by key in the direction of the scan. For equal keys, deferred sources
   *     come first, then higher sequence numbers. A caller that resolves the first source therefore
   *     meets each key's newest entry before the others.
   * I2: `heads` holds the head of each key, as a number in the order of the scan. Unused places hold
   *     EXHAUSTED, and there are always at least three places. */

  private static final long EXHAUSTED = Long.MAX_VALUE;
  private static final int PLACES_MIN = 3;
  private static final byte[] NO_PREFIX = {};

  /// A shorter prefix leaves enough of a key's first eight bytes to tell most keys apart.
  private static final int PREFIX_BYTES_MIN = 6;

  private final EntrySource[] sources;

  /// The start that all keys of the scan's range share, if it is long, and otherwise empty.
  private final byte[] prefix;

  /** Indexes into {@code sources}: storing references would cost a write barrier per entry. */
  private final int[] order;

  private final long[] heads;
  private int count;

  /** 1 for a forward scan and -1 for a backward one. */
  private int direction = 1;

  /// Creates an empty queue over the first `capacity` of `sources`.
  SourceQueue(EntrySource[] sources, int capacity, byte @Nullable [] from, byte @Nullable [] to) {
    this.sources = sources;
    int shared = from == null || to == null ? 0 : sharedBytes(from, to);
    this.prefix =
        from == null || shared < PREFIX_BYTES_MIN ? NO_PREFIX : Arrays.copyOf(from, shared);
    this.order = new int[Math.max(PLACES_MIN, capacity)];
    this.heads = new long[order.length];
  }

  private static int sharedBytes(byte[] from, byte[] to) {
    int at = Math.max(0, Arrays.mismatch(from, to));
    boolean endsAfterPrefix =
        at < from.length && at == to.length - 1 && to[at] == (byte) (from[at] + 1);
    return endsAfterPrefix ? at + 1 : at;
  }

  /// Returns a number that does not fall as keys rise: the eight bytes after the range's prefix, as
  /// a [Bytes#signedHead].
  long head(byte[] key, int offset, int length) {
    int skipped = prefix.length;
    int side =
        skipped == 0
            ? 0
            : Bytes.compare(key, offset, Math.min(length, skipped), prefix, 0, skipped);
    if (side != 0) {
      return side < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
    return Bytes.signedHead(key, offset + skipped, length - skipped);
  }

  private long orderedHead(EntrySource source) {
    return inOrder(head(source.keyArray, source.keyOffset, source.keyLength));
  }

  /// Removes all sources and sets the direction.
  void clear(boolean forward) {
    count = 0;
    direction = forward ? 1 : -1;
    Arrays.fill(heads, EXHAUSTED);
  }

  /// Returns how many sources have entries left.
  int count() {
    return count;
  }

  /// Returns the nearest source; the queue must not be empty.
  EntrySource first() {
    return sources[order[0]];
  }

  /// Adds the source at an index after it was positioned, unless it is exhausted.
  void add(int index) {
    EntrySource source = sources[index];
    if (!source.valid) {
      return;
    }
    long head = orderedHead(source);
    int at = count++;
    while (at > 0 && isBefore(head, source, at - 1)) {
      order[at] = order[at - 1];
      heads[at] = heads[at - 1];
      at--;
    }
    order[at] = index;
    heads[at] = head;
  }

  /// Converts a [#head] to the order of the scan, or back.
  long inOrder(long head) {
    return head ^ (direction >> 1);
  }

  /** Returns whether a source comes before the one at a place. */
  private boolean isBefore(long head, EntrySource source, int place) {
    if (head != heads[place]) {
      return head < heads[place];
    }
    EntrySource other = sources[order[place]];
    int comparison = compareKeys(source, other);
    if (comparison != 0) {
      return (direction > 0) == (comparison < 0);
    }
    if (source.deferred || other.deferred) {
      return source.deferred;
    }
    return source.sequence() > other.sequence();
  }

  /// Returns whether the nearest key's head is before `limit`, which is [#inOrder]. False for an
  /// empty queue.
  boolean isFirstBefore(long limit) {
    return heads[0] < limit;
  }

  /// Compares the nearest key with another, of which `head` is the [#head].
  int compareFirst(byte[] bound, long head) {
    long own = inOrder(heads[0]);
    if (own != head) {
      return own < head ? -1 : 1;
    }
    return compareKey(first(), bound);
  }

  /// Reads the entry of the first source, which is deferred.
  void resolveFirst() throws IOException {
    settle(0, first().resolve());
  }

  /// Removes the first source.
  void removeFirst() {
    settle(0, false);
  }

  /// Moves the first source to `bound` or, going backward, before it; null is past all keys.
  void skipFirstTo(byte @Nullable [] bound) throws IOException {
    settle(0, bound != null && (direction > 0 ? first().seek(bound) : first().seekBefore(bound)));
  }

  /// Moves every source past the key of the first one, which is not deferred.
  void leaveFirstKey() throws IOException {
    while (count > 1 && heads[1] == heads[0] && compareKeys(sources[order[1]], first()) == 0) {
      // In a backward scan, a deferred source's bound is the key after its last one.
      EntrySource older = sources[order[1]];
      settle(1, older.deferred ? older.resolve() : older.step(direction));
    }
    EntrySource source = first();
    settle(0, source.stepInBlock(direction) || source.step(direction));
  }

  /// As [#leaveFirstKey] if no other source can have the key and the next one is in the same block.
  /// Otherwise returns false without moving. Keeping the other cases out of this method keeps its
  /// compiled code small, and valid when a rare one occurs.
  boolean leaveFirstKeyInBlock() {
    long second = heads[1];
    int index = order[0];
    EntrySource source = sources[index];
    if (second == heads[0] || !source.stepInBlock(direction)) {
      return false;
    }
    long head = orderedHead(source);
    if (head == second || head >= heads[2]) {
      settle(0, true);
      return true;
    }
    // Only the two nearest sources compete. They swap without a branch: it would be mispredicted,
    // and code compiled for a single source would be discarded when a second one appears.
    int swap = -Bytes.lessThan(second, head);
    int indexes = (index ^ order[1]) & swap;
    long both = (head ^ second) & swap;
    order[0] = index ^ indexes;
    order[1] ^= indexes;
    heads[0] = head ^ both;
    heads[1] = second ^ both;
    return true;
  }

  /** Restores the order after the source at a place has moved. */
  private void settle(int place, boolean valid) {
    int index = order[place];
    int at = place;
    if (!valid) {
      count--;
      System.arraycopy(order, at + 1, order, at, count - at);
      System.arraycopy(heads, at + 1, heads, at, count - at);
      heads[count] = EXHAUSTED;
      return;
    }
    EntrySource source = sources[index];
    long head = orderedHead(source);
    while (at + 1 < count && !isBefore(head, source, at + 1)) {
      order[at] = order[at + 1];
      heads[at] = heads[at + 1];
      at++;
    }
    order[at] = index;
    heads[at] = head;
  }

  private static int compareKeys(EntrySource a, EntrySource b) {
    return Bytes.compare(
        a.keyArray, a.keyOffset, a.keyLength, b.keyArray, b.keyOffset, b.keyLength);
  }

  /// Compares the key of a source with another.
  static int compareKey(EntrySource source, byte[] key) {
    return Bytes.compare(source.keyArray, source.keyOffset, source.keyLength, key, 0, key.length);
  }
}
