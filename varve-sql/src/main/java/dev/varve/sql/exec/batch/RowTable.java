package dev.varve.sql.exec.batch;

import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;

/// Rows in memory, found by their leading columns. A key that contains a null matches nothing.
public final class RowTable {
  private final Workspace.Account memory;
  private final KeyTable keys;
  private final Batch rows;
  private final int keyCount;
  private int[] first = {};
  private int[] next = {};

  public RowTable(Workspace workspace, List<SqlType> types, int keyCount) {
    this.keyCount = keyCount;
    memory = workspace.account();
    keys = new KeyTable(types.subList(0, keyCount));
    rows = new Batch(types);
  }

  /// Reads rows until the source ends, or returns false when memory runs out. Call it once.
  public boolean load(Source source) {
    int[] numbers = {};
    long bytes = 0;
    Batch batch;
    while ((batch = source.next()) != null) {
      numbers = Batch.fit(numbers, batch.size);
      keys.find(batch, numbers, true);
      if (next.length < rows.size + batch.size) {
        next = Arrays.copyOf(next, 2 * rows.size + batch.size);
      }
      System.arraycopy(numbers, 0, next, rows.size, batch.size);
      rows.append(batch, 0, batch.size);
      bytes += batch.bytes(0, batch.size) + 10L * batch.size;
      if (!memory.resize(bytes + keys.bytes())) {
        break;
      }
    }
    link();
    return batch == null;
  }

  /// Turns the key numbers in `next` into chains, in the order of arrival.
  private void link() {
    first = new int[keys.keys().size];
    Arrays.fill(first, -1);
    for (int row = rows.size - 1; row >= 0; row--) {
      int number = next[row];
      next[row] = first[number];
      first[number] = row;
    }
  }

  public Batch rows() {
    return rows;
  }

  /// Stores the first match of each row of `probe` in `matches`, or -1.
  public void find(Batch probe, int[] matches) {
    keys.find(probe, matches, false);
    for (int row = 0; row < probe.size; row++) {
      matches[row] = matches[row] < 0 ? -1 : first[matches[row]];
    }
    for (int c = 0; c < keyCount; c++) {
      for (int row = 0; probe.columns[c].hasNulls && row < probe.size; row++) {
        matches[row] = probe.columns[c].nulls[row] ? -1 : matches[row];
      }
    }
  }

  /// Returns the next row with the same key, or -1.
  public int next(int row) {
    return first.length == rows.size ? -1 : next[row];
  }

  /// Releases the memory.
  public void close() {
    memory.release();
  }
}
