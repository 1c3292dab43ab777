package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.SqlType;
import java.sql.SQLException;

/// Reads and writes a `Blob` or `Clob` in an `oid` column, where it is a large object, as with
/// PostgreSQL's driver.
final class LargeObjects {
  private LargeObjects() {}

  static boolean isReference(SqlType type) {
    return PgType.of(type).typeName().equals("oid");
  }

  /// Stores bytes or text in a new large object, and returns its id.
  static Object create(JdbcConnection connection, Object content) throws SQLException {
    Object bytes = content instanceof String text ? text.getBytes(UTF_8) : content;
    return requireNonNull(connection.query("SELECT lo_from_bytea(0, ?)", bytes).getFirst().get(0));
  }

  static byte[] read(JdbcConnection connection, Object id) throws SQLException {
    return (byte[]) requireNonNull(connection.query("SELECT lo_get(?)", id).getFirst().get(0));
  }

  /// The large object that receives the changes of a `Blob` or `Clob`.
  record Origin(JdbcConnection connection, Object id) {
    private static final int WRITE = 0x20000;

    void write(long offset, byte[] bytes) throws SQLException {
      var _ = connection.query("SELECT lo_put(?, ?, ?)", id, offset, bytes);
    }

    void truncate(long length) throws SQLException {
      var _ =
          connection.query(
              "SELECT lo_close(fd + lo_truncate64(fd, ?)) FROM lo_open(?, ?) AS fd",
              length,
              id,
              WRITE);
    }
  }
}
