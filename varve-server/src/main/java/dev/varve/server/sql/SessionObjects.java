package dev.varve.server.sql;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the objects of a SQL session that a protocol message names.
public record SessionObjects(SqlClient client) {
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

  /// Closes the cursor with this name, if there is one.
  public void closeCursor(String name) {
    Session session = client.sessionIfOpen();
    if (session != null) {
      session.closeCursor(name);
    }
  }

  /// Returns the columns of the cursor with this name, or null if there is none.
  public @Nullable List<ResultColumn> findCursor(String name) {
    Session session = client.sessionIfOpen();
    return session == null ? null : session.findCursor(name);
  }
}
