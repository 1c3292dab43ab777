package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Role;
import dev.varve.sql.session.Database;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.function.Function;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Connections to a [Database] that the application has opened and will close.
///
/// @threads safe
public final class VarveDataSource implements DataSource {
  private final Database database;

  private final Function<DatabaseUrl, String> address;

  private volatile @Nullable PrintWriter logWriter;
  private volatile int loginTimeout;

  /// Creates a source whose connections are sessions of the database.
  public VarveDataSource(Database database) {
    this(database, url -> url.url() + "?product=varve");
  }

  private VarveDataSource(Database database, Function<DatabaseUrl, String> address) {
    this.database = database;
    this.address = address;
  }

  /// Like [#throughPgJdbc], but a new database does not become strict.
  public static VarveDataSource asPostgreSql(Database database) {
    return new VarveDataSource(database, DatabaseUrl::asPostgreSql);
  }

  /// Creates a source whose connections are those of pgJDBC, as for a `jdbc:varve:pg:` URL.
  public static VarveDataSource throughPgJdbc(Database database) {
    return new VarveDataSource(database, DatabaseUrl::throughPgJdbc);
  }

  @Override
  public Connection getConnection() throws SQLException {
    return getConnection(Role.DEFAULT, "");
  }

  /// Connects as a role. The password is ignored.
  @Override
  public Connection getConnection(String user, String password) throws SQLException {

    Properties login = new Properties();
    login.setProperty("user", requireNonNullElse(user, Role.DEFAULT));
    try (DatabaseUrl url = new DatabaseUrl(database)) {
      return OpenDatabases.connect(address.apply(url), login);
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
