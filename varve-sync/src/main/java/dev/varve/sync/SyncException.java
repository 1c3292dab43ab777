package dev.varve.sync;

import dev.varve.sync.device.IncompleteException;

/// Reports that [Sync#once] could not send everything. What has arrived stays, and a later sync
/// continues from there.

public final class SyncException extends RuntimeException {
  private static final long serialVersionUID = 1;

  SyncException(IncompleteException cause) {
    super(cause.getMessage(), cause);
  }
}
