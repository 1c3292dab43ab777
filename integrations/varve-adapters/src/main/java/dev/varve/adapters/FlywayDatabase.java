package dev.varve.adapters;

import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.database.base.Database;
import org.flywaydb.core.internal.jdbc.JdbcConnectionFactory;
import org.flywaydb.core.internal.jdbc.StatementInterceptor;
import org.flywaydb.core.internal.parser.Parser;
import org.flywaydb.core.internal.parser.ParsingContext;
import org.flywaydb.database.postgresql.PostgreSQLDatabase;
import org.flywaydb.database.postgresql.PostgreSQLParser;

/// Flyway's PostgreSQL support, with PostgreSQL's version in place of Varve's.
final class FlywayDatabase extends PostgreSQLDatabase {
  private FlywayDatabase(
      Configuration configuration,
      JdbcConnectionFactory connections,
      StatementInterceptor interceptor) {
    super(configuration, connections, interceptor);
  }

  static Database<?> create(
      Configuration configuration,
      JdbcConnectionFactory connections,
      StatementInterceptor interceptor) {
    return new FlywayDatabase(configuration, connections, interceptor);
  }

  static Parser parser(Configuration configuration, ParsingContext context) {
    return new PostgreSQLParser(configuration, context);
  }

  @Override
  protected MigrationVersion determineVersion() {
    return MigrationVersion.fromVersion(EmbeddedDriver.postgreSqlVersion() + ".0");
  }
}
