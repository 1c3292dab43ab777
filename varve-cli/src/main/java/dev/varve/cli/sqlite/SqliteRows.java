package dev.varve.cli.sqlite;

import dev.varve.cli.sql.Rejections;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.load.Fingerprint;
import dev.varve.sql.load.ResumableRows;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rows of a SQLite table. They are read once for the types, and again for the load.
final class SqliteRows implements ResumableRows.Source, AutoCloseable {
  private final SqliteFile file;
  private final String table;
  private final Listener listener;
  private final Rejections rejections;
  private final PreparedStatement query;
  private final @Nullable Object[] row;
  private ResultSet result;
  private long done;
  private final long total;

  /// The columns that the values are converted for.
  List<Column> targets = List.of();

  long rejected;
  boolean complete = true;

  /// @param total the number of rows, or -1 for the first reading
  SqliteRows(
      SqliteFile file,
      String table,
      long total,
      List<SqliteColumn> columns,
      Listener listener,
      Rejections rejections)
      throws SQLException {
    this.file = file;
    this.table = table;
    this.total = total;
    this.listener = listener;
    this.rejections = rejections;
    row = new Object[columns.size()];
    query =
        file.connection.prepareStatement(
            columns.stream()
                .map(column -> SqliteFile.quote(column.source))
                .collect(
                    Collectors.joining(", ", "SELECT ", " FROM main." + SqliteFile.quote(table))));
    result = query.executeQuery();
  }

  /// Shows every value to its column, and returns the number of rows.
  long profile(List<SqliteColumn> columns) throws IOException {
    while (advance()) {
      if (done % 1024 == 1) {
        reportProgress();
      }
      for (int i = 0; i < row.length; i++) {
        columns.get(i).observe(row[i]);
      }
    }
    return done;
  }

  @Override
  public void reportProgress() {
    listener.progress((total < 0 ? "reading " : "loading ") + table, "rows", done, total);
  }

  @Override
  public boolean advance() throws IOException {
    try {
      if (!result.next()) {
        return false;
      }
      for (int i = 0; i < row.length; i++) {
        row[i] = read(i + 1);
      }
    } catch (SQLException e) {
      throw file.failure(e);
    }
    done++;
    return true;
  }

  /// The driver replaces bytes that are not UTF-8.
  private @Nullable Object read(int column) throws SQLException {
    Object value = result.getObject(column);
    if (value instanceof String text && text.indexOf('\ufffd') >= 0) {
      byte[] bytes = result.getBytes(column);
      return Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
          ? text
          : new SqliteColumn.RawText(bytes);
    }
    return value;
  }

  @Override
  public long position() {
    return done;
  }

  @Override
  public long fingerprint() {
    Fingerprint hash = new Fingerprint();
    for (Object value : row) {
      switch (value) {
        case null -> {}
        case byte[] bytes -> hash.add(Arrays.hashCode(bytes));
        default -> value.toString().chars().forEach(hash::add);
      }
      hash.add(-1);
    }
    return hash.value();
  }

  @Override
  public @Nullable Object[] values() {
    @Nullable Object[] values = new Object[row.length];
    for (int i = 0; i < row.length; i++) {
      try {
        values[i] = SqliteColumn.convert(row[i], targets.get(i).type());
      } catch (SqlException e) {
        throw new SqlException(e.state(), "column " + targets.get(i).name() + ": " + e.reason(), e);
      }
    }
    return values;
  }

  @Override
  public boolean skip(long line, SqlException cause) {
    rejected++;
    complete = rejections.add("row", line, table + ": " + cause.reasonAndDetail(), false);
    return complete;
  }

  @Override
  public boolean hasRejected() {
    return rejected > 0;
  }

  @Override
  public void rewind() throws IOException {
    try {
      result = query.executeQuery();
      done = 0;
    } catch (SQLException e) {
      throw file.failure(e);
    }
  }

  @Override
  public void close() throws SQLException {
    query.close();
  }
}
