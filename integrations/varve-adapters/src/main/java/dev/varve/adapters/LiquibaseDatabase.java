package dev.varve.adapters;

import liquibase.database.DatabaseConnection;
import liquibase.database.core.PostgresDatabase;
import liquibase.exception.DatabaseException;
import org.jspecify.annotations.Nullable;

/// Lets Liquibase treat the embedded driver as PostgreSQL.
public final class LiquibaseDatabase extends PostgresDatabase {
  /// Creates the service, or a database that still needs its connection.
  public LiquibaseDatabase() {}

  /// Liquibase keeps one service for each name, so the service must not take PostgreSQL's. A
  /// connected database does, so that change sets with `dbms="postgresql"` apply.
  @Override
  public String getShortName() {
    return getConnection() == null ? "varve" : super.getShortName();
  }

  @Override
  public boolean isCorrectDatabaseImplementation(DatabaseConnection connection)
      throws DatabaseException {
    return EmbeddedDriver.PRODUCT.equals(connection.getDatabaseProductName());
  }

  @Override
  public @Nullable String getDefaultDriver(String url) {
    return url.startsWith(EmbeddedDriver.URL_PREFIX) ? EmbeddedDriver.CLASS_NAME : null;
  }

  @Override
  public int getDatabaseMajorVersion() {
    return EmbeddedDriver.postgreSqlVersion();
  }

  @Override
  public int getDatabaseMinorVersion() {
    return 0;
  }
}
