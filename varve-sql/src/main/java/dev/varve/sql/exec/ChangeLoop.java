package dev.varve.sql.exec;

import dev.varve.sql.copy.CopySource;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a command's change to each row of its source, and stores what it returns.
final class ChangeLoop {
  private final Environment environment;
  private final Command command;
  private final Operator rows;
  private final List<Var> layout;
  private final Correlation current;
  private final RecheckedChange action;
  private final Evaluator[] outputs;
  private final List<SqlType> types;
  private final Batch output;
  private final StatementTriggers triggers;
  private final @Nullable CopySource copy;

  /// Compiles a command. One without a change returns every row.
  ChangeLoop(Environment environment, OperatorBuilder builder, Command command) {
    this.environment = environment;
    this.command = command;
    action = new RecheckedChange(environment, builder, command);
    OperatorBuilder.Node source = builder.build(command.source(), action.columns);
    rows = source.operator();
    layout = source.layout();
    environment.onFinish(rows::close);
    current = action.reading(layout);
    outputs = builder.constants(command.outputs());
    types = command.outputs().stream().map(Scalar::type).toList();
    output = new Batch(types);
    triggers = new StatementTriggers(environment, command.change());
    copy = command.source() instanceof Rel.CopyScan scan ? scan.source() : null;
  }

  Spool newSpool() {
    return new Spool(environment.workspace, types);
  }

  /// Returns the number of rows changed.
  ///
  /// @param returned receives the results, if they are wanted
  /// @param toCaller whether the results leave the statement
  long run(@Nullable Spool returned, boolean toCaller) {
    triggers.begin();
    BatchInsert vectors = BatchInsert.of(environment, command, layout);
    long count = 0;
    rows.open(Operator.ALL_ROWS);
    for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
      if (command.change() instanceof Command.Insert) {
        // The first batch of a COPY is small, however many follow.
        environment
            .statement()
            .transaction()
            .expectWrites(copy == null ? batch.size : Batch.MAX_ROWS);
      }
      count +=
          vectors != null && returned == null && vectors.insert(batch, copy)
              ? batch.size
              : applyEach(batch, returned, toCaller);
      if (copy != null) {
        copy.progress.rows = count;
      }
    }
    rows.close();
    return count;
  }

  private int applyEach(Batch batch, @Nullable Spool returned, boolean toCaller) {
    int count = 0;
    for (int row = 0; row < batch.size; row++) {
      current.bind(batch, row);
      do {
        if (!apply(row)) {
          continue;
        }
        count++;
        if (returned != null) {
          @Nullable Object[] values = Evaluator.values(outputs);
          if (toCaller) {
            environment.statement().checkReturned(values);
          }
          returned.add(output.clear().appendValues(values), 0);
        }
      } while (action.nextRow());
    }
    return count;
  }

  private boolean apply(int row) {
    try {
      return action.apply() || (copy != null && copy.countsEveryRow());
    } catch (SqlException e) {
      throw copy == null ? e : copy.rejected(e, copy.lines[row]);
    }
  }
}
