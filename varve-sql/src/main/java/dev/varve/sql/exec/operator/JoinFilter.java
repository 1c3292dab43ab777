package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.KeyFilter;
import dev.varve.sql.exec.batch.RowTable;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the values of one key from a hash join's table to the scans below its left input. The
/// join opens that input only after it has read the right one, so a [Prefilter] on each scan can
/// drop the rows without a match before any other work is spent on them.
final class JoinFilter {

  /// A column of a scan whose rows matter only if it has one of the values.
  record Target(JoinFilter filter, Rel.Scan scan, Var column) {}

  final List<Target> targets = new ArrayList<>();

  /// The values while the join probes a table that holds its whole right input, or else null.
  @Nullable KeyFilter values;

  private final int key;

  private JoinFilter(int key) {
    this.key = key;
  }

  /// Returns a filter for each key of a join that reaches a scan.
  static List<JoinFilter> of(Rel.HashJoin join) {
    List<JoinFilter> filters = new ArrayList<>();
    for (int key = 0; !join.type().keepsLeft(false) && key < join.leftKeys().size(); key++) {
      if (join.leftKeys().get(key) instanceof Var column
          && column.type().layout() == SqlType.Layout.LONG) {
        JoinFilter filter = new JoinFilter(key);
        filter.descend(join.left(), column);
        if (!filter.targets.isEmpty()) {
          filters.add(filter);
        }
      }
    }
    // A volatile function may count its calls.
    return filters.isEmpty() || Rels.isVolatile(join.left()) ? List.of() : filters;
  }

  /// Follows a column through the operators for which a row's absence changes only rows with the
  /// same value in that column, or with a null, which has no match either.
  private void descend(Rel rel, Var column) {
    switch (rel) {
      case Rel.Scan r
          when r.columns().contains(column)
              && !r.table().isVirtual()
              && (r.access() instanceof Access.Full
                  || (r.access() instanceof Access.Range range && range.tests().isEmpty())) ->
          targets.add(new Target(this, r, column));
      case Rel.Filter r -> descend(r.input(), column);
      case Rel.Sort r -> descend(r.input(), column);
      case Rel.Aggregate r when r.keys().contains(column) -> descend(r.input(), column);
      case Rel.TopOfGroups r when r.keys().contains(column) -> descend(r.input(), column);
      case Rel.Window r when r.spec().partition().contains(column) -> descend(r.input(), column);
      case Rel.Union r when r.columns().contains(column) -> {
        int position = r.columns().indexOf(column);
        r.branches().forEach(branch -> descend(branch.plan(), branch.columns().get(position)));
      }
      case Rel.LoopJoin r -> descend(r.left(), column);
      case Rel.Compute r -> {
        int position = r.columns().indexOf(column);
        if ((position < 0 ? column : r.values().get(position)) instanceof Var source) {
          descend(r.input(), source);
        }
      }
      case Rel.HashJoin r -> {
        descend(r.left(), equalColumn(column, r.rightKeys(), r.leftKeys()));
        descend(r.right(), equalColumn(column, r.leftKeys(), r.rightKeys()));
      }
      default -> {}
    }
  }

  /// Returns the column among `own` that a join equates with one of the other side, or else that.
  private static Var equalColumn(Var column, List<Scalar> other, List<Scalar> own) {
    int position = other.indexOf(column);
    return position >= 0 && own.get(position) instanceof Var equal ? equal : column;
  }

  /// Takes the values from a table, unless the scans are too short to repay that.
  void fill(RowTable table, Environment environment) {
    long scanned = 0;
    for (Target target : targets) {
      scanned += environment.statement().rowCount(target.scan.table());
    }
    values =
        scanned >= table.rows().size
                && environment.tuning.reaches(Threshold.JOIN_FILTER_ROWS, scanned)
            ? table.filter(key)
            : null;
  }
}
