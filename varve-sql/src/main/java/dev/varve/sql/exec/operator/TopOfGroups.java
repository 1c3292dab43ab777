package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.GroupFinder;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Drops each row that enough earlier rows of its group precede in the first sort key. It keeps
/// only a heap of those keys for each group, and passes all rows once memory runs out.
@NullMarked
final class TopOfGroups extends Operator.Pipe {
  private static final int COUNT_MAX = 10_000;
  private static final int KEYS_MAX = 1 << 23;

  private final Environment environment;
  private final Workspace.Account memory;
  private final int keyCount;
  private final RowOrder.Key order;
  private final LongSupplier limit;
  private final Batch out;

  /// Whether this is a thread's copy, which keeps its heaps from one piece to the next.
  private final boolean isCopy;

  private @Nullable KeyTable groups;
  private @Nullable GroupFinder finder;
  private int count = -1;

  /// For each group, its `count` least keys with the greatest first.
  private long[] heaps = {};

  private long[] keys = {};
  private int[] numbers = {};

  /// @param input starts with the columns of the groups
  TopOfGroups(
      Environment environment,
      Operator input,
      int keyCount,
      RowOrder.Key order,
      LongSupplier limit,
      boolean isCopy) {
    super(input, input.types);
    this.environment = environment;
    this.keyCount = keyCount;
    this.order = order;
    this.limit = limit;
    this.isCopy = isCopy;
    memory = environment.workspace.account();
    out = new Batch(types);
    if (isCopy) {
      environment.onFinish(this::release);
    }
  }

  @Override
  public void open(long expectedRows) {
    super.open(ALL_ROWS);
    if (!isCopy || count < 0) {
      count = Math.clamp(limit.getAsLong(), 1, COUNT_MAX + 1);
      groups = KeyTable.packing(types.subList(0, keyCount));
      finder =
          count > COUNT_MAX
              ? null
              : new GroupFinder(groups, types.subList(0, keyCount), environment.tuning);
    }
  }

  @Override
  @Nullable Division divide() {
    return Division.above(
        input.divide(),
        (lane, rows) ->
            new TopOfGroups(lane.environment, rows, keyCount, order, () -> count, true));
  }

  @Override
  public @Nullable Batch next() {
    for (Batch batch = input.next(); batch != null; batch = input.next()) {
      if (!findGroups(batch)) {
        return batch;
      }
      loadKeys(batch.columns[order.column()], batch.size);
      int kept = select(batch.size);
      if (kept > 0) {
        return kept == batch.size ? batch : out.select(batch, numbers, kept);
      }
    }
    return null;
  }

  private boolean findGroups(Batch batch) {
    if (finder == null || groups == null) {
      return false;
    }
    numbers = Batch.fit(numbers, batch.size);
    if (keyCount > 0) {
      finder.find(batch, numbers);
    } else {
      Arrays.fill(numbers, 0);
    }
    long needed = (long) Math.max(1, groups.size()) * count;
    if (needed > KEYS_MAX
        || !memory.resize(groups.bytes() + finder.bytes() + 3L * Long.BYTES * needed)) {
      release();
      return false;
    }
    int before = heaps.length;
    if (needed > before) {
      heaps = Arrays.copyOf(heaps, 2 * (int) needed);
      Arrays.fill(heaps, before, heaps.length, Long.MAX_VALUE);
    }
    return true;
  }

  /// The order of the keys never contradicts that of the rows.
  private void loadKeys(ColumnVector column, int size) {
    keys = keys.length < size ? new long[numbers.length] : keys;
    long flip = order.descending() ? -1 : 0;
    for (int row = 0; row < size; row++) {
      if (column.nulls[row]) {
        keys[row] = order.nullsFirst() ? Long.MIN_VALUE : Long.MAX_VALUE;
      } else if (column.layout == SqlType.Layout.LONG) {
        keys[row] = flip ^ column.longs[row];
      } else {
        keys[row] =
            flip
                ^ RowOrder.orderedBits(
                    column.layout == SqlType.Layout.DOUBLE
                        ? column.doubles[row]
                        : Decimals.toDouble((Number) column.object(row)));
      }
    }
  }

  /// Replaces [#numbers] by the rows to keep, and counts them.
  private int select(int size) {
    int kept = 0;
    for (int row = 0; row < size; row++) {
      int heap = numbers[row] * count;
      if (keys[row] <= heaps[heap]) {
        replaceGreatest(heap, keys[row]);
        numbers[kept++] = row;
      }
    }
    return kept;
  }

  private void replaceGreatest(int heap, long key) {
    int at = 0;
    for (int child = 1; child < count; child = 2 * at + 1) {
      child += child + 1 < count && heaps[heap + child + 1] > heaps[heap + child] ? 1 : 0;
      if (heaps[heap + child] <= key) {
        break;
      }
      heaps[heap + at] = heaps[heap + child];
      at = child;
    }
    heaps[heap + at] = key;
  }

  private void release() {
    groups = null;
    finder = null;
    heaps = new long[0];
    memory.release();
  }

  @Override
  public void close() {
    super.close();
    if (!isCopy) {
      release();
    }
  }
}
