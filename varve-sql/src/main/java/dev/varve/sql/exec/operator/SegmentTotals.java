package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.column.WholeSegment;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes `count`, `min` and `max` of whole segments from their headers. The scan leaves those
/// segments out, and their totals are merged into the aggregate of the other rows.
///
/// @threads safe
final class SegmentTotals {
  private final Table table;
  private final List<SetCall> calls;
  private final @Nullable Object[] totals;

  SegmentTotals(Table table, List<SetCall> calls) {
    this.table = table;
    this.calls = calls;
    totals = new Object[calls.size()];
  }

  /// Returns whether headers can answer a call on the columns of a scan.
  static boolean answers(SetCall call, List<Var> columns) {
    if (call.distinct() || call.marked() || !call.order().isEmpty() || call.args().size() > 1) {
      return false;
    }
    if (call.args().isEmpty()) {
      return call.is(Intrinsic.COUNT);
    }
    Var column = call.args().getFirst();
    return columns.contains(column)
        && column.ordinal() != Table.ROW_KEY
        && (call.is(Intrinsic.COUNT)
            || ((call.is(Intrinsic.MIN) || call.is(Intrinsic.MAX))
                && column.type().layout() != SqlType.Layout.OBJECT));
  }

  /// Adds a segment to the totals, or returns false if its rows must be read.
  boolean add(WholeSegment segment) {
    @Nullable Object[] values = new Object[totals.length];
    for (int i = 0; i < values.length; i++) {
      SetCall call = calls.get(i);
      Column column =
          call.args().isEmpty() ? null : table.columns().get(call.args().getFirst().ordinal());
      if (column != null && segment.hasOnlyNulls(column)) {
        continue;
      }
      if (column != null && !call.is(Intrinsic.COUNT)) {
        values[i] = segment.extreme(column, call.is(Intrinsic.MAX));
      } else if (column == null || !segment.mayHaveNulls(column)) {
        values[i] = (long) segment.rows();
      }
      if (values[i] == null) {
        return false;
      }
    }
    merge(values);
    return true;
  }

  private synchronized void merge(@Nullable Object[] values) {
    for (int i = 0; i < totals.length; i++) {
      Object value = values[i];
      Object total = totals[i];
      if (value == null) {
        continue;
      }
      if (total != null && calls.get(i).is(Intrinsic.COUNT)) {
        totals[i] = (Long) total + (Long) value;
      } else if (total == null
          || (Values.compare(value, total) > 0) == calls.get(i).is(Intrinsic.MAX)) {
        totals[i] = value;
      }
    }
  }

  /// Returns an operator that adds the totals to the only row of an aggregate.
  Operator over(Operator aggregate) {
    return new Operator.Pipe(aggregate, aggregate.types) {
      private final Batch out = new Batch(types);

      @Override
      public void open(long expectedRows) {
        Arrays.fill(totals, null);
        super.open(expectedRows);
      }

      @Override
      public @Nullable Batch next() {
        Batch row = input.next();
        if (row == null) {
          return null;
        }
        @Nullable Object[] values = new Object[totals.length];
        Arrays.setAll(values, i -> row.columns[i].get(0));
        merge(values);
        return out.clear().appendValues(totals);
      }
    };
  }
}
