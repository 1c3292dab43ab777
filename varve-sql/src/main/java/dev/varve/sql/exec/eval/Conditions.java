package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The simple operators with a boolean result.
final class Conditions {
  private Conditions() {}

  /// `NOT`.
  static final class Not extends Condition {
    private final Evaluator operand;

    Not(Evaluator operand) {
      this.operand = operand;
    }

    @Override
    public @Nullable Object value(Batch batch, int row) {
      return operand.value(batch, row) instanceof Boolean holds ? !holds : null;
    }

    @Override
    int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
      return operand.select(!wanted, batch, rows, count, selected);
    }
  }

  /// `IS NULL`.
  static final class IsNull extends Condition {
    private final Evaluator operand;

    IsNull(Evaluator operand) {
      this.operand = operand;
    }

    @Override
    public Object value(Batch batch, int row) {
      return operand.value(batch, row) == null;
    }

    @Override
    int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
      return operand.column() < 0
          ? super.select(wanted, batch, rows, count, selected)
          : Selections.byNull(operand.vector(batch, rows, count), wanted, rows, count, selected);
    }
  }

  /// `IN` with a list of fixed values of the operand's own kind.
  static final class InSet extends Condition {

    private final Evaluator[] args;
    private final Set<@Nullable Object> set = new HashSet<>();

    /// The sorted values in the operand's representation, if all have one.
    private long @Nullable [] numbers;

    private boolean converted;

    InSet(Evaluator[] args) {
      this.args = args;
    }

    void reset() {
      set.clear();
      numbers = null;
      converted = false;
    }

    @Override
    public @Nullable Object value(Batch batch, int row) {
      if (set.isEmpty()) {
        // A value that fails must leave the set empty.
        set.addAll(Arrays.stream(args).skip(1).map(arg -> hashKey(arg.value())).toList());
      }
      Object wanted = hashKey(args[0].value(batch, row));
      boolean found = set.contains(wanted);
      return (wanted == null || (!found && set.contains(null))) ? null : found;
    }

    private static @Nullable Object hashKey(@Nullable Object value) {
      return value == null || value instanceof String ? value : Values.hashKey(value);
    }

    @Override
    int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
      if (!converted && args[0].type.layout() == SqlType.Layout.LONG && isMany(count)) {
        numbers = convert();
        converted = true;
      }
      long[] list = numbers;
      if (list == null) {
        return super.select(wanted, batch, rows, count, selected);
      }
      ColumnVector column = args[0].vector(batch, rows, count);
      int present = Selections.byNull(column, false, rows, count, selected);
      boolean search = tuning().reaches(Threshold.SEARCHED_LIST_NUMBERS, list.length);
      int flip = wanted ? 1 : 0;
      int found = 0;
      for (int i = 0; i < present; i++) {
        int row = selected[i];
        selected[found] = row;
        found += absent(list, search, column.longs[row]) ^ flip;
      }
      return found;
    }

    private static int absent(long[] list, boolean search, long value) {
      if (search) {
        return Arrays.binarySearch(list, value) >>> 31;
      }
      long differs = -1;
      for (long number : list) {
        differs &= (number - value) | (value - number);
      }
      return (int) (differs >>> 63);
    }

    private long @Nullable [] convert() {
      long[] list = new long[args.length - 1];
      for (int i = 0; i < list.length; i++) {
        Object value = args[i + 1].value();
        Long number = value == null ? null : Selections.unbox(value, args[0].type);
        if (number == null) {
          return null;
        }
        list[i] = number;
      }
      Arrays.sort(list);
      return list;
    }
  }
}
