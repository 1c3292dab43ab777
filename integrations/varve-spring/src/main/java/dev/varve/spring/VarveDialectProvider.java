package dev.varve.spring;

import java.sql.Connection;
import java.util.Optional;
import org.springframework.data.jdbc.core.dialect.DialectResolver;
import org.springframework.data.jdbc.core.dialect.JdbcPostgresDialect;
import org.springframework.data.relational.core.dialect.Dialect;
import org.springframework.jdbc.core.JdbcOperations;

/// Selects Spring Data JDBC's PostgreSQL dialect for Varve. `spring.factories` registers it.
public final class VarveDialectProvider implements DialectResolver.JdbcDialectProvider {
  @Override
  public Optional<Dialect> getDialect(JdbcOperations jdbc) {
    String product = jdbc.execute((Connection c) -> c.getMetaData().getDatabaseProductName());
    return "Varve".equals(product) ? Optional.of(JdbcPostgresDialect.INSTANCE) : Optional.empty();
  }
}
