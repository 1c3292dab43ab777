package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Sorter;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An aggregate whose state has no fixed size: `DISTINCT`, an order, a reduction or a growing
/// state. Its input goes through an external sort, and the groups are computed one after the other.
final class SortingAccumulator extends Accumulator {
  /// The size of the table that removes frequent duplicates before the sort.
  private static final int SEEN_BYTES = 1 << 20;

  private final SetCall call;
  private final RowOrder order;
  private final Sorter sorter;
  private final Workspace.Account memory;
  private final KeyTable seen;

  /// The inputs of the call followed by the group.
  private final Batch view;

  private final Batch kept;
  private final int[] positions;
  private final @Nullable Accumulator function;
  private final Reductions reductions;

  /// The rows of the current group that are still to be read.
  private long remaining;

  private int[] rows = {};
  private @Nullable Source sorted;
  private Batch current = new Batch(0);
  private int at;

  SortingAccumulator(SetCall call, int[] inputs, Workspace workspace) {
    super(inputs);
    this.call = call;
    List<SqlType> types =
        Rels.concat(call.inputs().stream().map(Var::type).toList(), List.of(SqlType.INTEGER));
    List<RowOrder.Key> keys =
        new ArrayList<>(List.of(new RowOrder.Key(inputs.length, false, false)));
    call.order()
        .forEach(
            key ->
                keys.add(
                    new RowOrder.Key(
                        call.inputs().indexOf(key.column()), key.descending(), key.nullsFirst())));
    for (int i = 0; call.distinct() && i < call.args().size(); i++) {
      keys.add(new RowOrder.Key(i, false, false));
    }
    order = new RowOrder(keys);
    sorter = new Sorter(workspace, types, order, Long.MAX_VALUE);
    memory = workspace.account();
    seen = new KeyTable(types);
    view = new Batch(types);
    kept = new Batch(types);
    positions = IntStream.range(0, call.args().size()).toArray();
    function =
        call.function().method() instanceof AggregateFunction.Reduction
            ? null
            : streaming(call, positions, workspace.tuning);
    reductions = new Reductions(call, workspace, memory);
  }

  @Override
  public void addAll(Batch batch, int[] groups) {
    rows = Batch.fit(rows, batch.size);
    if (view.columns[args.length].capacity() < batch.size) {
      view.columns[args.length] = new ColumnVector(SqlType.INTEGER, rows.length);
    }
    for (int i = 0; i < args.length; i++) {
      view.columns[i] = batch.columns[args[i]];
    }
    for (int row = 0; row < batch.size; row++) {
      view.columns[args.length].longs[row] = groups[row];
    }
    view.size = batch.size;
    int known = seen.keys().size;
    if (call.distinct()) {
      seen.find(view, rows, seen.bytes() < SEEN_BYTES && memory.resize(seen.bytes()));
    }
    int count = 0;
    for (int row = 0; row < batch.size; row++) {
      if ((positions.length == 0 || !view.columns[0].nulls[row])
          && (rows[row] < 0 || rows[row] >= known)) {
        counts[groups[row]]++;
        rows[count++] = row;
      }
    }
    sorter.add(count == view.size ? view : kept.clear().gather(view, rows, 0, count));
  }

  private void advance() {
    if (sorted == null) {
      sorted = sorter.sorted();
    }
    if (++at >= current.size) {
      current = requireNonNull(sorted.next());
      at = 0;
    }
  }

  @Override
  public @Nullable Object result(int group) {
    remaining = counts[group];
    kept.size = 0;
    if (function == null) {
      Object result = reductions.apply(remaining, new GroupRows());
      pass(remaining);
      return result;
    }
    function.reserve(1);
    function.clear(0);
    while (nextOfGroup()) {
      function.add(current, at, 0);
      memory.require(function.bytes(), "one result of an aggregate");
    }
    return function.result(0);
  }

  private final class GroupRows implements Reductions.Input {
    @Override
    public @Nullable Object @Nullable [] get() {
      return nextOfGroup()
          ? Reductions.arguments(current, at, positions, call.firstPassed())
          : null;
    }

    @Override
    public void skip(long count) {
      if (call.distinct()) {
        Reductions.Input.super.skip(count);
      } else {
        pass(count);
      }
    }
  }

  private void pass(long count) {
    remaining -= count;
    for (long left = count; left > 0; ) {
      advance();
      int more = (int) Math.min(left - 1, current.size - 1 - at);
      at += more;
      left -= 1 + more;
    }
  }

  /// Moves to the group's next row that `DISTINCT` does not remove.
  private boolean nextOfGroup() {
    while (remaining > 0) {
      remaining--;
      advance();
      if (!call.distinct()) {
        return true;
      }
      if (kept.size == 0 || order.compare(current, at, kept, 0) != 0) {
        kept.size = 0;
        kept.appendRow(current, at);
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    sorter.close();
    memory.release();
  }
}
