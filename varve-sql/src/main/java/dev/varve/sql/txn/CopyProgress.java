package dev.varve.sql.txn;

/// The counters of a running `COPY`. Its session writes them without synchronization, so another
/// may see older values.
public final class CopyProgress {
  /// Whether it is `COPY FROM`.
  public final boolean in;

  /// The id of the table or view, or 0 for a query.
  public final int relation;

  public long bytes;
  public long rows;

  /// The rows that `WHERE` has left out.
  public long excluded;

  /// The rows that `ON_ERROR ignore` has left out.
  public long skipped;

  /// Creates counters that are zero.
  public CopyProgress(boolean in, int relation) {
    this.in = in;
    this.relation = relation;
  }
}
