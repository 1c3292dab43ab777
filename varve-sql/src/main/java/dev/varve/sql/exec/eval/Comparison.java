package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Op;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operators `= <> < <= > >=`.
final class Comparison extends Condition {
  private final Evaluator left;
  private final Evaluator right;
  private final Op op;
  private final Selections selections = new Selections(this::tuning);

  Comparison(Op op, Evaluator a, Evaluator b) {

    left = a.invariant ? b : a;
    right = a.invariant ? a : b;
    this.op = a.invariant ? op.mirrored() : op;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object a = left.value(batch, row);
    Object b = a == null ? null : right.value(batch, row);
    return (a == null || b == null) ? null : op.holds(Values.compare(a, b));
  }

  @Override
  boolean addTests(List<RowSieve.Test> tests) {
    if (!pure || left.column() < 0 || !right.invariant) {
      return super.addTests(tests);
    }
    Object value;
    try {
      value = right.value();
    } catch (SqlException _) {
      return false; // It fails again if a row reaches this comparison.
    }
    byte[] text = op == Op.EQ && value instanceof String string ? Selections.utf8(string) : null;
    Long number =
        op != Op.NE && value != null && left.type.layout() == SqlType.Layout.LONG
            ? Selections.unbox(value, left.type)
            : null;
    if (text != null) {
      tests.add(RowSieve.Test.ofText(left.column(), text));
    } else if (number != null) {
      tests.add(
          RowSieve.Test.ofRange(
              left.column(),
              op.holds(-1) ? Long.MIN_VALUE : number,
              op.holds(1) ? Long.MAX_VALUE : number));
    }
    return value != null;
  }

  /// Selects in one pass the rows that satisfy this lower bound on a column and an upper bound on
  /// it. Returns -1 if the two have another form.
  int selectUpTo(Comparison upper, Batch batch, int[] rows, int count, int[] selected) {
    if ((op != Op.GE && op != Op.GT)
        || (upper.op != Op.LE && upper.op != Op.LT)
        || left.column() < 0
        || left.column() != upper.left.column()
        || !isMany(count)) {
      return -1;
    }
    ColumnVector column = batch.columns[left.column()];
    Long from = bound(column);
    Long to = from == null ? null : upper.bound(column);
    if (from == null
        || to == null
        || from >= to
        || to - from < 0
        || !tuning().allows(Shortcut.PAIRED_BOUNDS)) {
      return -1;
    }
    long low = op == Op.GT ? from + 1 : from;
    long high = upper.op == Op.LT ? to - 1 : to;
    return selections.within(column, low, high - low, rows, count, selected);
  }

  /// A bound that fails yields null, since it may be that no row reaches its comparison.
  private @Nullable Long bound(ColumnVector column) {
    boolean unboxed = column.layout == SqlType.Layout.LONG || column.unboxedScale >= 0;
    Object value = pure && right.invariant && unboxed ? right.orNull().value() : null;
    return value == null ? null : selections.exact(column, value);
  }

  @Override
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    Op test = wanted ? op : op.negated();
    if (right.invariant) {
      Object constant = right.value(batch, rows[0]);
      return constant == null
          ? 0
          : selections.compare(
              left.vector(batch, rows, count), test, constant, rows, count, selected);
    }
    if (left.type.isNumeric()
        && right.type.isNumeric()
        && !left.type.equals(right.type)
        && !(left.type.isInteger() && right.type.isInteger())
        && pure
        && isMany(count)) {
      ColumnVector a = left.vector(batch, rows, count);
      int present = Selections.byNull(a, false, rows, count, selected);
      return present == 0
          ? 0
          : Selections.numbers(a, test, right.vector(batch, selected, present), present, selected);
    }
    if (!left.type.equals(right.type) && !(left.type.isInteger() && right.type.isInteger())) {
      return super.select(wanted, batch, rows, count, selected);
    }
    ColumnVector a = left.vector(batch, rows, count);
    return Selections.pairs(a, test, right.vector(batch, rows, count), rows, count, selected);
  }
}
