package dev.varve.sql.plan.distribute;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Plans a change that the shards run by themselves. Any other goes row by row through the
/// coordinator.
record DirectChanges(Distributor planner, StatementContext context) {
  /// Returns null if the change needs the coordinator.
  Rel.@Nullable Gather plan(Command command, Placed source) {
    if (!command.nested().isEmpty()
        || !command.checks().isEmpty()
        || !command.rowSources().isEmpty()
        || !command.versions().stored().isEmpty()) {
      return null;
    }
    return switch (command.change()) {
      case Command.Insert c when isPlain(c.target()) -> upsert(command, c, source);
      case Command.Update c when isPlain(c.target()) && source instanceof Placed.Sharded rows ->
          change(command, c.target(), rows);
      case Command.Delete c when isPlain(c.target()) && source instanceof Placed.Sharded rows ->
          change(command, c.target(), rows);
      case null, default -> null;
    };
  }

  private boolean isPlain(Rel.Scan target) {
    return Distribution.of(target.table()) != null
        && context.schema().catalog().triggers(target.table().id()).isEmpty();
  }

  /// Clients rely on the order of the rows that an insert returns, which shards would not keep.
  private Rel.@Nullable Gather upsert(Command command, Command.Insert insert, Placed source) {
    Command.Upsert upsert = insert.upsert();
    Rel.Scan target = insert.target();
    if (upsert == null
        || needsCoordinator(target, upsert.row())
        || !(command.outputs().isEmpty()
            || (source.plan() instanceof Rel.Rows rows && rows.rows().size() == 1))) {
      return null;
    }
    Route route =
        Routes.of(target.columns().get(requireNonNull(Distribution.of(target.table())).column()));
    Expressions expressions = new Expressions(planner, route);
    List<Scalar> row = expressions.ship(upsert.row());
    List<Scalar> condition = expressions.ship(List.of(upsert.condition()));
    List<Scalar> outputs = expressions.ship(command.outputs());
    if (row == null || condition == null || outputs == null || !expressions.inputs.isEmpty()) {
      return null;
    }
    List<Var> values =
        target.table().columns().stream().map(c -> new Var(c.name(), c.type())).toList();
    Command.Insert whole =
        new Command.Insert(
            target,
            IntStream.range(0, values.size()).boxed().toList(),
            values,
            new Command.Upsert(upsert.arbiters(), upsert.excluded(), row, condition.getFirst()));
    return planner.gather(
        planner.send(planner.central(source), values, route), new Rel.RemoteChange(whole, outputs));
  }

  private Rel.@Nullable Gather change(Command command, Rel.Scan target, Placed.Sharded rows) {
    Expressions expressions = new Expressions(planner, rows.route());
    Command.Change change = new Command.Delete(target);
    if (command.change() instanceof Command.Update update) {
      List<Scalar> row =
          needsCoordinator(target, update.row()) ? null : expressions.ship(update.row());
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

  /// A default may call a sequence, and a new value in an `AUTO_INCREMENT` column raises a counter.
  /// A name that is assigned to a `regclass` may be one that the shards lack.
  private static boolean needsCoordinator(Rel.Scan target, List<Scalar> row) {
    for (int i = 0; i < row.size(); i++) {
      Column column = target.table().columns().get(i);
      Scalar value = row.get(i);
      if (column.generatedSql() == null
          && (((column.autoIncrement() && column.sequenceId() == 0)
                  || Shipping.hasNames(target.columns().get(i)))
              ? !value.equals(target.columns().get(i))
              : value instanceof Scalar.Constant constant
                  && constant.value() == TableWriter.DEFAULT)) {
        return true;
      }
    }
    return false;
  }
}
