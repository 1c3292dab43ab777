package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates `value operator ANY (array)`.
final class ArrayQuantifier extends Evaluator {

  private final Evaluator operand;
  private final Evaluator array;
  private final Evaluator test;

  /// The values that the test's placeholders read.
  private final @Nullable Object[] placeholders;

  private final boolean hashable;
  private @Nullable ArrayValue last;

  /// The keys of [#last], once that has come a second time.
  private @Nullable Set<@Nullable Object> keys;

  /// @param hashable whether the test is the equality of values that hash alike
  ArrayQuantifier(
      Evaluator operand,
      Evaluator array,
      Evaluator test,
      @Nullable Object[] placeholders,
      boolean hashable) {
    super(SqlType.BOOLEAN);
    this.operand = operand;
    this.array = array;
    this.test = test;
    this.placeholders = placeholders;
    this.hashable = hashable;
  }

  void reset() {
    last = null;
    keys = null;
    Arrays.fill(placeholders, null);
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    if (!(array.value(batch, row) instanceof ArrayValue elements)) {
      return null;
    }
    Object wanted = operand.value(batch, row);
    if (hashable
        && elements == last
        && tuning().reaches(Threshold.HASHED_ARRAY_ELEMENTS, elements.size())) {
      return wanted == null ? null : lookUp(wanted, elements);
    }
    last = elements;
    keys = null;
    placeholders[0] = wanted;
    WorkMeter.spendOn(elements);
    boolean unknown = false;
    for (int i = 0; i < elements.size(); i++) {
      placeholders[1] = elements.get(i);
      Object result = test.value(batch, row);
      if (Boolean.TRUE.equals(result)) {
        return true;
      }
      unknown |= result == null;
    }
    return unknown ? null : false;
  }

  private @Nullable Object lookUp(Object wanted, ArrayValue elements) {
    if (keys == null) {
      hold(48L * elements.size());
      keys = new HashSet<>();
      for (Object element : elements.elements()) {
        keys.add(element == null ? null : Values.hashKey(element));
      }
    }
    boolean found = keys.contains(Values.hashKey(wanted));
    return (!found && keys.contains(null)) ? null : found;
  }
}
