package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Entries packed in arrays in order of arrival: the part of [SortedInserts] that is in memory.
/// They need no search in a skip list, and give the garbage collector nothing to trace.
///
/// @threads as [SortedInserts]
final class PackedWrites {
  /// The largest key and value, together, of a row or an index entry that is packed.
  static final int ENTRY_BYTES_MAX = 256 << 10;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /// An entry starts with two lengths and its statement.
  private static final int HEADER_BYTES = 12;

  /// Chunks double up to 4 MiB, a size that the collector does not copy.
  private static final int CHUNK_BITS = 22;

  private static final int CHUNK_BYTES_MAX = (1 << CHUNK_BITS) - 64;
  private static final int CHUNKS_MAX = 1 << (31 - CHUNK_BITS);
  private static final int BATCH_CHUNKS_MAX = 4;

  /// Sorting packs an entry's number and some bytes of its key into one `long`.
  private static final int NUMBER_BITS = 24;

  private static final int NUMBER_MASK = (1 << NUMBER_BITS) - 1;
  private static final int SORTED_BYTES = (Long.SIZE - NUMBER_BITS) / Byte.SIZE;

  /// So many scattered entries are fetched together, so that their cache misses overlap.
  private static final int PREFETCHED = 32;

  /// Whether duplicate keys must be found.
  private final boolean unique;

  private final long seed = ThreadLocalRandom.current().nextLong();
  private byte[][] chunks = {new byte[256]};
  private int chunk;
  private int end;
  private int[] addresses = new int[8];
  private int count;
  private long bytes;
  private boolean ascending = true;

  /// Keeps the compiler from dropping the reads of [#prefetch].
  @SuppressWarnings("UnusedVariable")
  private int fetched;

  /// The number of times that the statement has changed from one entry to the next, or more.
  private int statements;

  /// The entries in key order, if they do not ascend. It is outdated if its length differs.
  private int[] order = {};

  /// A hash and an entry's number plus one in each used slot. Ascending keys need no table.
  private long @Nullable [] table;

  PackedWrites(boolean unique) {
    this.unique = unique;
  }

  /// Returns the memory of entries, including their copies in the batch of the commit.
  static long cost(int entries, long keyAndValueBytes) {
    return 56L * entries + 2L * keyAndValueBytes;
  }

  int count() {
    return count;
  }

  /// Returns the size of the keys and values.
  long bytes() {
    return bytes;
  }

  /// Returns the sum of the entries' costs.
  long memoryBytes() {
    return cost(count, bytes);
  }

  boolean isAscending() {
    return ascending;
  }

  int statements() {
    return statements;
  }

  /// Returns whether a batch of entries may find no addresses.
  boolean isFull(int entries) {
    return count + entries > NUMBER_MASK || chunk >= CHUNKS_MAX - BATCH_CHUNKS_MAX;
  }

  /// Adds an entry, unless its key is a duplicate.
  boolean add(ByteSlice key, ByteSlice value, int statement) {
    boolean rises = ascending && (count == 0 || compare(count - 1, key) < 0);
    int size = HEADER_BYTES + key.length() + value.length();
    if (count == addresses.length || end + size > chunks[chunk].length) {
      makeSpace(size);
    }
    if (unique && !rises && ((ascending && find(key.toArray()) >= 0) || !enter(key))) {
      return false;
    }
    ascending = rises;
    statements += count > 0 && statement(count - 1) == statement ? 0 : 1;
    byte[] target = chunks[chunk];
    INT.set(target, end, key.length());
    INT.set(target, end + 4, statement);
    INT.set(target, end + 8, value.length());
    key.copyTo(target, end + HEADER_BYTES);
    value.copyTo(target, end + HEADER_BYTES + key.length());
    addresses[count++] = chunk << CHUNK_BITS | end;
    end += size;
    bytes += size - HEADER_BYTES;
    return true;
  }

  /// Returns an empty instance that takes over the arrays of this one.
  PackedWrites recycled() {
    PackedWrites next = new PackedWrites(unique);
    next.chunks = Arrays.copyOf(chunks, chunk + 1);
    next.addresses = addresses;
    return next;
  }

  private void makeSpace(int size) {
    if (count == addresses.length) {
      addresses = Arrays.copyOf(addresses, 2 * count);
    }
    if (end + size > chunks[chunk].length) {
      if (chunk + 1 == chunks.length) {
        chunks = Arrays.copyOf(chunks, 2 * chunks.length);
      }
      if (chunks[chunk + 1] == null || chunks[chunk + 1].length < size) {
        chunks[chunk + 1] = new byte[Math.clamp(2L * chunks[chunk].length, size, CHUNK_BYTES_MAX)];
      }
      chunk++;
      end = 0;
    }
  }

