package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Evaluates a function of one column once for each dictionary code, or for each date of a range.
/// Only values that occur in the selected rows are evaluated, so it raises no additional error.
final class PerValue extends Evaluator {
  private static final int DATES = 1 << 14;

  /// The text results for at most this many codes become a dictionary.
  private static final int CODED_RESULTS_MAX = 256;

  private static final int RESULT_BYTES_MAX = 2 << 20;

  // The states of a code. Bit 0 says that it is selected.
  private static final byte UNKNOWN = -2;
  private static final byte KNOWN = 0;
  private static final byte SELECTED = 1;

  private final Evaluator function;
  private final int input;

  /// False if an enclosing expression remembers its own results.
  boolean enabled = true;

  private @Nullable Dictionary dictionary;
  private long firstDate;
  private long dateRows;

  /// What the states describe: 0 for nothing, 1 for values, 2 and 3 for selections.
  private int purpose;

  private int size;
  private byte[] states = {};
  private @Nullable ColumnVector results;
  private long resultBytes;
  private @Nullable Dictionary resultEntries;
  private int[] codes = {};
  private int[] missing = {};

  PerValue(Evaluator function, int input) {
    super(function.type);
    this.function = function;
    this.input = input;
    pure = true;
  }

  /// Returns an evaluator without the memory of its results.
  static Evaluator inner(Evaluator evaluator) {
    return evaluator instanceof PerValue memo ? memo.function : evaluator;
  }

  void reset() {
    resultEntries = null;
    purpose = 0;
    dictionary = null;
    results = null;
    dateRows = 0;
  }

  @Override
  public void dropBuffers() {
    super.dropBuffers();
    reset();
    states = new byte[0];
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return function.value(batch, row);
  }

  @Override
  boolean addTests(List<RowSieve.Test> tests) {
    return function.addTests(tests);
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    int[] code = codes(batch, rows, count, wanted ? 2 : 3);
    if (code == null) {
      return function.select(wanted, batch, rows, count, selected);
    }
    byte[] state = states;
    int unknown = findMissing(code, rows, count);
    // If the function fails, the states that were marked as known must not be used again.
    int described = purpose;
    purpose = 0;
    int hits = unknown == 0 ? 0 : function.select(wanted, batch, missing, unknown, missing);
    purpose = described;
    for (int i = 0; i < hits; i++) {
      state[code[missing[i]]] = SELECTED;
    }
    return keepSelected(state, code, rows, count, selected);
  }

