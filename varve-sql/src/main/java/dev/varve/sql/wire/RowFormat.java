package dev.varve.sql.wire;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.copy.BinaryFormat;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.TypeContext;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns of a result, and whether each is sent in binary.
final class RowFormat {
  private final List<ResultColumn> columns;
  private final boolean[] binary;

  /// The fields of the last RowDescription, if they hold for as long as the client keeps its
  /// encoding.
  private byte @Nullable [] described;

  private @Nullable Charset describedIn;

  private RowFormat(List<ResultColumn> columns, boolean[] binary) {
    this.columns = columns;
    this.binary = binary;
  }

  static RowFormat of(List<ResultColumn> columns, boolean binary) {
    boolean[] all = new boolean[columns.size()];
    Arrays.fill(all, binary);
    return new RowFormat(columns, all);
  }

  /// Returns the same columns in these formats.
  RowFormat with(boolean[] wanted) {
    return Arrays.equals(binary, wanted) ? this : new RowFormat(columns, wanted);
  }

  List<ResultColumn> columns() {
    return columns;
  }

  /// Adds a RowDescription, or NoData for a statement without a result set. A query may have no
  /// columns.
  void describe(MessageWriter out, boolean returnsRows, TypeContext context) {
    if (columns.isEmpty() && !returnsRows) {
      out.begin('n').end();
      return;
    }
    out.begin('T');
    if (described != null && out.encoding.equals(describedIn)) {
      out.bytes(described).end();
      return;
    }
    out.int16(columns.size());
    boolean hasPoints = false;
    for (int i = 0; i < binary.length; i++) {
      ResultColumn column = columns.get(i);
      PgType type = PlanarPoints.described(PgType.of(column.type().base()), context);
      hasPoints |= column.type().base().kind() == SqlType.Kind.POINT;
      out.string(column.name())
          .int32((int) column.tableOid())
          .int16(column.columnNumber())
          .int32(type.oid())
          .int16(type.length())
          .int32(PgType.modifier(column.type().base()))
          .int16(binary[i] ? 1 : 0);
    }
    described = hasPoints ? null : out.body();
    describedIn = out.encoding;
    out.end();
  }

  /// Sends up to `limit` rows, or all if that is not positive, and returns their number.
  long send(MessageWriter out, SqlResult result, int limit, TypeContext context)
      throws IOException {
    long count = 0;
    result.streamValues();
    for (; limit <= 0 || count < limit; count++) {
      Object[] row = result.next();
      if (row == null) {
        break;
      }
      write(out.begin('D'), result.columns(), row, context);
      out.end();
      out.flushIfFull();
    }
    return count;
  }

  /// Adds a row's fields to the open message, converted to the described types.
  void write(
      MessageWriter out, List<ResultColumn> actual, @Nullable Object[] row, TypeContext context) {
    if (row.length != binary.length) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, Portal.STALE);
    }
    out.int16(row.length);
    for (int i = 0; i < row.length; i++) {
      SqlType type = columns.get(i).type();
      Object value =
          actual.get(i).type().isSame(type)
              ? row[i]
              : Casts.assign(row[i], type.unconstrained(), context);
      if (value instanceof Point point && PlanarPoints.applyTo(type, context)) {
        out.field(PlanarPoints.encode(point, binary[i]));
        continue;
      }
      if ((value instanceof byte[] || value instanceof StreamedBytes)
          && (binary[i] || !context.escapesBytes())
          && out.attach(value, !binary[i])) {
        continue;
      }
      if (!binary[i] || !(value instanceof byte[])) {
        TextFormat.reserve(out, value);
      }
      out.field(
          value == null
              ? null
              : binary[i]
                  ? BinaryFormat.encode(value, type, context)
                  : out.recoded(TextFormat.encode(value, type, context)));
    }
  }
}
