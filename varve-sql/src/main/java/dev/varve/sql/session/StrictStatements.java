package dev.varve.sql.session;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rejects, under `varve.strict`, the statements that PostgreSQL does not allow in a session's
/// present state.
final class StrictStatements {
  private StrictStatements() {}

  static void check(Session session, Statement statement) {
    Transactions transactions = session.transactions;
    if (transactions.implicit
        && (statement instanceof Statement.Savepoint || statement instanceof Statement.Release)) {
      throw new SqlException(
          SqlState.NO_ACTIVE_SQL_TRANSACTION, "SAVEPOINT can only be used in transaction blocks");
    }
    String solitary = solitary(statement);
    if (solitary != null && transactions.current() != null) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION, solitary + " cannot run inside a transaction block");
    }
    new StrictTables(session.schema()).check(statement);
    for (Name name : altered(statement)) {
      Table table = session.schema().findTable(name);
      if (table != null && session.cursors.anyReads(table)) {
        throw new SqlException(
            SqlState.OBJECT_IN_USE,
            "cannot change "
                + Names.quote(name.text())
                + " because it is being used by active queries in this session");
      }
    }
  }

  /// Returns the name of a statement that needs a transaction of its own, or else null.
  private static @Nullable String solitary(Statement statement) {
    return switch (statement) {
      case Ddl.CreateIndex create when create.concurrently() -> "CREATE INDEX CONCURRENTLY";
      case Ddl.Drop drop when drop.concurrently() -> "DROP INDEX CONCURRENTLY";
      case Ddl.OfCatalog(CatalogCommand.Reindex reindex) when reindex.concurrently() ->
          "REINDEX CONCURRENTLY";
      case Ddl.Alter alter
          when alter.changes().stream()
              .anyMatch(change -> change instanceof Ddl.Detach detach && detach.concurrently()) ->
          "ALTER TABLE ... DETACH CONCURRENTLY";
      case Ddl.Analyze analyze when analyze.tag().equals("VACUUM") -> "VACUUM";
      case Ddl.OfCatalog(CatalogCommand command)
          when command.tag().matches("(CREATE|DROP) DATABASE") ->
          command.tag();
      default -> null;
    };
  }

  private static List<Name> altered(Statement statement) {
    return switch (statement) {
      case Ddl.Alter alter -> List.of(alter.name());
      case Ddl.CreateIndex create -> List.of(create.table());
      case Ddl.Drop drop -> drop.names();
      case Ddl.Truncate truncate -> truncate.tables();
      default -> List.of();
    };
  }
}
