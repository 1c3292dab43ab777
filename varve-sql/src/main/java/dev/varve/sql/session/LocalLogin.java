package dev.varve.sql.session;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.ddl.FirstAdministrator;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// Resolves the user that a connection in process names. It needs no password, because the process
/// can read the store's files anyway.
record LocalLogin(SqlStore store, FunctionRegistry functions) {
  private record User(String user, boolean isAdministrator, Accounts accounts) implements Caller {
    @Override
    public boolean awaitsDurability() {
      return false;
    }
  }

  /// Returns the user of a session that names none.
  Caller application() {
    return new User(Role.DEFAULT, true, new StoredAccounts(store.storage.store()));
  }

  /// Returns the user with this name, or throws. The first unknown name that a store meets becomes
  /// an administrator's.
  Caller as(String name) {
    Caller application = application();
    if (name.isEmpty() || name.equals(Role.DEFAULT)) {
      return application;
    }
    if (find(name) == null && !DatabaseSettings.main(catalog()).rolesMustExist()) {
      if (store.isReadOnly()) {
        return new User(name, true, application.accounts());
      }
      createAdministrator(name);
    }
    Role role = find(name);
    if (role == null) {
      throw rejection(name, "does not exist")
          .withHint("Connect without a user, and run CREATE USER " + Names.quote(name) + ".");
    }
    boolean mayLogIn =
        role.is(Role.Attribute.EXTERNAL)
            ? !Role.PREDEFINED.containsKey(name)
            : role.is(Role.Attribute.LOGIN);
    if (!mayLogIn) {
      throw rejection(name, "is not permitted to log in")
          .withHint("Connect without a user, and run ALTER ROLE " + Names.quote(name) + " LOGIN.");
    }
    return new User(name, false, application.accounts());
  }

  private Catalog catalog() {
    return store.schema().catalog();
  }

  private @Nullable Role find(String name) {
    return new Rights(catalog(), application()).find(name);
  }

  private void createAdministrator(String name) {
    try (SqlTransaction own = store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      own.run(
          0,
          context -> {
            FirstAdministrator.create(context, functions, name);
            return true;
          });
      own.commit();
    }
  }

  private static SqlException rejection(String name, String reason) {
    return new SqlException(
        SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "role " + Names.quote(name) + " " + reason);
  }
}
