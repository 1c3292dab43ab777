package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows in memory, found by their leading columns. A key that contains a null matches nothing.
///
/// @threads any number may search once it is indexed
public final class RowTable {
  private final Workspace.Account memory;
  private final Batch rows;
  private final int keyCount;
  private long bytes;
  private @Nullable RowIndex index;
  private int @Nullable [] next;

  public RowTable(Workspace workspace, List<SqlType> types, int keyCount) {
    this.keyCount = keyCount;
    memory = workspace.account();
    rows = new Batch(types);
  }

  /// Reads rows until the source ends, or returns false when memory runs out. Call it once.
  public boolean load(Source source) {
    for (Batch batch = source.next(); batch != null; batch = source.next()) {
      rows.append(batch, 0, batch.size);
      bytes += rows.bytes(rows.size - batch.size, rows.size);
      bytes += (long) RowIndex.BYTES_PER_ROW * batch.size;
      if (!memory.resize(bytes)) {
        return false;
      }
    }
    return true;
  }

  /// Makes the rows that were loaded searchable.
  public RowTable index() {
    index = RowIndex.of(rows, keyCount);
    next = index.next;
    return this;
  }

  public Batch rows() {
    return rows;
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
