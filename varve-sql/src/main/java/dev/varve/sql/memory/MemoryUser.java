package dev.varve.sql.memory;

import dev.varve.sql.txn.LockOwner;

/// A session, as far as its waits for memory concern it and others.
public interface MemoryUser extends LockOwner {
  /// Returns whether it is in a call and waits for no lock, so that it may release memory soon. Any
  /// thread may ask.
  boolean isWorking();
}
