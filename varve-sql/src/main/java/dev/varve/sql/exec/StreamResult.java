package dev.varve.sql.exec;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import org.jspecify.annotations.Nullable;

/// A result that pulls batches as its rows are read. It closes itself at its end or on an error.
final class StreamResult implements Result {
  /// Runs once, when the result closes.
  interface Ending {
    void end(boolean succeeded);
  }

  private final Source source;
  private final long updateCount;
  private @Nullable Ending ending;
  private @Nullable Batch batch;
  private int at;

  StreamResult(Source source, long updateCount, Ending ending) {
    this.source = source;
    this.updateCount = updateCount;
    this.ending = ending;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    if (ending != null && (batch == null || at == batch.size)) {
      fetch();
    }
    if (batch == null) {
      return null;
    }
    @Nullable Object[] row = new Object[batch.columns.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = batch.columns[i].get(at);
    }
    at++;
    return row;
  }

  @Override
  public @Nullable VectorRows takeComputed() {
    if (batch == null || at == batch.size) {
      return null;
    }
    VectorRows rest = new VectorRows(batch.columns, at, batch.size);
    at = batch.size;
    return rest;
  }

  private void fetch() {
    try {
      batch = source.next();
    } catch (RuntimeException | Error e) {
      end(false);
      throw e;
    }
    at = 0;
    if (batch == null) {
      close();
    }
  }

  @Override
  public long updateCount() {
    return updateCount;
  }

  @Override
  public void close() {
    end(true);
  }

  private void end(boolean succeeded) {
    Ending action = ending;
    ending = null;
    batch = null;
    if (action != null) {
      action.end(succeeded);
    }
  }
}
