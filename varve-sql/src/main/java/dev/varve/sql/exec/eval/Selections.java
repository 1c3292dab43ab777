package dev.varve.sql.exec.eval;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.plan.Op;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Loops that select rows by comparison. Each takes the first `count` of the ascending `rows`,
/// stores those that pass in `selected`, which may be `rows`, and returns their number. The loops
/// over numbers have no branch that depends on the data.
///
/// An instance serves one column, and remembers the forms of its last constant.
public final class Selections {
  private final Supplier<Tuning> tuning;
  private @Nullable Object constant;
  private @Nullable SqlType constantType;
  private @Nullable Long unboxed;

  /// The constant rounded down to the column's scale, if it has more digits than that.
  private @Nullable Long below;

  private byte @Nullable [] utf8;

  private byte[] marks = {};

  /// Whether nearly none or all of the rows of the last whole batch have passed.
  private boolean uniform;

  /// Creates the loops of one column.
  public Selections(Supplier<Tuning> tuning) {
    this.tuning = tuning;
  }

  /// Selects the rows for which `value op constant` is true.
  public int compare(
      ColumnVector column, Op op, Object value, int[] rows, int count, int[] selected) {
    if (count == 0 || column.type.kind() == SqlType.Kind.NULL) {
      return 0;
    }
    prepare(column, value);
    Range range =
        unboxed != null
            ? Range.of(op, unboxed)
            : below != null && op != Op.EQ && op != Op.NE
                ? Range.of(op.holds(1) ? Op.GT : Op.LE, below)
                : null;
    if (range != null) {
      int found = longs(column.longs, range, rows, count, selected);
      return column.hasNulls ? byNull(column, false, selected, found, selected) : found;
    }
    int present = column.hasNulls ? byNull(column, false, rows, count, selected) : count;
    int[] from = column.hasNulls ? selected : rows;
    if (column.layout == SqlType.Layout.DOUBLE) {
      long bits = RowOrder.orderedBits(Decimals.toDouble((Number) value));
      return doubles(column.doubles, Range.of(op, bits), from, present, selected);
    }
    if (utf8 != null && column.dictionary != null && column.dictionary.utf8() != null) {
      return texts(column, column.dictionary, op, utf8, from, present, selected);
    }
    return objects(column, op, value, from, present, selected);
  }

  /// Returns a constant as a column's `longs` would hold it, or null if it has no such form.
  @Nullable Long exact(ColumnVector column, Object value) {
    prepare(column, value);
    return unboxed;
  }

  /// Selects the rows whose `longs` lie from `low` to `low + span`. A span of -1 selects none.
  int within(ColumnVector column, long low, long span, int[] rows, int count, int[] selected) {
    int found = longs(column.longs, new Range(low, span, 1), rows, count, selected);
    return byNull(column, false, selected, found, selected);
  }

  /// Like [#compare], and also selects the nulls.
  public int compareOrNull(
      ColumnVector column, Op op, Object value, int[] rows, int count, int[] selected) {
    int[] failed = new int[count];
    return subtract(
        rows, count, failed, compare(column, op.negated(), value, rows, count, failed), selected);
  }

  private void prepare(ColumnVector column, Object value) {
    SqlType type =
        column.unboxedScale >= 0 ? SqlType.decimal(18, column.unboxedScale) : column.type;
    if (value != constant || !type.equals(constantType)) {
      constant = value;
      constantType = type;
      unboxed = type.layout() == SqlType.Layout.LONG ? unbox(value, type) : null;
      below =
          unboxed == null
                  && type.layout() == SqlType.Layout.LONG
                  && type.isNumeric()
                  && value instanceof BigDecimal number
              ? unbox(Decimals.round(number, type.scale(), RoundingMode.FLOOR), type)
              : null;
      utf8 = null;
    }
    if (utf8 == null && column.dictionary != null && value instanceof String text) {
      utf8 = utf8(text);
    }
  }

  /// Returns a text's bytes, or null if it has an unpaired surrogate.
  static byte @Nullable [] utf8(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return new String(bytes, UTF_8).equals(text) ? bytes : null;
  }

