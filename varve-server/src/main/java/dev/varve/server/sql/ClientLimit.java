package dev.varve.server.sql;

import dev.varve.server.admin.Administration;
import dev.varve.server.config.Setting;
import dev.varve.server.stats.ServerStats;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Enforces `max-sql-clients`. Administrators have `reserved-clients` more, but an application that
/// runs as one and has taken all connections by itself leaves those to the consoles.
///
/// @threads safe
final class ClientLimit {
  private final Administration admin;
  private final ServerStats stats;
  private int clients;
  private int ordinary;

  ClientLimit(Administration admin, ServerStats stats) {
    this.admin = admin;
    this.stats = stats;
  }

  /// Counts a session and returns what ends that, or throws.
  Runnable admit(String user, boolean administrator, boolean console) {
    long limit = admin.config().number(Setting.MAX_SQL_CLIENTS);
    long reserve = administrator ? admin.config().number(Setting.RESERVED_CLIENTS) : 0;
    synchronized (this) {
      if (clients < limit + (console ? reserve : Math.min(reserve, ordinary))) {
        add(1, administrator);
        return () -> add(-1, administrator);
      }
    }
    stats.rejectedConnections.increment();
    admin
        .incidents()
        .report(Incident.CONNECTION_REFUSED, () -> "user " + user + ": max-sql-clients is reached");
    throw new SqlException(
        SqlState.TOO_MANY_CONNECTIONS, "the server has reached max-sql-clients (" + limit + ")");
  }

  private synchronized void add(int change, boolean administrator) {
    clients += change;
    ordinary += administrator ? 0 : change;
  }

  synchronized int count() {
    return clients;
  }
}
