package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Numbers keys through a [KeyTable], without hashing where it can. If each key column has
/// dictionary codes or whole numbers of a narrow range, they combine into the position of a *cell*
/// that remembers the key's number. Integers that come in long runs, such as the buckets of a time
/// series, get a new position for each run.
public final class GroupFinder {
  /// So many cells are always allowed. More must not take more memory than the known keys do.
  private static final int FREE_CELLS = 1 << 16;

  private static final int CELLS_PER_KEY = 8;
  private static final int CELLS_MAX = 1 << 22;
  private static final int RUN_SAMPLE = 32;
  private static final int NUMBERED_TEXTS_MAX = 2048;

  private final Tuning tuning;
  private final KeyTable table;
  private final List<SqlType> types;
  private @Nullable Dictionary[] dictionaries = {};

  /// The scale of each column of unboxed decimals, or -1.
  private int[] scales = {};

  /// The value of each column's first position, or that of its latest run.
  private long[] bases = {};

  /// The position of each column's latest run, or -1 if it is not numbered by runs.
  private int[] runs = {};

  /// The number of positions of each column, of which the last is for null.
  private int[] spans = {};

  /// A key's number plus 1, or 0 if it is unknown.
  private int[] cells = {};

  private boolean ready;

  /// The values of a text column, whose numbers outlast the dictionaries of its segments.
  private record Texts(KeyTable table, CodeNumbers numbers) {}

  private final Map<Integer, Texts> texts = new HashMap<>(0);

  /// The rows seen, less the cost of earlier setups and of batches with hardly any known cell.
  private long credit;

  private @Nullable Batch missing;
  private @Nullable Batch integers;
  private int[] positions = {};
  private int[] missingRows = {};
  private int[] missingNumbers = {};

  public GroupFinder(KeyTable table, List<SqlType> types, Tuning tuning) {
    this.tuning = tuning;
    credit = -tuning.get(Threshold.GROUP_ARRAY_ROWS);
    this.table = table;
    this.types = types;
  }

  /// Estimates the heap in use, without the table.
  public long bytes() {
    long bytes = 4L * cells.length;
    for (Texts column : texts.values()) {
      bytes += column.table.bytes();
    }
    return bytes;
  }

  /// Stores each row's key number in `numbers`, and adds the unknown keys.
  public void find(Batch batch, int[] numbers) {
    credit = Math.min(credit + batch.size, FREE_CELLS);
    Batch keys = ready || credit > 0 ? withIntegers(batch, numbers) : null;
    ready =
        keys != null && ((ready && locate(keys)) || (credit > 0 && setUp(keys) && locate(keys)));
    if (!ready) {
      findByRuns(batch, numbers);
    } else if (!lookUp(batch.size, numbers)) {
      assert tuning.marks.hit(Threshold.GROUP_ARRAY_ROWS);
      learn(batch);
      var _ = lookUp(batch.size, numbers);
    }
  }

  /// Returns the keys with integers in place of floats and few texts, or null unless the floats are
  /// whole numbers.
  private @Nullable Batch withIntegers(Batch batch, int[] scratch) {
    Batch keys = batch;
    for (int c = 0; c < types.size(); c++) {
      Texts numbered = texts(batch.columns[c], c);
      if (numbered != null || batch.columns[c].layout == SqlType.Layout.DOUBLE) {
        integers =
            integers != null
                ? integers
                : new Batch(Collections.nCopies(types.size(), SqlType.BIGINT));
        integers.reserve(batch.size);
        if (numbered != null) {
          numbered.numbers.find(batch.columns[c], batch.size, scratch);
          widen(scratch, batch.size, integers.columns[c].longs);
        } else if (!toIntegers(batch.columns[c], batch.size, integers.columns[c])) {
          return null;
        }
        keys = keys != batch ? keys : batch.view(IntStream.range(0, types.size()).toArray());
        keys.columns[c] = integers.columns[c];
      }
    }
    return keys;
  }

  /// With several keys, each new dictionary would make all their combinations unknown again.
  private @Nullable Texts texts(ColumnVector column, int c) {
    if (types.size() < 2
        || !PackedTexts.suits(column)
        || requireNonNull(column.dictionary).size() > NUMBERED_TEXTS_MAX
        || !tuning.reaches(Threshold.NUMBERED_TEXT_GROUPS, table.size())) {
      return null;
    }
    Texts known =
        texts.computeIfAbsent(
            c,
            _ -> {
              KeyTable values = KeyTable.packing(List.of(column.type));
              return new Texts(
                  values,
                  new CodeNumbers(
                      column.type, (rows, numbers) -> values.find(rows, numbers, true)));
            });
    return known.table.size() <= NUMBERED_TEXTS_MAX ? known : null;
  }

