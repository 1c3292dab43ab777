package dev.varve.sql.copy;

import static dev.varve.sql.copy.PlainText.NOT_A_NUMBER;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.ValueCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Fills one vector from fields, in the order of its rows. Numbers in their usual form and ASCII
/// text need no object.
///
/// @threads one at a time
final class ColumnParser {
  private enum Form {
    INTEGER,
    SCALED,
    DOUBLE,
    TIMESTAMP,
    TEXT,
    PADDED,
    OTHER
  }

  final ColumnVector vector;
  private final SqlType type;
  private final Form form;

  /// Whether this batch's texts are kept as their stored bytes.
  private boolean packs;

  private byte[] texts = {};
  private int[] offsets = {};

  /// @param vector has the type, or is untyped
  ColumnParser(SqlType type, ColumnVector vector) {
    this.type = type;
    this.vector = vector;
    form = vector.type.equals(type) ? formOf(type) : Form.OTHER;
  }

  private static Form formOf(SqlType type) {
    DataType kind = type.definition();
    if (kind == SqlType.INTEGER.definition()
        || kind == SqlType.BIGINT.definition()
        || kind == SqlType.SMALLINT.definition()) {
      return Form.INTEGER;
    }
    if (kind == SqlType.DECIMAL.definition() && type.layout() == SqlType.Layout.LONG) {
      return Form.SCALED;
    }
    if (type.equals(SqlType.TIMESTAMP)) {
      return Form.TIMESTAMP;
    }
    if (kind == SqlType.DOUBLE.definition()) {
      return Form.DOUBLE;
    }
    return kind == SqlType.TEXT.definition()
        ? Form.TEXT
        : kind instanceof CharType ? Form.PADDED : Form.OTHER;
  }

  /// Starts a batch, which invalidates the one before.
  void start(boolean mayPack) {
    vector.clear();
    packs = mayPack && (form == Form.TEXT || form == Form.PADDED);
    if (packs && offsets.length == 0) {
      offsets = new int[vector.capacity() + 1];
    }
  }

  /// Completes the vector.
  void finish(int rows) {
    if (packs) {
      Arrays.setAll(vector.encode(Dictionary.ofStored(type, texts, offsets, rows)), row -> row);
    }
  }

  /// Stores a value of the vector's type.
  void set(int row, @Nullable Object value) {
    if (!packs) {
      vector.set(row, value);
    } else if (value == null) {
      vector.set(row, null);
      offsets[row + 1] = offsets[row];
    } else {
      byte[] bytes = ValueCodec.toBytes(value);
      int at = reserve(row, bytes.length);
      System.arraycopy(bytes, 0, texts, at, bytes.length);
    }
  }

  /// Reads UTF-8 text in any form.
  void text(int row, byte[] bytes, int from, int to, TypeContext context) {
    if (!(packs ? ascii(row, bytes, from, to - from) : number(row, bytes, from, to))) {
      set(row, PlainText.decode(bytes, from, to - from, type, context));
    }
  }

  /// Reads PostgreSQL's binary form.
  void binary(int row, byte[] bytes, int from, int length, PgType sent, TypeContext context) {
    if (form == Form.INTEGER && length == sent.length()) {
      vector.longs[row] =
          Long.reverseBytes(Words.at(bytes, from)) >> (Long.SIZE - Byte.SIZE * length);
    } else if (form == Form.DOUBLE && length == Double.BYTES) {
      vector.doubles[row] = Double.longBitsToDouble(Long.reverseBytes(Words.at(bytes, from)));
    } else if (!(packs && ascii(row, bytes, from, length))) {
      set(
          row,
          Casts.assign(BinaryFormat.decode(bytes, from, length, sent, context), type, context));
    }
  }

  private boolean number(int row, byte[] bytes, int from, int to) {
    vector.nulls[row] = false;
    if (form == Form.INTEGER) {
      long value = from < to && to - from <= Long.BYTES ? Words.digits(bytes, from, to - from) : -1;
      value = value >= 0 ? value : PlainText.digits(bytes, from, to, -1);
      vector.longs[row] = value == NOT_A_NUMBER ? 0 : Casts.checkRange(value, type);
      return value != NOT_A_NUMBER;
    } else if (form == Form.SCALED || form == Form.TIMESTAMP) {
      vector.longs[row] =
          form == Form.SCALED
              ? PlainText.scaled(bytes, from, to, type)
              : PlainText.micros(bytes, from, to);
      return vector.longs[row] != NOT_A_NUMBER;
    } else if (form == Form.DOUBLE) {
      vector.doubles[row] = PlainText.real(bytes, from, to);
      return !Double.isNaN(vector.doubles[row]);
    }
    return false;
  }

  private boolean ascii(int row, byte[] bytes, int from, int length) {
    int limit = type.precision();
    if (limit != 0 && length > limit) {
      return false;
    }
    int size = form == Form.PADDED ? Math.max(length, limit) : length;
    int at = reserve(row, size);
    boolean ascii = Words.copyAscii(bytes, from, length, texts, at);
    if (size > length) {
      Arrays.fill(texts, at + length, at + size, (byte) ' ');
    }
    return ascii;
  }

  /// Returns the place of a row's text.
  private int reserve(int row, int size) {
    int end = offsets[row] + size;
    if (end + Long.BYTES > texts.length) {
      texts = Arrays.copyOf(texts, end + end / 2 + Long.BYTES);
    }
    vector.nulls[row] = false;
    offsets[row + 1] = end;
    return offsets[row];
  }
}
