package dev.varve.sql.type.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A `tsvector`: distinct lexemes in the order of their UTF-8 bytes, each with its positions. The
/// value stays in its stored form, so a search decodes only the lexemes that it needs.
///
/// A mark is a position in the low 14 bits and a weight above them, from 0 for D to 3 for A.
///
/// @threads safe
public final class TsVector implements Datum {
  /// The last position. Later words share it.
  public static final int POSITION_MAX = (1 << 14) - 1;

  /// The most positions of one lexeme.
  public static final int MARKS_MAX = 256;

  /// The longest lexeme in UTF-8.
  public static final int LEXEME_BYTES_MAX = 2046;

  /// The letters of the weights 0 to 3.
  public static final String WEIGHTS = "DCBA";

  static final int BYTES_MAX = (1 << 20) - 1;
  static final byte VERSION = 1;
  private static final int HEADER = 5;

  final byte[] bytes;

  /// The offset of each lexeme, and of the zero byte after it.
  private final int[] starts;

  private final int[] ends;

  /// Takes over a stored form.
  TsVector(byte[] bytes) {
    this.bytes = bytes;
    starts = new int[ByteBuffer.wrap(bytes).getInt(1)];
    ends = new int[starts.length];
    for (int i = 0, at = HEADER; i < starts.length; i++) {
      starts[i] = at;
      while (bytes[at] != 0) {
        at++;
      }
      ends[i] = at;
      at += 3 + 2 * unsigned(at + 1);
    }
  }

  /// Collects lexemes and marks in any order.
  public static final class Builder {
    private static final class Marks {
      int[] values = new int[1];
      int count;
    }

    private final Map<String, Marks> lexemes = new HashMap<>();
    private final int marksMax;
    private long size;

    /// Creates a builder that keeps this many positions of a lexeme.
    public Builder(int marksMax) {
      this.marksMax = marksMax;
    }

    /// Adds a lexeme. Of two marks for one position, that with the greater weight is kept.
    public void add(String lexeme, int... marks) {
      Marks known = lexemes.get(lexeme);
      if (known == null) {
        size += checkLexeme(lexeme).length;
        checkSize(size);
        known = new Marks();
        lexemes.put(lexeme, known);
      }
      for (int mark : marks) {
        if (known.count == known.values.length) {
          if (known.count > 2 * MARKS_MAX) {
            normalize(known);
          } else {
            known.values = Arrays.copyOf(known.values, 2 * known.count);
          }
        }
        known.values[known.count++] = position(mark) << 2 | weight(mark);
      }
    }

    private void normalize(Marks marks) {
      int[] values = marks.values;
      Arrays.sort(values, 0, marks.count);
      int kept = 0;
      for (int i = 0; i < marks.count && kept < marksMax; i++) {
        if (i + 1 == marks.count || values[i + 1] >> 2 != values[i] >> 2) {
          values[kept++] = values[i];
        }
      }
      marks.count = kept;
    }

    /// Returns the value.
    public TsVector build() {
      List<Map.Entry<byte[], Marks>> sorted = new ArrayList<>();
      int length = HEADER;
      for (Map.Entry<String, Marks> lexeme : lexemes.entrySet()) {
        normalize(lexeme.getValue());
        sorted.add(Map.entry(lexeme.getKey().getBytes(UTF_8), lexeme.getValue()));
        length += sorted.getLast().getKey().length + 3 + 2 * lexeme.getValue().count;
      }
      sorted.sort(Map.Entry.comparingByKey(Arrays::compareUnsigned));
      ByteBuffer out = ByteBuffer.allocate(length).put(VERSION).putInt(sorted.size());
      for (Map.Entry<byte[], Marks> lexeme : sorted) {
        Marks marks = lexeme.getValue();
        out.put(lexeme.getKey()).put((byte) 0).putShort((short) marks.count);
        for (int i = 0; i < marks.count; i++) {
          out.putShort((short) mark(marks.values[i] >> 2, marks.values[i] & 3));
        }
      }
      TsVector vector = new TsVector(out.array());
      checkSize(vector.alignedBytes());
      return vector;
    }
  }

  static void checkSize(long size) {
    if (size > BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "string is too long for tsvector (%d bytes, max %d bytes)".formatted(size, BYTES_MAX));
    }
  }

  static byte[] checkLexeme(String lexeme) {
    byte[] utf8 = ValueCodec.utf8(lexeme);
    if (utf8.length > LEXEME_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "word is too long (%d bytes, max %d bytes)".formatted(utf8.length, LEXEME_BYTES_MAX));
    }
    if (lexeme.indexOf(0) >= 0) {
      throw new SqlException(
          SqlState.CHARACTER_NOT_IN_REPERTOIRE, "a lexeme cannot contain the character U+0000");
    }
    return utf8;
  }

  /// Returns the mark for a position and a weight.
  public static int mark(int position, int weight) {
    return weight << 14 | Math.min(position, POSITION_MAX);
  }

  /// Returns a mark's position.
  public static int position(int mark) {
    return mark & POSITION_MAX;
  }

  /// Returns a mark's weight.
  public static int weight(int mark) {
    return mark >> 14;
  }

  private int unsigned(int at) {
    return (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
  }

  /// Returns the size by which PostgreSQL limits and orders these values.
  int alignedBytes() {
    int total = 0;
    for (int i = 0; i < size(); i++) {
      total += ends[i] - starts[i];
      total += count(i) == 0 ? 0 : total % 2 + 2 + 2 * count(i);
    }
    return total;
  }

  /// Returns the number of lexemes.
  public int size() {
    return starts.length;
  }

  /// Returns a lexeme.
  public String lexeme(int index) {
    return new String(bytes, starts[index], ends[index] - starts[index], UTF_8);
  }

  /// Returns a lexeme in UTF-8.
  public byte[] utf8(int index) {
    return Arrays.copyOfRange(bytes, starts[index], ends[index]);
  }

  /// Returns the number of a lexeme's positions.
  public int count(int index) {
    return unsigned(ends[index] + 1);
  }

  /// Returns a lexeme's marks in the order of their positions.
  public int[] marks(int index) {
    int[] marks = new int[count(index)];
    for (int i = 0; i < marks.length; i++) {
      marks[i] = unsigned(ends[index] + 3 + 2 * i);
    }
    return marks;
  }

  /// Returns the index from which [#matches] holds for a term, if it does for any.
  public int first(TsQuery.Term term) {
    int low = 0;
    for (int high = size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(
              bytes, starts[middle], ends[middle], term.utf8, 0, term.utf8.length)
          < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns whether there is a lexeme at an index that the term names, whatever its weights.
  public boolean matches(int index, TsQuery.Term term) {
    if (index >= size()) {
      return false;
    }
    int end = term.prefix() ? Math.min(ends[index], starts[index] + term.utf8.length) : ends[index];
    return Arrays.equals(bytes, starts[index], end, term.utf8, 0, term.utf8.length);
  }

  @Override
  public SqlType type() {
    return TsVectorType.TSVECTOR;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TsVector that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < size(); i++) {
      LexemeText.quote(out.append(i == 0 ? "" : " "), lexeme(i));
      char separator = ':';
      for (int mark : marks(i)) {
        out.append(separator).append(position(mark));
        if (weight(mark) > 0) {
          out.append(WEIGHTS.charAt(weight(mark)));
        }
        separator = ',';
      }
    }
    return out.toString();
  }
}
