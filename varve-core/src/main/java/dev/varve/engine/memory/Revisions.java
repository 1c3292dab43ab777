package dev.varve.engine.memory;

import dev.varve.engine.Visibility;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Keeps the revisions that readers still need, and gives back the others.
///
/// @threads the writer's
final class Revisions {
  /* Each record links to the revision before it. When a commit puts a record over another, the new
   * one is queued. Once that commit is visible its queue entry comes up, and what lies below is looked
   * at: a revision is needed while somebody may read a moment at which it was the newest. Moments in
   * the past are read by pins alone, so of a revision made by commit m and overwritten by commit n
   * that is so while a pin in [m, n) may exist.
   *
   * If none can, the revision is unlinked and retired. Otherwise the entry moves to a second queue
   * and waits until the oldest pin has passed n.
   *
   * That test knows only the oldest and the newest pin, so a long transaction would keep every
   * revision since its start. A sweep therefore compares the second queue with all pins. It moves
   * the entries that are still needed from `held` to `swept`, a few with each commit, and then
   * exchanges the two. Until then, `swept` is the front of the second queue.
   *
   * I1: below a record in no queue there is nothing.
   * I2: an unlinked record that is still in the second queue (HELD, UNLINKED) is retired when its
   *     entry comes up, so that no entry ever names memory that is used again. */

  /** How much is looked at when a commit has changed nothing itself. */
  private static final int STEPS_MIN = 4;

  /** How many entries are worth a fence. */
  private static final int BATCH = 32;

  /// Replaced records of this size are worth a fence or a sweep, however few they are.
  private static final int BATCH_BYTES = 64 << 10;

  /// The replaced bytes that pay for sweeping one entry.
  private static final int BYTES_PER_STEP = 32;

  private final RecordHeap heap;
  private final KeyIndex index;
  private final Visibility visibility;
  private final RevisionQueue fresh = new RevisionQueue();
  private RevisionQueue held = new RevisionQueue();
  private RevisionQueue swept = new RevisionQueue();
  private final IntList removed = new IntList();

  /// The size of the records that the current commit has replaced.
  private long commitBytes;

  /// The same for the earlier commits since the last [#reclaim].
  private long freshBytes;

  /// The size of the records that were replaced since the last sweep began, while any was held.
  private long unsweptBytes;

  /// The entries of the second queue whose records are unlinked.
  private int unlinked;

  /// [Visibility#readable] at the start of the running sweep, or null if none runs.
  private long @Nullable [] pins;

  Revisions(RecordHeap heap, KeyIndex index, Visibility visibility) {
    this.heap = heap;
    this.index = index;
    this.visibility = visibility;
  }

  /// Takes note of a record that was put over another, as every tombstone is.
  void add(long sequence, int address) {
    fresh.add(sequence, address);
    commitBytes += heap.size(heap.previous(address));
  }

  /// How many wait for readers.
  int waiting() {
    return fresh.size() + held.size() + swept.size();
  }

  long memoryBytes() {
    return fresh.memoryBytes() + held.memoryBytes() + swept.memoryBytes();
  }

  /// Frees revisions in proportion to a commit of so many changes, which is not yet visible.
  void committed(int changes) {
    long bytes = commitBytes;
    commitBytes = 0;
    if (fresh.size() >= BATCH || freshBytes >= BATCH_BYTES || isHolding()) {
      reclaim(changes);
    }
    freshBytes += bytes;
    if (!isHolding()) {
      unsweptBytes = 0;
      pins = null;
      return;
    }
    unsweptBytes += bytes;
    if (pins == null
        && unsweptBytes
            >= Math.max(BATCH_BYTES, (long) BYTES_PER_STEP * (held.size() - unlinked))) {
      unsweptBytes = 0;
      pins = visibility.readable();
    }
    if (pins != null) {
      sweep(pins, BATCH + 4L * changes + bytes / BYTES_PER_STEP);
    }
  }

