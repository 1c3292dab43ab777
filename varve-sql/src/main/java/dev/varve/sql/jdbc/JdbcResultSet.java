package dev.varve.sql.jdbc;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.ScrollableResult;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.Calendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A result set. It computes rows as they are read, or scrolls over a [ScrollableResult].
final class JdbcResultSet extends LabelledResultSet {
  private final JdbcStatement statement;
  private final SqlResult result;
  private final long maxRows;
  private @Nullable Object @Nullable [] row;
  private @Nullable Object @Nullable [] ahead;
  private @Nullable Map<String, Integer> labels;
  private long rowsRead;
  private int fetchSize;
  private int fetchDirection;
  private boolean wasNull;
  private boolean closed;

  JdbcResultSet(JdbcStatement statement, SqlResult result, long maxRows) {
    this.statement = statement;
    this.result = result;
    this.maxRows = maxRows == 0 ? Long.MAX_VALUE : maxRows;
    fetchSize = statement.getFetchSize();
    fetchDirection = statement.getFetchDirection();
  }

  private void requireOpen() throws SQLException {
    if (isClosed()) {
      throw Errors.of(SqlState.INVALID_CURSOR_STATE, "the result set is closed");
    }
  }

  private boolean hasNext() throws SQLException {
    requireOpen();
    try {
      if (rowsRead == maxRows) {
        result.close();
      } else if (ahead == null) {
        ahead = result.next();
      }
      return ahead != null;
    } catch (RuntimeException e) {
      // Reading a result that a rollback has closed is no failure of a statement.
      boolean gone = e instanceof SqlException sql && sql.state() == SqlState.INVALID_CURSOR_STATE;
      throw gone ? Errors.of(e) : statement.connection.failed(e);
    }
  }

  private @Nullable Object value(int index) throws SQLException {
    Object[] current = row;
    if (current == null) {
      requireOpen();
      throw Errors.of(
          SqlState.INVALID_CURSOR_STATE,
          "there is no current row; call next() and check its result");
    }
    Object value = current[Errors.index("column", index, current.length)];
    wasNull = value == null;
    return value;
  }

  private <T> @Nullable T read(int index, Class<T> type, @Nullable Calendar zone)
      throws SQLException {
    Object value = value(index);
    if (value instanceof ArrayValue array && (type == Array.class || type == Object.class)) {
      return type.cast(new JdbcArray(statement.connection, array));
    }
    if (value instanceof ArrayValue array && Object[].class.isAssignableFrom(type)) {
      return type.cast(JdbcArray.toJava(array, type));
    }
    return value == null
        ? null
        : type.cast(convert(value, result.columns().get(index - 1).type(), type, zone));
  }

  private Object convert(Object value, SqlType type, Class<?> target, @Nullable Calendar zone)
      throws SQLException {
    JdbcConnection connection = statement.connection;
    Class<?> chosen = target;
    if ((target == Object.class || target == ResultSet.class)
        && JdbcTypes.code(type) == Types.REF_CURSOR) {
      Statement fetch = connection.createStatement();
      fetch.closeOnCompletion();
      return fetch.executeQuery("FETCH ALL FROM " + Parser.quote(value.toString()));
    } else if (target == Object.class && !(value instanceof Number)) {
      chosen = JdbcTypes.javaClass(value instanceof Point ? SqlType.POINT : type);

    } else if ((target == Blob.class || target == Clob.class || target == NClob.class)
        && LargeObjects.isReference(type)) {
      byte[] content = LargeObjects.read(connection, value);
      LargeObjects.Origin origin = new LargeObjects.Origin(connection, value);
      return target == Blob.class ? new BytesBlob(content, origin) : new TextClob(content, origin);
    }
    return JdbcValues.out(value, type, chosen, zone, statement.session.settings());
  }

  static int checkDirection(int direction, boolean scrolls) throws SQLException {
    if (direction == FETCH_REVERSE && !scrolls) {
      throw Errors.unsupported("fetching a forward-only result in reverse");
    } else if (direction < FETCH_FORWARD || direction > FETCH_UNKNOWN) {
      throw Errors.invalid("unknown fetch direction " + direction);
    }
    return direction;
  }

  private ScrollableResult scrollable() throws SQLException {
    requireOpen();
    if (result instanceof ScrollableResult rows) {
      return rows;
    }
    throw Errors.unsupported("scrolling a forward-only result; ask for TYPE_SCROLL_INSENSITIVE");
  }

