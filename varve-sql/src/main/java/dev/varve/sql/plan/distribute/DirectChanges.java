package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans an `UPDATE` or `DELETE` that the shards run by themselves. Any other fetches its rows, and
/// changes them one by one from the coordinator.
record DirectChanges(Distributor planner, StatementContext context) {
  /// Returns null if the change needs the coordinator.
  Rel.@Nullable Gather plan(Command command, Rel.Scan target, Placed.Sharded rows) {
    if (Distribution.of(target.table()) == null
        || command.change() instanceof Command.Merge
        || !context.schema().catalog().triggers(target.table().id()).isEmpty()
        || !command.nested().isEmpty()
        || !command.checks().isEmpty()
        || !command.rowSources().isEmpty()
        || !command.versions().stored().isEmpty()) {
      return null;
    }
    Expressions expressions = new Expressions(planner, rows.route());
    Command.Change change = new Command.Delete(target);
    if (command.change() instanceof Command.Update update) {
      List<Scalar> row = usesSequence(update) ? null : expressions.ship(update.row());
      if (row == null) {
        return null;
      }
      change = new Command.Update(target, row);
    }
    List<Scalar> outputs = expressions.ship(command.outputs());
    return outputs == null
        ? null
        : planner.gather(
            new Placed.Sharded(
                rows.plan(), rows.route(), Rels.concat(rows.inputs(), expressions.inputs)),
            new Rel.RemoteChange(change, outputs));
  }

  /// A default may call a sequence, and a new value in a serial column raises one.
  private static boolean usesSequence(Command.Update update) {
    for (int i = 0; i < update.row().size(); i++) {
      Column column = update.target().table().columns().get(i);
      Scalar value = update.row().get(i);
      if (column.generatedSql() == null
          && (column.autoIncrement()
              ? !value.equals(update.target().columns().get(i))
              : value instanceof Scalar.Constant constant
                  && constant.value() == TableWriter.DEFAULT)) {
        return true;
      }
    }
    return false;
  }
}
