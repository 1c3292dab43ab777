package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Gathers rows in a buffer that fits the CPU cache, then decodes them column by column.
public final class BatchDecoder {
  /// Decoding one object costs as much as this many numbers.
  private static final int LATE_NUMBERS_MIN = 4;

  private static final int CHUNK_ROWS = 256;
  private static final int CHUNK_BYTES = 24 << 10;

  /// A batch ends early at this size, which bounds the memory of wide rows.
  private static final int BATCH_BYTES = 1 << 20;

  private final Table table;
  private final int[] columns;
  private final @Nullable ColumnDecoder[] decoders;
  private final boolean wantsKey;
  private final boolean wantsValue;
  private int[] firsts = new int[16];
  private int[] starts = new int[16];
  private int[] ends = new int[16];
  private byte[] bytes = new byte[256];

  /// Whether a column may have values in pieces, and the size of those in the last chunk.
  private final boolean mayRefer;

  private long referred;
  private boolean metReferences;

  /// The number of rows in the buffer, and the offset after the last.
  private int gathered;

  private int gatheredEnd;

  /// The columns that [#fill] decodes, or none. Each batch is then one chunk.
  private boolean[] late = {};

  /// For each row, the slot of the field at [#starts] while late columns are decoded.
  private int[] slots = {};

  private int[] chosenStarts = {};
  private int[] chosenEnds = {};
  private byte[][] keys = {};

  private @Nullable RowSieve sieve;

  /// The rows that the last [#read] has examined, including those that the sieve has rejected.
  private int examined;

  private int batchBytes;

  public BatchDecoder(Table table, int[] columns, Tuning tuning) {
    this.table = table;
    this.columns = columns;
    decoders = new ColumnDecoder[columns.length];
    int keys = 0;
    for (int i = 0; i < columns.length; i++) {
      if (columns[i] == Table.ROW_KEY) {
        keys++;
      } else {
        decoders[i] = new ColumnDecoder(table.columns().get(columns[i]), tuning);
      }
    }
    mayRefer = PieceReference.mayBeAmong(table, columns);
    wantsKey = keys > 0;
    wantsValue = keys < columns.length;
  }

  /// Makes later reads leave out the rows that a sieve rejects.
  public void sift(RowSieve with) {
    with.bind(table, columns);
    sieve = with;
  }

  /// Returns whether the last read has found the end of the rows at once.
  public boolean isAtEnd() {
    return examined == 0;
  }

  /// Examines up to `max` rows, and returns the number that it has decoded.
  public int read(Entries rows, ColumnVector[] into, int max) {
    for (int i = 0; i < columns.length; i++) {
      into[i].clearNulls();
    }
    int total = 0;
    long size = 0;
    examined = 0;
    if (late.length > 0) {
      grow(max);
    }
    while (examined < max && size < BATCH_BYTES && (total == 0 || late.length == 0)) {
      int count = gather(rows, max, into, total);
      if (count == 0) {
        break;
      }
      decode(count, into, total);
      total += count;
      size += ends[count - 1] + referred;
      metReferences |= referred > 0;
      if (count == ends.length && late.length == 0) {
        grow(4 * count);
      }
    }
    batchBytes = (int) Math.min(size, BATCH_BYTES);
    return total;
  }

  /// Returns the stored size of the last batch, without the excess of a large last row.
  public int batchBytes() {
    return batchBytes;
  }

  private void grow(int rows) {
    int size = Math.min(rows, CHUNK_ROWS);
    if (size > ends.length) {
      firsts = new int[size];
      starts = new int[size];
      ends = new int[size];
    }
    if (late.length > 0 && slots.length < ends.length) {
      slots = new int[ends.length];
      chosenStarts = new int[ends.length];
      chosenEnds = new int[ends.length];
      keys = new byte[wantsKey ? ends.length : 0][];
    }
  }

  /// Leaves the marked columns to [#fill], and returns true, if that is worth the smaller batches.
  public boolean defer(boolean[] marks) {
    int saved = 0;
    for (int i = 0; i < columns.length; i++) {
      if (marks[i] && columns[i] != Table.ROW_KEY) {
        saved +=
            table.columns().get(columns[i]).type().layout() == SqlType.Layout.OBJECT
                ? LATE_NUMBERS_MIN
                : 1;
      }
    }
    late = saved >= LATE_NUMBERS_MIN ? marks : late;
    return late.length > 0;
  }

