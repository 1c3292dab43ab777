package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.FixedResult;
import dev.varve.sql.session.ScrollableResult;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Executes SQL text and holds its results. The text may contain several statements, which in
/// auto-commit mode commit together.
class JdbcStatement extends StatementSettings {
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
  private boolean closed;

  JdbcStatement(JdbcConnection connection, boolean scrolls) {
    super(scrolls);
    this.connection = connection;
    session = connection.session;
  }

  @Override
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
    while (!pending.isEmpty()) {
      Errors.run(pending.remove()::close);
    }
    advance();
  }

  /// Makes the next result current, and returns whether it has rows.
  final boolean advance() throws SQLException {
    JdbcResultSet previous = resultSet;
    SqlResult next = pending.poll();
    resultSet = null;
    updateCount = next == null || next.returnsRows() ? -1 : next.updateCount();
    if (previous != null) {
      previous.close();
    }
    if (next != null && next.returnsRows()) {
      resultSet = new JdbcResultSet(this, scrolls ? buffered(next) : next, scrolls ? 0 : maxRows);
    }
    return resultSet != null;
  }

  private SqlResult buffered(SqlResult rows) throws SQLException {
    long limit = maxRows == 0 ? Long.MAX_VALUE : maxRows;
    SqlResult buffer =
        connection.call(
            () -> ScrollableResult.copy(session, connection.database.store(), rows, limit));
    connection.buffers.add(buffer);
    return buffer;
  }

  /// Skips to the first result that has rows.
  final ResultSet firstResultSet() throws SQLException {
    while (!advance()) {
      if (pending.isEmpty()) {
        throw noRows();
      }
    }
    return requireNonNull(resultSet);
  }

  /// Removes the next result, and returns a result set that is positioned on its first row.
  final ResultSet takeFirstRow() throws SQLException {
    try (SqlResult result = pending.remove()) {
      Object[] row = Errors.call(() -> Optional.ofNullable(result.next())).orElse(null);
      if (row == null) {
        throw Errors.of(SqlState.NO_DATA, "the call returned no values for its output parameters");
      }
      ResultSet values =
          new JdbcResultSet(this, SqlResult.of(result.columns(), List.<Object[]>of(row)), 0);
      values.next();
      return values;
    }
  }

  final void closed(JdbcResultSet result) throws SQLException {
    if (closeOnCompletion && result == resultSet && pending.isEmpty()) {
      close();
    }
  }

  /// Returns the list that collects written rows, if keys were requested.
  final @Nullable List<Object[]> collect(Command command, @Nullable GeneratedKeys keys) {
    if (keys == null || command.returnsRows() || !(command.statement() instanceof Dml dml)) {
      return null;
    }
    Table table = session.schema().table(dml.target().name());
    generated = new GeneratedKeys.Collector(table, keys.columns(table));
    return generated.written();
  }

  final void run(Command command, Object[] values, @Nullable GeneratedKeys keys)
      throws SQLException {
    try {

      pending.add(
          keepReturned(
              command,
              keys,
              session.execute(command, values, cancellation, collect(command, keys))));

    } catch (RuntimeException e) {
      discard();
      throw connection.failed(e);
    } finally {
      collectWarnings();
    }
  }

  /// Adds the rows of `RETURNING` to the keys, if those were requested.
  private SqlResult keepReturned(Command command, @Nullable GeneratedKeys keys, SqlResult result) {
    if (keys == null || !GeneratedKeys.areReturnedBy(command)) {
      return result;
    }
    try (result) {
      List<Object[]> rows = new ArrayList<>();
      for (Object[] row = result.next(); row != null; row = result.next()) {
        rows.add(row.clone());
      }
      if (generated == null || !generated.header().equals(result.columns())) {
        generated = new GeneratedKeys.Collector(result.columns());
      }
      generated.written().addAll(rows);
      return new FixedResult(result.columns(), rows.iterator(), result.updateCount());
    }
  }

  private void collectWarnings() {
    warnings = Errors.append(warnings, session.takeNotices());
  }

  /// Runs statements as one request. Each takes as many of the values as it has parameters.
  final void run(List<Command> commands, Object[] values, @Nullable GeneratedKeys keys)
      throws SQLException {
    if (commands.size() == 1) {
      run(commands.getFirst(), values, keys);
      return;
    }
    try {
      int from = 0;
      for (Command command : commands) {
        Errors.run(session::beginImplicit);
        run(command, Arrays.copyOfRange(values, from, from + command.parameterCount()), keys);
        from += command.parameterCount();
      }
      Errors.run(() -> session.endImplicit(true));
    } catch (SQLException e) {
      discard();
      throw e;
    } finally {
      session.endImplicit(false);
    }
  }

  private static SQLException noRows() {
    return Errors.of(
        SqlState.NO_DATA, "the statement returns no rows; use executeUpdate or execute");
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
      SQLException cause = connection.failed(e);
      long[] done = counts.build().toArray();
      boolean kept =
          session.inTransaction() && !session.isAborted() && !cause.getSQLState().startsWith("40");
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

  private String translate(String text) throws SQLException {
    requireText();
    return escapes ? connection.nativeSQL(text) : text;
  }

  private void runText(String text, @Nullable GeneratedKeys keys, UnaryOperator<Command> check)
      throws SQLException {
    String sql = translate(text);
    start();
    if (Splitter.isSingle(sql) || connection.call(() -> checkAll(sql, check)) == 1) {
      Command command = connection.call(() -> session.prepare(sql));
      run(Errors.call(() -> check.apply(command)), NO_VALUES, keys);
      return;
    }
    try {
      for (Splitter script = new Splitter(sql); script.hasNext(); ) {
        Errors.run(session::beginImplicit);
        run(connection.call(() -> session.prepare(script.next())), NO_VALUES, keys);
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

  final ResultSet query(List<Command> commands, Object[] values) throws SQLException {
    start();
    if (commands.isEmpty() || !commands.getLast().returnsRows()) {
      throw noRows();
    }
    for (int i = 0; i < commands.size() - 1; i++) {
      if (commands.get(i).returnsRows()) {
        throw Errors.of(SqlState.SYNTAX_ERROR, "several statements return rows; use execute");
      }
    }
    run(commands, values, null);
    return firstResultSet();
  }

  private long batchEntry(String sql) {
    if (Splitter.isSingle(sql)) {
      return batchEntry(session.prepare(sql), NO_VALUES, null);
    }
    long count = 0;
    for (Splitter script = new Splitter(sql); script.hasNext(); ) {
      count += batchEntry(session.prepare(script.next()), NO_VALUES, null);
    }
    return count;
  }

  final long batchEntry(Command command, Object[] values, @Nullable GeneratedKeys keys) {
    try (SqlResult result =
        keepReturned(
            command, keys, session.execute(requireUpdate(command), values, cancellation, null))) {
      return result.updateCount();
    } finally {
      collectWarnings();
    }
  }

  @Override
  public ResultSet executeQuery(String sql) throws SQLException {
    requireText();
    return query(
        escapes ? connection.parse(sql) : List.of(connection.call(() -> session.prepare(sql))),
        NO_VALUES);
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
    batch.add(translate(sql));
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
    return connection.handle;
  }

  @Override
  public @Nullable SQLWarning getWarnings() {
    return warnings;
  }

  @Override
  public void clearWarnings() {
    warnings = null;
  }
}
