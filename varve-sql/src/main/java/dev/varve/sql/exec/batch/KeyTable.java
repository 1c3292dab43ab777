package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A hash table that numbers distinct keys from 0. Keys are a batch's leading columns, and nulls
/// are equal to each other.
public final class KeyTable {
  private static final int BYTES_PER_KEY = 28;

  /// Smaller tables stay in the processor's cache.
  private static final int CACHED_SLOTS = 1 << 14;

  /// The keys. The vector of a packed column stays empty.
  private final Batch keys;

  private final @Nullable PackedTexts[] packed;
  private final boolean packs;
  private int capacity = 1;

  /// Open addressing. A slot holds the hash in its upper half and the key's number plus 1 in its
  /// lower.
  private long[] slots = new long[16];

  /// Whether most keys of the last batch were known. [#findByColumn] searches twice for a new one.
  private boolean repeats;

  private long bytes;
  private int[] firsts = {};
  private int[] scratch = {};

  public KeyTable(List<SqlType> types) {
    this(types, false);
  }

  private KeyTable(List<SqlType> types, boolean packs) {
    this.packs = packs;
    keys = new Batch(types);
    packed = new PackedTexts[types.size()];
  }

  /// Creates a table that keeps a column as UTF-8 if some early values arrive so. Its keys must be
  /// fetched with [#read].
  public static KeyTable packing(List<SqlType> types) {
    return new KeyTable(types, true);
  }

  /// Returns the keys in the order of their numbers.
  public Batch keys() {
    return keys;
  }

  /// Returns the number of keys.
  public int size() {
    return keys.size;
  }

  /// Replaces the leading columns of `out` by the keys from `first` up to the next multiple of
  /// [Batch#MAX_ROWS], and returns their number. The other columns are cleared.
  public int read(int first, Batch out) {
    int count = Math.min(Batch.MAX_ROWS - first % Batch.MAX_ROWS, keys.size - first);
    out.clear().reserve(count);
    for (int c = 0; c < packed.length; c++) {
      PackedTexts texts = packed[c];
      if (texts != null) {
        texts.read(first, count, out.columns[c]);
      } else {
        Vectors.adopt(keys.columns[c], out.columns[c], 0);
        Vectors.copy(keys.columns[c], first, out.columns[c], 0, count);
      }
    }
    return count;
  }

  /// Estimates the heap in use.
  public long bytes() {
    long total = bytes;
    for (PackedTexts texts : packed) {
      total += texts == null ? 0 : texts.bytes();
    }
    return total;
  }

  /// Stores each row's key number in `numbers`. An unknown key is added, or else yields -1. Several
  /// threads may search at once while none adds.
  public void find(Batch batch, int[] numbers, boolean add) {
    Vectors.hash(batch, packed.length, 0, numbers);
    findHashed(batch, numbers, add);
  }

  /// Like [#find], where `numbers` holds the rows' hashes for the seed 0.
  public void findHashed(Batch batch, int[] numbers, boolean add) {
    int before = keys.size;
    for (int c = 0; packs && add && before <= Batch.MAX_ROWS && c < packed.length; c++) {
      if (packed[c] == null && PackedTexts.suits(batch.columns[c])) {
        pack(c);
      }
    }
    for (int c = 0; add && c < packed.length; c++) {
      Vectors.adopt(batch.columns[c], keys.columns[c], before);
    }
    if (add && slots.length >= CACHED_SLOTS && batch.size > 0) {
      prefetch(numbers, batch.size);
    }
    if (packed.length == 1
        && keys.columns[0].layout == SqlType.Layout.LONG
        && !keys.columns[0].hasNulls
        && !batch.columns[0].hasNulls) {
      findLongs(batch.columns[0].longs, batch.size, numbers, add);
    } else if (add && repeats) {
      findByColumn(batch, numbers);
    } else {
      findRows(batch, numbers, add);
    }
    if (add) {
      repeats = 2 * (keys.size - before) < batch.size;
    }
    if (keys.size > before) {
      bytes += (long) BYTES_PER_KEY * (keys.size - before);
      for (int c = 0; c < packed.length; c++) {
        bytes += packed[c] != null ? 0 : Vectors.bytes(keys.columns[c], before, keys.size);
      }
    }
  }