  private static void widen(int[] from, int size, long[] to) {
    for (int row = 0; row < size; row++) {
      to[row] = from[row];
    }
  }

  private static boolean toIntegers(ColumnVector from, int size, ColumnVector to) {
    for (int row = 0; row < size; row++) {
      int whole = (int) from.doubles[row];
      if (whole != from.doubles[row] && !from.nulls[row]) {
        return false;
      }
      to.longs[row] = whole;
    }
    System.arraycopy(from.nulls, 0, to.nulls, 0, size);
    to.hasNulls = from.hasNulls;
    return true;
  }

  /// Looks up only the first of adjacent rows with identical keys, if that halves the lookups. A
  /// join yields such runs for the rows that share a match.
  private void findByRuns(Batch batch, int[] numbers) {
    int size = batch.size;
    Arrays.fill(numbers, 0, size, 0);
    int starts = size < 2 ? size : 0;
    for (int c = 0; c < types.size() && 2 * starts < size; c++) {
      starts = markChanges(batch.columns[c], size, numbers);
    }
    if (2 * starts >= size || types.isEmpty() || !tuning.allows(Shortcut.KEY_RUNS)) {
      table.find(batch, numbers, true);
      return;
    }
    missingRows = Batch.fit(missingRows, size);
    missingNumbers = Batch.fit(missingNumbers, size);
    numbers[0] = 1;
    int count = numberRuns(numbers, size);
    missing = missing != null ? missing : new Batch(types);
    table.find(missing.select(batch, missingRows, count), missingNumbers, true);
    Vectors.pick(missingNumbers, numbers, 0, size, numbers, 0);
  }

  /// Replaces the marks by the numbers of their runs, lists the runs' first rows and counts them.
  private int numberRuns(int[] marks, int size) {
    int count = 0;
    for (int row = 0; row < size; row++) {
      missingRows[count] = row;
      count += marks[row];
      marks[row] = count - 1;
    }
    return count;
  }

