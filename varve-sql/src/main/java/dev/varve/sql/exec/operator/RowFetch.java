package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.type.ColumnVector;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a table whose keys are the only column of its input.
@NullMarked
final class RowFetch extends Operator.Pipe {
  private final Environment environment;
  private final Table table;
  private final int[] columns;
  private final Batch out;
  private @Nullable RowCursor cursor;
  private int keyCount;

  RowFetch(Environment environment, Operator keys, Table table, List<Var> layout) {
    super(keys, layout.stream().map(Var::type).toList());
    this.environment = environment;
    this.table = table;
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    out = new Batch(types);
  }

  @Override
  void dropBuffers() {
    super.dropBuffers();
    out.shrink();
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    do {
      out.reserve(keyCount);
      out.size = cursor == null ? 0 : cursor.nextBatch(out.columns, keyCount);
    } while (out.size == 0 && nextKeys());
    for (ColumnVector column : out.columns) {
      environment.entered(column, out.size);
    }
    environment.scanned(out.size);
    return out.size == 0 ? null : out;
  }

  private boolean nextKeys() {
    closeCursor();
    Batch keys = input.next();
    if (keys != null) {
      keyCount = keys.size;
      cursor =
          environment
              .statement()
              .reads()
              .fetch(
                  table,
                  IntStream.range(0, keys.size)
                      .mapToObj(row -> (byte[]) keys.columns[0].object(row))
                      .toList(),
                  columns);
    }
    return keys != null;
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  @Override
  public void close() {
    closeCursor();
    super.close();
  }
}
