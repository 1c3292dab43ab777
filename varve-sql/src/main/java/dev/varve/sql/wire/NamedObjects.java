package dev.varve.sql.wire;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.session.Command;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A connection's statements and portals. SQL reaches the statements through the session's
/// [Activity], and the portals as cursors. They are listed here because a follower's connection
/// outlives its SQL session.
final class NamedObjects {
  private final RequestMemory memory;
  private final Client client;
  private final SessionObjects ofSql;
  private final Forwarding forwarding;
  private final Map<String, PreparedQuery> statements = new HashMap<>();
  private final Map<String, Portal> portals = new HashMap<>();

  /// The named portals that were bound outside a transaction, and have neither run nor a cursor.
  private final Map<String, Portal> waiting = new LinkedHashMap<>();

  /// The statements that have moved here, and whose types are not those that the client was told
  /// of.
  private List<PreparedQuery> outdated = List.of();

  NamedObjects(RequestMemory memory, Client client, Forwarding forwarding) {
    this.memory = memory;
    this.client = client;
    this.forwarding = forwarding;
    ofSql = new SessionObjects(client);
    client.activity().listPrepared(() -> named(statements).stream().map(this::listed).toList());
    client
        .activity()
        .shareParsed(name -> statements.containsKey(name) ? listed(name) : null, this::forget);
  }

  private static List<String> named(Map<String, ?> objects) {
    return objects.keySet().stream().filter(name -> !name.isEmpty()).toList();
  }

  private Activity.Prepared listed(String name) {
    return statement(name).listed(name);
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
    memory.accept(query.bytes() + name.length());
    statements.put(name, query);
    forwarding.parsed(name);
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
    List<@Nullable PgType> given = new ArrayList<>();
    for (SqlType type : prepared.fixedTypes()) {
      given.add(given.size() < prepared.parameterCount() ? null : PgType.of(type));
    }
    return PreparedQuery.describe(client::describe, prepared.sql(), prepared, given);
  }

  /// Closes the statement of this name, if there is one.
  void forget(String name) {
    forwarding.forget(name);
    PreparedQuery query = statements.remove(name);
    if (query != null) {
      memory.accept(-query.bytes() - name.length());
    } else if (!name.isEmpty()) {
      ofSql.deallocate(name);
    }
  }

  /// Makes a name available to a new portal. Only the unnamed portal is replaced.
  void clearPortal(String name) {
    if (name.isEmpty()) {
      closePortal(name);
    } else if (findPortal(name) != null || ofSql.findCursor(name) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_CURSOR, "cursor " + Names.quote(name) + " already exists");
    }
  }

  void add(String name, Portal portal) {
    memory.accept(bytes(name, portal));
    portals.put(name, portal);
    if (!name.isEmpty()) {
      waiting.put(name, portal);
      if (client.inTransaction()) {
        openCursors(null);
      }
    }
  }

  /// Turns the waiting portals into cursors, before a statement runs or names one. That starts an
  /// implicit transaction, unless none is waiting but the portal that is about to run.
  void openCursors(@Nullable Portal running) {
    if (waiting.isEmpty() || (waiting.size() == 1 && waiting.containsValue(running))) {
      return;
    }
    client.beginImplicit();
    for (String name : List.copyOf(waiting.keySet())) {
      Portal portal = portal(name);
      Command command = portal.query.command();
      client.start().countFrom(System.nanoTime());
      try {
        portal.cursor =
            ofSql.openCursor(
                name,
                command,
                portal.format.columns(),
                () -> portal.arguments.execute(client, requireNonNull(command)));
      } catch (RuntimeException | Error e) {
        closePortal(name);
        throw e;
      }
      waiting.remove(name);
    }
  }

  /// Notes that a portal runs without a cursor.
  void startsAlone(Portal portal) {
    if (!waiting.isEmpty()) {
      waiting.values().remove(portal);
    }
  }

  /// Returns null if there is no such portal, or SQL has closed its cursor.
  private @Nullable Portal findPortal(String name) {
    Portal portal = portals.get(name);
    if (isLost(portal)) {
      drop(name);
      return null;
    }
    return portal;
  }

  /// Returns whether SQL or a rollback has closed the cursor of a portal that is still listed.
  boolean hasLostCursor(String name) {
    return isLost(portals.get(name));
  }

  private static boolean isLost(@Nullable Portal portal) {
    return portal != null && portal.cursor != null && !portal.cursor.getAsBoolean();
  }

  Portal portal(String name) {
    Portal portal = findPortal(name);
    if (portal == null) {
      throw new SqlException(
          SqlState.INVALID_CURSOR_NAME, "portal " + Names.quote(name) + " does not exist");
    }
    return portal;
  }

  /// Returns the format of a declared cursor's rows, or null if no cursor has the name.
  @Nullable RowFormat findCursor(String name) {
    var columns = findPortal(name) != null ? null : ofSql.findCursor(name);
    return columns == null ? null : RowFormat.of(columns, false);
  }

  boolean isBinaryCursor(String name) {
    return client.activity().cursors().stream()
        .anyMatch(cursor -> cursor.binary() && cursor.name().equals(name));
  }

  /// Returns the statements, and those of the portals, by their names and types.
  Map<String, PreparedQuery> bySignature() {
    Map<String, PreparedQuery> all = new HashMap<>();
    statements.forEach((name, query) -> all.put("S" + name + query.signature(), query));
    portals.forEach((name, portal) -> all.put("P" + name + portal.query.signature(), portal.query));
    return all;
  }

  /// Compares the statements with their signatures on the node from which they have moved.
  void compareWith(List<String> signatures) {
    Map<String, PreparedQuery> changed = bySignature();
    signatures.forEach(changed::remove);
    outdated = List.copyOf(changed.values());
  }

  void requireCurrent(PreparedQuery query) {
    for (PreparedQuery each : outdated) {
      if (each == query) {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, Portal.STALE);
      }
    }
  }

  Collection<Portal> portals() {
    return portals.values();
  }

  /// Closes the portal or cursor of this name, if there is one.
  void closePortal(String name) {
    drop(name);
    if (!name.isEmpty()) {
      ofSql.closeCursor(name);
    }
  }

  private void drop(String name) {
    Portal portal = portals.remove(name);
    if (portal != null) {
      waiting.remove(name);
      portal.close();
      memory.accept(-bytes(name, portal));
    }
  }

  /// A portal can outlive its statement, and there can be many named ones.
  private static long bytes(String name, Portal portal) {
    return portal.bytes + (name.isEmpty() ? 0 : portal.query.bytes() + name.length());
  }

  /// Releases the portals whose cursors SQL has closed.
  void dropClosed() {
    portals.keySet().stream().filter(this::hasLostCursor).toList().forEach(this::drop);
  }

  /// Closes the portals at the end of a transaction.
  void closePortals() {
    if (!portals.isEmpty()) {
      for (String name : List.copyOf(portals.keySet())) {
        // A cursor WITH HOLD may have taken the name of a portal that SQL has closed.
        if (findPortal(name) != null) {
          closePortal(name);
        }
      }
    }
  }

  /// Returns null if there is no such portal, or its statement is empty.
  @Nullable Command commandOf(String portal) {
    Portal found = portals.get(portal);
    return found == null ? null : found.query.command();
  }
}
