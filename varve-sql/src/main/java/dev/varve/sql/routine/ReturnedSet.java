package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values that a function returns as a set. They spill to disk once they are large.
final class ReturnedSet implements Iterator<@Nullable Object> {
  private static final int MEMORY_BYTES = 64 << 10;

  private final StatementContext owner;
  private final SqlType type;
  private final List<@Nullable Object> first = new ArrayList<>();
  private final Runnable cleanup = this::close;
  private long bytes;
  private @Nullable Workspace workspace;
  private @Nullable PagedRows rest;
  private @Nullable Batch scratch;
  private long size;
  private long position;

  /// @param owner the calling statement, whose end releases the rest of the values
  ReturnedSet(StatementContext owner, SqlType type) {
    this.owner = owner;
    this.type = type;
  }

  void add(@Nullable Object value) {
    size++;
    if (bytes < Math.min(MEMORY_BYTES, owner.tuning().get(Threshold.SPILL_BYTES))) {
      first.add(value);
      bytes += 16 + Values.size(value);
      return;
    }
    if (rest == null) {
      workspace =
          new Workspace(owner.tuning(), owner.store(), owner::checkCancelled)
              .meteredBy(owner.transaction().session().activity().tempFiles());
      rest = new PagedRows(workspace, List.of(type));
      scratch = new Batch(List.of(type));
      owner.cleanups().add(cleanup);
    }
    rest.add(requireNonNull(scratch).clear().appendValues(new Object[] {value}), 0);
  }

  @Override
  public boolean hasNext() {
    if (position == size) {
      close();
    }
    return position < size;
  }

  @Override
  public @Nullable Object next() {
    long index = position++ - first.size();
    if (index < 0) {
      return first.get((int) position - 1);
    }
    PagedRows.Page page = requireNonNull(rest).page(index);
    return page.rows().columns[0].get(page.index(index));
  }

  void close() {
    if (rest != null) {
      owner.cleanups().remove(cleanup);
      try {
        rest.close();
      } finally {
        rest = null;
        requireNonNull(workspace).release();
      }
    }
  }
}
