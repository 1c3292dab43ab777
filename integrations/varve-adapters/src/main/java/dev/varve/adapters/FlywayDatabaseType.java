package dev.varve.adapters;

import java.sql.Connection;
import java.sql.Types;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.ResourceProvider;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.database.base.BaseDatabaseType;
import org.flywaydb.core.internal.database.base.Database;
import org.flywaydb.core.internal.jdbc.JdbcConnectionFactory;
import org.flywaydb.core.internal.jdbc.StatementInterceptor;
import org.flywaydb.core.internal.parser.Parser;
import org.flywaydb.core.internal.parser.ParsingContext;

/// Lets Flyway treat the embedded driver as PostgreSQL.
///
/// Flyway loads every plugin whatever database it migrates, so this class must load without
/// `flyway-database-postgresql`. Only `FlywayDatabase` refers to that module.
public final class FlywayDatabaseType extends BaseDatabaseType {
  /// Creates the service.
  public FlywayDatabaseType() {}

  @Override
  public String getName() {
    return EmbeddedDriver.PRODUCT;
  }

  @Override
  public int getNullType() {
    return Types.NULL;
  }

  @Override
  public boolean handlesJDBCUrl(String url) {
    return url.startsWith(EmbeddedDriver.URL_PREFIX);
  }

  @Override
  public String getDriverClass(String url, ClassLoader loader) {
    return EmbeddedDriver.CLASS_NAME;
  }

  @Override
  public boolean handlesDatabaseProductNameAndVersion(
      String name, String version, Connection connection) {
    return name.startsWith(EmbeddedDriver.PRODUCT);
  }

  @Override
  public Database<?> createDatabase(
      Configuration configuration,
      JdbcConnectionFactory connections,
      StatementInterceptor interceptor) {
    requirePostgreSqlModule();
    return FlywayDatabase.create(configuration, connections, interceptor);
  }

  @Override
  public Parser createParser(
      Configuration configuration, ResourceProvider resources, ParsingContext context) {
    requirePostgreSqlModule();
    return FlywayDatabase.parser(configuration, context);
  }

  private static void requirePostgreSqlModule() {
    try {
      Class.forName("org.flywaydb.database.postgresql.PostgreSQLDatabase");
    } catch (ClassNotFoundException e) {
      throw new FlywayException(
          "To migrate Varve, add the dependency org.flywaydb:flyway-database-postgresql", e);
    }
  }
}
