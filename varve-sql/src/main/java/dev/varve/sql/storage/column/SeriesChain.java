package dev.varve.sql.storage.column;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.ColumnVector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of a time series in one band after another.
///
/// @threads one at a time
public final class SeriesChain implements ColumnScan.BySegment {
  private final Deque<SeriesEntries> parts;

  public SeriesChain(List<SeriesEntries> parts) {
    this.parts = new ArrayDeque<>(parts);
  }

  @Override
  public void select(Table table, int[] columns, List<ZoneBound> bounds) {
    parts.forEach(part -> part.select(table, columns, bounds));
  }

  @Override
  public void narrow(ZoneBound bound) {
    parts.forEach(part -> part.narrow(bound));
  }

  @Override
  public void encode() {
    parts.forEach(SeriesEntries::encode);
  }

  @Override
  public void defer(boolean[] late) {
    parts.forEach(part -> part.defer(late));
  }

  @Override
  public void summarize(Predicate<WholeSegment> accepts) {
    parts.forEach(part -> part.summarize(accepts));
  }

  @Override
  public boolean next() {
    while (!parts.isEmpty() && !parts.element().next()) {
      parts.remove().close();
    }
    return !parts.isEmpty();
  }

  @Override
  public int readBatch(ColumnVector[] into, int max) {
    for (; !parts.isEmpty(); parts.remove().close()) {
      int count = parts.element().readBatch(into, max);
      if (count > 0) {
        return count;
      }
    }
    return 0;
  }

  @Override
  public void fill(int column, int[] rows, int count, ColumnVector into) {
    parts.element().fill(column, rows, count, into);
  }

  @Override
  public boolean readRow(@Nullable Object[] into, int offset) {
    return parts.element().readRow(into, offset);
  }

  @Override
  public byte[] key() {
    return parts.element().key();
  }

  @Override
  public ByteSlice value() {
    return parts.element().value();
  }

  @Override
  public long memoryBytes() {
    return parts.isEmpty() ? 0 : parts.element().memoryBytes();
  }

  @Override
  public void close() {
    parts.forEach(SeriesEntries::close);
  }
}
