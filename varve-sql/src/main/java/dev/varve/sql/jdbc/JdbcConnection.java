package dev.varve.sql.jdbc;

import dev.varve.kv.Isolation;
import dev.varve.kv.Snapshot;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.syntax.Escapes;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Struct;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A connection: one session. It unwraps to its [Session], [Database] and [Store].
final class JdbcConnection extends Unwrappable implements Connection {
  final Database database;
  final Session session;

  final String url;

  /// The open scrollable results. The session does not know of their memory and files.
  final Set<SqlResult> buffers = ConcurrentHashMap.newKeySet();

  /// What the application holds: this, or the handle of an XA connection.
  volatile Connection handle = this;

  private final Runnable onClose;
  private final AtomicBoolean released = new AtomicBoolean();
  private final Properties clientInfo = new Properties();
  private int savepoints;

  private record JdbcSavepoint(int id, @Nullable String name, String key) implements Savepoint {

    @Override
    public int getSavepointId() throws SQLException {
      if (name != null) {
        throw Errors.invalid("a named savepoint has no id");
      }
      return id;
    }

    @Override
    public String getSavepointName() throws SQLException {
      if (name == null) {
        throw Errors.invalid("the savepoint has no name");
      }
      return name;
    }
  }

  JdbcConnection(Database database, String url, String user, String name, Runnable onClose) {
    this.database = database;
    this.url = url;
    this.onClose = onClose;
    Settings settings = new Settings();
    session = database.session(settings, name, database.logIn(user, name), new Activity(settings));
  }

  /// Converts a statement's failure, which aborts the transaction if the connection asks for that.
  SQLException failed(Throwable failure) {
    session.noteError();
    return Errors.of(failure);
  }

  /// Runs an action whose failure counts as a statement's.
  <T> T call(Supplier<T> action) throws SQLException {
    try {
      return action.get();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw failed(e);
    }
  }

  /// Like pgJDBC's, a commit of an aborted transaction is a rollback.
  private void rollBackIfAborted() {
    if (session.isAborted()) {
      session.rollback();
    }
  }

  @Override
  List<Object> wrapped() {
    return List.of(this, session, database, database.store());
  }

  Session open() throws SQLException {
    if (isClosed()) {
      throw Errors.of(SqlState.CONNECTION_DOES_NOT_EXIST, "the connection is closed");
    }
    return session;
  }

  private Session transactional() throws SQLException {
    if (open().autoCommit() && !session.inTransaction()) {
      throw Errors.of(
          SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in auto-commit mode");
    }
    return session;
  }

  /// Returns whether a result of this type scrolls. None shows later changes.
  private static boolean scrolls(int type, int concurrency) throws SQLException {
    if (concurrency != ResultSet.CONCUR_READ_ONLY) {
      throw Errors.unsupported("updatable result sets");
    }
    return switch (type) {
      case ResultSet.TYPE_FORWARD_ONLY -> false;
      case ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.TYPE_SCROLL_SENSITIVE -> true;
      default -> throw Errors.invalid("unknown result set type " + type);
    };
  }

  /// Parses the statements of a text with escapes.
  List<Command> parse(String text) throws SQLException {
    String sql = nativeSQL(text);
    if (Splitter.isSingle(sql)) {
      return List.of(call(() -> session.prepare(sql)));
    }
    List<Command> commands = new ArrayList<>(1);
    for (Splitter script = new Splitter(sql); script.hasNext(); ) {
      String next = script.next();
      // A single statement keeps its comments, so that an error's position refers to the text.
      String statement = commands.isEmpty() && !script.hasNext() ? sql : next;
      commands.add(call(() -> session.prepare(statement)));
    }
    return List.copyOf(commands);
  }

  JdbcPreparedStatement prepare(String sql, @Nullable GeneratedKeys keys, boolean scrolls)
      throws SQLException {
    return new JdbcPreparedStatement(this, parse(sql), keys, scrolls);
  }

  /// Runs a query of the driver itself.
  List<List<@Nullable Object>> query(String sql, @Nullable Object... parameters)
      throws SQLException {
    open();

    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList();
    } catch (RuntimeException e) {
      throw Errors.of(e);
    }
  }

