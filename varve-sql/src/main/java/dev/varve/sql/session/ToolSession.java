package dev.varve.sql.session;

import dev.varve.sql.setting.SettingTable;

/// Opens sessions for Varve's own tools, such as importers and sync.
public final class ToolSession {
  private ToolSession() {}

  /// Returns a session that accepts all of Varve's SQL, even in a strict database. Its transactions
  /// continue after an error.
  public static Session open(Database database) {
    Session session = database.session();
    session.settings().setPermanently(SettingTable.STRICT, false);
    session.abortOnError(false);
    return session;
  }

  /// Returns such a session for a recorder. Its rows count as the newest, whatever their times are.
  public static Session openLive(Database database) {
    Session session = open(database);
    session.interrupts.recordsLive = true;
    return session;
  }
}
