package dev.varve.sql.txn;

import java.util.concurrent.atomic.LongAdder;

/// Counts the rows that statements have changed, including those that were rolled back.
///
/// @threads safe
public final class RowCounts {
  /// The kinds of change.
  public enum Kind {
    INSERTED,
    UPDATED,
    DELETED
  }

  private final LongAdder inserted = new LongAdder();
  private final LongAdder updated = new LongAdder();
  private final LongAdder deleted = new LongAdder();

  private LongAdder counter(Kind kind) {
    return kind == Kind.INSERTED ? inserted : kind == Kind.UPDATED ? updated : deleted;
  }

  /// Counts rows.
  public void add(Kind kind, long rows) {
    counter(kind).add(rows);
  }

  /// Returns a count.
  public long get(Kind kind) {
    return counter(kind).sum();
  }

  /// Starts again from zero.
  public void reset() {
    inserted.reset();
    updated.reset();
    deleted.reset();
  }
}
