package dev.varve.sql.jdbc;

import dev.varve.sql.session.Database;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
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
    Connection connection =
        url.isEmpty() && database != null
            ? new VarveDataSource(database).getConnection()
            : new VarveDriver().connect(url, null);
    if (connection == null) {
      throw Errors.invalid("the data source needs a URL that starts with " + VarveDriver.PREFIX);
    }
    return new JdbcXaConnection((JdbcConnection) connection);
  }

  /// An embedded database has no users, so both arguments are ignored.
  @Override
  public XAConnection getXAConnection(String user, String password) throws SQLException {
    return getXAConnection();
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
