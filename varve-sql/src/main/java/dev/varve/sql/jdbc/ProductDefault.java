package dev.varve.sql.jdbc;

/// A service through which a library makes plain `jdbc:varve:` URLs report PostgreSQL. The URL
/// option `product` overrides it.
public interface ProductDefault {
  /// Returns whether connections should report PostgreSQL.
  boolean isPostgreSql();
}
