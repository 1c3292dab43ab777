package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// A hash table that numbers distinct keys from 0. Keys are a batch's leading columns, and nulls
/// are equal to each other.
public final class KeyTable {
  private static final int BYTES_PER_KEY = 28;

  /// Smaller tables stay in the processor's cache.
  private static final int CACHED_SLOTS = 1 << 14;

  private final Batch keys;

  /// Open addressing. A slot holds the hash in its upper half and the key's number plus 1 in its
  /// lower.
  private long[] slots = new long[16];

  private long bytes;
  private int[] firsts = new int[1];

  public KeyTable(List<SqlType> types) {
    keys = new Batch(types);
  }

  /// Returns the keys in the order of their numbers.
  public Batch keys() {
    return keys;
  }

  /// Estimates the heap in use.
  public long bytes() {
    return bytes;
  }

  /// Stores each row's key number in `numbers`. An unknown key is added, or else yields -1. Several
  /// threads may search at once while none adds.
  public void find(Batch batch, int[] numbers, boolean add) {
    Vectors.hash(batch, keys.columns.length, 0, numbers);
    findHashed(batch, numbers, add);
  }

  /// Like [#find], where `numbers` holds the rows' hashes for the seed 0.
  public void findHashed(Batch batch, int[] numbers, boolean add) {
    int before = keys.size;
    if (add && slots.length >= CACHED_SLOTS) {
      prefetch(numbers, batch.size);
    }
    boolean plain =
        keys.columns.length == 1
            && keys.columns[0].layout == SqlType.Layout.LONG
            && !keys.columns[0].hasNulls
            && !batch.columns[0].hasNulls;
    for (int row = 0; row < batch.size; row++) {
      int hash = numbers[row];
      int number = plain ? findLong(batch.columns[0].longs[row], hash) : findRow(batch, row, hash);
      numbers[row] = number < 0 && add ? insert(batch, row, hash) : number;
    }
    if (keys.size > before) {
      bytes += keys.bytes(before, keys.size) + (long) BYTES_PER_KEY * (keys.size - before);
    }
  }

  /// Loads the slots and keys that the hashes lead to. These loops have no unpredictable branch, so
  /// the processor overlaps their cache misses.
  private void prefetch(int[] hashes, int count) {
    firsts = Batch.fit(firsts, count);
    int mask = slots.length - 1;
    for (int i = 0; i < count; i++) {
      long slot = slots[hashes[i] & mask];
      long differs = ((slot >>> 32) ^ Integer.toUnsignedLong(hashes[i])) - 1;
      firsts[i] = Math.max(0, ((int) slot & (int) (differs >> 63)) - 1);
    }
    long sum = 0;
    for (ColumnVector column : keys.columns) {
      for (int i = 0; column.layout == SqlType.Layout.LONG && i < count; i++) {
        sum += column.longs[firsts[i]];
      }
      for (int i = 0; column.layout == SqlType.Layout.OBJECT && i < count; i++) {
        sum += column.objects[firsts[i]] instanceof String text ? text.length() : 0;
      }
    }
    firsts[0] = (int) sum; // Keeps the compiler from dropping the loads.
  }

  private int findLong(long key, int hash) {
    int mask = slots.length - 1;
    for (int at = hash & mask; ; at = (at + 1) & mask) {
      long slot = slots[at];
      if (slot == 0
          || ((int) (slot >>> 32) == hash && keys.columns[0].longs[(int) slot - 1] == key)) {
        return (int) slot - 1;
      }
    }
  }

  private int findRow(Batch batch, int row, int hash) {
    int mask = slots.length - 1;
    for (int at = hash & mask; ; at = (at + 1) & mask) {
      long slot = slots[at];
      if (slot == 0 || ((int) (slot >>> 32) == hash && matches(batch, row, (int) slot - 1))) {
        return (int) slot - 1;
      }
    }
  }

  private boolean matches(Batch batch, int row, int number) {
    for (int c = 0; c < keys.columns.length; c++) {
      if (!Vectors.same(batch.columns[c], row, keys.columns[c], number)) {
        return false;
      }
    }
    return true;
  }

  private int insert(Batch batch, int row, int hash) {
    keys.appendRow(batch, row);
    place(((long) hash << 32) | keys.size);
    // A small table stays sparse, because a collision costs a mispredicted branch.
    if (keys.size > slots.length / (slots.length < 8192 ? 8 : 2)) {
      long[] old = slots;
      slots = new long[2 * old.length];
      for (long slot : old) {
        if (slot != 0) {
          place(slot);
        }
      }
    }
    return keys.size - 1;
  }

  private void place(long slot) {
    int at = (int) (slot >>> 32) & (slots.length - 1);
    while (slots[at] != 0) {
      at = (at + 1) & (slots.length - 1);
    }
    slots[at] = slot;
  }
}
