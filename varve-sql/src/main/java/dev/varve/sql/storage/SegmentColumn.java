package dev.varve.sql.storage;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// One decoded column of a [Segment].
final class SegmentColumn {
  private final byte encoding;

  /// For each row an integer, the bits of a double, or a position in the dictionary.
  private final long[] values;

  private boolean @Nullable [] nulls;
  private byte[] dictionary = {};
  private int[] starts = {};
  private @Nullable Object[] words = {};

  SegmentColumn(long[] times) {
    encoding = Segment.LONGS;
    values = times;
  }

  /// Decodes the bytes after the column's encoding and zone map.
  SegmentColumn(byte encoding, ByteBuffer in, int rows) {
    this.encoding = encoding;
    if (encoding == Segment.NULLS) {
      values = new long[rows];
      nulls = new boolean[rows];
      Arrays.fill(nulls, true);
      return;
    }
    int present = (int) PackedLongs.readNumber(in);
    long[] absent = present < rows ? PackedLongs.read(in, rows) : null;
    long[] dense =
        encoding == Segment.DOUBLES
            ? PackedDoubles.read(in, present)
            : PackedLongs.read(in, present);
    values = absent == null ? dense : new long[rows];
    if (absent != null) {
      nulls = new boolean[rows];
      for (int i = 0, at = 0; i < rows; i++) {
        nulls[i] = absent[i] != 0;
        values[i] = nulls[i] ? 0 : dense[at++];
      }
    }
    if (encoding == Segment.DICTIONARY) {
      readDictionary(in);
    }
  }

  private void readDictionary(ByteBuffer in) {
    words = new Object[in.getInt()];
    dictionary = new byte[in.getInt()];
    int stored = in.getInt();
    if (stored == dictionary.length) {
      in.get(dictionary);
    } else {
      try (Inflater inflater = new Inflater()) {
        inflater.setInput(in.slice(in.position(), stored));
        if (inflater.inflate(dictionary) != dictionary.length) {
          throw new DataFormatException("too short");
        }
      } catch (DataFormatException e) {
        throw new SqlException(SqlState.DATA_CORRUPTED, "a segment's text is corrupt", e);
      }
    }
    starts = new int[words.length + 1];
    for (int i = 0; i < words.length; i++) {
      starts[i + 1] = RowCodec.skip(dictionary, starts[i]);
    }
  }

  private boolean isNull(int row) {
    return nulls != null && nulls[row];
  }

  @Nullable Object get(SqlType type, int row) {
    if (isNull(row)) {
      return null;
    }
    if (encoding != Segment.DICTIONARY) {
      return number(type, values[row]);
    }
    int code = (int) values[row];
    Object word = words[code];
    if (word == null) {
      word = RowCodec.field(type, dictionary, starts[code]);
      // Rows must not share an array, which the caller could change.
      words[code] = word instanceof byte[] || word instanceof float[] ? null : word;
    }
    return word;
  }

  static Object number(SqlType type, long bits) {
    return type.layout() == SqlType.Layout.DOUBLE
        ? Double.longBitsToDouble(bits)
        : type.fromLong(bits);
  }

  void copy(int from, int count, ColumnVector into, int at) {
    switch (into.layout) {
      case LONG -> System.arraycopy(values, from, into.longs, at, count);
      case DOUBLE -> {
        for (int i = 0; i < count; i++) {
          into.doubles[at + i] = Double.longBitsToDouble(values[from + i]);
        }
      }
      case OBJECT -> {
        for (int i = 0; i < count; i++) {
          into.objects[at + i] = get(into.type, from + i);
        }
      }
    }
    if (nulls != null) {
      System.arraycopy(nulls, from, into.nulls, at, count);
      into.hasNulls = true;
    }
  }

  void appendTo(RowCodec out, int row) {
    if (isNull(row)) {
      out.appendNull();
    } else if (encoding == Segment.DICTIONARY) {
      out.appendField(dictionary, starts[(int) values[row]], starts[(int) values[row] + 1]);
    } else {
      out.appendNumber(values[row], encoding == Segment.DOUBLES);
    }
  }
}
