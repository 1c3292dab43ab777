package dev.varve.sql.session;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.SqlStore;

/// Adds index kinds and functions to every database. [java.util.ServiceLoader] finds the
/// implementations on the class path.
public interface Extension {
  /// Called when a store's first handle opens.
  void install(SqlStore tables, FunctionRegistry functions);
}
