package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Role;
import dev.varve.sql.session.Database;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Connections to a [Database] that the application has opened and will close.
///
/// @threads safe
public final class VarveDataSource implements DataSource {
  private final Database database;

  /// Null for connections of pgJDBC.
  private final @Nullable Product product;

  private volatile @Nullable PrintWriter logWriter;
  private volatile int loginTimeout;

  /// Creates a source whose connections are sessions of the database.
  public VarveDataSource(Database database) {
    this(database, Product.VARVE);
  }

  private VarveDataSource(Database database, @Nullable Product product) {
    this.database = database;
    this.product = product;
  }

  /// Creates a source whose connections report PostgreSQL as their product, as those of a
  /// `jdbc:varve:postgresql:` URL do.
  public static VarveDataSource asPostgreSql(Database database) {
    return new VarveDataSource(database, Product.POSTGRESQL);
  }

  /// Creates a source whose connections are those of pgJDBC, as for a `jdbc:varve:pg:` URL.
  public static VarveDataSource throughPgJdbc(Database database) {
    return new VarveDataSource(database, null);
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (product == null) {
      return getConnection(Role.DEFAULT, "");
    }
    return Errors.call(() -> new JdbcConnection(database, product.prefix, product, () -> {}));
  }

  /// The password is ignored. So is the user, unless the source is [#throughPgJdbc] and a role has
  /// that name.
  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    if (product != null) {
      return getConnection();
    }
    Properties login = new Properties();
    login.setProperty("user", requireNonNullElse(user, Role.DEFAULT));
    try (DatabaseUrl url = new DatabaseUrl(database)) {
      return OpenDatabases.connect(url.throughPgJdbc(), login);
    }
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return logWriter;
  }

  @Override
  public void setLogWriter(@Nullable PrintWriter writer) {
    logWriter = writer;
  }

  @Override
  public int getLoginTimeout() {
    return loginTimeout;
  }

  @Override
  public void setLoginTimeout(int seconds) {
    loginTimeout = seconds;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw Errors.unsupported("java.util.logging");
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    if (!isWrapperFor(type)) {
      throw Errors.invalid("not a wrapper for " + type.getName());
    }
    return type.cast(type.isInstance(this) ? this : database);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this) || type.isInstance(database);
  }
}
