package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;

/// Reads [SortedInserts] in key order. Its fields describe the current entry until it moves.
///
/// @threads one at a time
public abstract class InsertScan implements AutoCloseable {
  public ByteSlice key = new ByteSlice();
  public ByteSlice value = new ByteSlice();
  int statement;

  /// The number of inserts before this one. A final run does not store it.
  long number;

  /// Moves to the first entry, then to each next one. Returns false at the end.
  public abstract boolean next();

  @Override
  public void close() {}

  final WriteSet.Version version() {
    return new WriteSet.Version(value.toArray(), statement, 0, -1, null);
  }
}
