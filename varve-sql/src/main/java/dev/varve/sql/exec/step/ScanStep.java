package dev.varve.sql.exec.step;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.table.KeyLookup;
import dev.varve.sql.table.RowSource;
import dev.varve.sql.table.StoredSource;
import dev.varve.sql.table.WholeTable;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Reads a table's rows by key, by ranges of an index, or whole.
final class ScanStep implements Step {

  private final Environment environment;
  private final Allowance allowance;
  private final RowSource source;
  private final Evaluator[] operands;
  private final int[] columns;
  private final Environment.Slot[] slots;
  private final IntPredicate onlyTested;
  private final Step next;
  private int scans;
  private int rows;

  ScanStep(
      Environment environment,
      Allowance allowance,
      Rel.Scan scan,
      List<Var> wanted,
      Evaluator[] operands,
      Step next) {
    this.environment = environment;
    this.allowance = allowance;
    this.operands = operands;
    this.next = next;
    source = scan.access().source(scan.table());
    columns = wanted.stream().mapToInt(Var::ordinal).toArray();
    slots = environment.slots(wanted);
    onlyTested = environment.onlyTested(scan);
  }

  @Override
  public boolean run() {
    StatementContext statement = environment.statement();
    @Nullable Object[] values = Evaluator.values(operands);
    scans++;
    if (source instanceof KeyLookup lookup) {
      @Nullable Object[] row = lookup.find(statement, values, columns, onlyTested);
      return row == null || publish(row);
    }
    if (source instanceof WholeTable whole) {
      allowance.requireRows(statement.rowCount(whole.table()));
    }
    RowSource.Request request =
        new RowSource.Request(statement, columns, values, Operator.ALL_ROWS);
    try (StoredSource.StoredRows found = ((StoredSource) source).open(request)) {
      found.skipValues(onlyTested);
      for (@Nullable Object[] row = found.nextRow(); row != null; row = found.nextRow()) {
        if (!publish(row)) {
          return false;
        }
      }
      return true;
    }
  }

  private boolean publish(@Nullable Object[] row) {
    rows++;
    allowance.read(Values.sizeOfAll(row));
    Environment.publish(row, slots);
    return next.run();
  }

  /// Ends a run of the plan.
  ///
  /// @param counts false if operators repeat the run, and count it for the statistics views
  void finish(boolean counts) {
    for (int i = 0; counts && i < scans; i++) {
      ScanCounts total = requireNonNull(source.count(environment.statement()));
      if (i == 0) {
        total.returned(rows);
      }
    }
    scans = 0;
    rows = 0;
  }
}
