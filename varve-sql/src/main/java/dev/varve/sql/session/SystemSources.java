package dev.varve.sql.session;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.pgcatalog.SystemCatalog;
import dev.varve.sql.storage.SystemRows;

/// Lists everything that supplies rows of the system tables. It is called when a statement first
/// reads one, so it does not slow opening a database.
final class SystemSources {
  private SystemSources() {}

  static SystemRows create(FunctionRegistry functions) {
    SystemCatalog catalog = new SystemCatalog(functions);
    return catalog;
  }
}
