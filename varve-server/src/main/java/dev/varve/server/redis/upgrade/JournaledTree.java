package dev.varve.server.redis.upgrade;

import static java.util.Objects.requireNonNull;

import dev.varve.server.datatype.Bytes;
import dev.varve.server.datatype.Packed;
import dev.varve.server.datatype.PageTree;
import dev.varve.server.datatype.Parts;
import dev.varve.server.datatype.SortedItems;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The items of a sorted set that release 0.2.0 left with a journal: a tree and pending changes.
///
/// No change becomes pending any more. [DataUpgrade] applies the journal in steps, and then removes
/// it.
final class JournaledTree implements SortedItems {
  /// The tag of the set's body.
  static final int TAG = 1;

  private static final byte ADDED = 1;
  private static final byte APPLIED = 2;
  private static final int ENTRY_HEADER = 5;
  private static final int CHUNK_BYTES = 512;
  private static final int HEAP_PER_BYTE = 3;

  /// The replayed journal that has a certain stamp.
  static final class Pending {
    final long heapBytes;
    private final byte[][] items;

    /// For each item: 1 if it is added, -1 if it is removed, 0 once the tree has the change.
    private final int[] signs;

    private int @Nullable [] sums;
    private long stamp;

    private Pending(NavigableMap<byte[], Integer> changes, long stamp, long heapBytes) {
      items = changes.keySet().toArray(byte[][]::new);
      signs = changes.values().stream().mapToInt(sign -> sign).toArray();
      this.stamp = stamp;
      this.heapBytes = heapBytes;
    }

    private int countBelow(byte[] value) {
      int found = Arrays.binarySearch(items, value, Arrays::compareUnsigned);
      return found < 0 ? ~found : found;
    }

    /// Returns by how many items the first `count` changes grow the set.
    private int growth(int count) {
      if (sums == null) {
        sums = new int[signs.length + 1];
        for (int i = 0; i < signs.length; i++) {
          sums[i + 1] = sums[i] + signs[i];
        }
      }
      return sums[count];
    }
  }

  private final Parts parts;
  private final PageTree tree;
  private final long rootNumber;
  private final long number;
  private final long firstChunk;
  final Pending pending;
  private long lastChunk;
  private byte[] tail;
  private long size;

  /// @param known the result of an earlier replay, which serves if the journal is unchanged
  /// @param memory receives the heap that a new replay takes, and may refuse by throwing
  JournaledTree(Parts parts, Packed body, @Nullable Pending known, LongConsumer memory) {
    this.parts = parts;
    rootNumber = body.longAt(0, 0);
    size = body.longAt(0, 8);
    number = body.longAt(2, 0);
    firstChunk = body.longAt(2, 8);
    lastChunk = body.longAt(2, 16);
    tail = body.get(3);
    tree = new PageTree(parts, parts.page(rootNumber), true);
    long stamp = body.longAt(2, 24);
    pending = known != null && known.stamp == stamp ? known : replay(memory, stamp);
  }

  private Pending replay(LongConsumer memory, long stamp) {
    long heapBytes = HEAP_PER_BYTE * CHUNK_BYTES * (lastChunk - firstChunk + 1);
    memory.accept(heapBytes);
    NavigableMap<byte[], Integer> changes = new TreeMap<>(Arrays::compareUnsigned);
    for (long chunk = firstChunk; chunk < lastChunk; chunk++) {
      replay(requireNonNull(parts.get(number, Bytes.ofLongs(chunk)), "missing chunk"), changes);
    }
    replay(tail, changes);
    return new Pending(changes, stamp, heapBytes);
  }

  private static void replay(byte[] chunk, NavigableMap<byte[], Integer> changes) {
    for (int at = 0, end; at < chunk.length; at = end) {
      end = at + ENTRY_HEADER + Bytes.intAt(chunk, at + 1);
      byte[] content = Arrays.copyOfRange(chunk, at + ENTRY_HEADER, end);
      if (chunk[at] == APPLIED) {
        byte[][] bounds = new Packed(content).items();
        (bounds[1].length == 0 ? changes.tailMap(bounds[0]) : changes.subMap(bounds[0], bounds[1]))
            .clear();
      } else if (changes.remove(content) == null) {
        changes.put(content, chunk[at] == ADDED ? 1 : -1);
      }
    }
  }

