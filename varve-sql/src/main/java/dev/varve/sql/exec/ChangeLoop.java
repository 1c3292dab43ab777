package dev.varve.sql.exec;

import dev.varve.sql.copy.CopySource;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.exec.step.ShortPlan;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a command's change to each row of its source, and collects what it returns. The source
/// runs as steps if it is short, and otherwise as operators.
final class ChangeLoop {
  private final Environment environment;
  private final OperatorBuilder builder;
  private final Command command;
  private final RecheckedChange action;
  private final @Nullable ShortPlan steps;
  private final Evaluator[] outputs;
  private final List<SqlType> types;
  private final StatementTriggers triggers;
  private final @Nullable CopySource copy;
  private final boolean toCaller;
  private final Runnable applyToRow = this::applyToRow;
  private @Nullable Batches batches;

  // The state of a run.
  private @Nullable ReturnedRows returned;
  private long count;

  /// Compiles a command. One without a change returns every row.
  ///
  /// @param toCaller whether the results leave the statement
  ChangeLoop(Environment environment, OperatorBuilder builder, Command command, boolean toCaller) {
    this.environment = environment;
    this.builder = builder;
    this.command = command;
    this.toCaller = toCaller;
    action = new RecheckedChange(environment, builder, command);
    steps =
        builder.measures()
            ? null
            : ShortPlan.publishing(environment, builder, command.source(), action.columns);
    batches = steps == null ? new Batches() : null;
    outputs = builder.constants(command.outputs());
    types = command.outputs().stream().map(Scalar::type).toList();
    triggers = new StatementTriggers(environment, command.change());
    copy = command.source() instanceof Rel.CopyScan scan ? scan.source() : null;
    if (steps != null) {
      action.reading(List.copyOf(Rels.columns(command.source())));
    }
  }

  ReturnedRows newBuffer() {
    return new ReturnedRows(environment.workspace, types);
  }

  /// Returns the number of rows changed.
  ///
  /// @param buffer receives the results, if they are wanted
  long run(@Nullable ReturnedRows buffer) {
    triggers.begin();
    returned = buffer;
    count = 0;
    try {
      if (steps == null || !steps.forEach(applyToRow)) {
        batches = batches != null ? batches : new Batches();
        batches.run();
      }
      return count;
    } finally {
      returned = null;
    }
  }

  /// Applies the change to the row in the slots.
  private void applyToRow() {
    do {
      if (action.apply() || (copy != null && copy.countsEveryRow())) {
        count++;
        if (returned != null) {
          returnRow(returned);
        }
      }
    } while (action.nextRow());
  }

  private void returnRow(ReturnedRows buffer) {
    @Nullable Object[] values = Evaluator.values(outputs);
    if (toCaller) {
      environment.statement().checkReturned(values);
    }
    buffer.add(values);
  }

  /// The source as operators.
  private final class Batches {
    private final Operator rows;
    private final List<Var> layout;
    private final Correlation current;

    Batches() {
      OperatorBuilder.Node source = builder.build(command.source(), action.columns);
      rows = source.operator();
      layout = source.layout();
      environment.onFinish(rows::close);
      action.reading(layout);
      current = new Correlation(environment, action.columns, layout);
    }

    void run() {
      BatchInsert vectors = returned == null ? BatchInsert.of(environment, command, layout) : null;
      rows.open(Operator.ALL_ROWS);
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        if (command.change() instanceof Command.Insert) {
          // The first batch of a COPY is small, however many follow.
          environment
              .statement()
              .transaction()
              .expectWrites(copy == null ? batch.size : Batch.MAX_ROWS);
        }
        if (vectors != null && vectors.insert(batch, copy)) {
          count += batch.size;
        } else {
          applyToEach(batch);
        }
        if (copy != null) {
          copy.progress.rows = count;
        }
      }
      rows.close();
    }

    private void applyToEach(Batch batch) {
      for (int row = 0; row < batch.size; row++) {
        current.bind(batch, row);
        try {
          applyToRow();
        } catch (SqlException e) {
          throw copy == null ? e : copy.rejected(e, copy.lines[row]);
        }
      }
    }
  }
}
