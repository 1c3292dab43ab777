package dev.varve.sql.exec;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.operator.Gather;
import dev.varve.sql.exec.operator.Measurement;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.exec.operator.Scatter;
import dev.varve.sql.exec.step.ShortPlan;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.NullTests;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The mutable part of a running plan: its compiled expressions, slots, steps and operators. A
/// session reuses it for run after run.
///
/// @threads one at a time
final class Frame {

  final Environment environment;
  private final OperatorBuilder builder;
  private final Supplier<Result> body;
  private final StreamResult.Ending ending = this::end;
  private final Runnable onUnusable;
  private @Nullable Operator root;
  private boolean idle = true;

  /// Instantiates a command. `onUnusable` runs when the frame should not be kept for another run.
  Frame(
      Command planned,
      Catalog catalog,
      Tuning tuning,
      @Nullable IdentityHashMap<Rel, Measurement> measurements,
      Runnable onUnusable) {
    this.onUnusable = onUnusable;
    Command command = KeptColumns.in(planned, tuning);
    environment = new Environment(tuning, hasSideEffects(command, catalog));
    environment.findNullTestsWith(() -> NullTests.of(command));
    builder = new OperatorBuilder(environment, measurements);
    if (command.source() instanceof Rel.Gather gather && gather.change() != null) {
      body = onShards(command, gather, gather.change());
    } else if (command.change() == null && command.nested().isEmpty()) {
      body = new Query(command);
    } else {
      body = change(command);
    }
  }

  static boolean hasSideEffects(Command command, Catalog catalog) {
    return Effect.of(command.source()).and(Effect.of(command.expressions())) == Effect.CHANGES
        || StatementTriggers.mayFire(command.change(), catalog)
        || command.nested().stream().anyMatch(each -> hasSideEffects(each.command(), catalog));
  }

  boolean isIdle() {
    return idle;
  }

  Result run(StatementContext context, @Nullable Object[] parameters) {
    return run(context, parameters, () -> {});
  }

  /// @param prepare runs once the environment has started
  Result run(StatementContext context, @Nullable Object[] parameters, Runnable prepare) {
    idle = false;
    environment.start(context, parameters);
    try {
      prepare.run();
      if (!builder.gathers().isEmpty()) {
        Gather.declare(context, builder.gathers());
      }
      return body.get();
    } catch (RuntimeException | Error e) {
      end(false);
      throw e;
    }
  }

  void declareShards(StatementContext context, @Nullable Object[] parameters) {
    if (!builder.gathers().isEmpty()) {
      environment.start(context, parameters);
      try {
        Gather.declare(context, builder.gathers());
      } finally {
        environment.finish();
      }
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
    assert builder.isClosed();
    idle = succeeded && environment.isSmall();
    if (!idle) {
      onUnusable.run();
    }
  }

  private Supplier<Result> onShards(Command command, Rel.Gather gather, Rel.RemoteChange change) {
    Gather shards = new Gather(environment, builder, gather, change.outputs());
    Operator rows =
        command.change() instanceof Command.Insert insert
            ? new Scatter(
                environment,
                insert,
                builder.select(gather.inputs().getFirst().source().plan(), insert.values()),
                shards)
            : shards;
    Rel.Scan target =
        switch (change.change()) {
          case Command.Insert c -> c.target();
          case Command.Update c -> c.target();
          default -> ((Command.Delete) change.change()).target();
        };
    root = rows;
    return () -> {
      // The table's lock on the coordinator orders the change with those of the schema.
      var _ = TableWriter.of(environment.statement(), target.table());
      rows.open(Operator.ALL_ROWS);
      Spool returned = new Spool(environment.workspace, rows.types);
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        for (int row = 0; row < batch.size; row++) {
          @Nullable Object[] values = new Object[batch.columns.length];
          for (int i = 0; i < values.length; i++) {
            values[i] = batch.columns[i].get(row);
          }
          environment.statement().checkReturned(values);
          returned.add(batch, row);
        }
      }
      long count = shards.takeChanged();
      return rows.types.isEmpty()
          ? finished(List.of(), count)
          : new StreamResult(returned.read(), count, ending);
    };
  }

  private Result finished(List<@Nullable Object[]> rows, long updateCount) {
    end(true);
    return new BufferedRows(rows, updateCount);
  }

  /// Runs as steps if the query is short. Otherwise operators compute its rows as they are read.
  private final class Query implements Supplier<Result> {
    private final Command command;
    private final @Nullable ShortPlan steps;
    private @Nullable Source batches;

    Query(Command command) {
      this.command = command;
      steps =
          builder.measures()
              ? null
              : ShortPlan.selecting(environment, builder, command.source(), command.outputs());
      batches = steps == null ? buildOperators() : null;
    }

    private Source buildOperators() {
      Operator rows = builder.select(command.source(), command.outputs());
      root = rows;
      Runnable check = environment.workspace::checkCancelled;
      ResultBuffers buffers = new ResultBuffers(environment);
      return () ->
          buffers.hold(
              WorkMeter.<@Nullable Batch>run(
                  Strict.check(environment.statement().isStrict(), check), rows::next));
    }

    @Override
    public Result get() {
      List<@Nullable Object[]> rows = steps == null ? null : steps.select();
      if (rows != null) {
        return finished(rows, -1);
      }
      batches = batches != null ? batches : buildOperators();
      requireNonNull(root).open(Operator.ALL_ROWS);
      return new StreamResult(batches, -1, ending);
    }
  }

  /// All changes are made before the first row is returned. A change in `WITH` whose results
  /// nothing reads comes after the statement's own.
  private Supplier<Result> change(Command command) {
    List<Runnable> before = new ArrayList<>();
    List<Runnable> after = new ArrayList<>();
    for (Command.Nested nested : command.nested()) {
      (nested.rows().used() ? before : after).add(nested(nested));
    }
    ChangeLoop loop = new ChangeLoop(environment, builder, command, true);
    boolean isQuery = command.change() == null || command.change() instanceof Command.Lock;
    boolean returnsRows = isQuery || !command.outputs().isEmpty();
    boolean hasNested = !command.nested().isEmpty();
    return () -> {
      if (hasNested) {
        environment.statement().writes().expectSeveralChanges();
        before.forEach(Runnable::run);
      }
      ReturnedRows returned = returnsRows ? loop.newBuffer() : null;
      long count = loop.run(returned);
      if (hasNested) {
        after.forEach(Runnable::run);
      }
      return returned == null
          ? finished(List.of(), count)
          : returned.toResult(isQuery ? -1 : count, ending);
    };
  }

  private Runnable nested(Command.Nested nested) {
    Command command = KeptColumns.in(nested.command(), environment.tuning);
    ChangeLoop loop = new ChangeLoop(environment, builder, command, false);
    Environment.Slot slot = environment.slot(nested.rows());
    environment.onFinish(() -> slot.value = null);
    return () -> {
      ReturnedRows returned = nested.rows().used() ? loop.newBuffer() : null;
      environment.statement().writes().unreported(() -> loop.run(returned));
      slot.value = returned == null ? null : returned.spool();
    };
  }
}
