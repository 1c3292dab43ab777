package dev.varve.sql.exec.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import java.util.Arrays;
import java.util.BitSet;

/// A growing column of texts, kept as UTF-8 in pages of [Batch#MAX_ROWS]. Compared with strings, it
/// takes a third of the memory and gives the garbage collector nothing to trace.
final class PackedTexts {
  private static final int PAGE = Batch.MAX_ROWS;

  private final BitSet nulls = new BitSet();
  private byte[][] pages = {};
  private int[][] offsets = {};
  private int size;
  private long bytes;

  /// Returns whether a vector holds its texts as UTF-8.
  static boolean suits(ColumnVector column) {
    return column.dictionary != null && column.dictionary.utf8() != null;
  }

  long bytes() {
    return bytes;
  }

  void add(ColumnVector column, int row) {
    Dictionary entries = column.dictionary;
    byte[] utf8 = entries == null ? null : entries.utf8();
    if (column.nulls[row]) {
      nulls.set(size);
      add(new byte[0], 0, 0);
    } else if (entries != null && utf8 != null) {
      add(utf8, entries.offset(column.codes[row]), entries.offset(column.codes[row] + 1));
    } else {
      byte[] text = ((String) column.object(row)).getBytes(UTF_8);
      add(text, 0, text.length);
    }
  }

  private void add(byte[] from, int start, int end) {
    int page = size / PAGE;
    int at = size % PAGE;
    if (at == 0) {
      startPage(page);
    }
    int used = offsets[page][at];
    int needed = Math.addExact(used, end - start);
    if (needed > pages[page].length) {
      bytes -= pages[page].length;
      pages[page] = Arrays.copyOf(pages[page], Math.max(needed, used + used / 2));
      bytes += pages[page].length;
    }
    System.arraycopy(from, start, pages[page], used, end - start);
    offsets[page][at + 1] = needed;
    size++;
  }

  private void startPage(int page) {
    if (page == pages.length) {
      pages = Arrays.copyOf(pages, 2 * page + 1);
      offsets = Arrays.copyOf(offsets, pages.length);
    }
    int previous = page == 0 ? 0 : Math.min(offsets[page - 1][PAGE], Batch.TARGET_BYTES);
    pages[page] = new byte[previous + previous / 16];
    offsets[page] = new int[PAGE + 1];
    bytes += pages[page].length + 4L * PAGE;
  }

  /// Returns whether a text and a vector's value are equal or both null.
  boolean same(int number, ColumnVector column, int row) {
    int start = offsets[number / PAGE][number % PAGE];
    int end = offsets[number / PAGE][number % PAGE + 1];
    if (column.nulls[row] || (start == end && nulls.get(number))) {
      return column.nulls[row] == nulls.get(number);
    }
    Dictionary entries = column.dictionary;
    byte[] utf8 = entries == null ? null : entries.utf8();
    if (entries != null && utf8 != null) {
      return entries.equalsBytes(column.codes[row], pages[number / PAGE], start, end - start);
    }
    byte[] text = ((String) column.object(row)).getBytes(UTF_8);
    return Arrays.equals(pages[number / PAGE], start, end, text, 0, text.length);
  }

  /// Loads the start of some texts into the processor's cache, and returns a meaningless number.
  /// `scratch` has room for as many.
  long touch(int[] numbers, int count, int[] scratch) {
    for (int i = 0; i < count; i++) {
      scratch[i] = offsets[numbers[i] / PAGE][numbers[i] % PAGE];
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      byte[] page = pages[numbers[i] / PAGE];
      sum += page.length == 0 ? 0 : page[Math.min(scratch[i], page.length - 1)];
      sum += page.length == 0 ? 0 : page[Math.min(scratch[i] + 48, page.length - 1)];
    }
    return sum;
  }

  /// Shows some texts of one page in a cleared vector. No more may be added afterwards.
  void read(int first, int count, ColumnVector into) {
    int page = first / PAGE;
    int[] codes =
        into.encode(
            Dictionary.ofUtf8(pages[page], offsets[page], Math.min(PAGE, size - page * PAGE)));
    System.arraycopy(Batch.allRows(), first % PAGE, codes, 0, count);
    for (int i = nulls.nextSetBit(first);
        i >= 0 && i < first + count;
        i = nulls.nextSetBit(i + 1)) {
      Vectors.fillNulls(into, i - first, 1);
    }
  }
}
