package dev.varve.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Utf8;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses some consecutive rows of a [RowSplitter] into one batch.
///
/// @threads one at a time
final class RowParser {
  private static final int SHOWN_BYTES = 100;

  /// A row that `ON_ERROR ignore` has left out.
  ///
  /// @param position the number of rows of the batch that precede it
  /// @param text the start of the bad value, or null for a null
  record Skipped(int position, long line, int column, @Nullable String text) {}

  final ColumnVector[] vectors;
  final List<Skipped> skipped = new ArrayList<>();
  long[] lines = {};
  int size;

  /// The error that follows the batch, with its line and its column or -1.
  @Nullable Throwable failure;

  long line;
  int column;

  private final CopySource source;
  private final CopyOptions options;
  private final RowSplitter rows;
  private final Fields fields;
  private final ColumnParser[] columns;
  private final SqlType[] types;
  private final PgType[] binaryTypes;
  private int from;
  private int to;

  RowParser(CopySource source, RowSplitter rows) {
    this.source = source;
    this.rows = rows;
    options = source.options;
    List<SqlType> declared = source.columns.stream().map(Column::type).toList();
    types = declared.stream().map(SqlType::base).toArray(SqlType[]::new);
    binaryTypes =
        options.format() == CopyOptions.Format.BINARY
            ? declared.stream().map(PgType::of).toArray(PgType[]::new)
            : new PgType[0];
    vectors = new ColumnVector[types.length];
    columns = new ColumnParser[types.length];
    fields = new Fields(options, types.length);
  }

  /// Chooses the rows of the next [#parse].
  void assign(int first, int end) {
    from = first;
    to = end;
    if (end - first > lines.length) {
      lines = new long[end - first];
      List<SqlType> held = source.types();
      Arrays.setAll(vectors, i -> new ColumnVector(held.get(i), lines.length));
      Arrays.setAll(columns, i -> new ColumnParser(types[i], vectors[i]));
    }
  }

  /// Parses up to the first error, which it keeps.
  void parse(TypeContext context) {
    size = 0;
    skipped.clear();
    // A huge row should not be copied once more, and a domain's check needs an object.
    boolean small = rows.ends[to - 1] - rows.starts[from] <= 2 * CopyReader.LANE_INPUT_BYTES;
    for (int i = 0; i < columns.length; i++) {
      columns[i].start(small && source.columns.get(i).type().domain() == null);
    }
    ByteBuffer buffer = ByteBuffer.wrap(rows.bytes);
    try {
      for (int row = from; row < to; row++) {
        line = lines[size] = rows.lines[row];
        column = -1;
        if (options.format() == CopyOptions.Format.BINARY) {
          binaryRow(buffer, row, context);
        } else if (row == 0 && line == 1 && options.header()) {
          checkHeader();
        } else {
          textRow(row, context);
        }
      }
    } catch (RuntimeException | Error e) {
      failure = e;
    }
    for (ColumnParser each : columns) {
      each.finish(size);
    }
  }

  private void checkHeader() {
    if (!options.matchesHeader()) {
      return;
    }
    fields.split(rows.bytes, rows.starts[0], rows.ends[0]);
    if (fields.count < types.length) {
      throw fields.wrongCount(Integer.toString(fields.count));
    }
    for (int i = 0; i < types.length; i++) {
      byte[] text = fields.resolve(i);
      String name = source.columns.get(i).name();
      if (!Utf8.decode(text, fields.starts[i], fields.ends[i] - fields.starts[i]).equals(name)) {
        throw new SqlException(
            SqlState.BAD_COPY_FILE_FORMAT, "the header must name " + Names.quote(name));
      }
    }
  }

  private void textRow(int row, TypeContext context) {
    fields.split(rows.bytes, rows.starts[row], rows.ends[row]);
    for (int i = 0; i < fields.count; i++) {
      if (!textValue(i, context)) {
        return;
      }
    }
    if (fields.count < types.length) {
      throw fields.wrongCount(Integer.toString(fields.count));
    }
    size++;
  }

  /// Returns false if the row is skipped.
  private boolean textValue(int field, TypeContext context) {
    ColumnParser vector = columns[field];
    byte[] text = null;
    try {
      if (fields.isNull(field)) {
        vector.set(size, null);
      } else if (fields.isDefault(field)) {
        vector.set(size, source.defaultValue);
        return true;
      } else {
        text = fields.resolve(field);
        vector.text(size, text, fields.starts[field], fields.ends[field], context);
      }
      if (options.skipsErrors()) {
        checkDomain(field, context);
      }
      return true;
    } catch (SqlException e) {
      if (!options.skipsErrors() || !isAboutValue(e)) {
        column = field;
        throw e;
      }
      skipped.add(new Skipped(size, line, field, text == null ? null : shown(text, field)));
      return false;
    }
  }

  /// The table's writer checks domains too, but it cannot skip a row.
  private void checkDomain(int field, TypeContext context) {
    SqlType declared = source.columns.get(field).type();
    if (declared.domain() != null) {
      context.checkDomain(declared.domain(), vectors[field].get(size));
    }
  }

  /// A wrong encoding, a lack of resources and a cancellation end the statement in any case.
  private static boolean isAboutValue(SqlException e) {
    return e.state() != SqlState.CHARACTER_NOT_IN_REPERTOIRE
        && e.state() != SqlState.UNTRANSLATABLE_CHARACTER
        && e.state() != SqlState.INSUFFICIENT_PRIVILEGE
        && List.of("22", "23", "3F", "42").contains(e.code().substring(0, 2));
  }

  private String shown(byte[] text, int field) {
    int start = fields.starts[field];
    int end = Math.min(fields.ends[field], start + SHOWN_BYTES);
    while (end > start && end < fields.ends[field] && (text[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(text, start, end - start, UTF_8) + (end < fields.ends[field] ? "..." : "");
  }

  private void binaryRow(ByteBuffer buffer, int row, TypeContext context) {
    int at = rows.starts[row] + Short.BYTES;
    for (column = 0; column < types.length; column++) {
      int length = buffer.getInt(at);
      at += Integer.BYTES;
      if (length < 0) {
        columns[column].set(size, null);
      } else if (row == 0 && rows.spooled.containsKey(column)) {
        columns[column].set(size, Casts.assign(rows.spooled.get(column), types[column], context));
      } else {
        columns[column].binary(size, rows.bytes, at, length, binaryTypes[column], context);
      }
      at += Math.max(0, length);
    }
    size++;
  }
}
