package dev.varve.sql.wire;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Portals;
import dev.varve.sql.session.ReplicationSession;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the objects of a SQL session that a protocol message names.
public record SessionObjects(Client client) {
  /// Returns the user-defined type with this identifier, or null.
  public @Nullable SqlType findType(int oid) {
    return UserTypes.find(oid, client.current().schema().catalog()::find);
  }

  /// Returns the statement that `PREPARE` gave this name, or null.
  public @Nullable Command findPrepared(String name) {
    Session session = client.sessionIfOpen();
    return session == null ? null : session.findPrepared(name);
  }

  /// Forgets the statement that `PREPARE` gave this name, if there is one.
  public void deallocate(String name) {
    Session session = client.sessionIfOpen();
    if (session != null) {
      session.deallocate(name);
    }
  }

  /// Starts a command of a replication connection.
  public ReplicationSession replication() {
    client.authorize();
    return new ReplicationSession(client.session(), client.start());
  }

  /// See [Portals#open].
  public BooleanSupplier openCursor(
      String name,
      @Nullable Command command,
      List<ResultColumn> columns,
      Supplier<SqlResult> execution) {
    return new Portals(client.session()).open(name, command, columns, execution);
  }

  /// See [Portals#read].
  public SqlResult readCursor(String name, Cancellation cancellation) {
    client.authorize();
    client.noteReads();
    return new Portals(client.session()).read(name, cancellation);
  }

  /// Closes the cursor with this name, if there is one.
  public void closeCursor(String name) {
    Session session = client.sessionIfOpen();
    if (session != null) {
      new Portals(session).close(name);
    }
  }

  /// Returns the columns of the cursor with this name, or null if there is none.
  public @Nullable List<ResultColumn> findCursor(String name) {
    Session session = client.sessionIfOpen();
    return session == null ? null : session.findCursor(name);
  }
}