  /// Moves to a row, counted from 1, or else before the first or after the last.
  private boolean moveTo(long number) throws SQLException {
    ScrollableResult rows = scrollable();
    rowsRead = Math.clamp(number - 1, 0, rows.size());
    rows.seek(rowsRead);
    row = null;
    ahead = null;
    return number > 0 && next();
  }

  private long integer(int index, long max) throws SQLException {
    Object value = value(index);
    return value == null ? 0 : JdbcValues.integer(value, max);
  }

  /// Prefers an exact match, and otherwise ignores case.
  private int search(String label) throws SQLException {
    List<ResultColumn> columns = result.columns();
    for (int pass = 0; pass < 2; pass++) {
      for (int i = 0; i < columns.size(); i++) {
        String name = columns.get(i).name();
        if (pass == 0 ? name.equals(label) : name.equalsIgnoreCase(label)) {
          return i + 1;
        }
      }
    }
    throw Errors.of(
        SqlState.UNDEFINED_COLUMN,
        "the result has no column "
            + Names.quote(label)
            + Names.suggest(label, columns.stream().map(ResultColumn::name).toList()));
  }

  @Override
  public boolean next() throws SQLException {
    row = null;
    if (!hasNext()) {
      return false;
    }
    row = ahead;
    ahead = null;
    rowsRead++;
    return true;
  }

  @Override
  public int findColumn(String label) throws SQLException {
    if (labels == null) {
      labels = new HashMap<>();
    }
    Integer index = labels.get(label);
    if (index == null) {
      index = search(label);
      labels.put(label, index);
    }
    return index;
  }

  @Override
  public void close() throws SQLException {
    if (!closed) {
      closed = true;
      row = null;
      if (!(result instanceof ScrollableResult) || statement.connection.buffers.remove(result)) {
        Errors.run(result::close);
      }
      statement.closed(this);
    }
  }

  @Override
  public boolean isClosed() {
    return closed || statement.isClosed();
  }

  @Override
  public boolean wasNull() {
    return wasNull;
  }

  @Override
  public @Nullable String getString(int index) throws SQLException {
    return value(index) instanceof String text ? text : getObject(index, String.class);
  }

  @Override
  public boolean getBoolean(int index) throws SQLException {
    return Objects.requireNonNullElse(getObject(index, Boolean.class), false);
  }

  @Override
  public byte getByte(int index) throws SQLException {
    return (byte) integer(index, Byte.MAX_VALUE);
  }

  @Override
  public short getShort(int index) throws SQLException {
    return (short) integer(index, Short.MAX_VALUE);
  }

  @Override
  public int getInt(int index) throws SQLException {
    return (int) integer(index, Integer.MAX_VALUE);
  }

  @Override
  public long getLong(int index) throws SQLException {
    return integer(index, Long.MAX_VALUE);
  }

  @Override
  public float getFloat(int index) throws SQLException {
    return Objects.requireNonNullElse(getObject(index, Float.class), 0f);
  }

  @Override
  public double getDouble(int index) throws SQLException {
    return value(index) instanceof Double number
        ? number
        : Objects.requireNonNullElse(getObject(index, Double.class), 0d);
  }

  @Override
  public <T> @Nullable T getObject(int index, Class<T> type) throws SQLException {
    return read(index, type, null);
  }

  @Override
  public @Nullable Date getDate(int index, Calendar cal) throws SQLException {
    return read(index, Date.class, cal);
  }

  @Override
  public @Nullable Time getTime(int index, Calendar cal) throws SQLException {
    return read(index, Time.class, cal);
  }

  @Override
  public @Nullable Timestamp getTimestamp(int index, Calendar cal) throws SQLException {
    return read(index, Timestamp.class, cal);
  }

  @Override
  public byte @Nullable [] getBytes(int index) throws SQLException {
    return getObject(index, byte[].class);
  }

  @Override
  public @Nullable Date getDate(int index) throws SQLException {
    return getObject(index, Date.class);
  }

  @Override
  public @Nullable Time getTime(int index) throws SQLException {
    return getObject(index, Time.class);
  }

  @Override
  public @Nullable Timestamp getTimestamp(int index) throws SQLException {
    return getObject(index, Timestamp.class);
  }

  @Override
  public @Nullable InputStream getAsciiStream(int index) throws SQLException {
    return getObject(index, InputStream.class);
  }

