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
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/// Connections for a transaction manager, to a [Database] or to the one at a `jdbc:varve:` URL.
///
/// @threads safe
public final class VarveXADataSource implements XADataSource {
  private final @Nullable Database database;
  private volatile String url = "";
  private volatile @Nullable PrintWriter logWriter;
  private volatile int loginTimeout;

  /// Creates a source that needs [#setUrl].
  public VarveXADataSource() {
    database = null;
  }

  /// Creates a source for a database that the application will close.
  public VarveXADataSource(Database database) {
    this.database = database;
  }

  /// Returns the URL, or an empty string.
  public String getUrl() {
    return url;
  }

  /// Sets the URL for later connections.
  public void setUrl(String url) {
    this.url = url;
  }

  @Override
  public XAConnection getXAConnection() throws SQLException {
    return getXAConnection(Role.DEFAULT, "");
  }

  /// Connects as a role. The password is ignored.
  @Override
  public XAConnection getXAConnection(String user, String password) throws SQLException {
    Properties login = new Properties();
    login.setProperty("user", requireNonNullElse(user, Role.DEFAULT));
    Connection connection =
        url.isEmpty() && database != null
            ? new VarveDataSource(database).getConnection(user, password)
            : new VarveDriver().connect(url, login);
    if (connection == null) {
      throw Errors.invalid("the data source needs a URL that starts with " + VarveDriver.PREFIX);
    }
    return connection instanceof JdbcConnection direct
        ? new JdbcXaConnection(direct)
        : PgJdbc.withXa(connection);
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
}
