package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that are looked up one key at a time: in a hash table or, if they do not fit, in sorted
/// blocks on disk whose last keys stay in memory.
public final class TemporaryIndex {
  private final int[] match = new int[1];
  private final Batch out;
  private final RowOrder order;
  private final Batch lastKeys;
  private @Nullable RowTable table;
  private @Nullable BlockFile file;
  private BlockFile.@Nullable Run run;

  /// Reads all rows of a source, whose leading columns are the key.
  public TemporaryIndex(Workspace workspace, List<SqlType> types, int keyCount, Source source) {
    out = new Batch(types);
    lastKeys = new Batch(types.subList(0, keyCount));
    order = RowOrder.ofLeading(keyCount);
    table = new RowTable(workspace, types, keyCount);
    if (table.load(source)) {
      table.index();
      return;
    }
    file = new BlockFile(workspace, types);
    Source head = file.newRun().addAll(table.rows().read()).read();
    table.close();
    table = null;
    Sorter sorter = new Sorter(workspace, types, order, Long.MAX_VALUE);
    head.forEach(sorter::add);
    source.forEach(sorter::add);
    run = file.newRun().addAll(sorter.sorted());
    sorter.close();
    run.read().forEach(block -> lastKeys.appendRow(block, block.size - 1));
  }

  /// Returns all rows.
  public Source read() {
    return table == null ? requireNonNull(run).read() : table.rows().read();
  }

  /// Returns the rows that match the only row of `key`. One lookup can be open at a time.
  public Source find(Batch key) {
    RowTable rows = table;
    if (rows == null) {
      return key.hasNull(0) ? Source.EMPTY : findOnDisk(key);
    }
    rows.find(key, match);
    out.clear();
    return () -> {
      int wanted = Math.clamp(8L * out.size, 8, Batch.MAX_ROWS);
      for (out.clear(); match[0] >= 0 && out.size < wanted; match[0] = rows.next(match[0])) {
        out.appendRow(rows.rows(), match[0]);
      }
      return out.size == 0 ? null : out;
    };
  }

  private Source findOnDisk(Batch key) {
    match[0] = firstNotBelow(lastKeys, key);
    return () -> {
      if (match[0] == lastKeys.size) {
        return null;
      }
      Batch block = requireNonNull(run).block(match[0]);
      int row = firstNotBelow(block, key);
      for (out.clear(); row < block.size && order.compare(block, row, key, 0) == 0; row++) {
        out.appendRow(block, row);
      }
      match[0] = row == block.size ? match[0] + 1 : lastKeys.size;
      return out.size == 0 ? null : out;
    };
  }

  private int firstNotBelow(Batch sorted, Batch key) {
    int low = 0;
    for (int high = sorted.size; low < high; ) {
      int middle = (low + high) >>> 1;
      if (order.compare(sorted, middle, key, 0) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Releases the memory and the file.
  public void close() {
    if (table != null) {
      table.close();
    }
    if (file != null) {
      file.close();
    }
  }
}
