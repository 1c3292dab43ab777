package dev.varve.sql.exec;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.exec.operator.RowRecheck;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.txn.RowChanged;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Applies a command's change to the current row. If another transaction has changed that row, it
/// applies it to the latest values instead, provided that they still qualify.
@NullMarked
final class RecheckedChange {
  /// The columns that must be in the environment's slots.
  final Set<Var> columns;

  private final Environment environment;
  private final Rel.@Nullable Scan target;
  private final BooleanSupplier action;
  private @Nullable RowRecheck recheck;

  RecheckedChange(Environment environment, OperatorBuilder builder, Command command) {
    this.environment = environment;
    target = command.changedScan();
    action =
        command.change() == null
            ? () -> true
            : new Changes(environment, builder, command).compile(command.change());
    Set<Var> read = Scalars.columns(command.expressions());
    recheck =
        command.recheck() == null
            ? null
            : new RowRecheck(environment, builder, command.recheck(), read);
    columns = new LinkedHashSet<>(recheck == null ? read : recheck.columns());
  }

  /// Notes the columns that the source publishes.
  void reading(List<Var> layout) {
    recheck = recheck != null && recheck.suits(layout) ? recheck : null;
  }

  /// Returns whether the row counts.
  boolean apply() {
    if (recheck == null || target == null) {
      return action.getAsBoolean();
    }
    StatementContext context = environment.statement();
    try {
      context.writes().onChange = StatementWrites.OnChange.REPORT;
      return action.getAsBoolean();
    } catch (RowChanged change) {
      recheck.replace(target, change);
      context.writes().onChange = StatementWrites.OnChange.ACCEPT;
      return recheck.holds() && action.getAsBoolean();
    } finally {
      context.writes().onChange = StatementWrites.OnChange.RESTART;
    }
  }

  /// Publishes the source row of a `MERGE` that has just lost its match, if it is still to do.
  boolean nextRow() {
    return recheck != null && recheck.nextRow();
  }
}