  private boolean isHolding() {
    return !held.isEmpty() || !swept.isEmpty();
  }

  /// Releases the revisions that no snapshot can read, in about `changes` steps at most.
  void reclaim(int changes) {
    freshBytes = 0;
    long visible = visibility.visibleThrough();
    VarHandle.fullFence();
    long oldest = Math.min(visibility.oldestPinned(), visible);
    long newest = visibility.newestPinned();
    int steps = BATCH + STEPS_MIN + 2 * changes;
    for (; steps > 0 && isHolding(); steps--) {
      RevisionQueue front = swept.isEmpty() ? held : swept;
      long sequence = front.firstSequence();
      if (sequence > oldest) {
        break;
      }
      int address = front.removeFirst();
      if (release(address)) {
        settle(sequence, address, oldest, newest);
      }
    }
    while (steps > 0 && !fresh.isEmpty() && fresh.firstSequence() <= visible) {
      long sequence = fresh.firstSequence();
      int address = fresh.removeFirst();
      settle(sequence, address, oldest, newest);
      steps--;
    }
  }

  /// Notes that a record has left the second queue. Retires it and returns false if it is unlinked.
  private boolean release(int address) {
    heap.setFlag(address, RecordHeap.HELD, false);
    if (!heap.hasFlag(address, RecordHeap.UNLINKED)) {
      return true;
    }
    unlinked--;
    heap.retire(address);
    return false;
  }

  private void sweep(long[] readable, long steps) {
    for (long step = 0; step < steps && !held.isEmpty(); step++) {
      long sequence = held.firstSequence();
      int address = held.removeFirst();
      if (release(address)) {
        trim(sequence, address, newestBefore(sequence, readable), swept);
      }
    }
    if (held.isEmpty()) {
      RevisionQueue empty = held;
      held = swept;
      swept = empty;
      pins = null;
    }
  }

  /// Returns an upper bound of the pins before a commit, or -1 if there are none.
  private static long newestBefore(long sequence, long[] readable) {
    int found = Arrays.binarySearch(readable, sequence);
    int earlier = found < 0 ? -found - 1 : found;
    if (earlier == readable.length) {
      return sequence; // Pins may have been taken since the list was made.
    }
    return earlier == 0 ? -1 : readable[earlier - 1];
  }

  private void settle(long sequence, int address, long oldest, long newest) {
    if (sequence > oldest) {
      trim(sequence, address, newest, held);
      return;
    }
    int below = heap.previous(address);
    heap.setPrevious(address, 0);
    while (below != 0) {
      int next = heap.previous(below);
      drop(below);
      below = next;
    }
    if (heap.isTombstone(address)) {
      removeTombstone(address);
    }
  }

  /// Unlinks the revisions below a record that are newer than a pin, and queues it if others
  /// remain.
  private void trim(long sequence, int address, long pin, RevisionQueue queue) {
    for (int below = heap.previous(address); below != 0; below = heap.previous(address)) {
      if (heap.sequence(below) <= pin) {
        heap.setFlag(address, RecordHeap.HELD, true);
        queue.add(sequence, address);
        return;
      }
      heap.setPrevious(address, heap.previous(below));
      drop(below);
    }
    if (heap.isTombstone(address)) {
      removeTombstone(address);
    }
  }

  private void drop(int address) {
    if (heap.hasFlag(address, RecordHeap.HELD)) {
      heap.setFlag(address, RecordHeap.UNLINKED, true);
      unlinked++;
    } else {
      heap.retire(address);
    }
  }

  /** A tombstone with nothing below says what no record would say as well. */
  private void removeTombstone(int address) {
    int found = index.locate(heap.array(address), heap.keyOffset(address), heap.keyLength(address));
    if (found != address) {
      return;
    }
    index.remove(removed);
    for (int i = 0; i < removed.size(); i++) {
      heap.retire(removed.get(i));
    }
    removed.clear();
  }
}
