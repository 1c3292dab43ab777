package dev.varve.sql.exec;

import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Leaves the columns that an update does not assign to its writer, which takes them from the
/// locked row. The scan then need not read them.
final class KeptColumns {
  static final Scalar KEPT = new Scalar.Constant(TableWriter.KEPT, SqlType.NULL);

  private final Command command;
  private final Tuning tuning;

  private KeptColumns(Command command, Tuning tuning) {
    this.command = command;
    this.tuning = tuning;
  }

  /// Returns the command with [TableWriter#KEPT] in its new rows.
  static Command in(Command command, Tuning tuning) {
    return command.change() == null
        ? command
        : command.with(new KeptColumns(command, tuning).in(command.change()));
  }

  private Command.Change in(Command.Change change) {
    return switch (change) {
      case Command.Update c -> new Command.Update(c.target(), row(c.target(), c.row()));
      case Command.Merge c ->
          new Command.Merge(
              c.target(), c.hasSource(), c.action(), c.clauses().stream().map(this::in).toList());
      case Command.Insert c when c.upsert() != null -> {
        Command.Upsert u = c.upsert();
        yield new Command.Insert(
            c.target(),
            c.ordinals(),
            c.values(),
            new Command.Upsert(
                u.arbiters(), u.excluded(), row(c.target(), u.row()), u.condition()));
      }
      default -> change;
    };
  }

  private Command.When in(Command.When clause) {
    return clause.change() instanceof Command.Update update
        ? new Command.When(clause.match(), clause.condition(), in(update), clause.values())
        : clause;
  }

  private List<Scalar> row(Rel.Scan target, List<Scalar> values) {
    // Rows travel between shards whole.
    if (values.isEmpty()
        || target.table().distribution() != null
        || !tuning.allows(Shortcut.KEPT_COLUMNS)) {
      return values;
    }
    Set<Var> returned = Scalars.columns(command.afterChange());
    List<Scalar> row = new ArrayList<>(values);
    for (int i = 0; i < row.size(); i++) {
      Var column = target.columns().get(i);
      // The writer's bytea may be streamed, which the plan may not accept.
      if (row.get(i).equals(column)
          && !(column.type().kind() == SqlType.Kind.BYTES && returned.contains(column))) {
        row.set(i, KEPT);
      }
    }
    return row;
  }
}
