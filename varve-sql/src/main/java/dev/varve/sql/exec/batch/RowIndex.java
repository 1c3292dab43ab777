package dev.varve.sql.exec.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Finds the rows of a batch by their leading columns. A key that contains a null matches nothing.
///
/// @threads safe
abstract class RowIndex {
  /// An index takes at most this much for each row.
  static final int BYTES_PER_ROW = 36;

  /// The estimate of a string counts two bytes for a character, which also covers a copy of this
  /// size.
  private static final int PACKED_BYTES_MAX = 48;

  /// The copy is one array, so a larger table goes without it.
  private static final int PACKED_ROWS_MAX = 1 << 23;

  /// The next row with the same key, or -1. It is null while all keys differ.
  int @Nullable [] next;

  private final int size;

  RowIndex(int size) {
    this.size = size;
  }

  /// Indexes a batch, which must not change afterwards.
  static RowIndex of(Batch rows, int keyCount, Workers workers) {
    KeyFilter bitmap =
        keyCount == 1 && rows.columns[0].layout == SqlType.Layout.LONG
            ? KeyFilter.dense(rows.columns[0], rows.size)
            : null;
    return bitmap == null ? new Hashed(rows, keyCount, workers) : new Ranked(rows, bitmap);
  }

  /// Stores the first match of each row of `probe` in `matches`, or -1.
  abstract void find(Batch probe, int[] matches);

  /// Returns the filter of the only key, if the index has one.
  @Nullable KeyFilter filter() {
    return null;
  }

  /// Returns [#next] for the caller to fill. Rows are added from the last to the first, so that
  /// matches come in the order of arrival.
  final synchronized int[] chains() {
    if (next == null) {
      next = new int[size];
      Arrays.fill(next, -1);
    }
    return next;
  }

  static void dropNulls(ColumnVector key, int size, int[] matches) {
    for (int row = 0; key.hasNulls && row < size; row++) {
      matches[row] = key.nulls[row] ? -1 : matches[row];
    }
  }

  /// Numbers keys that lie close together by counting the bits before theirs in a bitmap. There are
  /// no collisions, and ascending keys are read from ascending addresses.
  private static final class Ranked extends RowIndex {
    private final KeyFilter bitmap;

    /// The number of keys before each word of the bitmap.
    private final int[] before;

    /// The first row of each key, and one spare element.
    private final int[] first;

    Ranked(Batch rows, KeyFilter bitmap) {
      super(rows.size);
      this.bitmap = bitmap;
      long[] words = bitmap.words;
      before = new int[words.length];
      int keys = 0;
      for (int i = 0; i < words.length; i++) {
        before[i] = keys;
        keys += Long.bitCount(words[i]);
      }
      first = new int[keys + 1];
      Arrays.fill(first, -1);
      ColumnVector key = rows.columns[0];
      int[] chains = null;
      for (int row = rows.size - 1; row >= 0; row--) {
        if (!key.hasNulls || !key.nulls[row]) {
          int at = (int) (key.longs[row] - bitmap.min);
          int rank = before[at >>> 6] + Long.bitCount(words[at >>> 6] & ~(-1L << at));
          if (first[rank] >= 0) {
            chains = chains != null ? chains : chains();
            chains[row] = first[rank];
          }
          first[rank] = row;
        }
      }
    }

    @Override
    void find(Batch probe, int[] matches) {
      long[] keys = probe.columns[0].longs;
      long[] words = bitmap.words;
      long min = bitmap.min;
      long max = bitmap.max;
      for (int row = 0, size = probe.size; row < size; row++) {
        int at = KeyFilter.position(keys[row], min, max);
        long word = words[at >>> 6];
        int absent = ((int) (word >>> at) & 1) - 1;
        matches[row] = first[before[at >>> 6] + Long.bitCount(word & ~(-1L << at))] | absent;
      }
      dropNulls(probe.columns[0], probe.size, matches);
    }

    @Override
    KeyFilter filter() {
      return bitmap;
    }
  }

  /// Open addressing. A slot holds the hash in its upper half and the first row plus 1 in its
  /// lower.
  private static final class Hashed extends RowIndex {
    private final Batch rows;
    private final int keyCount;
    private final boolean unboxed;
    private final long[] slots;

    /// A key of short texts as UTF-8, which a probe in that form compares without loading strings.
    private volatile @Nullable Packed packed;

    /// The text of row `i` ends at `offsets[i + 1]`.
    private record Packed(byte[] bytes, int[] offsets) {}

    Hashed(Batch rows, int keyCount, Workers workers) {
      super(rows.size);
      this.rows = rows;
      this.keyCount = keyCount;
      boolean longs = true;
      for (int c = 0; c < keyCount; c++) {
        longs &= rows.columns[c].layout == SqlType.Layout.LONG;
      }
      unboxed = longs;
      slots = new long[keyCount == 0 ? 2 : 4 * Integer.highestOneBit(rows.size | 1)];
      int[] hashes = new int[rows.size];
      Vectors.hash(rows, keyCount, 0, hashes);
      int regions = Math.min(workers.threads(), slots.length);
      BitSet[] rest = new BitSet[regions];
      workers.forEach(
          regions,
          i ->
              rest[i] =
                  fill(
                      hashes,
                      (int) ((long) slots.length * i / regions),
                      (int) (slots.length * (i + 1L) / regions)));
      for (BitSet some : rest) {
        for (int row = some.length() - 1; row >= 0; row = some.previousSetBit(row - 1)) {
          int at = slotOf(rows, row, hashes[row]);
          if (slots[at] != 0) {
            chains()[row] = (int) slots[at] - 1;
          }
          slots[at] = (long) hashes[row] << 32 | (row + 1);
        }
      }
    }

