package dev.varve.sql.storage;

import dev.varve.sql.catalog.Table;

/// The changes of one statement to one table, some of which wait for the statement's end.
public interface StatementWriter {
  /// Returns the table.
  Table table();

  /// Returns whether a trigger can fire.
  boolean hasTriggers();

  /// Returns whether actions or checks are waiting.
  boolean hasDeferred();

  /// Runs the waiting actions. Returns whether there were any, since they may cause others.
  boolean runDeferred();

  /// Runs the waiting checks, after the actions of all tables.
  void checkDeferred();
}