  private static String key(Savepoint savepoint) throws SQLException {
    if (savepoint instanceof JdbcSavepoint own) {
      return own.key();
    }
    throw Errors.of(SqlState.INVALID_SAVEPOINT_SPECIFICATION, "not a savepoint of this connection");
  }

  @Override
  public Statement createStatement() throws SQLException {
    open();
    return new JdbcStatement(this, false);
  }

  @Override
  public Statement createStatement(int type, int concurrency) throws SQLException {
    open();
    return new JdbcStatement(this, scrolls(type, concurrency));
  }

  @Override
  public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
    setHoldability(holdability);
    return createStatement(type, concurrency);
  }

  @Override
  public PreparedStatement prepareStatement(String sql) throws SQLException {
    return prepare(sql, null, false);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int keys) throws SQLException {
    return prepare(sql, GeneratedKeys.of(keys), false);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int[] keys) throws SQLException {
    return prepare(sql, GeneratedKeys.of(keys), false);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, String[] keys) throws SQLException {
    return prepare(sql, GeneratedKeys.of(keys), false);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int type, int concurrency)
      throws SQLException {
    return prepare(sql, null, scrolls(type, concurrency));
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    setHoldability(holdability);
    return prepareStatement(sql, type, concurrency);
  }

  @Override
  public String nativeSQL(String sql) throws SQLException {
    return Errors.call(() -> Escapes.translate(sql));
  }

  @Override
  public void setAutoCommit(boolean value) throws SQLException {
    open();
    if (value != session.autoCommit()) {
      Errors.run(this::rollBackIfAborted);
    }
    Errors.run(() -> session.autoCommit(value));
  }

  @Override
  public boolean getAutoCommit() throws SQLException {
    return open().autoCommit();
  }

  @Override
  public void commit() throws SQLException {
    Session open = transactional();
    Errors.run(this::rollBackIfAborted);
    Errors.run(open::commit);
  }

  @Override
  public void rollback() throws SQLException {
    Errors.run(transactional()::rollback);
  }

  @Override
  public void rollback(Savepoint savepoint) throws SQLException {
    open();
    String key = key(savepoint);
    Errors.run(() -> session.rollbackTo(key));
  }

  @Override
  public Savepoint setSavepoint() throws SQLException {
    return setSavepoint(null);
  }

  @Override
  public Savepoint setSavepoint(@Nullable String name) throws SQLException {
    String key = name != null ? name : "unnamed " + ++savepoints;
    Errors.run(() -> session.savepoint(key));
    return new JdbcSavepoint(savepoints, name, key);
  }

  @Override
  public void releaseSavepoint(Savepoint savepoint) throws SQLException {
    open();
    String key = key(savepoint);
    Errors.run(() -> session.release(key));
  }

  @Override
  public void close() throws SQLException {
    if (released.compareAndSet(false, true)) {
      try {
        session.cancel();
        Errors.run(() -> buffers.forEach(SqlResult::close));
      } finally {
        try {
          Errors.run(session::close);
        } finally {
          Errors.run(onClose);
        }
      }
    }
  }

  @Override
  public void abort(Executor executor) throws SQLException {
    close();
  }

  @Override
  public boolean isClosed() {
    return session.isClosed();
  }

  @Override
  public boolean isValid(int timeout) throws SQLException {
    Errors.requireNotNegative("the timeout", timeout);
    try (Snapshot _ = database.store().snapshot()) {
      return !isClosed();
    } catch (VarveException _) {
      return false;
    }
  }

  @Override
  public DatabaseMetaData getMetaData() throws SQLException {
    open();
    return new JdbcDatabaseMetaData(this);
  }

  @Override
  public void setReadOnly(boolean value) throws SQLException {
    open();
    Errors.run(() -> session.modes(null, value));
  }

  @Override
  public boolean isReadOnly() throws SQLException {
    return open().readOnly();
  }

  @Override
  public void setTransactionIsolation(int level) throws SQLException {
    open();
    Isolation isolation =
        switch (level) {
          case TRANSACTION_READ_UNCOMMITTED, TRANSACTION_READ_COMMITTED -> Isolation.READ_COMMITTED;
          case TRANSACTION_REPEATABLE_READ -> Isolation.SNAPSHOT;
          case TRANSACTION_SERIALIZABLE -> Isolation.SERIALIZABLE;
          default -> throw Errors.invalid("unknown isolation level " + level);
        };
    Errors.run(() -> session.modes(isolation, null));
  }

  @Override
  public int getTransactionIsolation() throws SQLException {
    return switch (open().isolation()) {
      case READ_UNCOMMITTED, READ_COMMITTED -> TRANSACTION_READ_COMMITTED;
      case REPEATABLE_READ, SNAPSHOT -> TRANSACTION_REPEATABLE_READ;
      case SERIALIZABLE -> TRANSACTION_SERIALIZABLE;
    };
  }

  /// JDBC requires a driver without catalogs to ignore this call.
  @Override
  public void setCatalog(String catalog) throws SQLException {
    open();
  }

  @Override
  public String getCatalog() {
    return session.isClosed() ? Parser.DATABASE : session.schema().database().name();
  }

  @Override
  public void setSchema(@Nullable String schema) throws SQLException {
    Session open = open();

    Errors.call(() ->
            open.execute(
                "SET search_path TO " + (schema == null ? "DEFAULT" : Names.quote(schema))))
        .close();
  }

  @Override
  public @Nullable String getSchema() throws SQLException {
    return open().schema().currentSchema();
  }

  @Override
  public @Nullable SQLWarning getWarnings() {
    return null;
  }

  @Override
  public void clearWarnings() {}

  @Override
  public Map<String, Class<?>> getTypeMap() {
    return new HashMap<>();
  }

  @Override
  public void setHoldability(int holdability) throws SQLException {
    if (holdability != getHoldability()) {
      throw Errors.unsupported("closing result sets at commit");
    }
  }

  @Override
  public int getHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public void setClientInfo(String name, @Nullable String value) {
    clientInfo.compute(name, (_, _) -> value);
  }

  @Override
  public void setClientInfo(Properties properties) {
    clientInfo.clear();
    clientInfo.putAll(properties);
  }

  @Override
  public @Nullable String getClientInfo(String name) {
    return clientInfo.getProperty(name);
  }

  @Override
  public Properties getClientInfo() {
    return (Properties) clientInfo.clone();
  }

  /// There is no network, so no timeout can expire.
  @Override
  public void setNetworkTimeout(Executor executor, int millis) throws SQLException {
    Errors.requireNotNegative("the timeout", millis);
  }

  @Override
  public int getNetworkTimeout() {
    return 0;
  }

  @Override
  public CallableStatement prepareCall(String sql) throws SQLException {
    return JdbcCall.prepare(this, sql, false);
  }

  @Override
  public CallableStatement prepareCall(String sql, int resultSetType, int resultSetConcurrency)
      throws SQLException {
    return JdbcCall.prepare(this, sql, scrolls(resultSetType, resultSetConcurrency));
  }

  @Override
  public CallableStatement prepareCall(
      String sql, int resultSetType, int resultSetConcurrency, int resultSetHoldability)
      throws SQLException {
    setHoldability(resultSetHoldability);
    return prepareCall(sql, resultSetType, resultSetConcurrency);
  }

  @Override
  public void setTypeMap(Map<String, Class<?>> map) throws SQLException {
    throw Errors.unsupported("setTypeMap");
  }

  @Override
  public Clob createClob() throws SQLException {
    return createNClob();
  }

  @Override
  public Blob createBlob() throws SQLException {
    open();
    return new BytesBlob(new byte[0]);
  }

  @Override
  public NClob createNClob() throws SQLException {
    open();
    return new TextClob("");
  }

  @Override
  public SQLXML createSQLXML() throws SQLException {
    throw Errors.unsupported("createSQLXML");
  }

  @Override
  public Array createArrayOf(String typeName, Object[] elements) throws SQLException {
    open();
    return JdbcArray.create(this, typeName, elements);
  }

  @Override
  public Struct createStruct(String typeName, Object[] attributes) throws SQLException {
    throw Errors.unsupported("createStruct");
  }

  /// Returns the type that an application names for a value, or null if such a value must stay text
  /// until a statement converts it: the type is unknown, or has domains to check.
  @Nullable SqlType parameterType(String name) throws SQLException {
    Schema schema = open().schema();
    try {
      SqlType type = schema.type(Parser.parseType(name)).base();
      return UserTypes.anyPart(type, part -> part.domain() != null) ? null : type;
    } catch (SqlException _) {
      return null;
    }
  }
}
