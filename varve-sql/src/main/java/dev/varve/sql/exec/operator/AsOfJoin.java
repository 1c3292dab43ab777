package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.RowTable;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Joins each left row with its closest right row, which all threads look up in one table. The
/// inputs start with their keys, and then the bound or the point.
///
/// If the right input does not fit in memory, a [SortedJoin] reads it from a file.
@NullMarked
final class AsOfJoin extends HashJoin {
  private final Rel.SortedJoin join;
  private final List<SqlType> rightTypes;
  private final Operator sweep;
  private Source spilled = EMPTY;

  /// @param condition tests a left row with its closest right row
  /// @param sweep builds the sorted join of `left` with a right input
  AsOfJoin(
      Environment environment,
      Rel.SortedJoin join,
      Operator left,
      Operator right,
      @Nullable Evaluator condition,
      UnaryOperator<Operator> sweep) {
    super(environment, join.type(), left, right, join.leftKeys().size() + 1, condition, List.of());
    this.join = join;
    rightTypes = right.types;
    this.sweep = sweep.apply(new Sources.Replay(environment, rightTypes, _ -> spilled));
  }

  /// Returns whether a join has this form.
  static boolean computes(Rel.SortedJoin join) {
    Rel.Band band = join.band();
    return band.closest()
        && Scalars.cannotFail(band.conditions().getFirst())
        && join.conditions().isEmpty()
        && band.point().type().layout() != SqlType.Layout.OBJECT;
  }

  @Override
  RowTable newTable() {
    return super.newTable().findingClosest(join.band());
  }

  @Override
  void overflow(RowTable head, Source rest) {
    Spool rows = new Spool(workspace, rightTypes);
    closeAfterSteps(rows::close);
    rows.addAll(head.rows().read());
    head.close();
    // A separate step, so that the table is garbage before more input is read.
    push(() -> {
      spilled = rows.addAll(rest).read();
      sweep.open(ALL_ROWS);
      current = sweep;
    });
  }

  @Override
  public void close() {
    sweep.close();
    spilled = EMPTY;
    super.close();
  }
}
