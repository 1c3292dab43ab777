package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.ConnectionEvent;
import javax.sql.ConnectionEventListener;
import javax.sql.StatementEventListener;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/// A connection that a pool lends out through one handle at a time.
///
/// @threads safe
final class JdbcXaConnection implements XAConnection {
  private final JdbcConnection connection;
  private final JdbcXaResource resource;
  private final List<ConnectionEventListener> listeners = new CopyOnWriteArrayList<>();
  private volatile @Nullable Handle lent;

  JdbcXaConnection(JdbcConnection connection) {
    this.connection = connection;
    resource = new JdbcXaResource(connection);
  }

  private final class Handle implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (method.getName()) {
        case "equals" -> proxy == requireNonNull(arguments)[0];
        case "hashCode" -> hashCode();
        case "toString" -> connection.url;
        case "isClosed" -> lent != this || connection.isClosed();
        case "isValid" ->
            lent == this && connection.isValid((Integer) requireNonNull(arguments)[0]);
        case "close" -> {
          if (lent == this) {
            takeBack();
            listeners.forEach(
                each -> each.connectionClosed(new ConnectionEvent(JdbcXaConnection.this)));
          }
          yield null;
        }
        default -> forward(method, arguments);
      };
    }

    private @Nullable Object forward(Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (lent != this) {
        throw Errors.of(SqlState.CONNECTION_DOES_NOT_EXIST, "the connection is closed");
      }
      String name = method.getName();
      boolean ends =
          arguments == null
              ? name.equals("commit") || name.equals("rollback")
              : name.equals("setAutoCommit") && (Boolean) arguments[0];
      if (ends && resource.hasBranch()) {
        throw Errors.of(
            SqlState.ACTIVE_SQL_TRANSACTION, name + " is not allowed in an XA transaction");
      }
      try {
        return method.invoke(connection, arguments);
      } catch (InvocationTargetException e) {
        if (connection.isClosed() && e.getCause() instanceof SQLException fatal) {
          listeners.forEach(
              each ->
                  each.connectionErrorOccurred(new ConnectionEvent(JdbcXaConnection.this, fatal)));
        }
        throw requireNonNull(e.getCause());
      }
    }
  }

  /// A branch outlasts the handle, and a local transaction does not.
  private void takeBack() throws SQLException {
    lent = null;
    if (!resource.hasBranch() && !connection.isClosed()) {
      Errors.run(connection.session::rollback);
      connection.setAutoCommit(true);
    }
  }

  @Override
  public synchronized Connection getConnection() throws SQLException {
    connection.open();
    takeBack();
    Handle handle = new Handle();
    lent = handle;
    Connection proxy =
        (Connection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, handle);
    connection.handle = proxy;
    return proxy;
  }

  @Override
  public XAResource getXAResource() {
    return resource;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }

  @Override
  public void addConnectionEventListener(ConnectionEventListener listener) {
    listeners.add(listener);
  }

  @Override
  public void removeConnectionEventListener(ConnectionEventListener listener) {
    listeners.remove(listener);
  }

  /// The session caches statements itself, so there are no events for a pool of them.
  @Override
  public void addStatementEventListener(StatementEventListener listener) {}

  @Override
  public void removeStatementEventListener(StatementEventListener listener) {}
}
