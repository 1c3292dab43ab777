package dev.varve.cli.command;

import dev.varve.kv.Store;

/// How a command comes by its store.
public interface StoreAccess {
  /// The store, which must exist.
  Lease existing();

  /// Returns the existing store for a command that does not write.
  default Lease reading() {
    return existing();
  }

  /// The store, made when there is none.
  Lease existingOrNew();

  /// Sends what was imported to its real target, if this store only stands in for that.
  default void publish() {}

  /// A store for the time of a command.
  ///
  /// @param store the store
  /// @param isOwn whether it is closed when the command ends
  record Lease(Store store, boolean isOwn) implements AutoCloseable {
    @Override
    public void close() {
      if (isOwn) {
        store.close();
      }
    }
  }
}
