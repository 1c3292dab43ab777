package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.ColumnVector;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Gathers rows in a buffer that fits the CPU cache, then decodes them column by column.
public final class BatchDecoder {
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

  public int read(Entries rows, ColumnVector[] into, int max) {
    for (int i = 0; i < columns.length; i++) {
      into[i].clearNulls();
    }
    int total = 0;
    long size = 0;
    while (total < max && size < BATCH_BYTES) {
      int count = gather(rows, Math.min(max - total, ends.length), into, total);
      if (count == 0) {
        break;
      }
      decode(count, into, total);
      total += count;
      size += ends[count - 1] + referred;
      metReferences |= referred > 0;
      if (count == ends.length && count < CHUNK_ROWS) {
        firsts = new int[4 * count];
        starts = new int[4 * count];
        ends = new int[4 * count];
      }
    }
    return total;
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
    int count = gather(rows, CHUNK_ROWS, into, 0);
    decode(count, into, 0);
    firsts[count] = count == 0 ? 0 : ends[count - 1];
    return new ByteStrings(bytes, firsts, count);
  }

  private int gather(Entries rows, int max, ColumnVector[] into, int first) {
    referred = 0;
    gathered = 0;
    gatheredEnd = Long.BYTES;
    if (wantsValue) {
      rows.nextWhile(
          row -> {
            if (wantsKey) {
              putKey(rows.key(), into, first + gathered);
            }
            append(row);
            return gathered < max && gatheredEnd + referred < CHUNK_BYTES;
          });
    } else {
      for (; gathered < max && rows.next(); gathered++) {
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
      if (decoder == null) {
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
