package dev.varve.sql.session;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;

/// Executes `LOCK TABLE`.
record TableLocking(Session session, SqlTransaction transaction) {
  void execute(Statement.LockTable statement) {
    LockMode mode = LockMode.valueOf(statement.mode());
    SqlTransaction.Mark start = transaction.mark();
    try {
      statement.tables().forEach(name -> lock(name, mode, !statement.nowait()));
    } catch (SqlException e) {
      if (e.state().code().startsWith("40")) {
        transaction.close();
      } else {
        transaction.rollbackTo(start);
      }
      throw e;
    }
  }

  /// The holder that this waits for may drop the table or give it new storage.
  private void lock(Name name, LockMode mode, boolean wait) {
    Table table = resolve(name, mode);
    while (!transaction.locks().lock(table, mode, wait)) {
      Table stale = table;
      table = resolve(name, mode);
      if (table.space().equals(stale.space())) {
        throw new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            Names.quote(name.text()) + " was dropped or rewritten after the snapshot");
      }
    }
  }

  private Table resolve(Name name, LockMode mode) {
    Table table = session.schema().table(name);
    List<Privilege> sufficient =
        new ArrayList<>(List.of(Privilege.UPDATE, Privilege.DELETE, Privilege.TRUNCATE));
    if (mode.compareTo(LockMode.ROW_EXCLUSIVE) <= 0) {
      sufficient.add(Privilege.INSERT);
    }
    if (mode == LockMode.ACCESS_SHARE) {
      sufficient.add(Privilege.SELECT);
    }
    Caller caller = session.interrupts.caller();
    if (!caller.isAdministrator()
        && !table.isVirtual()
        && sufficient.stream().noneMatch(each -> grants(table).allows(caller.user(), each))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: user %s may not lock %s in this mode"
              .formatted(Names.quote(caller.user()), Names.quote(table.name())));
    }
    return table;
  }

  /// Returns the latest grants, also if the transaction has an older snapshot.
  private Grants grants(Table table) {
    Schema latest = session.store.schema();
    return (latest.findTable(table.id()) != null ? latest : session.schema())
        .entry(table.id())
        .grants();
  }
}
