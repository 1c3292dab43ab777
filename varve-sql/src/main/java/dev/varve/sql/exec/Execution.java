package dev.varve.sql.exec;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.Measurement;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One instance of a plan, with its operators and buffers. A key lookup and a single-row insert
/// need no operators and take a direct path.
final class Execution {
  final Environment environment = new Environment();
  private final OperatorBuilder builder;
  private final Supplier<Result> body;
  private @Nullable Operator root;
  private boolean idle = true;
  private final Runnable onUnusable;

  /// Instantiates a command. `onUnusable` runs when the instance should not be kept for another
  /// run.
  Execution(
      Command command,
      @Nullable IdentityHashMap<Rel, Measurement> measurements,
      Runnable onUnusable) {
    this.onUnusable = onUnusable;
    builder = new OperatorBuilder(environment, measurements);
    Supplier<Result> direct = measurements == null ? direct(command) : null;
    body =
        direct != null
            ? direct
            : command.change() == null ? query(command) : change(command, command.change());
  }

  boolean isIdle() {
    return idle;
  }

  Result run(StatementContext context, @Nullable Object[] parameters) {
    idle = false;
    environment.start(context, parameters);
    try {
      return body.get();
    } catch (RuntimeException | Error e) {
      end(false);
      throw e;
    }
  }

  private void end(boolean succeeded) {
    try {
      if (root != null) {
        root.close();
      }
    } finally {
      environment.finish();
    }
    idle = succeeded && environment.isSmall();
    if (!idle) {
      onUnusable.run();
    }
  }

  private Result finished(@Nullable Object @Nullable [] row, long updateCount) {
    end(true);
    return new SmallResult(row, updateCount);
  }

  private @Nullable Supplier<Result> direct(Command command) {
    if (command.change() == null
        && command.source() instanceof Rel.Scan scan
        && scan.access() instanceof Access.Lookup lookup) {
      Evaluator[] key = builder.constants(lookup.operands());
      int[] columns =
          command.outputs().stream().mapToInt(output -> ((Var) output).ordinal()).toArray();
      return () -> {
        @Nullable Object[] values = Evaluator.values(key);
        return finished(
            Arrays.asList(values).contains(null)
                ? null
                : environment.statement().get(scan.table(), values, columns),
            -1);
      };
    }
    if (command.change() instanceof Command.Insert insert
        && command.source() instanceof Rel.Rows rows
        && rows.rows().size() == 1
        && rows.columns().equals(insert.values())) {
      BooleanSupplier action =
          new Changes(environment, builder, command).insert(insert, rows.rows().getFirst());
      Evaluator[] outputs = builder.constants(command.outputs());
      return () ->
          action.getAsBoolean()
              ? finished(outputs.length == 0 ? null : returnedRow(outputs), 1)
              : finished(null, 0);
    }
    return null;
  }

  private @Nullable Object[] returnedRow(Evaluator[] outputs) {
    @Nullable Object[] row = Evaluator.values(outputs);
    environment.functions().caller().checkReturned(row);
    return row;
  }

  private Supplier<Result> query(Command command) {
    Operator rows = builder.select(command.source(), command.outputs());
    root = rows;
    return () -> {
      rows.open(Operator.ALL_ROWS);
      return new StreamResult(rows, -1, this::end);
    };
  }

  /// All changes are made before the first row is returned.
  private Supplier<Result> change(Command command, Command.Change change) {
    Set<Var> read = Scalars.columns(command.expressions());
    OperatorBuilder.Node source = builder.build(command.source(), read);
    Operator rows = source.operator();
    root = rows;
    Correlation current = new Correlation(environment, read, source.layout());
    BooleanSupplier action = new Changes(environment, builder, command).compile(change);
    Evaluator[] outputs = builder.constants(command.outputs());
    List<SqlType> types = command.outputs().stream().map(Scalar::type).toList();
    Batch output = new Batch(types);
    return () -> {
      Spool returned = outputs.length == 0 ? null : new Spool(environment.workspace, types);
      long count = 0;
      rows.open(Operator.ALL_ROWS);
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        for (int row = 0; row < batch.size; row++) {
          current.bind(batch, row);
          if (!action.getAsBoolean()) {
            continue;
          }
          count++;
          if (returned != null) {
            returned.add(output.clear().appendValues(returnedRow(outputs)), 0);
          }
        }
      }
      rows.close();
      return returned == null
          ? finished(null, count)
          : new StreamResult(
              returned.read(), change instanceof Command.Lock ? -1 : count, this::end);
    };
  }
}