  /// Sets the mark of each row whose value may differ from that of the row before, and returns the
  /// number of marks. Objects are compared by identity.
  private static int markChanges(ColumnVector column, int size, int[] marks) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return size;
    }
    boolean longs = column.layout == SqlType.Layout.LONG || column.unboxedScale >= 0;
    int count = 0;
    for (int row = 1; row < size; row++) {
      boolean differs =
          longs
              ? column.longs[row] != column.longs[row - 1]
              : column.dictionary != null
                  ? column.codes[row] != column.codes[row - 1]
                  : column.objects[row] != column.objects[row - 1];
      marks[row] |= differs || column.nulls[row] != column.nulls[row - 1] ? 1 : 0;
      count += marks[row];
      // Scattered keys cost only a sample.
      if (row == RUN_SAMPLE && 2 * count > RUN_SAMPLE) {
        return size;
      }
    }
    return count;
  }

  /// Returns whether all the rows' cells are known.
  private boolean lookUp(int size, int[] numbers) {
    int[] known = cells;
    int[] at = positions;
    int any = 0;
    for (int row = 0; row < size; row++) {
      numbers[row] = known[at[row]] - 1;
      any |= numbers[row];
    }
    return any >= 0;
  }

  /// Looks up one row for each unknown cell.
  private void learn(Batch batch) {
    missingRows = Batch.fit(missingRows, batch.size);
    missingNumbers = Batch.fit(missingNumbers, batch.size);
    int count = findMissing(batch.size);
    missing = missing != null ? missing : new Batch(types);
    table.find(missing.select(batch, missingRows, count), missingNumbers, true);
    remember(count);
    credit =
        Math.max(-FREE_CELLS, credit - (count > batch.size - batch.size / 16 ? 8L * count : 0));
  }

  private int findMissing(int size) {
    int count = 0;
    for (int row = 0; row < size; row++) {
      if (cells[positions[row]] == 0) {
        cells[positions[row]] = -1;
        missingRows[count++] = row;
      }
    }
    return count;
  }

  private void remember(int count) {
    for (int i = 0; i < count; i++) {
      cells[positions[missingRows[i]]] = missingNumbers[i] + 1;
    }
  }

  /// Computes the rows' positions, unless a value has none.
  private boolean locate(Batch batch) {
    positions = Batch.fit(positions, batch.size);
    Arrays.fill(positions, 0, batch.size, 0);
    for (int c = 0; c < spans.length; c++) {
      ColumnVector column = batch.columns[c];
      if (column.dictionary != dictionaries[c]
          || column.unboxedScale != scales[c]
          || (column.dictionary == null
              && column.layout == SqlType.Layout.OBJECT
              && column.unboxedScale < 0)) {
        return false;
      }
      if (column.dictionary != null) {
        addCodes(column, spans[c], batch.size);
      } else if (runs[c] >= 0
          ? !addRuns(column, c, batch.size)
          : !addLongs(column, bases[c], spans[c], batch.size)) {
        return false;
      }
    }
    return true;
  }

  private void addCodes(ColumnVector column, int span, int size) {
    int[] at = positions;
    int[] codes = column.codes;
    if (column.hasNulls) {
      for (int row = 0; row < size; row++) {
        at[row] = at[row] * span + (column.nulls[row] ? span - 1 : codes[row]);
      }
    } else {
      for (int row = 0; row < size; row++) {
        at[row] = at[row] * span + codes[row];
      }
    }
  }

  private boolean addLongs(ColumnVector column, long base, int span, int size) {
    int[] at = positions;
    long[] values = column.longs;
    long last = span - 2L;
    long outside = 0;
    if (column.hasNulls) {
      for (int row = 0; row < size; row++) {
        long offset = column.nulls[row] ? 0 : values[row] - base;
        outside |= offset | (last - offset);
        at[row] = at[row] * span + (column.nulls[row] ? span - 1 : (int) offset);
      }
    } else {
      for (int row = 0; row < size; row++) {
        long offset = values[row] - base;
        outside |= offset | (last - offset);
      }
      for (int row = 0; row < size; row++) {
        at[row] = at[row] * span + (int) (values[row] - base);
      }
    }
    return outside >= 0;
  }

  private boolean addRuns(ColumnVector column, int c, int size) {
    if (column.hasNulls) {
      return false;
    }
    for (int from = 0, to; from < size; from = to) {
      if (column.longs[from] != bases[c]) {
        bases[c] = column.longs[from];
        if (++runs[c] == spans[c]) {
          return false;
        }
      }
      to = runEnd(column.longs, from, size);
      addPosition(from, to, spans[c], runs[c]);
    }
    return true;
  }

  private void addPosition(int from, int to, int span, int position) {
    int[] at = positions;
    for (int row = from; row < to; row++) {
      at[row] = at[row] * span + position;
    }
  }

  private static int runEnd(long[] values, int from, int size) {
    int last = size - 1;
    int differs = Arrays.mismatch(values, from, last, values, from + 1, size);
    return differs < 0 ? size : from + differs + 1;
  }

  /// Chooses positions that cover a batch, with a margin around the integers.
  private boolean setUp(Batch batch) {
    if (spans.length == 0) {
      dictionaries = new Dictionary[types.size()];
      bases = new long[types.size()];
      spans = new int[types.size()];
      runs = new int[types.size()];
      scales = new int[types.size()];
    }
    long total = 1;
    for (int c = 0; c < spans.length && total <= CELLS_MAX; c++) {
      ColumnVector column = batch.columns[c];
      dictionaries[c] = column.dictionary;
      scales[c] = column.unboxedScale;
      spans[c] =
          column.dictionary != null
              ? column.dictionary.size() + 1
              : column.layout == SqlType.Layout.LONG || scales[c] >= 0
                  ? cover(column, batch.size, c)
                  : CELLS_MAX + 1;
      total *= spans[c];
    }
    if (total > FREE_CELLS
        && (total > Math.min((long) CELLS_PER_KEY * table.size(), CELLS_MAX)
            || !tuning.allows(Shortcut.LARGE_GROUP_ARRAYS))) {
      Arrays.fill(dictionaries, null);
      credit = -8L * tuning.get(Threshold.GROUP_ARRAY_ROWS);
      return false;
    }
    credit -= total / 4;
    if (cells.length < total) {
      cells = new int[(int) total];
    } else {
      Arrays.fill(cells, 0, (int) total, 0);
    }
    return true;
  }

  private int cover(ColumnVector column, int size, int c) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    runs[c] = -1;
    for (int row = 0; row < size; row++) {
      if (!column.nulls[row]) {
        min = Math.min(min, column.longs[row]);
        max = Math.max(max, column.longs[row]);
      }
    }
    long range = min > max ? 0 : max - min;
    if (range <= 0 || range > size) {
      int count = countRuns(column, size);
      if (count > 0) {
        runs[c] = 0;
        bases[c] = column.longs[0];
        return 8 * count;
      }
    }
    if (range < 0 || range > CELLS_MAX) {
      return CELLS_MAX + 1;
    }
    long margin = 2 + range / 4;
    bases[c] = min - margin;
    return (int) (range + 2 * margin + 2);
  }

  /// Returns 0 unless the values are in long runs.
  private int countRuns(ColumnVector column, int size) {
    int count = 0;
    for (int row = 0; row < size; row = runEnd(column.longs, row, size)) {
      if (column.hasNulls || ++count > size / tuning.get(Threshold.GROUP_RUN_ROWS)) {
        return 0;
      }
    }
    return count;
  }
}
