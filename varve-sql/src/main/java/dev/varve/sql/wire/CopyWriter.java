package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the rows of `COPY TO STDOUT`, one message each.
record CopyWriter(MessageWriter out, CopyOptions options, TypeContext context) {
  private static final byte[] END_MARKER = {'\\', '.'};

  /// Returns the number of rows.
  long write(SqlResult result, CopyProgress progress) throws IOException {
    List<ResultColumn> columns = result.columns();
    boolean binary = options.format() == CopyOptions.Format.BINARY;
    RowFormat format = RowFormat.of(columns, binary);
    if (binary && !out.wholeMessages) {
      result.streamValues();
    }
    if (options.header()) {
      textRow(columns.stream().map(ResultColumn::name).toArray(), null);
    }
    long count = 0;
    for (Object[] row = result.next(); row != null; row = result.next(), count++) {
      long start = out.position();
      if (binary) {
        format.write(binaryMessage(count), columns, row, context);
        out.end();
      } else {
        textRow(row, columns);
      }
      progress.bytes += out.position() - start - CopyStreams.HEADER_BYTES;
      progress.rows++;
      out.flushIfFull();
    }
    if (binary) {
      binaryMessage(count).int16(-1).end();
    }
    out.begin('c').end();
    return count;
  }

  /// Clients expect the header in the same message as the first row.
  private MessageWriter binaryMessage(long rowsBefore) {
    return rowsBefore == 0
        ? out.begin('d').bytes(CopyOptions.SIGNATURE).int32(0).int32(0)
        : out.begin('d');
  }

  /// @param columns null for the header
  private void textRow(@Nullable Object[] row, @Nullable List<ResultColumn> columns) {
    out.begin('d');
    for (int i = 0; i < row.length; i++) {
      Object value = row[i];
      TextFormat.reserve(out, value);
      if (value == null) {
        out.bytes(options.nullText());
      } else {
        SqlType type = columns == null ? SqlType.TEXT : columns.get(i).type();
        byte[] text = TextFormat.encode(value, type, context);
        if (!options.encoding().equals(UTF_8)) {
          text = CopyOptions.recode(text, text.length, UTF_8, options.encoding());
        }
        if (options.format() == CopyOptions.Format.CSV) {
          csv(text, columns != null && options.forceQuote().get(i), row.length == 1);
        } else {
          escaped(text);
        }
      }
      out.int8(i == row.length - 1 ? '\n' : options.delimiter());
    }
    if (row.length == 0) {
      out.int8('\n');
    }
    out.end();
  }

  private void escaped(byte[] text) {
    ByteBuffer buffer = out.reserve(2L * text.length);
    for (byte next : text) {
      int control = next >= ' ' ? -1 : "\b\f\n\r\t\013".indexOf(next);
      if (control >= 0 || next == '\\' || next == options.delimiter()) {
        buffer.put((byte) '\\');
      }
      buffer.put(control >= 0 ? (byte) "bfnrtv".charAt(control) : next);
    }
  }

  private void csv(byte[] text, boolean forced, boolean alone) {
    boolean quotes =
        forced
            || Arrays.equals(text, options.nullText())
            || (alone && Arrays.equals(text, END_MARKER));
    for (byte next : text) {
      quotes |=
          next == options.delimiter() || next == options.quote() || next == '\n' || next == '\r';
    }
    if (!quotes) {
      out.bytes(text);
      return;
    }
    ByteBuffer buffer = out.reserve(2L * text.length + 2).put(options.quote());
    for (byte next : text) {
      if (next == options.quote() || next == options.escape()) {
        buffer.put(options.escape());
      }
      buffer.put(next);
    }
    buffer.put(options.quote());
  }
}