  private static int keepSelected(byte[] state, int[] code, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += state[code[row]];
    }
    return found;
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    Dictionary entries = batch.columns[input].dictionary;
    if (entries != null
        && entries.size() > CODED_RESULTS_MAX
        && function instanceof TextCall call
        && !type.isInteger()) {
      ColumnVector texts = call.unboxed(batch, rows, count);
      if (texts != null) {
        return texts;
      }
    }
    purpose = resultBytes > RESULT_BYTES_MAX ? 0 : purpose;
    int[] code = codes(batch, rows, count, 1);
    if (code == null) {
      return function.vector(batch, rows, count);
    }
    if (results == null || results.capacity() < size) {
      results = new ColumnVector(type, states.length);
      if (type.equals(SqlType.DECIMAL)) {
        var _ = results.unbox(0);
      }
    }
    ColumnVector known = results;
    int unknown = findMissing(code, rows, count);
    if (unknown > 0) {
      purpose = 0;
      ColumnVector computed = function.vector(batch, missing, unknown);
      purpose = 1;
      resultEntries = null;
      remember(computed, code, unknown, known);
      hold(resultBytes + 10L * known.capacity());
    }
    ColumnVector out = result(batch);
    Vectors.adopt(known, out, 0);
    if (type.kind() == SqlType.Kind.TEXT && size <= CODED_RESULTS_MAX + 1) {
      encode(known, code, rows, count, out);
    } else if (rows[count - 1] == count - 1) {
      Vectors.gather(known, code, 0, count, out, 0);
    } else {
      recall(known, code, rows, count, out);
    }
    return out;
  }

  private void remember(ColumnVector computed, int[] code, int count, ColumnVector known) {
    for (int i = 0; i < count; i++) {
      Vectors.copyValue(computed, missing[i], known, code[missing[i]]);
      if (known.layout == SqlType.Layout.OBJECT) {
        resultBytes += Values.memoryBytes(known.get(code[missing[i]]));
      }
    }
  }

  private static void recall(
      ColumnVector known, int[] code, int[] rows, int count, ColumnVector out) {
    for (int i = 0; i < count; i++) {
      Vectors.copyValue(known, code[rows[i]], out, rows[i]);
    }
  }

  private void encode(ColumnVector known, int[] code, int[] rows, int count, ColumnVector out) {
    if (resultEntries == null) {
      Object[] texts = new Object[size];
      Arrays.setAll(texts, i -> Objects.requireNonNullElse(known.objects[i], ""));
      resultEntries = Dictionary.of(texts);
    }
    System.arraycopy(code, 0, out.encode(resultEntries), 0, rows[count - 1] + 1);
    for (int i = 0; known.hasNulls && i < count; i++) {
      out.nulls[rows[i]] = known.nulls[code[rows[i]]];
    }
    out.hasNulls = known.hasNulls;
  }

  /// Lists the first row of each unknown code in [#missing], and marks the code as known.
  private int findMissing(int[] code, int[] rows, int count) {
    byte[] state = states;
    missing = Batch.fit(missing, count);
    int any = 0;
    for (int i = 0; i < count && any >= 0; i++) {
      any = state[code[rows[i]]];
    }
    int unknown = 0;
    for (int i = 0; any < 0 && i < count; i++) {
      int row = rows[i];
      int before = state[code[row]];
      missing[unknown] = row;
      unknown += before >>> 31;
      state[code[row]] = (byte) (KNOWN | (before & SELECTED));
    }
    return unknown;
  }

  /// Returns the code of each row, with the last one for null, or null if the rows have none.
  private int @Nullable [] codes(Batch batch, int[] rows, int count, int wanted) {
    ColumnVector column = batch.columns[input];
    if (!enabled) {
      return null;
    }
    if (column.layout == SqlType.Layout.LONG) {
      if (!isMany(batch.size)) {
        return null;
      }
      dateRows += count;
      return tuning().reaches(Threshold.DATE_MEMO_ROWS, dateRows)
          ? dateCodes(column, rows, count, wanted)
          : null;
    }
    if (column.dictionary == null
        || !tuning().reaches(Threshold.DICTIONARY_MEMO_ROWS, batch.size)) {
      return null;
    }

    if (column.dictionary != dictionary || purpose != wanted) {
      dictionary = column.dictionary;
      forget(column.dictionary.size() + 1, wanted);
    }
    if (!column.hasNulls) {
      return column.codes;
    }
    codes = Batch.fit(codes, batch.size);
    for (int i = 0; i < count; i++) {
      codes[rows[i]] = column.nulls[rows[i]] ? size - 1 : column.codes[rows[i]];
    }
    return codes;
  }

  private int @Nullable [] dateCodes(ColumnVector column, int[] rows, int count, int wanted) {
    if (purpose != wanted) {
      if (column.nulls[rows[0]]) {
        return null;
      }
      firstDate = column.longs[rows[0]] - DATES / 2;
      forget(DATES + 1, wanted);
    }
    codes = Batch.fit(codes, rows[count - 1] + 1);
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      long offset = column.longs[row] - firstDate;
      if (!column.nulls[row] && (offset < 0 || offset >= DATES)) {
        return null;
      }
      codes[row] = column.nulls[row] ? DATES : (int) offset;
    }
    return codes;
  }

  private void forget(int codeCount, int wanted) {
    purpose = wanted;
    size = codeCount;
    if (states.length < size) {
      hold(size);
      states = new byte[size + size / 4];
    }
    Arrays.fill(states, 0, size, UNKNOWN);
    results = resultBytes > 0 ? null : results;
    resultBytes = 0;
  }
}
