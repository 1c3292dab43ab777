package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.exec.Program;
import dev.varve.sql.session.Command;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parsed statements, usually one, and their parameter values.
final class JdbcPreparedStatement extends JdbcStatement implements PreparedStatement {
  private static final Object UNSET = new Object();

  /// Larger rows of a batch are charged to the store's budget while they wait.
  private static final int SMALL_ROW_BYTES = 1024;

  final List<Command> commands;

  private final @Nullable GeneratedKeys keys;
  private final @Nullable Object[] values;

  /// The types that pgJDBC would declare, which a strict session checks.
  private final SqlType[] declared;

  /// Whether the statement calls a routine, whose rows a batch drops.
  boolean isCall;

  private final List<Object[]> rows = new ArrayList<>();
  private long held;
  private @Nullable Schema describedSchema;
  private List<SqlType> parameterTypes = List.of();

  JdbcPreparedStatement(
      JdbcConnection connection,
      List<Command> commands,
      @Nullable GeneratedKeys keys,
      boolean scrolls) {
    super(connection, scrolls);
    this.commands = commands;
    int count = 0;
    for (Command command : commands) {
      count += command.parameterCount();
    }
    this.keys = keys;
    values = new Object[count];
    declared = new SqlType[count];
    Arrays.fill(values, UNSET);
    setPoolable(true);
  }

  @Override
  void requireText() throws SQLException {
    throw Errors.of(SqlState.WRONG_OBJECT_TYPE, "a prepared statement cannot run other SQL text");
  }

  private void set(int index, @Nullable Object value) throws SQLException {
    set(index, value, value);
  }

  /// @param given the application's object, or null if the statement decides the type
  private void set(int index, @Nullable Object value, @Nullable Object given) throws SQLException {
    requireOpen();
    values[Errors.index("parameter", index, values.length)] = value;
    declared[index - 1] = session.settings().isStrict() ? JdbcTypes.declared(given) : SqlType.NULL;
  }

  private List<SqlType> parameterTypes() throws SQLException {
    Schema schema = connection.open().schema();
    if (schema != describedSchema) {
      List<SqlType> types = new ArrayList<>();
      for (Command command : commands) {
        types.addAll(
            describe(command)
                .map(Program::parameterTypes)
                .orElse(Collections.nCopies(command.parameterCount(), SqlType.NULL)));
      }
      parameterTypes = types;
      describedSchema = schema;
    }
    return parameterTypes;
  }

  /// The meaning of a `java.util.Date`, and the digits of a `Float`, depend on the expected type.
  private @Nullable Object convert(int index, @Nullable Object value, @Nullable Calendar zone)
      throws SQLException {
    if (value instanceof Blob || value instanceof Clob) {
      return lob(index, JdbcValues.in(value, zone, this::admit));
    }
    if (value != null && PgObjects.isPgObject(value.getClass())) {
      return PgObjects.typed(value, connection);
    }
    if (value instanceof Calendar calendar) {
      return convert(index, calendar.getTime(), calendar);
    }
    if (!(value instanceof java.util.Date || value instanceof Float)) {
      return JdbcValues.in(value, zone, this::admit);
    }
    SqlType expected = expectedType(Errors.index("parameter", index, values.length));
    if (value instanceof java.util.Date time) {
      return Errors.call(() -> JdbcTimes.in(time, expected, zone));
    }
    return expected.kind() == SqlType.Kind.DECIMAL || expected.kind() == SqlType.Kind.TEXT
        ? Double.parseDouble(value.toString())
        : ((Float) value).doubleValue();
  }

  /// Returns the content of a `Blob` or `Clob`, or its id where the statement expects one.
  private @Nullable Object lob(int index, @Nullable Object content) throws SQLException {
    SqlType expected = expectedType(Errors.index("parameter", index, values.length));
    return content != null && LargeObjects.isReference(expected)
        ? LargeObjects.create(connection, content)
        : content;
  }

  private SqlType expectedType(int position) {
    try {
      return position < parameterTypes().size() ? parameterTypes().get(position) : SqlType.NULL;
    } catch (SQLException _) {
      return SqlType.NULL; // The statement may need the values' types, and else fails when it runs.
    }
  }

  /// Throws unless the session could have this much memory now.
  private void admit(long bytes) {
    session.hold(bytes);
    session.hold(-bytes);
  }

  int parameterCount() {
    return values.length;
  }

  boolean isSet(int index) {
    return values[index - 1] != UNSET;
  }

  @Nullable Object value(int index) throws SQLException {
    if (!isSet(index)) {
      throw Errors.invalid("parameter " + index + " has no value");
    }
    return values[index - 1];
  }