  /// Puts the key of the next entry in the table, unless it is there.
  private boolean enter(ByteSlice key) {
    long[] slots = table == null || 2 * count >= table.length ? rebuildTable() : table;
    int hash = hash(key.array(), key.offset(), key.length());
    int slot = slot(slots, hash, key);
    if (slots[slot] != 0) {
      return false;
    }
    slots[slot] = (long) hash << 32 | (count + 1);
    return true;
  }

  /// Entries go in by number, so that removing the last one never breaks a chain of probes.
  private long[] rebuildTable() {
    long[] slots = new long[4 * Integer.highestOneBit(Math.max(count, 64))];
    for (int entry = 0; entry < count; entry++) {
      int hash = hash(chunk(entry), offset(entry) + HEADER_BYTES, keyLength(entry));
      int slot = hash & (slots.length - 1);
      while (slots[slot] != 0) {
        slot = (slot + 1) & (slots.length - 1);
      }
      slots[slot] = (long) hash << 32 | (entry + 1);
    }
    table = slots;
    return slots;
  }

  /// Returns the slot of a key, or the free one where it belongs.
  private int slot(long[] slots, int hash, ByteSlice key) {
    int slot = hash & (slots.length - 1);
    while (slots[slot] != 0
        && ((int) (slots[slot] >> 32) != hash || compare((int) slots[slot] - 1, key) != 0)) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private int hash(byte[] source, int from, int length) {
    long hash = seed + length;
    for (int at = 0; at < length; at += Long.BYTES) {
      hash = (hash ^ word(source, from + at, length - at)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 29;
    }
    return (int) ((hash * 0xBF58476D1CE4E5B9L) >>> 32);
  }

  /// Returns the first eight of `length` bytes, padded with zeros.
  private static long word(byte[] source, int from, int length) {
    if (length >= Long.BYTES) {
      return (long) LONG.get(source, from);
    }
    if (length > 0 && from + Long.BYTES <= source.length) {
      return (long) LONG.get(source, from) & ~(-1L >>> (Byte.SIZE * length));
    }
    long word = 0;
    for (int i = 0; i < length; i++) {
      word |= (source[from + i] & 0xffL) << (56 - 8 * i);
    }
    return word;
  }

  /// Returns the entry with a key, or -1. For unique keys it changes nothing.
  int find(byte[] key) {
    if (table != null) {
      return (int) table[slot(table, hash(key, 0, key.length), new ByteSlice().wrap(key))] - 1;
    }
    int[] sorted = sorted();
    int rank = rankOf(sorted, key);
    return rank < count && compare(at(sorted, rank), new ByteSlice().wrap(key)) == 0
        ? at(sorted, rank)
        : -1;
  }

  private static int at(int @Nullable [] sorted, int rank) {
    return sorted == null ? rank : sorted[rank];
  }

  private int rankOf(int @Nullable [] sorted, byte[] key) {
    ByteSlice wanted = new ByteSlice().wrap(key);
    int low = 0;
    for (int high = count; low < high; ) {
      int middle = (low + high) >>> 1;
      if (compare(at(sorted, middle), wanted) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  void removeLast() {
    order = order.length < count ? order : new int[0];
    int last = count - 1;
    if (table != null) {
      byte[] key = key(last);
      table[slot(table, hash(key, 0, key.length), new ByteSlice().wrap(key))] = 0;
    }
    int size = keyLength(last) + valueLength(last);
    int holder = addresses[last] >>> CHUNK_BITS;
    Arrays.fill(chunks, holder + 1, chunk + 1, null);
    chunk = holder;
    end = offset(last);
    count = last;
    bytes -= size;
  }

  private byte[] chunk(int entry) {
    return chunks[addresses[entry] >>> CHUNK_BITS];
  }

  private int offset(int entry) {
    return addresses[entry] & ((1 << CHUNK_BITS) - 1);
  }

  private int keyLength(int entry) {
    return (int) INT.get(chunk(entry), offset(entry));
  }

  private int valueLength(int entry) {
    return (int) INT.get(chunk(entry), offset(entry) + 8);
  }

  private int compare(int entry, ByteSlice key) {
    return -key.compareTo(chunk(entry), offset(entry) + HEADER_BYTES, keyLength(entry));
  }

  byte[] key(int entry) {
    int from = offset(entry) + HEADER_BYTES;
    return Arrays.copyOfRange(chunk(entry), from, from + keyLength(entry));
  }

  byte[] value(int entry) {
    int from = offset(entry) + HEADER_BYTES + keyLength(entry);
    return Arrays.copyOfRange(chunk(entry), from, from + valueLength(entry));
  }

  int statement(int entry) {
    return (int) INT.get(chunk(entry), offset(entry) + 4);
  }

  /// Scans the present entries in a range. Entries may be added meanwhile, but not removed.
  ///
  /// @param firstNumber the number of the first entry among all inserts
  InsertScan scan(KeyRange range, boolean reverse, long firstNumber) {
    int[] sorted = sorted();
    return new InsertScan() {
      private int low = range.from() == null ? 0 : rankOf(sorted, range.from());
      private int high = range.to() == null ? count : rankOf(sorted, range.to());

      @Override
      public boolean next() {
        if (low >= high) {
          return false;
        }
        if (sorted != null && !reverse && low % PREFETCHED == 0) {
          prefetch(rank -> sorted[rank], low, high);
        }
        int entry = at(sorted, reverse ? --high : low++);
        key.wrap(chunk(entry), offset(entry) + HEADER_BYTES, keyLength(entry));
        value.wrap(key.array(), key.offset() + key.length(), valueLength(entry));
        statement = statement(entry);
        number = firstNumber + entry;
        return true;
      }
    };
  }

  /// Returns whether a scan would sort all entries again for the sake of a few new ones.
  boolean wastesSort() {
    return !ascending && order.length < count && order.length > count / 2;
  }

  /// Returns the entries in key order, or null if that is their order of arrival.
  private int @Nullable [] sorted() {
    if (!ascending && order.length != count) {
      long[] items = new long[count];
      Arrays.setAll(items, entry -> entry);
      sort(items, 0, count, 0);
      order = new int[count];
      Arrays.setAll(order, rank -> (int) items[rank] & NUMBER_MASK);
    }
    return ascending ? null : order;
  }

  /// Sorts items whose keys are equal up to `depth`, by a few bytes at a time. The largest group of
  /// ties is taken by the loop, which bounds the recursion.
  private void sort(long[] items, int start, int limit, int depth) {
    for (int from = start, to = limit, known = depth; to - from > 1; ) {
      known = firstDifference(items, from, to, known);
      if (known < 0) {
        sortByLength(items, from, to);
        return;
      }
      for (int i = from; i < to; i++) {
        int entry = (int) items[i] & NUMBER_MASK;
        items[i] = ((word(entry, known) ^ Long.MIN_VALUE) & ~(long) NUMBER_MASK) | entry;
      }
      Arrays.sort(items, from, to);
      known += SORTED_BYTES;
      int half = (to - from) / 2;
      int last = to;
      int next = from;
      to = from;
      for (int ahead = next; next < last; ) {
        int first = next;
        while (next < last && items[next] >> NUMBER_BITS == items[first] >> NUMBER_BITS) {
          next++;
        }
        if (next - first > half) {
          from = first;
          to = next;
        } else if (next - first > 1) {
          if (first >= ahead) {
            ahead = prefetch(i -> (int) items[i] & NUMBER_MASK, first, last);
          }
          sort(items, first, next, known);
        }
      }
    }
  }

  /// Reads the start of the entries at some positions, and returns the position after them.
  private int prefetch(IntUnaryOperator entries, int from, int limit) {
    int[] places = new int[Math.min(PREFETCHED, limit - from)];
    for (int i = 0; i < places.length; i++) {
      places[i] = addresses[entries.applyAsInt(from + i)];
    }
    int sum = 0;
    for (int place : places) {
      byte[] holder = chunks[place >>> CHUNK_BITS];
      int at = place & ((1 << CHUNK_BITS) - 1);
      sum += holder[at] + holder[Math.min(at + 4 * HEADER_BYTES, holder.length - 1)];
    }
    fetched = sum;
    return from + places.length;
  }

  private long word(int entry, int depth) {
    return word(chunk(entry), offset(entry) + HEADER_BYTES + depth, keyLength(entry) - depth);
  }

  /// Returns the first offset from `depth` on at which keys differ, or -1 if only their numbers of
  /// trailing zeros do.
  private int firstDifference(long[] items, int from, int to, int depth) {
    for (int at = depth; ; at += Long.BYTES) {
      long first = word((int) items[from] & NUMBER_MASK, at);
      long different = 0;
      int longest = 0;
      for (int i = from; i < to && different >>> 56 == 0; i++) {
        int entry = (int) items[i] & NUMBER_MASK;
        different |= word(entry, at) ^ first;
        longest = Math.max(longest, keyLength(entry));
      }
      if (different != 0) {
        return at + Long.numberOfLeadingZeros(different) / Byte.SIZE;
      }
      if (longest <= at + Long.BYTES) {
        return -1;
      }
    }
  }

  private void sortByLength(long[] items, int from, int to) {
    for (int i = from; i < to; i++) {
      int entry = (int) items[i] & NUMBER_MASK;
      items[i] = (long) keyLength(entry) << NUMBER_BITS | entry;
    }
    Arrays.sort(items, from, to);
  }
}