  private void findRows(Batch batch, int[] numbers, boolean add) {
    for (int row = 0; row < batch.size; row++) {
      numbers[row] = findRow(batch, row, numbers[row], add);
    }
  }

  private void pack(int c) {
    PackedTexts texts = new PackedTexts();
    for (int key = 0; key < keys.size; key++) {
      texts.add(keys.columns[c], key);
    }
    packed[c] = texts;
    keys.columns[c] = new ColumnVector(keys.columns[c].type, 0);
  }

  /// Loads the slots and keys that the hashes lead to. These loops have no unpredictable branch, so
  /// the processor overlaps their cache misses.
  private void prefetch(int[] hashes, int count) {
    firsts = Batch.fit(firsts, count);
    scratch = Batch.fit(scratch, count);
    int mask = slots.length - 1;
    for (int i = 0; i < count; i++) {
      long slot = slots[hashes[i] & mask];
      long differs = ((slot >>> 32) ^ Integer.toUnsignedLong(hashes[i])) - 1;
      firsts[i] = ((int) slot - 1) & (int) (differs >> 63) & (int) ((slot | -slot) >> 63);
    }
    long sum = 0;
    for (int c = 0; c < packed.length; c++) {
      ColumnVector column = keys.columns[c];
      PackedTexts texts = packed[c];
      if (texts != null) {
        sum += texts.touch(firsts, count, scratch);
      } else if (column.scale() >= 0) {
        for (int i = 0; i < count; i++) {
          sum += column.longs[firsts[i]];
        }
      }
    }
    scratch[0] = (int) sum; // Keeps the compiler from dropping the loads.
  }

  /// Takes the first key with each row's hash, and compares one column at a time. Only the rows
  /// that differ from that key need a full search.
  private void findByColumn(Batch batch, int[] numbers) {
    firsts = Batch.fit(firsts, batch.size);
    findCandidates(numbers, batch.size);
    for (int c = 0; c < packed.length; c++) {
      ColumnVector column = batch.columns[c];
      if (column.layout == SqlType.Layout.LONG) {
        checkLongs(column, keys.columns[c], batch.size);
      } else if (packed[c] == null
          && column.type.kind() == SqlType.Kind.TEXT
          && !PackedTexts.suits(column)) {
        checkStrings(column, keys.columns[c], batch.size);
      } else {
        checkOthers(column, c, batch.size);
      }
    }
    findRest(batch, numbers);
  }

  private void findRest(Batch batch, int[] numbers) {
    for (int row = 0; row < batch.size; row++) {
      numbers[row] = firsts[row] >= 0 ? firsts[row] : findRow(batch, row, numbers[row], true);
    }
  }

  private void findCandidates(int[] hashes, int count) {
    int mask = slots.length - 1;
    for (int row = 0; row < count; row++) {
      int at = hashes[row] & mask;
      while (slots[at] != 0 && (int) (slots[at] >>> 32) != hashes[row]) {
        at = (at + 1) & mask;
      }
      firsts[row] = (int) slots[at] - 1;
    }
  }

  private void checkLongs(ColumnVector column, ColumnVector stored, int count) {
    boolean nullable = column.hasNulls || stored.hasNulls;
    for (int row = 0; row < count; row++) {
      int key = firsts[row];
      if (key >= 0
          && (column.longs[row] != stored.longs[key]
              || (nullable && column.nulls[row] != stored.nulls[key]))) {
        firsts[row] = -1;
      }
    }
  }