  /// Also stores the root.
  @Override
  public Packed encodeSet(@Nullable Packed scores) {
    parts.putPage(rootNumber, tree.root());
    byte[] position = Bytes.ofLongs(number, firstChunk, lastChunk, pending.stamp);
    return Packed.of(
        TAG, Bytes.ofLongs(rootNumber, size), requireNonNull(scores).bytes(), position, tail);
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public long rank(byte[] value) {
    return tree.rank(value) + pending.growth(pending.countBelow(value));
  }

  @Override
  public byte[] get(long index) {
    List<byte[]> found = new ArrayList<>(1);
    visit(index, index + 1, false, found::add);
    return found.getFirst();
  }

  /// The changes divide the set into runs. Run `n` starts at change `n - 1`.
  private long runStart(int run) {
    return run == 0 ? 0 : run > pending.items.length ? size : rank(pending.items[run - 1]);
  }

  private int runOf(long index) {
    int low = 0;
    for (int high = pending.items.length; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (runStart(middle) <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  @Override
  public boolean visit(long from, long to, boolean reverse, Predicate<byte[]> visitor) {
    for (int run = runOf(reverse ? to - 1 : from);
        run >= 0 && run <= pending.items.length;
        run += reverse ? -1 : 1) {
      long start = runStart(run);
      long end = runStart(run + 1);
      if (reverse ? end <= from : start >= to) {
        break;
      }
      boolean adds = run > 0 && pending.signs[run - 1] > 0 && from <= start && start < to;
      long first = Math.max(from, adds ? start + 1 : start) - pending.growth(run);
      if ((adds && !reverse && !visitor.test(pending.items[run - 1]))
          || !tree.visit(first, Math.min(to, end) - pending.growth(run), reverse, visitor)
          || (adds && reverse && !visitor.test(pending.items[run - 1]))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void add(byte[] item) {
    apply(item, item);
    tree.add(item);
    size++;
  }

  @Override
  public void remove(byte[] item) {
    apply(item, item);
    tree.remove(item);
    size--;
  }

  @Override
  public void remove(long from, long to) {
    byte[] first = get(from);
    apply(first, get(to - 1));
    long start = tree.rank(first);
    tree.remove(start, start + to - from);
    size -= to - from;
  }

  /// Moves the changes from `first` through `last` to the tree.
  private void apply(byte[] first, byte[] last) {
    byte[] end = Arrays.copyOf(last, last.length + 1);
    boolean applied = false;
    for (int i = pending.countBelow(first), stop = pending.countBelow(end); i < stop; i++) {
      if (pending.signs[i] != 0) {
        // If the command is undone, the record's stamp no longer matches.
        pending.stamp = ThreadLocalRandom.current().nextLong();
        pending.sums = null;
        if (pending.signs[i] > 0) {
          tree.add(pending.items[i]);
        } else {
          tree.remove(pending.items[i]);
        }
        pending.signs[i] = 0;
        applied = true;
      }
    }
    if (applied) {
      appendApplied(Packed.of(0, first, end).bytes());
    }
  }

  private void appendApplied(byte[] bounds) {
    byte[] longer = Bytes.after(tail.length + ENTRY_HEADER, bounds);
    System.arraycopy(tail, 0, longer, 0, tail.length);
    longer[tail.length] = APPLIED;
    Bytes.putInt(longer, tail.length + 1, bounds.length);
    tail = longer;
    if (tail.length >= CHUNK_BYTES) {
      parts.put(number, Bytes.ofLongs(lastChunk++), tail);
      tail = Bytes.EMPTY;
    }
  }

  /// Applies up to `count` changes. Returns this object, or the plain tree once none is left.
  @Override
  public SortedItems convertSome(int count) {
    int next = 0;
    while (next < pending.signs.length && pending.signs[next] == 0) {
      next++;
    }
    if (next < pending.signs.length) {
      apply(pending.items[next], pending.items[Math.min(next + count, pending.items.length) - 1]);
      return this;
    }
    for (long chunk = firstChunk; chunk < lastChunk; chunk++) {
      parts.delete(number, Bytes.ofLongs(chunk));
    }
    parts.deletePage(rootNumber);
    return tree;
  }
}
