package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rows in memory, found by their leading columns. A key that contains a null matches nothing.
///
/// @threads any number may search once it is indexed
public final class RowTable {
  /// The memory for giving one text a code.
  private static final int CODE_BYTES = 32;

  private final Workspace workspace;
  private final Workspace.Account memory;
  private final Batch rows;
  private final int keyCount;
  private Rel.@Nullable Band band;
  private long bytes;
  private @Nullable RowIndex index;
  private int @Nullable [] next;
  private @Nullable Batch coded;

  public RowTable(Workspace workspace, List<SqlType> types, int keyCount) {
    this.workspace = workspace;
    this.keyCount = keyCount;
    memory = workspace.account();
    rows = new Batch(types);
  }

  /// Makes the last key a point, of which a search finds the closest; see [ClosestIndex].
  public RowTable findingClosest(Rel.Band with) {
    band = with;
    return this;
  }

  /// Reads rows until the source ends, or returns false when memory runs out. Call it once.
  public boolean load(Source source) {
    for (Batch batch = source.next(); batch != null; batch = source.next()) {
      rows.append(batch, 0, batch.size);
      bytes += rows.bytes(rows.size - batch.size, rows.size);
      bytes += (long) RowIndex.BYTES_PER_ROW * batch.size;
      bytes += band == null ? 0 : (long) ClosestIndex.EXTRA_BYTES_PER_ROW * batch.size;
      if (!memory.resize(bytes)) {
        return false;
      }
    }
    return true;
  }

  /// Makes the rows that were loaded searchable.
  public RowTable index() {
    index =
        band == null
            ? RowIndex.of(rows, keyCount, workspace.workers(rows.size))
            : new ClosestIndex(rows, keyCount - 1, band, workspace);
    next = index.next;
    return this;
  }

  public Batch rows() {
    return rows;
  }

  /// Returns the rows with the texts after the keys as codes of a dictionary, if memory allows.
  /// Later operators then work once for each value.
  public synchronized Batch coded() {
    if (coded == null) {
      Batch view = rows.view(IntStream.range(0, rows.columns.length).toArray());
      for (int c = keyCount; c < view.columns.length; c++) {
        if (view.columns[c].type.kind() == SqlType.Kind.TEXT
            && memory.resize(bytes + (long) CODE_BYTES * rows.size)) {
          bytes += (long) CODE_BYTES * rows.size / 2;
          view.columns[c] = encode(view.columns[c], rows.size);
        }
      }
      coded = view;
    }
    return coded;
  }

  private static ColumnVector encode(ColumnVector texts, int size) {
    int[] slots = new int[4 * Integer.highestOneBit(size | 1)];
    int shift = Integer.numberOfLeadingZeros(slots.length - 1);
    List<Object> distinct = new ArrayList<>();
    ColumnVector out = new ColumnVector(texts.type, size);
    out.codes = new int[size];
    for (int row = 0; row < size; row++) {
      Object text = texts.nulls[row] ? "" : texts.object(row);
      int at = (text.hashCode() * 0x9E3779B9) >>> shift;
      // A dictionary may repeat an entry, so a collision needs no search.
      if (slots[at] == 0 || !text.equals(distinct.get(slots[at] - 1))) {
        distinct.add(text);
        slots[at] = distinct.size();
      }
      out.codes[row] = slots[at] - 1;
    }
    var _ = out.encode(Dictionary.ofStrings(distinct.toArray()));
    System.arraycopy(texts.nulls, 0, out.nulls, 0, size);
    out.hasNulls = texts.hasNulls;
    return out;
  }

  /// Stores the first match of each row of `probe` in `matches`, or -1.
  public void find(Batch probe, int[] matches) {
    requireNonNull(index).find(probe, matches);
  }

  /// Returns the next row with the same key, or -1.
  public int next(int row) {
    return next == null ? -1 : next[row];
  }

  /// Returns whether no two rows have the same key.
  public boolean isUnique() {
    return next == null;
  }

  /// Returns the values of a key with the layout `LONG`, or null if there is no memory for them.
  public @Nullable KeyFilter filter(int key) {
    KeyFilter known = requireNonNull(index).filter();
    if (known != null) {
      return known;
    }
    bytes += (long) KeyFilter.BYTES_PER_KEY * rows.size;
    return memory.resize(bytes) ? KeyFilter.of(rows.columns[key], rows.size) : null;
  }

  /// Releases the memory.
  public void close() {
    memory.release();
  }
}