  /// A key takes over the string of an equal row, because later rows from a join will share that.
  private void checkStrings(ColumnVector column, ColumnVector stored, int count) {
    Dictionary entries = column.dictionary;
    for (int row = 0; row < count; row++) {
      int key = firsts[row];
      if (key < 0) {
        continue;
      }
      Object text =
          column.nulls[row]
              ? null
              : entries == null ? column.objects[row] : entries.get(column.codes[row]);
      if (text != stored.objects[key]) {
        if (text == null || !text.equals(stored.objects[key])) {
          firsts[row] = -1;
        } else if (entries != null) {
          stored.objects[key] = text;
        }
      }
    }
  }

  private void checkOthers(ColumnVector column, int c, int count) {
    for (int row = 0; row < count; row++) {
      if (firsts[row] >= 0 && !matches(column, row, c, firsts[row])) {
        firsts[row] = -1;
      }
    }
  }

  private void findLongs(long[] values, int count, int[] numbers, boolean add) {
    for (int row = 0; row < count; row++) {
      int hash = numbers[row];
      int mask = slots.length - 1;
      int at = hash & mask;
      long slot = slots[at];
      while (slot != 0
          && ((int) (slot >>> 32) != hash
              || keys.columns[0].longs[(int) slot - 1] != values[row])) {
        at = (at + 1) & mask;
        slot = slots[at];
      }
      if (slot == 0 && add) {
        reserveKey();
        keys.columns[0].longs[keys.size] = values[row];
        numbers[row] = occupy(at, hash);
      } else {
        numbers[row] = (int) slot - 1;
      }
    }
  }

  private int findRow(Batch batch, int row, int hash, boolean add) {
    int mask = slots.length - 1;
    int at = hash & mask;
    for (long slot = slots[at]; slot != 0; slot = slots[at]) {
      if ((int) (slot >>> 32) == hash && matches(batch, row, (int) slot - 1)) {
        return (int) slot - 1;
      }
      at = (at + 1) & mask;
    }
    if (!add) {
      return -1;
    }
    reserveKey();
    for (int c = 0; c < packed.length; c++) {
      PackedTexts texts = packed[c];
      if (texts != null) {
        texts.add(batch.columns[c], row);
      } else {
        Vectors.copyValue(batch.columns[c], row, keys.columns[c], keys.size);
      }
    }
    return occupy(at, hash);
  }

  private boolean matches(Batch batch, int row, int number) {
    for (int c = 0; c < packed.length; c++) {
      if (!matches(batch.columns[c], row, c, number)) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(ColumnVector column, int row, int c, int number) {
    PackedTexts texts = packed[c];
    return texts != null
        ? texts.same(number, column, row)
        : Vectors.same(column, row, keys.columns[c], number);
  }

  private void reserveKey() {
    if (keys.size == capacity) {
      grow();
    }
  }

  private void grow() {
    capacity += capacity / 2 + 4;
    for (int c = 0; c < packed.length; c++) {
      if (packed[c] == null) {
        keys.columns[c] = Vectors.resized(keys.columns[c], keys.size, capacity);
      }
    }
  }

  /// Enters the key that was stored last into a free slot, and returns its number.
  private int occupy(int at, int hash) {
    slots[at] = ((long) hash << 32) | ++keys.size;
    // A small table stays sparse, because a collision costs a mispredicted branch.
    if (keys.size > slots.length / (slots.length < 8192 ? 8 : 2)) {
      rehash();
    }
    return keys.size - 1;
  }

  private void rehash() {
    long[] old = slots;
    slots = new long[2 * old.length];
    int count = 0;
    for (long slot : old) {
      old[count] = slot;
      count += (int) ((slot | -slot) >>> 63);
    }
    for (int i = 0; i < count; i++) {
      int at = (int) (old[i] >>> 32) & (slots.length - 1);
      while (slots[at] != 0) {
        at = (at + 1) & (slots.length - 1);
      }
      slots[at] = old[i];
    }
  }
}