    /// Enters the rows that hash to a region of the slots, which no other thread touches. Returns
    /// those whose search runs past its end: of each key, all rows or none.
    private BitSet fill(int[] hashes, int from, int to) {
      BitSet rest = new BitSet(0);
      int[] chains = null;
      for (int row = rows.size - 1; row >= 0; row--) {
        int at = hashes[row] & (slots.length - 1);
        if (at < from || at >= to || hasNull(rows, row)) {
          continue;
        }
        while (at < to && !endsSearch(slots[at], rows, row, hashes[row])) {
          at++;
        }
        if (at == to) {
          rest.set(row);
          continue;
        }
        if (slots[at] != 0) {
          chains = chains != null ? chains : chains();
          chains[row] = (int) slots[at] - 1;
        }
        slots[at] = (long) hashes[row] << 32 | (row + 1);
      }
      return rest;
    }

    private boolean endsSearch(long slot, Batch batch, int row, int hash) {
      return slot == 0 || ((int) (slot >>> 32) == hash && matches(batch, row, (int) slot - 1));
    }

    private Packed packed() {
      Packed known = packed;
      return known != null ? known : pack();
    }

    /// The result has no offsets if the texts are long.
    private synchronized Packed pack() {
      Packed known = packed;
      if (known == null) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int[] offsets = new int[rows.size + 1];
        int row = 0;
        for (; row < rows.size && bytes.size() <= PACKED_BYTES_MAX * (row + 1L); row++) {
          if (rows.columns[0].get(row) instanceof String text) {
            bytes.writeBytes(text.getBytes(UTF_8));
          }
          offsets[row + 1] = bytes.size();
        }
        known =
            row < rows.size
                ? new Packed(new byte[0], new int[0])
                : new Packed(bytes.toByteArray(), offsets);
        packed = known;
      }
      return known;
    }

    /// Takes the first row with each hash before it compares any, so that cache misses overlap.
    private void findTexts(Batch probe, Packed texts, int[] hashes) {
      int[] firsts = candidates(hashes, probe.size);
      ColumnVector key = probe.columns[0];
      Dictionary entries = requireNonNull(key.dictionary);
      for (int row = 0; row < probe.size; row++) {
        int first = key.nulls[row] ? -1 : firsts[row];
        hashes[row] =
            first < 0
                    || entries.equalsBytes(
                        key.codes[row],
                        texts.bytes,
                        texts.offsets[first],
                        texts.offsets[first + 1] - texts.offsets[first])
                ? first
                : (int) slots[slotOf(probe, row, hashes[row])] - 1;
      }
    }

    private int[] candidates(int[] hashes, int count) {
      int[] firsts = new int[count];
      int mask = slots.length - 1;
      for (int row = 0; row < count; row++) {
        firsts[row] = (int) slots[hashes[row] & mask];
      }
      for (int row = 0; row < count; row++) {
        int at = hashes[row] & mask;
        while (slots[at] != 0 && (int) (slots[at] >>> 32) != hashes[row]) {
          at = (at + 1) & mask;
        }
        firsts[row] = firsts[row] == 0 ? -1 : (int) slots[at] - 1;
      }
      return firsts;
    }

    private boolean hasNull(Batch batch, int row) {
      for (int c = 0; c < keyCount; c++) {
        if (batch.columns[c].hasNulls && batch.columns[c].nulls[row]) {
          return true;
        }
      }
      return false;
    }

    /// Returns the slot that has a row's key, or the empty one where it belongs.
    private int slotOf(Batch batch, int row, int hash) {
      int mask = slots.length - 1;
      for (int at = hash & mask; ; at = (at + 1) & mask) {
        if (endsSearch(slots[at], batch, row, hash)) {
          return at;
        }
      }
    }

    private boolean matches(Batch batch, int row, int stored) {
      for (int c = 0; c < keyCount; c++) {
        if (unboxed
            ? batch.columns[c].longs[row] != rows.columns[c].longs[stored]
            : !Vectors.same(batch.columns[c], row, rows.columns[c], stored)) {
          return false;
        }
      }
      return true;
    }

    @Override
    void find(Batch probe, int[] matches) {
      Vectors.hash(probe, keyCount, 0, matches);
      Packed texts =
          keyCount == 1 && rows.size <= PACKED_ROWS_MAX && PackedTexts.suits(probe.columns[0])
              ? packed()
              : null;
      if (texts != null && texts.offsets.length > 0) {
        findTexts(probe, texts, matches);
        return;
      }
      for (int row = 0; row < probe.size; row++) {
        matches[row] = (int) slots[slotOf(probe, row, matches[row])] - 1;
      }
      for (int c = 0; c < keyCount; c++) {
        dropNulls(probe.columns[c], probe.size, matches);
      }
    }
  }
}