  @Override
  public @Nullable InputStream getBinaryStream(int index) throws SQLException {
    return getObject(index, InputStream.class);
  }

  @Override
  public @Nullable Object getObject(int index) throws SQLException {
    return getObject(index, Object.class);
  }

  @Override
  public @Nullable Reader getCharacterStream(int index) throws SQLException {
    return getObject(index, Reader.class);
  }

  @Override
  public @Nullable BigDecimal getBigDecimal(int index) throws SQLException {
    return getObject(index, BigDecimal.class);
  }

  @Override
  public @Nullable Blob getBlob(int index) throws SQLException {
    return getObject(index, Blob.class);
  }

  @Override
  public @Nullable Clob getClob(int index) throws SQLException {
    return getObject(index, Clob.class);
  }

  @Override
  public @Nullable String getNString(int index) throws SQLException {
    return getObject(index, String.class);
  }

  @Override
  public @Nullable Reader getNCharacterStream(int index) throws SQLException {
    return getObject(index, Reader.class);
  }

  @Override
  public @Nullable Object getObject(int index, Map<String, Class<?>> map) throws SQLException {
    return getObject(index);
  }

  @SuppressWarnings("deprecation")
  @Override
  public BigDecimal getBigDecimal(int index, int scale) throws SQLException {
    throw Errors.unsupported("this form of getBigDecimal");
  }

  @SuppressWarnings("deprecation")
  @Override
  public InputStream getUnicodeStream(int index) throws SQLException {
    throw Errors.unsupported("this form of getUnicodeStream");
  }

  @Override
  public Ref getRef(int index) throws SQLException {
    throw Errors.unsupported("this form of getRef");
  }

  @Override
  public @Nullable Array getArray(int index) throws SQLException {
    return read(index, Array.class, null);
  }

  @Override
  public URL getURL(int index) throws SQLException {
    throw Errors.unsupported("this form of getURL");
  }

  @Override
  public RowId getRowId(int index) throws SQLException {
    throw Errors.unsupported("this form of getRowId");
  }

  @Override
  public @Nullable NClob getNClob(int index) throws SQLException {
    return getObject(index, NClob.class);
  }

  @Override
  public SQLXML getSQLXML(int index) throws SQLException {
    throw Errors.unsupported("this form of getSQLXML");
  }

  @Override
  public ResultSetMetaData getMetaData() throws SQLException {
    requireOpen();
    return new JdbcResultSetMetaData(result.columns(), statement.connection);
  }

  @Override
  public Statement getStatement() {
    return statement;
  }

  @Override
  public boolean isBeforeFirst() throws SQLException {
    requireOpen();
    return rowsRead == 0 && hasNext();
  }

  @Override
  public boolean isAfterLast() throws SQLException {
    requireOpen();
    return rowsRead > 0 && row == null;
  }

  @Override
  public boolean isFirst() throws SQLException {
    return getRow() == 1;
  }

  @Override
  public boolean isLast() throws SQLException {
    requireOpen();
    return row != null && !hasNext();
  }

  @Override
  public int getRow() throws SQLException {
    requireOpen();
    return row == null ? 0 : JdbcStatement.narrow(rowsRead);
  }

  @Override
  public void beforeFirst() throws SQLException {
    moveTo(0);
  }

  @Override
  public void afterLast() throws SQLException {
    moveTo(Long.MAX_VALUE);
  }

  @Override
  public boolean first() throws SQLException {
    return moveTo(1);
  }

  @Override
  public boolean last() throws SQLException {
    return absolute(-1);
  }

  @Override
  public boolean absolute(int row) throws SQLException {
    return moveTo(row < 0 ? scrollable().size() + 1 + row : row);
  }

  @Override
  public boolean relative(int rows) throws SQLException {
    return moveTo(rowsRead + (isAfterLast() ? 1 : 0) + rows);
  }

  @Override
  public boolean previous() throws SQLException {
    return relative(-1);
  }

  @Override
  public int getType() {
    return result instanceof ScrollableResult ? TYPE_SCROLL_INSENSITIVE : TYPE_FORWARD_ONLY;
  }

  @Override
  public int getHoldability() {
    return HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public int getFetchDirection() {
    return fetchDirection;
  }

  @Override
  public void setFetchDirection(int direction) throws SQLException {
    fetchDirection = checkDirection(direction, result instanceof ScrollableResult);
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
  public @Nullable SQLWarning getWarnings() {
    return null;
  }

  @Override
  public void clearWarnings() {}
}
