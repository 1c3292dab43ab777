package dev.varve.sql.catalog;

/// When a unique, primary or foreign key is checked.
public enum Deferral {
  /// When the statement ends, at the latest.
  NOT_DEFERRABLE(""),
  /// When the statement ends, unless `SET CONSTRAINTS` defers it.
  IMMEDIATE(" DEFERRABLE"),
  /// At commit, unless `SET CONSTRAINTS` makes it immediate.
  DEFERRED(" DEFERRABLE INITIALLY DEFERRED");

  private final String sql;

  Deferral(String sql) {
    this.sql = sql;
  }

  /// Returns the clause with a leading space, or nothing for the default.
  public String sql() {
    return sql;
  }

  /// Returns whether the check can wait until commit.
  public boolean deferrable() {
    return this != NOT_DEFERRABLE;
  }
}
