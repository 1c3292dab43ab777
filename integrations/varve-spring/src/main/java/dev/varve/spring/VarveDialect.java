package dev.varve.spring;

import java.sql.Connection;
import java.util.Optional;
import org.springframework.data.jdbc.core.dialect.DialectResolver;
import org.springframework.data.jdbc.core.dialect.JdbcArrayColumns;
import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.relational.core.dialect.AnsiDialect;
import org.springframework.data.relational.core.dialect.Dialect;
import org.springframework.data.relational.core.dialect.LockClause;
import org.springframework.data.relational.core.dialect.PostgresDialect;
import org.springframework.jdbc.core.JdbcOperations;

/// Spring Data JDBC's dialect for Varve: PostgreSQL's, without arrays and shared row locks.
///
/// @deprecated Varve has both, so use Spring Data's `JdbcPostgresDialect`, as the starter does.
@Deprecated
public final class VarveDialect extends PostgresDialect implements JdbcDialect {
  @Override
  public String getName() {
    return "Varve";
  }

  @Override
  public LockClause lock() {
    return AnsiDialect.INSTANCE.lock();
  }

  @Override
  public JdbcArrayColumns getArraySupport() {
    return JdbcArrayColumns.unsupported();
  }

  /// Selects the dialect for a connection to Varve.
  public static final class Provider implements DialectResolver.JdbcDialectProvider {
    @Override
    public Optional<Dialect> getDialect(JdbcOperations jdbc) {
      String product = jdbc.execute((Connection c) -> c.getMetaData().getDatabaseProductName());
      return "Varve".equals(product) ? Optional.of(new VarveDialect()) : Optional.empty();
    }
  }
}
