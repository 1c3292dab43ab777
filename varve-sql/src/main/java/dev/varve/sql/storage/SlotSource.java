package dev.varve.sql.storage;

import dev.varve.sql.function.SlotAccess;

/// The feature that keeps the replication slots.
public interface SlotSource extends Feature {
  /// Returns the slots for a statement's functions.
  SlotAccess access(StatementContext context);
}
