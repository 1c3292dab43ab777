package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;
import org.jspecify.annotations.Nullable;

/// Tells, for ascending keys of a bulk insert, which the transaction has since changed or deleted.
final class Overrides implements AutoCloseable {
  private final WriteScan writes;
  private final LockOwner session;
  private byte @Nullable [] ahead = {};
  private int calls;

  Overrides(WriteSet set) {
    writes = set.scan(set.space.keys(), false, Integer.MAX_VALUE);
    session = set.owner.session;
  }

  /// It also checks for cancellation.
  boolean has(ByteSlice key) {
    if (++calls % SortedInserts.CHECK_ENTRIES == 0) {
      session.check();
    }
    while (ahead != null) {
      int order = key.compareTo(ahead);
      if (order <= 0) {
        return order == 0 && writes.version() != null;
      }
      ahead = writes.next();
    }
    return false;
  }

  @Override
  public void close() {
    writes.close();
  }
}