  /// Decodes a deferred column of some rows of the last batch.
  public void fill(int column, int[] rows, int count, ColumnVector into) {
    ColumnDecoder decoder = decoders[column];
    if (decoder == null) {
      for (int i = 0; i < count; i++) {
        into.objects[i] = keys[rows[i]];
      }
      return;
    }
    int wanted = table.columns().get(columns[column]).slot();
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      boolean passed = slots[row] > wanted;
      int at = passed ? RowCodec.firstField(bytes, firsts[row]) : starts[row];
      for (int slot = passed ? 0 : slots[row]; slot < wanted && at < ends[row]; slot++) {
        at = RowCodec.skip(bytes, at);
      }
      slots[row] = wanted;
      starts[row] = at;
      chosenStarts[i] = at;
      chosenEnds[i] = ends[row];
    }
    decoder.decode(bytes, chosenStarts, chosenEnds, count, into, 0);
  }

  /// Returns whether any batch so far may have had a [PieceReference].
  public boolean hasMetReferences() {
    return metReferences;
  }

  /// Decodes one chunk, and returns its rows. At least one column must be read.
  public ByteStrings readStored(Entries rows, ColumnVector[] into) {
    for (ColumnVector vector : into) {
      vector.clearNulls();
    }
    if (firsts.length <= CHUNK_ROWS) {
      firsts = new int[CHUNK_ROWS + 1];
      starts = new int[CHUNK_ROWS];
      ends = new int[CHUNK_ROWS];
    }
    examined = 0;
    int count = gather(rows, CHUNK_ROWS, into, 0);
    decode(count, into, 0);
    firsts[count] = count == 0 ? 0 : ends[count - 1];
    return new ByteStrings(bytes, firsts, count);
  }

  /// Fills the buffer, until [#examined] reaches `max`.
  private int gather(Entries rows, int max, ColumnVector[] into, int first) {
    referred = 0;
    gathered = 0;
    gatheredEnd = Long.BYTES;
    if (wantsValue) {
      rows.nextWhile(
          row -> {
            if (sieve == null || sieve.passes(row)) {
              if (wantsKey) {
                putKey(rows.key(), into, first + gathered);
              }
              append(row);
            }
            return ++examined < max
                && gathered < ends.length
                && gatheredEnd + referred < CHUNK_BYTES;
          });
    } else {
      for (; examined < max && gathered < ends.length && rows.next(); examined++, gathered++) {
        if (wantsKey) {
          putKey(rows.key(), into, first + gathered);
        }
      }
    }
    return gathered;
  }

  private void append(ByteSlice row) {
    int start = gatheredEnd;
    gatheredEnd += row.length();
    if (gatheredEnd > bytes.length) {
      bytes = Arrays.copyOf(bytes, start + gatheredEnd);
    }
    firsts[gathered] = start;
    ends[gathered++] = gatheredEnd;
    System.arraycopy(row.array(), row.offset(), bytes, start, row.length());
    if (mayRefer) {
      referred += RowCodec.fullLength(row) - row.length();
    }
  }

  private void putKey(byte[] key, ColumnVector[] into, int row) {
    if (keys.length > 0) {
      keys[row] = key;
    }
    for (int i = 0; i < columns.length; i++) {
      if (columns[i] == Table.ROW_KEY) {
        into[i].objects[row] = key;
      }
    }
  }

  private void decode(int count, ColumnVector[] into, int first) {
    int slot = Integer.MAX_VALUE;
    for (int i = 0; i < columns.length; i++) {
      ColumnDecoder decoder = decoders[i];
      if (decoder == null || (late.length > 0 && late[i])) {
        continue;
      }
      int wanted = table.columns().get(columns[i]).slot();
      if (wanted < slot) {
        rewind(count);
        slot = 0;
      }
      for (; slot < wanted; slot++) {
        skipField(count);
      }
      decoder.decode(bytes, starts, ends, count, into[i], first);
      slot++;
    }
    Arrays.fill(slots, slot);
  }

  private void rewind(int count) {
    for (int i = 0; i < count; i++) {
      starts[i] = RowCodec.firstField(bytes, firsts[i]);
    }
  }

  private void skipField(int count) {
    for (int i = 0; i < count; i++) {
      if (starts[i] < ends[i]) {
        starts[i] = RowCodec.skip(bytes, starts[i]);
      }
    }
  }
}
