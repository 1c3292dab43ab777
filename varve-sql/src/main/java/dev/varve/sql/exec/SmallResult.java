package dev.varve.sql.exec;

import org.jspecify.annotations.Nullable;

/// A finished result of at most one row.
final class SmallResult implements Result {
  private final long updateCount;
  private @Nullable Object @Nullable [] row;

  SmallResult(@Nullable Object @Nullable [] row, long updateCount) {
    this.row = row;
    this.updateCount = updateCount;
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    @Nullable Object[] next = row;
    row = null;
    return next;
  }

  @Override
  public long updateCount() {
    return updateCount;
  }

  @Override
  public void close() {
    row = null;
  }
}
