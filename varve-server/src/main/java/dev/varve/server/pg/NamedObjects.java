package dev.varve.server.pg;

import dev.varve.server.session.ExternalSession;
import dev.varve.server.sql.SessionObjects;
import dev.varve.server.sql.SqlClient;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Description;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A connection's statements and portals. They share their names with the statements of `PREPARE`
/// and with cursors, and each side can use and close the other's. They are kept apart from the SQL
/// session because a follower's connection outlives that.
final class NamedObjects {
  private final ExternalSession session;
  private final SqlClient client;
  private final SessionObjects ofSql;
  private final Handover handover;
  private final Map<String, PreparedQuery> statements = new HashMap<>();
  private final Map<String, Portal> portals = new HashMap<>();

  NamedObjects(ExternalSession session, SqlClient client, Handover handover) {
    this.session = session;
    this.client = client;
    this.handover = handover;
    ofSql = new SessionObjects(client);
    client.activity().listPrepared(() -> named(statements).stream().map(this::listed).toList());
    client.activity().findParsedWith(name -> statements.containsKey(name) ? listed(name) : null);
  }

  private static List<String> named(Map<String, ?> objects) {
    return objects.keySet().stream().filter(name -> !name.isEmpty()).toList();
  }

  private Activity.Prepared listed(String name) {
    return statement(name).listed(name);
  }

  /// Returns the types of a statement. `FETCH` from a portal has those of the portal.
  Description describe(Command command, List<SqlType> declared) {
    Portal portal =
        command.refersByName()
                && command.statement() instanceof Statement.Fetch fetch
                && !fetch.move()
            ? portals.get(fetch.cursor().text())
            : null;
    return portal == null
        ? client.describe(command, declared)
        : new Description(List.of(), portal.query.description().columns());
  }

  /// Runs `DEALLOCATE` or `CLOSE` if it names one of these objects, and returns whether it did.
  boolean closes(Statement statement) {
    switch (statement) {
      case Statement.Deallocate(Name name)
          when name != null && statements.containsKey(name.text()) ->
          forget(name.text());
      case Statement.CloseCursor(Name name) when name != null && portals.containsKey(name.text()) ->
          closePortal(name.text());
      default -> {
        return false;
      }
    }
    return true;
  }

  /// Applies a statement that has closed all objects of a kind in the SQL session.
  void follow(Statement statement) {
    boolean all = statement instanceof Statement.Discard discard && discard.what().equals("all");
    if (all || (statement instanceof Statement.Deallocate each && each.name() == null)) {
      named(statements).forEach(this::forget);
    }
    if (all || (statement instanceof Statement.CloseCursor each && each.cursor() == null)) {
      named(portals).forEach(this::closePortal);
    }
  }

  /// Makes a name available to a new statement. Only the unnamed one is replaced.
  void clearStatement(String name) {
    if (name.isEmpty()) {
      forget(name);
    } else if (statements.containsKey(name) || ofSql.findPrepared(name) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_PREPARED_STATEMENT,
          "prepared statement " + Names.quote(name) + " already exists");
    }
  }

  void add(String name, PreparedQuery query) {
    session.charge(query.bytes() + name.length());
    statements.put(name, query);
    handover.parsed(name);
  }

  PreparedQuery statement(String name) {
    PreparedQuery query = statements.get(name);
    if (query != null) {
      return query;
    }
    Command prepared = ofSql.findPrepared(name);
    if (prepared == null) {
      throw new SqlException(
          SqlState.INVALID_SQL_STATEMENT_NAME,
          "prepared statement " + Names.quote(name) + " does not exist");
    }
    return PreparedQuery.describe(this::describe, prepared.sql(), prepared, new ArrayList<>());
  }

  /// Closes the statement of this name, if there is one.
  void forget(String name) {
    handover.forget(name);
    PreparedQuery query = statements.remove(name);
    if (query != null) {
      session.charge(-query.bytes() - name.length());
    } else if (!name.isEmpty()) {
      ofSql.deallocate(name);
    }
  }

  /// Makes a name available to a new portal or cursor. Only the unnamed portal is replaced.
  void clearPortal(String name) {
    if (name.isEmpty()) {
      closePortal(name);
    } else if (portals.containsKey(name) || ofSql.findCursor(name) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_CURSOR, "cursor " + Names.quote(name) + " already exists");
    }
  }

  void add(String name, Portal portal) {
    session.charge(bytes(name, portal));
    portals.put(name, portal);
  }

  @Nullable Portal findPortal(String name) {
    return portals.get(name);
  }

  Portal portal(String name) {
    Portal portal = portals.get(name);
    if (portal == null) {
      throw new SqlException(
          SqlState.INVALID_CURSOR_NAME, "portal " + Names.quote(name) + " does not exist");
    }
    return portal;
  }

  /// Returns the format of a declared cursor's rows, or null if no cursor has the name.
  @Nullable RowFormat findCursor(String name) {
    var columns = portals.containsKey(name) ? null : ofSql.findCursor(name);
    return columns == null ? null : RowFormat.of(columns, isBinaryCursor(name));
  }

  boolean isBinaryCursor(String name) {
    return client.activity().cursors().stream()
        .anyMatch(cursor -> cursor.binary() && cursor.name().equals(name));
  }

  Collection<Portal> portals() {
    return portals.values();
  }

  /// Closes the portal or cursor of this name, if there is one.
  void closePortal(String name) {
    Portal portal = portals.remove(name);
    if (portal != null) {
      portal.close();
      session.charge(-bytes(name, portal));
    } else if (!name.isEmpty()) {
      ofSql.closeCursor(name);
    }
  }

  /// A portal can outlive its statement, and there can be many named ones.
  private static long bytes(String name, Portal portal) {
    return portal.bytes + (name.isEmpty() ? 0 : portal.query.bytes() + name.length());
  }

  /// Closes the portals at the end of a transaction.
  void closePortals() {
    if (!portals.isEmpty()) {
      List.copyOf(portals.keySet()).forEach(this::closePortal);
    }
  }
}
