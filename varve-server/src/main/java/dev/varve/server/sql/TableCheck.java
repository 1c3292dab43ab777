package dev.varve.server.sql;

import dev.varve.kv.UsageException;
import dev.varve.sql.storage.verify.TableVerifier;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;

/// Compares a server's SQL indexes and foreign keys with their rows.
public final class TableCheck {
  private TableCheck() {}

  /// Blocks until all tables are checked. A node that does not run SQL returns only a notice.
  public static TableVerifier.Report run(SqlService service) {
    try {
      return service.tables().database().verifyAllShards();
    } catch (SqlException e) {
      String message = "SQL indexes were not checked: " + e.reason();
      if (e.state() != SqlState.READ_ONLY_SQL_TRANSACTION) {
        throw new UsageException(message, e);
      }
      return new TableVerifier.Report(0, 0, 0, List.of(), List.of(message));
    }
  }
}
