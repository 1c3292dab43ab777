package dev.varve.adapters;

import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.jdbc.BlobJdbcType;
import org.hibernate.type.descriptor.jdbc.ClobJdbcType;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.hibernate.type.descriptor.jdbc.VarbinaryJdbcType;
import org.hibernate.type.descriptor.jdbc.VarcharJdbcType;

/// Reads and writes a `@Lob` as its column holds it: as a value, or as the `oid` of a large object.
/// pgJDBC's own `Blob` and `Clob` are always large objects.
record LobJdbcType(int code) implements JdbcType {
  @Override
  public int getJdbcTypeCode() {
    return code;
  }

  /// @param column the JDBC type of a column or parameter
  private JdbcType storedAs(int column) {
    if (column == Types.BIGINT) {
      return code == Types.BLOB ? BlobJdbcType.BLOB_BINDING : ClobJdbcType.CLOB_BINDING;
    }
    return code == Types.BLOB ? VarbinaryJdbcType.INSTANCE : VarcharJdbcType.INSTANCE;
  }

  @Override
  public <X> ValueBinder<X> getBinder(JavaType<X> type) {
    return new ValueBinder<>() {
      @Override
      public void bind(PreparedStatement statement, X value, int index, WrapperOptions options)
          throws SQLException {
        storedAs(statement.getParameterMetaData().getParameterType(index))
            .getBinder(type)
            .bind(statement, value, index, options);
      }

      @Override
      public void bind(CallableStatement call, X value, String name, WrapperOptions options)
          throws SQLException {
        storedAs(code).getBinder(type).bind(call, value, name, options);
      }
    };
  }

  @Override
  public <X> ValueExtractor<X> getExtractor(JavaType<X> type) {
    return new ValueExtractor<>() {
      @Override
      public X extract(ResultSet rows, int index, WrapperOptions options) throws SQLException {
        return storedAs(rows.getMetaData().getColumnType(index))
            .getExtractor(type)
            .extract(rows, index, options);
      }

      @Override
      public X extract(CallableStatement call, int index, WrapperOptions options)
          throws SQLException {
        return storedAs(code).getExtractor(type).extract(call, index, options);
      }

      @Override
      public X extract(CallableStatement call, String name, WrapperOptions options)
          throws SQLException {
        return storedAs(code).getExtractor(type).extract(call, name, options);
      }
    };
  }
}
