package dev.varve.server.sql;

import dev.varve.sql.syntax.AccessCommand;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.wire.Tags;
import java.util.List;
import java.util.stream.Collectors;

/// Writes schema changes to the audit log.
final class DdlAudit {
  private DdlAudit() {}

  /// Defaults and queries may hold data, so only statements about roles and privileges are logged
  /// in full, up to a password.
  static void record(Principal principal, Ddl ddl, String sql, String outcome) {
    List<Name> names =
        switch (ddl) {
          case Ddl.CreateTable create -> List.of(create.name());
          case Ddl.CreateView create -> List.of(create.name());
          case Ddl.CreateSequence create -> List.of(create.name());
          case Ddl.AlterSequence alter -> List.of(alter.name());
          case Ddl.CreateIndex create -> List.of(create.table());
          case Ddl.Alter alter -> List.of(alter.name());
          case Ddl.Drop drop -> drop.names();
          case Ddl.OfCatalog(CatalogCommand.Access access) when isLoggedInFull(access.command()) ->
              List.of();
          case Ddl.OfCatalog catalog -> List.of(catalog.command().name());
          case Ddl.Truncate truncate -> truncate.tables();
          case Ddl.Analyze _ -> List.of();
        };
    if (!(ddl instanceof Ddl.Analyze)) {
      principal.audit(
          "admin",
          names.isEmpty()
              ? Parser.redact(sql)
              : Tags.of(ddl)
                  + " "
                  + names.stream().map(Name::qualified).collect(Collectors.joining(", ")),
          outcome);
    }
  }

  private static boolean isLoggedInFull(AccessCommand command) {
    return !(command instanceof AccessCommand.SetRole
        || command instanceof AccessCommand.OfPolicy
        || command instanceof AccessCommand.OfEventTrigger
        || command instanceof AccessCommand.OfPublication
        || command instanceof AccessCommand.OfSubscription);
  }
}
