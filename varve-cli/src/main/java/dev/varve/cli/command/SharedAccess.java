package dev.varve.cli.command;

import dev.varve.kv.Store;

/// One open store for the commands of a prompt.
///
/// @param server the server options with which the prompt was opened
public record SharedAccess(Store store, ServerChoice server) implements StoreAccess {
  public SharedAccess(Store store) {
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
