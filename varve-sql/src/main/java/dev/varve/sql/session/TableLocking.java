package dev.varve.sql.session;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes one `LOCK TABLE`. A view stands for the tables that it reads.
final class TableLocking {
  private final Session session;
  private final SqlTransaction transaction;
  private final Statement.LockTable statement;
  private final LockMode mode;
  private final Set<Integer> views = new HashSet<>();

  TableLocking(Session session, SqlTransaction transaction, Statement.LockTable statement) {
    this.session = session;
    this.transaction = transaction;
    this.statement = statement;
    mode = LockMode.valueOf(statement.mode());
  }

  void execute() {
    SqlTransaction.Mark start = transaction.mark();
    try {
      statement.tables().forEach(this::lock);
    } catch (SqlException e) {
      if (e.state().code().startsWith("40") && !transaction.nesting().isActive()) {
        transaction.abort();
      } else {
        transaction.rollbackTo(start);
      }
      throw e;
    }
  }

  /// The holder that this waits for may drop the table or give it new storage.
  private void lock(Name name) {
    while (!lock(session.schema().relation(name), caller(), statement.only().contains(name))) {
      session.interrupts.check();
      views.clear();
    }
  }

  private @Nullable String caller() {
    Caller caller = session.interrupts.caller();
    return caller.isAdministrator() ? null : caller.user();
  }

  private Rights rights() {
    return session.interrupts.identity(session.store).rights();
  }

  private Grants currentGrants(Entry entry) {
    Entry latest = session.store.schema().catalog().find(entry.id());
    return (latest != null ? latest : entry).grants();
  }

  /// Returns false if a table has been replaced. A null user is an administrator.
  private boolean lock(Entry entry, @Nullable String user, boolean only) {
    if (entry.id() == 0 || !isLockable(entry)) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, Names.quote(entry.name()) + " cannot be locked");
    }
    Grants grants = currentGrants(entry);
    if (user != null
        && sufficient().stream().noneMatch(each -> rights().allows(user, entry, each))) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: user %s may not lock %s in this mode"
              .formatted(Names.quote(user), Names.quote(entry.name())));
    }
    if (entry.definition() instanceof Table table) {
      return Stream.concat(
              session.schema().catalog().partitions().tree(table).stream(),
              session.schema().descendants(table).stream())
          .limit(only ? 1 : Long.MAX_VALUE)
          .allMatch(each -> transaction.locks().lock(each, mode, !statement.nowait()));
    }
    String reader =
        entry.definition() instanceof View view && view.securityInvoker()
            ? caller()
            : grants.owner();
    if (views.add(entry.id())) {
      for (Dependency dependency : entry.dependencies()) {
        Entry read = session.schema().catalog().find(dependency.on());
        if (read != null && isLockable(read) && !lock(read, reader, false)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isLockable(Entry entry) {
    return entry.kind() == EntryKind.TABLE || entry.kind() == EntryKind.VIEW;
  }

  /// Returns the privileges of which one is needed.
  private List<Privilege> sufficient() {
    List<Privilege> privileges =
        new ArrayList<>(
            List.of(Privilege.UPDATE, Privilege.DELETE, Privilege.TRUNCATE, Privilege.MAINTAIN));
    if (mode.compareTo(LockMode.ROW_EXCLUSIVE) <= 0) {
      privileges.add(Privilege.INSERT);
    }
    if (mode == LockMode.ACCESS_SHARE) {
      privileges.add(Privilege.SELECT);
    }
    return privileges;
  }
}
