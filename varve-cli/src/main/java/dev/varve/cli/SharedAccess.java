package dev.varve.cli;

import dev.varve.kv.Store;

/// One open store for the commands of a prompt.
///
/// @param server the server options with which the prompt was opened
record SharedAccess(Store store, ServerChoice server) implements StoreAccess {
  SharedAccess(Store store) {
    this(store, new ServerChoice());
  }

  @Override
  public Lease existing() {
    return new Lease(store, false);
  }

  @Override
  public Lease existingOrNew() {
    return new Lease(store, false);
  }
}
