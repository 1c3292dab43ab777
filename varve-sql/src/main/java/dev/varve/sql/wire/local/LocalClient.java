package dev.varve.sql.wire.local;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Description;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.wire.Client;
import dev.varve.sql.wire.Startup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A session of the application itself, which needs no password.
final class LocalClient extends Client {
  private final Database database;
  private final Caller user;

  LocalClient(Database database, Startup startup) {
    super(0);
    this.database = database;
    user = database.logIn(startup.user(), startup.database());
  }

  void open(Startup startup) {
    if (startup.replicates()) {
      settings.start("server_version", "18");
    }
    startup.configure(settings);
    session = database.session(settings, startup.database(), this, activity);
  }

  @Override
  public String user() {
    return user.user();
  }

  @Override
  public Accounts accounts() {
    return user.accounts();
  }

  @Override
  public boolean isAdministrator() {
    return user.isAdministrator();
  }

  @Override
  protected Session session() {
    if (isBroken()) {
      throw brokenReason();
    }
    return requireNonNull(session);
  }

  @Override
  protected Channels channels() {
    return database.channels();
  }

  @Override
  public boolean isBroken() {
    return aborted || activity.termination() != null || (session != null && session.isClosed());
  }

  @Override
  public SqlException brokenReason() {
    SqlException reason = activity.termination();
    return reason != null
        ? reason
        : new SqlException(SqlState.ADMIN_SHUTDOWN, "the database has been closed");
  }

  @Override
  public Description describe(Command command, List<SqlType> declared) {
    return command.returnsRows() || command.parameterCount() > 0
        ? session().describe(command, declared)
        : new Description(List.of(), List.of());
  }

  @Override
  public SqlResult execute(Command command, @Nullable Object[] values) {
    return session().execute(command, values, cancellation, null);
  }

  @Override
  public Entry relation(Name name) {
    return session().schema().relation(name);
  }

  @Override
  public void confirm() {
    if (session != null) {
      session.awaitDurable();
    }
  }

  @Override
  public void close() {
    aborted = true;
    if (session != null) {
      session.close();
    }
  }
}