  /// Returns a value in the representation of a type, or null if it has no exact one.
  static @Nullable Long unbox(Object value, SqlType type) {
    if (value instanceof Long number && type.isInteger()) {
      return number;
    }
    if (value instanceof Double d && !(Math.abs(d) * Math.pow(10, type.scale()) < 1e15)) {
      return null;
    }
    try {
      Object converted = Casts.convert(value, type);
      return Values.compare(converted, value) == 0 ? type.toLong(converted) : null;
    } catch (SqlException _) {
      return null;
    }
  }

  /// The numbers from `low` to `low + span`, wrapping around, or all others. The span is not
  /// negative unless the range is empty.
  ///
  /// @param inside 1 for the former, and 0 for the latter
  private record Range(long low, long span, int inside) {
    static Range of(Op op, long value) {
      return switch (op) {
        case EQ -> new Range(value, 0, 1);
        case NE -> new Range(value, 0, 0);
        case LE -> atMost(value, 1);
        case GT -> atMost(value, 0);
        case GE -> atLeast(value, 1);
        case LT -> atLeast(value, 0);
        default -> throw new IllegalArgumentException(op.name());
      };
    }

    private static Range atMost(long value, int inside) {
      return value < 0
          ? new Range(Long.MIN_VALUE, value - Long.MIN_VALUE, inside)
          : new Range(value + 1, Long.MAX_VALUE - value - 1, 1 - inside);
    }

    private static Range atLeast(long value, int inside) {
      return value >= 0
          ? new Range(value, Long.MAX_VALUE - value, inside)
          : new Range(Long.MIN_VALUE, value - Long.MIN_VALUE - 1, 1 - inside);
    }
  }

  private static long outside(long offset, long span) {
    return (offset | (span - offset)) >>> 63;
  }

  private int longs(long[] values, Range range, int[] rows, int count, int[] selected) {
    long low = range.low;
    long span = range.span;
    int inside = range.inside;
    int found = 0;
    if (count < Long.SIZE || rows[count - 1] != count - 1) {
      for (int i = 0; i < count; i++) {
        int row = rows[i];
        selected[found] = row;
        found += (int) outside(values[row] - low, span) ^ inside;
      }
      return found;
    }
    if (uniform && tuning.get().allows(Shortcut.UNIFORM_BATCHES)) {
      int outside = countOutside(values, low, span, count);
      found = inside == 1 ? count - outside : outside;
      if (found == 0 || found == count) {
        System.arraycopy(rows, 0, selected, 0, found);
        return found;
      }
    }
    marks = RowMarks.fit(marks, count);
    mark(values, low, span, inside, count, marks);
    found = RowMarks.list(marks, count, selected);
    uniform = found <= 1 || found == count;
    return found;
  }

  /// This costs about a third as much as marking and listing the rows.
  private static int countOutside(long[] values, long low, long span, int count) {
    long outside = 0;
    for (int row = 0; row < count; row++) {
      outside += outside(values[row] - low, span);
    }
    return (int) outside;
  }

  /// Unlike a selection, this loop is compiled to vector instructions.
  private static void mark(long[] values, long low, long span, long inside, int count, byte[] out) {
    for (int row = 0; row < count; row++) {
      out[row] = (byte) (outside(values[row] - low, span) ^ inside);
    }
  }

