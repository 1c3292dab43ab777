package dev.varve.sql.jdbc;

/// A service through which a library makes plain `jdbc:varve:` URLs use pgJDBC. The URL option
/// `product` overrides it.
public interface ProductDefault {
  /// Returns whether connections should be those of pgJDBC.
  boolean isPostgreSql();
}
