package dev.varve.sql.exec;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.Gather;
import dev.varve.sql.exec.operator.Measurement;
import dev.varve.sql.exec.operator.Operator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.exec.operator.Scatter;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.NullTests;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One instance of a plan, with its operators and buffers. A statement that reads, changes or
/// inserts one row by its key needs no operators and takes a direct path.
final class Execution {
  final Environment environment;
  private final OperatorBuilder builder;
  private final Supplier<Result> body;
  private @Nullable Operator root;
  private boolean idle = true;
  private final Runnable onUnusable;

  /// Instantiates a command. `onUnusable` runs when the instance should not be kept for another
  /// run.
  Execution(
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
      return;
    }
    Supplier<Result> direct =
        measurements == null && command.nested().isEmpty() ? direct(command) : null;
    body =
        direct != null
            ? direct
            : command.change() == null && command.nested().isEmpty()
                ? query(command)
                : change(command);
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

  private Result finished(@Nullable Object @Nullable [] row, long updateCount) {
    end(true);
    return new SmallResult(row, updateCount);
  }

  private @Nullable Supplier<Result> direct(Command command) {
    if (command.change() == null
        && command.source() instanceof Rel.Scan scan
        && scan.access() instanceof Access.Lookup lookup
        && environment.tuning.allows(Shortcut.DIRECT_EXECUTION)) {
      Evaluator[] key = builder.constants(lookup.operands());
      int[] columns =
          command.outputs().stream().mapToInt(output -> ((Var) output).ordinal()).toArray();
      return () -> finished(lookUp(scan, key, columns, PieceReader.READS_ALL), -1);
    }
    if (command.change() instanceof Command.Insert insert
        && command.source() instanceof Rel.Rows rows
        && rows.rows().size() == 1
        && rows.columns().equals(insert.values())
        && environment.tuning.allows(Shortcut.DIRECT_EXECUTION)) {
      BooleanSupplier action =
          new Changes(environment, builder, command).insert(insert, rows.rows().getFirst());
      Evaluator[] outputs = builder.constants(command.outputs());
      StatementTriggers triggers = new StatementTriggers(environment, insert);
      return () -> {
        triggers.begin();
        return action.getAsBoolean()
            ? finished(outputs.length == 0 ? null : returnedRow(outputs), 1)
            : finished(null, 0);
      };
    }
    if (command.change() instanceof Command.Update || command.change() instanceof Command.Delete) {
      Rel.Filter filter =
          command.source() instanceof Rel.Filter given
              ? given
              : new Rel.Filter(command.source(), List.of());
      if (filter.input() instanceof Rel.Scan scan && scan.access() instanceof Access.Lookup) {
        return changeByKey(command, command.change(), scan, filter.conditions());
      }
    }
    return null;
  }

  private Supplier<Result> changeByKey(
      Command command, Command.Change change, Rel.Scan scan, List<Scalar> conditions) {
    RecheckedChange action = new RecheckedChange(environment, builder, command);
    Set<Var> read = action.columns;
    read.addAll(Scalars.columns(conditions));
    List<Var> layout = scan.columns().stream().filter(read::contains).toList();
    int[] columns = layout.stream().mapToInt(Var::ordinal).toArray();
    Correlation current = action.reading(layout);
    Evaluator[] key = builder.constants(scan.access().operands());
    Evaluator[] tests = builder.constants(conditions);

    Evaluator[] outputs = builder.constants(command.outputs());
    StatementTriggers triggers = new StatementTriggers(environment, change);
    IntPredicate onlyTested = environment.onlyTested(scan);
    return () -> {
      triggers.begin();
      @Nullable Object[] row = lookUp(scan, key, columns, onlyTested);
      if (row == null) {
        return finished(null, 0);
      }
      environment.keep(Values.sizeOfAll(row));
      current.bind(row);
      return allHold(tests) && action.apply()
          ? finished(outputs.length == 0 ? null : returnedRow(outputs), 1)
          : finished(null, 0);
    };
  }

  private @Nullable Object @Nullable [] lookUp(
      Rel.Scan scan, Evaluator[] key, int[] columns, IntPredicate onlyTested) {
    @Nullable Object[] values = Evaluator.values(key);
    for (Object value : values) {
      if (value == null) {
        return null;
      }
    }
    @Nullable Object[] row =
        environment.statement().reads().get(scan.table(), values, columns, onlyTested);
    environment
        .statement()
        .reads()
        .countScan(scan.table(), scan.table().primaryKey())
        .returned(row == null ? 0 : 1);
    return row;
  }

  private static boolean allHold(Evaluator[] conditions) {
    for (Evaluator condition : conditions) {
      if (!(condition.value() instanceof Boolean holds && holds)) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Object[] returnedRow(Evaluator[] outputs) {
    @Nullable Object[] row = Evaluator.values(outputs);
    environment.statement().checkReturned(row);
    return row;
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
          ? finished(null, count)
          : new StreamResult(returned.read(), count, this::end);
    };
  }

  private Supplier<Result> query(Command command) {
    Operator rows = builder.select(command.source(), command.outputs());
    root = rows;
    Runnable check = environment.workspace::checkCancelled;
    ResultBuffers buffers = new ResultBuffers(environment);
    Source metered =
        () ->
            buffers.hold(
                WorkMeter.<@Nullable Batch>run(
                    Strict.check(environment.statement().isStrict(), check), rows::next));
    return () -> {
      rows.open(Operator.ALL_ROWS);
      return new StreamResult(metered, -1, this::end);
    };
  }

  /// All changes are made before the first row is returned. A change in `WITH` whose results
  /// nothing reads comes after the statement's own.
  private Supplier<Result> change(Command command) {
    List<Runnable> before = new ArrayList<>();
    List<Runnable> after = new ArrayList<>();
    for (Command.Nested nested : command.nested()) {
      boolean read = nested.rows().used();
      ChangeLoop loop =
          new ChangeLoop(
              environment, builder, KeptColumns.in(nested.command(), environment.tuning));
      Environment.Slot slot = environment.slot(nested.rows());
      environment.onFinish(() -> slot.value = null);
      (read ? before : after)
          .add(() -> {
            Spool returned = read ? loop.newSpool() : null;
            slot.value = returned;
            environment.statement().unreported(() -> loop.run(returned, false));
          });
    }
    ChangeLoop loop = new ChangeLoop(environment, builder, command);
    boolean isQuery = command.change() == null || command.change() instanceof Command.Lock;
    return () -> {
      if (!command.nested().isEmpty()) {
        environment.statement().expectSeveralChanges();
      }
      before.forEach(Runnable::run);
      Spool returned = isQuery || !command.outputs().isEmpty() ? loop.newSpool() : null;
      long count = loop.run(returned, true);
      after.forEach(Runnable::run);
      return returned == null
          ? finished(null, count)
          : new StreamResult(returned.read(), isQuery ? -1 : count, this::end);
    };
  }
}
