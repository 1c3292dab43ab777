package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.syntax.Statement.Dml;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Executes SQL text and holds its results. The text may contain several statements, which in
/// auto-commit mode commit together.
class JdbcStatement extends Unwrappable implements Statement {
  private static final Object[] NO_VALUES = {};

  final JdbcConnection connection;
  final Session session;

  private final List<String> batch = new ArrayList<>();
  private final Deque<SqlResult> pending = new ArrayDeque<>(1);
  private volatile Cancellation cancellation = new Cancellation(0);
  private @Nullable JdbcResultSet resultSet;
  private GeneratedKeys.@Nullable Collector generated;
  private @Nullable SQLWarning warnings;
  private long updateCount = -1;
  private long maxRows;
  private int timeoutSeconds;
  private int fetchSize;
  private boolean poolable;
  private boolean closeOnCompletion;
  private boolean closed;

  JdbcStatement(JdbcConnection connection) {
    this.connection = connection;
    session = connection.session;
  }

  final void requireOpen() throws SQLException {
    connection.open();
    if (closed) {
      throw Errors.of(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the statement is closed");
    }
  }

  /// Discards the last execution's results and starts a new one.
  final Cancellation start() throws SQLException {
    requireOpen();
    discard();
    warnings = null;
    cancellation = new Cancellation(timeoutSeconds * 1000L);
    return cancellation;
  }

  private void discard() throws SQLException {
    generated = null;
    do {
      advance();
    } while (resultSet != null || updateCount >= 0);
  }

  /// Makes the next result current, and returns whether it has rows.
  final boolean advance() throws SQLException {
    JdbcResultSet previous = resultSet;
    SqlResult next = pending.poll();
    resultSet = next == null || !next.returnsRows() ? null : new JdbcResultSet(this, next, maxRows);
    updateCount = next == null || resultSet != null ? -1 : next.updateCount();
    if (previous != null) {
      previous.close();
    }
    return resultSet != null;
  }

  final void closed(JdbcResultSet result) throws SQLException {
    if (closeOnCompletion && result == resultSet && pending.isEmpty()) {
      close();
    }
  }

  /// Returns the list that collects written rows, if keys were requested.
  final @Nullable List<Object[]> collect(Command command, @Nullable GeneratedKeys keys) {
    if (keys == null || !(command.statement() instanceof Dml dml)) {
      return null;
    }
    Table table = session.schema().table(dml.target().name());
    generated = new GeneratedKeys.Collector(table, keys.columns(table), new ArrayList<>());
    return generated.written();
  }

  final void run(Command command, Object[] values, @Nullable GeneratedKeys keys)
      throws SQLException {
    try {
      pending.add(session.execute(command, values, cancellation, collect(command, keys)));
    } catch (RuntimeException e) {
      discard();
      throw Errors.of(e);
    } finally {
      collectWarnings();
    }
  }

  private void collectWarnings() {
    warnings = Errors.append(warnings, session.takeNotices());
  }

  static void requireRows(Command command) throws SQLException {
    if (!command.returnsRows()) {
      throw Errors.of(
          SqlState.NO_DATA, "the statement returns no rows; use executeUpdate or execute");
    }
  }

  static Command requireUpdate(Command command) {
    if (command.returnsRows() && !(command.statement() instanceof Dml)) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "the statement returns rows; use executeQuery or execute");
    }
    return command;
  }

  /// Returns the number of rows that the execution changed, and drops any `RETURNING` rows.
  final long finishUpdate() {
    updateCount = 0;
    while (!pending.isEmpty()) {
      try (SqlResult result = pending.remove()) {
        updateCount += result.updateCount();
      }
    }
    return updateCount;
  }

  final long[] runBatch(Consumer<LongConsumer> body) throws SQLException {
    LongStream.Builder counts = LongStream.builder();
    try {
      body.accept(counts);
      return counts.build().toArray();
    } catch (RuntimeException e) {
      generated = null;
      SQLException cause = Errors.of(e);
      long[] done = counts.build().toArray();
      boolean kept = session.inTransaction() && !cause.getSQLState().startsWith("40");
      String message =
          "the batch "
              + (kept ? "stopped" : "was rolled back")
              + " after "
              + done.length
              + " entries: "
              + cause.getMessage();
      SQLException failure =
          new BatchUpdateException(
              message, cause.getSQLState(), 0, kept ? done : new long[0], cause);
      failure.setNextException(cause);
      throw failure;
    } finally {
      clearBatch();
    }
  }

  static int narrow(long count) {
    return (int) Math.min(count, Integer.MAX_VALUE);
  }

  /// Checks that the statement accepts SQL text.
  void requireText() throws SQLException {
    requireOpen();
  }

  private void runText(String sql, @Nullable GeneratedKeys keys, UnaryOperator<Command> check)
      throws SQLException {
    requireText();
    start();
    if (Splitter.isSingle(sql) || Errors.call(() -> checkAll(sql, check)) == 1) {
      run(Errors.call(() -> check.apply(session.prepare(sql))), NO_VALUES, keys);
      return;
    }
    try {
      for (Splitter script = new Splitter(sql); script.hasNext(); ) {
        Errors.run(session::beginImplicit);
        run(Errors.call(() -> session.prepare(script.next())), NO_VALUES, keys);
      }
      Errors.run(() -> session.endImplicit(true));
    } catch (SQLException e) {
      discard();
      throw e;
    } finally {
      session.endImplicit(false);
    }
  }

  /// Finds syntax errors before any statement runs, and returns the number of statements. Their
  /// trees are not kept, since a script may be long.
  private int checkAll(String sql, UnaryOperator<Command> check) {
    int count = 0;
    for (Splitter script = new Splitter(sql); script.hasNext(); count++) {
      String statement = script.next();
      if (count > 0 || script.hasNext()) {
        var _ = check.apply(session.prepare(statement));
      }
    }
    return count;
  }

  private boolean any(String sql, @Nullable GeneratedKeys keys) throws SQLException {
    runText(sql, keys, command -> command);
    return advance();
  }

  private long update(String sql, @Nullable GeneratedKeys keys) throws SQLException {
    runText(sql, keys, JdbcStatement::requireUpdate);
    return finishUpdate();
  }

  final ResultSet query(Command command, Object[] values) throws SQLException {
    start();
    requireRows(command);
    run(command, values, null);
    advance();
    return requireNonNull(resultSet);
  }

  private long batchEntry(String sql) {
    try (SqlResult result =
        session.execute(requireUpdate(session.prepare(sql)), NO_VALUES, cancellation, null)) {
      return result.updateCount();
    } finally {
      collectWarnings();
    }
  }

  @Override
  public ResultSet executeQuery(String sql) throws SQLException {
    requireText();
    return query(Errors.call(() -> session.prepare(sql)), NO_VALUES);
  }

  @Override
  public boolean execute(String sql) throws SQLException {
    return any(sql, null);
  }

  @Override
  public boolean execute(String sql, int autoGeneratedKeys) throws SQLException {
    return any(sql, GeneratedKeys.of(autoGeneratedKeys));
  }

  @Override
  public boolean execute(String sql, int[] columnIndexes) throws SQLException {
    return any(sql, GeneratedKeys.of(columnIndexes));
  }

  @Override
  public boolean execute(String sql, String[] columnNames) throws SQLException {
    return any(sql, GeneratedKeys.of(columnNames));
  }

  @Override
  public long executeLargeUpdate(String sql) throws SQLException {
    return update(sql, null);
  }

  @Override
  public long executeLargeUpdate(String sql, int autoGeneratedKeys) throws SQLException {
    return update(sql, GeneratedKeys.of(autoGeneratedKeys));
  }

  @Override
  public long executeLargeUpdate(String sql, int[] columnIndexes) throws SQLException {
    return update(sql, GeneratedKeys.of(columnIndexes));
  }

  @Override
  public long executeLargeUpdate(String sql, String[] columnNames) throws SQLException {
    return update(sql, GeneratedKeys.of(columnNames));
  }

  @Override
  public int executeUpdate(String sql) throws SQLException {
    return narrow(executeLargeUpdate(sql));
  }

  @Override
  public int executeUpdate(String sql, int autoGeneratedKeys) throws SQLException {
    return narrow(executeLargeUpdate(sql, autoGeneratedKeys));
  }

  @Override
  public int executeUpdate(String sql, int[] columnIndexes) throws SQLException {
    return narrow(executeLargeUpdate(sql, columnIndexes));
  }

  @Override
  public int executeUpdate(String sql, String[] columnNames) throws SQLException {
    return narrow(executeLargeUpdate(sql, columnNames));
  }

  @Override
  public void addBatch(String sql) throws SQLException {
    requireText();
    batch.add(sql);
  }

  @Override
  public void clearBatch() {
    batch.clear();
  }

  @Override
  public int[] executeBatch() throws SQLException {
    long[] counts = executeLargeBatch();
    int[] narrowed = new int[counts.length];
    Arrays.setAll(narrowed, i -> narrow(counts[i]));
    return narrowed;
  }

  @Override
  public long[] executeLargeBatch() throws SQLException {
    start();
    return runBatch(
        counts -> session.atomically(() -> batch.forEach(sql -> counts.accept(batchEntry(sql)))));
  }

  @Override
  public @Nullable ResultSet getResultSet() throws SQLException {
    requireOpen();
    return resultSet;
  }

  @Override
  public int getUpdateCount() throws SQLException {
    return narrow(getLargeUpdateCount());
  }

  @Override
  public long getLargeUpdateCount() throws SQLException {
    requireOpen();
    return updateCount;
  }

  @Override
  public boolean getMoreResults() throws SQLException {
    requireOpen();
    return advance();
  }

  @Override
  public boolean getMoreResults(int current) throws SQLException {
    if (current == KEEP_CURRENT_RESULT) {
      throw Errors.unsupported("several open results of one statement");
    }
    return getMoreResults();
  }

  @Override
  public ResultSet getGeneratedKeys() throws SQLException {
    requireOpen();
    return new JdbcResultSet(
        this, generated == null ? SqlResult.of(List.of(), List.of()) : generated.result(), 0);
  }

  @Override
  public void cancel() {
    cancellation.cancel();
  }

  @Override
  public void close() throws SQLException {
    closed = true;
    discard();
  }

  @Override
  public boolean isClosed() {
    return closed || connection.isClosed();
  }

  @Override
  public Connection getConnection() {
    return connection;
  }

  @Override
  public int getMaxRows() {
    return narrow(maxRows);
  }

  @Override
  public long getLargeMaxRows() {
    return maxRows;
  }

  @Override
  public void setMaxRows(int max) throws SQLException {
    setLargeMaxRows(max);
  }

  @Override
  public void setLargeMaxRows(long max) throws SQLException {
    Errors.requireNotNegative("the row limit", max);
    maxRows = max;
  }

  @Override
  public int getQueryTimeout() {
    return timeoutSeconds;
  }

  @Override
  public void setQueryTimeout(int seconds) throws SQLException {
    Errors.requireNotNegative("the timeout", seconds);
    timeoutSeconds = seconds;
  }

  @Override
  public int getFetchSize() {
    return fetchSize;
  }

  @Override
  public void setFetchSize(int rows) throws SQLException {
    Errors.requireNotNegative("the fetch size", rows);
    fetchSize = rows;
  }

  @Override
  public int getFetchDirection() {
    return ResultSet.FETCH_FORWARD;
  }

  @Override
  public void setFetchDirection(int direction) throws SQLException {
    if (direction == ResultSet.FETCH_REVERSE) {
      throw Errors.unsupported("fetching in reverse");
    } else if (direction != ResultSet.FETCH_FORWARD && direction != ResultSet.FETCH_UNKNOWN) {
      throw Errors.invalid("unknown fetch direction " + direction);
    }
  }

  @Override
  public int getMaxFieldSize() {
    return 0;
  }

  @Override
  public void setMaxFieldSize(int max) throws SQLException {
    Errors.requireNotNegative("the field size", max);
    if (max != 0) {
      throw Errors.unsupported("truncating values");
    }
  }

  /// Escapes are never processed: the parser reports them as syntax errors.
  @Override
  public void setEscapeProcessing(boolean enable) throws SQLException {
    requireOpen();
  }

  @Override
  public void setCursorName(String name) throws SQLException {
    throw Errors.unsupported("named cursors");
  }

  @Override
  public @Nullable SQLWarning getWarnings() {
    return warnings;
  }

  @Override
  public void clearWarnings() {
    warnings = null;
  }

  @Override
  public int getResultSetConcurrency() {
    return ResultSet.CONCUR_READ_ONLY;
  }

  @Override
  public int getResultSetType() {
    return ResultSet.TYPE_FORWARD_ONLY;
  }

  @Override
  public int getResultSetHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public void setPoolable(boolean value) {
    poolable = value;
  }

  @Override
  public boolean isPoolable() {
    return poolable;
  }

  @Override
  public void closeOnCompletion() {
    closeOnCompletion = true;
  }

  @Override
  public boolean isCloseOnCompletion() {
    return closeOnCompletion;
  }
}