  private Object[] bound() throws SQLException {
    Object[] copy = new Object[values.length];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = value(i + 1);
    }
    if (session.settings().isStrict() && commands.size() == 1 && copy.length > 0) {
      var _ = connection.call(() -> session.describe(commands.getFirst(), List.of(declared)));
    }
    return copy;
  }

  private Optional<Program> describe(Command command) throws SQLException {
    return connection.call(() -> Optional.ofNullable(session.describe(command)));
  }

  @Override
  public ResultSet executeQuery() throws SQLException {
    return query(commands, bound());
  }

  @Override
  public boolean execute() throws SQLException {
    start();
    run(commands, bound(), keys);
    return advance();
  }

  @Override
  public int executeUpdate() throws SQLException {
    return narrow(executeLargeUpdate());
  }

  @Override
  public long executeLargeUpdate() throws SQLException {
    start();
    Errors.run(() -> commands.forEach(JdbcStatement::requireUpdate));
    run(commands, bound(), keys);
    return finishUpdate();
  }

  @Override
  public void addBatch() throws SQLException {
    requireOpen();
    Object[] row = bound();
    long bytes = Values.sizeOfAll(row);
    if (bytes > SMALL_ROW_BYTES) {
      Errors.run(() -> session.hold(bytes));
      held += bytes;
    }
    rows.add(row);
  }

  @Override
  public void clearBatch() {
    rows.clear();
    if (held > 0) {
      session.hold(-held);
      held = 0;
    }
  }

  @Override
  public void close() throws SQLException {
    clearBatch();
    super.close();
  }

  @Override
  public long[] executeLargeBatch() throws SQLException {
    Cancellation execution = start();
    if (commands.size() != 1
        || (keys != null && GeneratedKeys.areReturnedBy(commands.getFirst()))) {
      return runBatch(
          counts -> session.atomically(() -> rows.forEach(row -> counts.accept(batchEntry(row)))));
    }
    Command command = commands.getFirst();
    return runBatch(counts ->
        session.executeBatch(
            isCall ? command : requireUpdate(command),
            rows,
            execution,
            collect(command, keys),
            counts));
  }

  private long batchEntry(Object[] row) {
    long count = 0;
    int from = 0;
    for (Command command : commands) {
      count +=
          batchEntry(command, Arrays.copyOfRange(row, from, from + command.parameterCount()), keys);
      from += command.parameterCount();
    }
    return count;
  }

  @Override
  public @Nullable ResultSetMetaData getMetaData() throws SQLException {
    requireOpen();
    if (commands.isEmpty()) {
      return null;
    }
    return describe(commands.getLast())
        .filter(Program::returnsRows)
        .map(plan -> new JdbcResultSetMetaData(plan.columns(), connection))
        .orElse(null);
  }

  @Override
  public ParameterMetaData getParameterMetaData() throws SQLException {
    return new JdbcParameterMetaData(parameterTypes());
  }

  @Override
  public void clearParameters() {
    Arrays.fill(values, UNSET);
  }

  @Override
  public void setObject(int index, @Nullable Object value) throws SQLException {
    set(index, convert(index, value, null), value);
  }

  @Override
  public void setObject(int index, @Nullable Object value, int type) throws SQLException {
    Object converted = convert(index, value, null);
    boolean isInstant = value instanceof java.util.Date && converted instanceof Instant;
    set(
        index,
        converted == null || (isInstant && type == java.sql.Types.TIMESTAMP)
            ? converted
            : Errors.call(() ->
                Casts.assign(converted, JdbcTypes.target(type, converted), session.settings())),
        type == java.sql.Types.VARCHAR ? "" : null);
  }

  @Override
  public void setObject(int index, @Nullable Object value, int type, int scale)
      throws SQLException {
    setObject(index, value, type);
    if (values[index - 1] instanceof BigDecimal decimal) {
      set(
          index,
          Errors.call(() -> Casts.convert(decimal, SqlType.decimal(SqlType.DIGITS_MAX, scale))));
    }
  }

  @Override
  public void setObject(int index, @Nullable Object value, SQLType type) throws SQLException {
    setObject(index, value, type.getVendorTypeNumber());
  }

  @Override
  public void setObject(int index, @Nullable Object value, SQLType type, int scale)
      throws SQLException {
    setObject(index, value, type.getVendorTypeNumber(), scale);
  }

  @Override
  public void setNull(int index, int sqlType) throws SQLException {
    set(index, null);
  }

  @Override
  public void setNull(int index, int sqlType, @Nullable String typeName) throws SQLException {
    set(index, null);
  }

  @Override
  public void setByte(int index, byte x) throws SQLException {
    set(index, (long) x, x);
  }

  @Override
  public void setShort(int index, short x) throws SQLException {
    set(index, (long) x, x);
  }

  @Override
  public void setInt(int index, int x) throws SQLException {
    set(index, (long) x, x);
  }

  @Override
  public void setBoolean(int index, boolean x) throws SQLException {
    set(index, x);
  }

  @Override
  public void setLong(int index, long x) throws SQLException {
    set(index, x);
  }

  @Override
  public void setDouble(int index, double x) throws SQLException {
    set(index, x);
  }

  @Override
  public void setString(int index, @Nullable String x) throws SQLException {
    set(index, x, "");
  }

  @Override
  public void setNString(int index, @Nullable String value) throws SQLException {
    set(index, value);
  }

  @Override
  public void setDate(int index, @Nullable Date x, @Nullable Calendar cal) throws SQLException {
    set(index, convert(index, x, cal), null);
  }

  @Override
  public void setTime(int index, @Nullable Time x, @Nullable Calendar cal) throws SQLException {
    set(index, convert(index, x, cal), null);
  }

  @Override
  public void setTimestamp(int index, @Nullable Timestamp x, @Nullable Calendar cal)
      throws SQLException {
    set(index, convert(index, x, cal), null);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream x, int length) throws SQLException {
    set(index, JdbcValues.bytes(x, length, this::admit));
  }

  @Override
  public void setBlob(int index, @Nullable InputStream inputStream, long length)
      throws SQLException {
    set(index, lob(index, JdbcValues.bytes(inputStream, length, this::admit)), null);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream x, long length) throws SQLException {
    set(index, JdbcValues.bytes(x, length, this::admit));
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader, int length)
      throws SQLException {
    set(index, JdbcValues.text(reader, length, this::admit));
  }

  @Override
  public void setNCharacterStream(int index, @Nullable Reader value, long length)
      throws SQLException {
    set(index, JdbcValues.text(value, length, this::admit));
  }

  @Override
  public void setClob(int index, @Nullable Reader reader, long length) throws SQLException {
    set(index, lob(index, JdbcValues.text(reader, length, this::admit)), null);
  }

  @Override
  public void setNClob(int index, @Nullable Reader reader, long length) throws SQLException {
    setClob(index, reader, length);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader, long length)
      throws SQLException {
    set(index, JdbcValues.text(reader, length, this::admit));
  }

  @Override
  public void setFloat(int index, float x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setBigDecimal(int index, @Nullable BigDecimal x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setBytes(int index, byte @Nullable [] x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setDate(int index, @Nullable Date x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setTime(int index, @Nullable Time x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setTimestamp(int index, @Nullable Timestamp x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setBlob(int index, @Nullable Blob x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setClob(int index, @Nullable Clob x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setNClob(int index, @Nullable NClob value) throws SQLException {
    setObject(index, value);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader reader) throws SQLException {
    setObject(index, reader);
  }

  @Override
  public void setNCharacterStream(int index, @Nullable Reader value) throws SQLException {
    setObject(index, value);
  }

  @Override
  public void setClob(int index, @Nullable Reader reader) throws SQLException {
    setClob(index, reader, Long.MAX_VALUE);
  }

  @Override
  public void setBlob(int index, @Nullable InputStream inputStream) throws SQLException {
    setBlob(index, inputStream, Long.MAX_VALUE);
  }

  @Override
  public void setNClob(int index, @Nullable Reader reader) throws SQLException {
    setClob(index, reader);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream x, int length) throws SQLException {
    setAsciiStream(index, x, (long) length);
  }

  @SuppressWarnings("deprecation")
  @Override
  public void setUnicodeStream(int index, InputStream x, int length) throws SQLException {
    throw Errors.unsupported("setUnicodeStream");
  }

  @Override
  public void setRef(int index, Ref x) throws SQLException {
    throw Errors.unsupported("setRef");
  }

  @Override
  public void setArray(int index, Array x) throws SQLException {
    setObject(index, x);
  }

  @Override
  public void setURL(int index, URL x) throws SQLException {
    throw Errors.unsupported("setURL");
  }

  @Override
  public void setRowId(int index, RowId x) throws SQLException {
    throw Errors.unsupported("setRowId");
  }

  @Override
  public void setSQLXML(int index, SQLXML xmlObject) throws SQLException {
    throw Errors.unsupported("setSQLXML");
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream x, long length) throws SQLException {
    setCharacterStream(
        index, x == null ? null : new InputStreamReader(x, StandardCharsets.US_ASCII), length);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream x) throws SQLException {
    setAsciiStream(index, x, Long.MAX_VALUE);
  }
}