  private static int doubles(double[] values, Range range, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found +=
          (int) outside(RowOrder.orderedBits(values[row]) - range.low, range.span) ^ range.inside;
    }
    return found;
  }

  /// Bits 0, 1 and 2 say whether less, equal and greater satisfy the operator.
  private static int accepted(Op op) {
    return (op.holds(-1) ? 1 : 0) | (op.holds(0) ? 2 : 0) | (op.holds(1) ? 4 : 0);
  }

  private static int accepts(int accepted, int order) {
    return (accepted >> (Integer.signum(order) + 1)) & 1;
  }

  private static int texts(
      ColumnVector column,
      Dictionary entries,
      Op op,
      byte[] text,
      int[] rows,
      int count,
      int[] selected) {
    byte[] bytes = entries.utf8();
    int accepted = accepted(op);
    boolean equality = op == Op.EQ || op == Op.NE;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      int start = entries.offset(column.codes[row]);
      int end = entries.offset(column.codes[row] + 1);
      int order =
          equality && end - start != text.length
              ? 1
              : Arrays.compareUnsigned(bytes, start, end, text, 0, text.length);
      selected[found] = row;
      found += accepts(accepted, order);
    }
    return found;
  }

  private static int objects(
      ColumnVector column, Op op, Object value, int[] rows, int count, int[] selected) {
    int accepted = accepted(op);
    String text = (op == Op.EQ || op == Op.NE) && value instanceof String s ? s : null;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      Object own =
          column.layout == SqlType.Layout.LONG
              ? column.type.fromLong(column.longs[row])
              : column.object(row);
      selected[found] = row;
      found +=
          accepts(accepted, text == null ? Values.compare(own, value) : text.equals(own) ? 0 : 1);
    }
    return found;
  }

  /// Selects the rows for which `a op b` is true. The vectors have the same representation.
  static int pairs(ColumnVector a, Op op, ColumnVector b, int[] rows, int count, int[] selected) {
    int accepted = accepted(op);
    int found = 0;
    if (a.layout == SqlType.Layout.LONG) {
      for (int i = 0; i < count; i++) {
        int row = rows[i];
        selected[found] = row;
        found += (accepted >> (compareWithoutBranch(a.longs[row], b.longs[row]) + 1)) & 1;
      }
      return byNull(b, false, selected, byNull(a, false, selected, found, selected), selected);
    }
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found +=
          a.nulls[row] || b.nulls[row] ? 0 : accepts(accepted, Vectors.compare(a, row, b, row));
    }
    return found;
  }

  /// Like [#pairs], for numbers of different types. The rows are in `selected`, and not null in
  /// `a`.
  static int numbers(ColumnVector a, Op op, ColumnVector b, int count, int[] selected) {
    int accepted = accepted(op);
    int aScale = a.scale();
    int bScale = b.scale();
    boolean floats = a.type.isFloat() || b.type.isFloat();
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = selected[i];
      if (!b.nulls[row]) {
        boolean plain =
            aScale >= 0
                && bScale >= 0
                && Math.max(a.longs[row], b.longs[row]) != Decimals.UNBOXED_NAN;
        int order =
            plain
                ? ScaledLongs.compare(a.longs[row], aScale, b.longs[row], bScale)
                : floats
                    ? Values.compareDoubles(
                        NumberLoops.toDouble(a, row), NumberLoops.toDouble(b, row))
                    : Values.compare(requireNonNull(a.get(row)), requireNonNull(b.get(row)));
        selected[found] = row;
        found += accepts(accepted, order);
      }
    }
    return found;
  }

  /// Like `Long.compare`, whose branch would be mispredicted on unsorted data.
  private static int compareWithoutBranch(long a, long b) {
    long difference = a - b;
    return (int) ((difference ^ ((a ^ b) & (difference ^ a))) >> 63)
        | (int) ((difference | -difference) >>> 63);
  }

  /// Selects the rows that are null, or those that are not.
  static int byNull(ColumnVector column, boolean wanted, int[] rows, int count, int[] selected) {
    if (!column.hasNulls) {
      System.arraycopy(rows, 0, selected, 0, wanted ? 0 : count);
      return wanted ? 0 : count;
    }
    boolean[] nulls = column.nulls;
    int flip = wanted ? 0 : 1;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += (nulls[row] ? 1 : 0) ^ flip;
    }
    return found;
  }

  /// Selects the rows of a boolean column that have a value.
  static int byTruth(ColumnVector column, boolean wanted, int[] rows, int count, int[] selected) {
    int flip = wanted ? 0 : 1;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += ((int) column.longs[row] & 1) ^ flip;
    }
    return column.hasNulls ? byNull(column, false, selected, found, selected) : found;
  }

  /// Selects the rows that are not among `removed`, which is a part of them.
  static int subtract(int[] rows, int count, int[] removed, int removedCount, int[] selected) {
    int kept = 0;
    int i = 0;
    for (int next = 0; next < removedCount; i++) {
      int row = rows[i];
      int stays = (row - removed[next]) >>> 31;
      selected[kept] = row;
      kept += stays;
      next += 1 - stays;
    }
    System.arraycopy(rows, i, selected, kept, count - i);
    return kept + count - i;
  }
}
