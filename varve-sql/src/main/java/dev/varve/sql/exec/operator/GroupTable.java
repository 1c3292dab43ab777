package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.GroupFinder;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Accumulator;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Groups in memory, with the states of their aggregates.
final class GroupTable {

  private final Grouping.Shape shape;
  private final Tuning tuning;
  private final KeyTable keys;
  private final GroupFinder finder;
  private final Accumulator[] accumulators;
  private @Nullable Batch known;
  private int[] numbers = {};
  private int[] rows = {};
  private int[] runEnds = {};
  private long reported;

  GroupTable(Grouping.Shape shape, Workspace workspace) {
    this.shape = shape;
    tuning = workspace.tuning;
    keys = KeyTable.packing(shape.keyTypes());
    finder = new GroupFinder(keys, shape.keyTypes(), tuning);
    accumulators = new Accumulator[shape.calls().size()];
    for (int i = 0; i < accumulators.length; i++) {
      accumulators[i] = Accumulator.of(shape.calls().get(i), shape.arguments().get(i), workspace);
      accumulators[i].reserve(size());
    }
  }

  /// Returns the number of groups. Without keys there is always one.
  int size() {
    return shape.keyCount() == 0 ? 1 : keys.size();
  }

  /// Fills the leading columns of `out` with the keys of some groups from `first` on, and returns
  /// their number.
  int readKeys(int first, Batch out) {
    if (shape.keyCount() > 0) {
      return keys.read(first, out);
    }
    out.clear();
    return 1;
  }

  /// Adds rows, and creates their groups.
  void add(Batch batch) {
    numbers = Batch.fit(numbers, batch.size);
    if (shape.keyCount() == 0) {
      for (Accumulator accumulator : accumulators) {
        accumulator.addToFirst(batch, numbers);
      }
    } else {
      finder.find(batch, numbers);
      accumulate(batch, numbers);
    }
  }

  /// Like [#add], with the keys' hashes, which it overwrites.
  void addHashed(Batch batch, int[] hashes) {
    keys.findHashed(batch, hashes, true);
    accumulate(batch, hashes);
  }

  /// Adds the rows whose groups exist, and passes the batch on with a test for the others.
  void addKnown(Batch batch, BiConsumer<Batch, IntPredicate> others) {
    numbers = Batch.fit(numbers, batch.size);
    rows = Batch.fit(rows, batch.size);
    keys.find(batch, numbers, false);
    others.accept(batch, row -> numbers[row] < 0);
    int count = 0;
    for (int row = 0; row < batch.size; row++) {
      if (numbers[row] >= 0) {
        rows[count] = row;
        numbers[count++] = numbers[row];
      }
    }
    if (count > 0 && accumulators.length > 0) {
      known = known != null ? known : new Batch(shape.input());
      accumulate(known.select(batch, rows, count), numbers);
    }
  }

  private void accumulate(Batch batch, int[] groups) {
    int runs = findRuns(groups, batch.size);
    for (Accumulator accumulator : accumulators) {
      accumulator.reserve(size());
      if (runs > 0 && accumulator.takesRuns(batch)) {
        assert tuning.marks.hit(Threshold.GROUP_RUN_ROWS);
        for (int run = 0, from = 0; run < runs; from = runEnds[run++]) {
          accumulator.addRun(batch, from, runEnds[run], groups[from]);
        }
      } else {
        accumulator.addAll(batch, groups);
      }
    }
  }

  /// Fills [#runEnds] and returns their number, or 0 unless the groups come in long runs.
  private int findRuns(int[] groups, int size) {
    int length = tuning.get(Threshold.GROUP_RUN_ROWS);
    int runs = 0;
    for (int row = 0; row < size; runs++) {
      if (runs >= Math.min(size / length, 2 + row / length)) {
        return 0;
      }
      int differs = Arrays.mismatch(groups, row, size - 1, groups, row + 1, size);
      row = differs < 0 ? size : row + differs + 1;
      runEnds = Batch.fit(runEnds, size / length);
      runEnds[runs] = row;
    }
    return runs;
  }

  /// Adds another table's groups, whose keys are `from` and whose numbers are in `groups`.
  void merge(GroupTable other, Batch from, int[] groups) {
    numbers = Batch.fit(numbers, from.size);
    if (shape.keyCount() > 0) {
      keys.find(from, numbers, true);
    }
    for (int i = 0; i < accumulators.length; i++) {
      accumulators[i].reserve(size());
      merge(accumulators[i], other.accumulators[i], groups, from.size);
    }
  }

  private void merge(Accumulator into, Accumulator from, int[] groups, int count) {
    for (int row = 0; row < count; row++) {
      into.merge(numbers[row], from, groups[row]);
    }
  }

  /// Returns by how much the estimate of the heap in use has changed since the last call.
  long growth() {
    long bytes = keys.bytes() + finder.bytes();
    for (Accumulator accumulator : accumulators) {
      bytes += accumulator.bytes();
    }
    long growth = bytes - reported;
    reported = bytes;
    return growth;
  }

  /// Returns the sum of the results of [#growth].
  long reportedBytes() {
    return reported;
  }

  /// Replaces the rows of `out` by the keys and results of some groups from `first` on.
  ///
  /// @param unwanted the columns of results that may be left null
  void read(int first, Batch out, IntPredicate unwanted) {
    int count = readKeys(first, out);
    int keyCount = shape.keyCount();
    if (hasSmallResults(out)) {
      for (int i = 0; i < accumulators.length; i++) {
        if (unwanted.test(keyCount + i)) {
          Vectors.fillNulls(out.columns[keyCount + i], 0, count);
        } else {
          accumulators[i].results(first, count, out.columns[keyCount + i]);
        }
      }
      out.size = count;
    }
    for (long bytes = 0; out.size < count && bytes < Batch.TARGET_BYTES; out.size++) {
      for (int i = 0; i < accumulators.length; i++) {
        out.columns[keyCount + i].set(out.size, accumulators[i].result(first + out.size));
      }
      bytes += out.bytes(out.size, out.size + 1);
    }
  }

  /// Returns a group's result for a column of the output.
  @Nullable Object result(int column, int group) {
    return accumulators[column - shape.keyCount()].result(group);
  }

  private boolean hasSmallResults(Batch out) {
    for (int c = shape.keyCount(); c < out.columns.length; c++) {
      if (out.columns[c].layout == SqlType.Layout.OBJECT && !out.columns[c].type.isNumeric()) {
        return false;
      }
    }
    return keys.bytes() <= 1024L * size();
  }

  void close() {
    for (Accumulator accumulator : accumulators) {
      accumulator.close();
    }
  }
}
